import { join } from "node:path";
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, TerraformStack } from "cdktf";

import { writeProject } from "../compose/projects";

/** Synthesizes a project with the stack `machines` into a new folder named `blog`, and returns that. */
export function otherProject(declare: (stack: TerraformStack) => unknown): string {
  const folder = writeProject({ "cdktf.json": '{ "output": "out" }' });
  const app = new App({ outdir: join(folder, "out"), stackTraces: false });
  const stack = new TerraformStack(app, "machines");
  new AwsProvider(stack, "Aws", { region: "eu-west-1" });
  declare(stack);
  app.synth();
  return folder;
}
