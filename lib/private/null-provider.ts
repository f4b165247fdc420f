import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { TerraformStack } from "cdktf";
import type { Construct } from "constructs";
import { atSynth } from "./synth-output";

/** Gives a stack the provider of `null_resource`. It waits for the synth, because the program may still declare one itself. */
export function provideNullProvider(scope: Construct): void {
  atSynth(scope, () => {
    const providers = TerraformStack.of(scope).allProviders();
    if (!providers.some(({ terraformResourceType }) => terraformResourceType === "null"))
      new NullProvider(scope, "Null");
  });
}
