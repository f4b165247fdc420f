import type { TerraformStack } from "cdktf";

/** The value that `stack.addOverride` has set at a path; undefined if there is none. An empty path gives all overrides. */
export function stackOverride(stack: TerraformStack, ...path: string[]): unknown {
  const { rawOverrides } = stack as unknown as { readonly rawOverrides: unknown };
  return path.reduce((value, key) => (value as Record<string, unknown> | undefined)?.[key], rawOverrides);
}
