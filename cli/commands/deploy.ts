import { type Command, Option } from "commander";
import { APPLY_HELP, applying, planCommand, STACK_HELP } from "../command-line/deploy-options";
import { ALLOW_MISSING_VARIABLE } from "../../lib/contracts/checkout-format";
import { ALLOW_OLDER_VARIABLE } from "../../lib/contracts/release-format";
import { COMMAND } from "../../client/terminal/print";

const HELP = `
--no-start installs the services and jobs that do not run, so that you can prepare them with the command run. It starts, restarts
and removes none. The next deploy does the rest: it starts them, adds their routes, and begins the schedules of jobs and backups.
${STACK_HELP}
${APPLY_HELP}

Examples:
  $ npx ${COMMAND} deploy
  $ npx ${COMMAND} deploy web
  $ npx ${COMMAND} deploy staging
  $ npx ${COMMAND} deploy production --from staging
  $ npx ${COMMAND} deploy --pull
  $ npx ${COMMAND} deploy --repair
  $ npx ${COMMAND} deploy --no-start
  $ npx ${COMMAND} deploy services --auto-approve`;

export const command: Command = planCommand("deploy")
  .description("Show what would change, ask, and deploy the stacks in the order of their dependencies.")
  .option("--auto-approve", "do not ask; needed without a terminal")
  .option("--skip-url-check", "do not request the URLs afterwards; the same as CDKTF_MESOS_URL_CHECK=off")
  .addOption(
    new Option("--no-start", "install services and jobs, but start none").conflicts([
      "pull",
      "repair",
      "from",
    ]),
  )
  .option(
    "--allow-older",
    `deploy a commit that is older than the live one; the same as ${ALLOW_OLDER_VARIABLE}=true`,
  )
  .on("option:allow-older", () => (process.env[ALLOW_OLDER_VARIABLE] = "true"))
  .option(
    "--allow-missing",
    `deploy although the checkout lacks a submodule or a git-ignored file; the same as ${ALLOW_MISSING_VARIABLE}=true`,
  )
  .on("option:allow-missing", () => (process.env[ALLOW_MISSING_VARIABLE] = "true"))
  .addOption(new Option("--for-run").hideHelp())
  .addHelpText("after", HELP)
  .action(applying(() => (require("../deploy/deploy") as typeof import("../deploy/deploy")).deploy));
