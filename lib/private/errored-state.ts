import { join, relative } from "node:path";
import { App, type TerraformResource } from "cdktf";
import type { IConstruct } from "constructs";
import { exists, namesIn } from "../contracts/existence";
import { shellWord } from "../contracts/shell-word";
import { addCheck } from "./preserved-value";

/** File in which Terraform leaves a state that it could not save, in the folder where it ran. */
const ERRORED_STATE = "errored.tfstate";

/**
 * Stops the synth if Terraform could not save the state of a stack, for example because the session with AWS expired during a
 * deploy. Without that state, the next deploy would create all machines again, and a destroy would leave them running.
 *
 * It looks at every folder, because `cdktf` deletes those of stacks that are no longer in the program, once the synth has
 * succeeded.
 *
 * @param scope a construct of the program
 * @throws Error with the commands that save the state
 * @see https://developer.hashicorp.com/terraform/cli/state/recover
 */
export function refuseErroredState({ node: { root } }: IConstruct): void {
  if (!App.isApp(root)) return;
  const stacks = join(root.outdir, "stacks");
  const names = namesIn(stacks);
  const folder = names.map((name) => join(stacks, name)).find((one) => exists(join(one, ERRORED_STATE)));
  if (folder === undefined) return;
  const place = shellWord(relative(process.cwd(), folder));
  const terraform = `terraform -chdir=${place}`;
  throw new Error(
    `the last deploy could not save its Terraform state, which is now only in ${relative(process.cwd(), join(folder, ERRORED_STATE))}. ` +
      `Without it, the next deploy would create the same machines again. Log in to AWS again, save the state, and delete the file:\n\n` +
      `  ${terraform} state push ${ERRORED_STATE} && rm ${place}/${ERRORED_STATE}\n\n` +
      "If the state is still locked by that deploy, remove the lock first, with the ID that is printed:\n\n" +
      `  ${terraform} force-unlock ID\n`,
  );
}

/** Stops a plan too, for Terraform that is run without a synth. A destroy passes. */
export function requireSavedState(resource: TerraformResource): void {
  const message =
    "The last apply could not save its state, so this one would create the same resources again. Save it, and delete the file:\n" +
    `  terraform state push ${ERRORED_STATE} && rm ${ERRORED_STATE}`;
  addCheck(resource, "precondition", `!fileexists("\${path.module}/${ERRORED_STATE}")`, message);
}
