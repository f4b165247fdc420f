import { Command } from "commander";
import { isTooMuch, masterLosses, readPlan, masterLossRefusal } from "../inspect/plan-guard";
import { COMMAND, progress } from "../../client/terminal/print";
import { readText } from "../../lib/contracts/text-file";

const HELP = `
A cluster needs a majority of its masters: of 3 masters one may be down, of 5 two, of 1 none. This command refuses a plan
that destroys, replaces or stops more at once, and prints how to make the change safely. A plan that destroys everything
passes, because that is deliberate.

Exit codes:
  0  the plan is safe, or accepted
  1  the plan is refused
  2  the plan could not be read

Examples:
  $ terraform -chdir=cdktf.out/stacks/mesos plan -out=next.plan
  $ terraform -chdir=cdktf.out/stacks/mesos show -json next.plan | npx ${COMMAND} plan-guard
  $ terraform -chdir=cdktf.out/stacks/mesos apply next.plan`;

export const command: Command = new Command("plan-guard")
  .description("Refuse a plan that removes or stops too many masters at once.")
  .argument("[file]", "the plan in JSON, as terraform show -json prints it (default: standard input)")
  .option("--accept", "accept the plan, and only warn about what is lost")
  .addHelpText("after", HELP)
  .action(guard);

function guard(file: string | undefined, { accept }: { readonly accept?: boolean }): void {
  try {
    const tooMuch = masterLosses(readPlan(readText(file ?? 0))).filter(isTooMuch);
    const refusals = tooMuch.map((loss) => `plan-guard: ${masterLossRefusal(loss).join("\n")}\n`);
    process.stderr.write(refusals.join("\n"));
    process.exitCode = tooMuch.length === 0 || accept === true ? 0 : 1;
  } catch (error) {
    progress(`plan-guard: ${file ?? "standard input"}: ${(error as Error).message}`);
    process.exitCode = 2;
  }
}
