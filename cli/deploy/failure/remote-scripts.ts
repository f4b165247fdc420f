/** The end of `cdktf deploy` after a script on a machine has failed. Terraform's error has only its exit code, and its output may be far above. */
import * as path from "node:path";
import { AGAIN } from "../../../client/cluster/provisioners/ending";
import { readStackOrNothing } from "../../../client/stacks/stack-files";
import { clusterSummaries } from "../../../client/stacks/template";
import { printable } from "../../../client/terminal/text";
import { TerraformFailure } from "../../../client/terraform/run-terraform";
import { explain } from "./index";

/**
 * The text with which our command would end.
 *
 * @param folder of the stack
 * @param printed both outputs of Terraform
 */
export function explainApply(folder: string, printed: string): string {
  const lines = printed.split("\n").map(printable);
  const first = lines.findIndex((line) => /^(?:│ )?Error: /.test(line));
  const run = { code: 1, output: lines.slice(0, first), errors: lines.slice(first) };
  const template = readStackOrNothing(folder);
  return explain(new TerraformFailure(path.basename(folder), "apply", run), {
    again: AGAIN,
    folder,
    template,
    hasSeveralClusters: new Set(clusterSummaries(template).map(([, { name }]) => name)).size > 1,
  });
}
