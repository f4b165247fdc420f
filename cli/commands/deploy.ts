import { type Command, Option } from "commander";
import { APPLY_HELP, applying, planCommand, STACK_HELP } from "../command-line/deploy-options";
import { ALLOW_MISSING_VARIABLE } from "../../lib/contracts/checkout-format";
import { ALLOW_OLDER_VARIABLE } from "../../lib/contracts/release-format";
import { parser, repeated } from "../command-line/parsers";
import type { DataOptions } from "../deploy/data-from/approval";
import { COMMAND } from "../../client/terminal/print";

const HELP = `
--no-start installs the services and jobs that do not run, so that you can prepare them with the command run. It starts, restarts
and removes none. The next deploy does the rest: it starts them, adds their routes, and begins the schedules of jobs and backups.

--data-from needs a DataCopyPolicy in the source's last deploy. The copy gets this program's database passwords and goes through that
policy's jobs before it replaces the data. All services then restart, and the migrations run again. The source is only read.
${STACK_HELP}
${APPLY_HELP}

Examples:
  $ npx ${COMMAND} deploy
  $ npx ${COMMAND} deploy web
  $ npx ${COMMAND} deploy staging
  $ npx ${COMMAND} deploy production --from staging
  $ npx ${COMMAND} deploy pr-12 --data-from production
  $ npx ${COMMAND} deploy staging --data-from production --backup latest
  $ npx ${COMMAND} deploy --pull
  $ npx ${COMMAND} deploy --repair
  $ npx ${COMMAND} deploy --no-start
  $ npx ${COMMAND} deploy services --auto-approve`;

const backupChoice = parser(
  "the id of a backup in restic or latest, like 4f2a9c1e or blog-data=4f2a9c1e",
  (text) => (/^(?:[^=]+=)?(?:[0-9a-f]+|latest)$/.test(text) ? text : undefined),
);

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
  .addOption(
    new Option(
      "--data-from <environment|folder>",
      "first give the volumes a copy of the data of another environment, or of another project's production",
    ).conflicts(["from", "repair", "migrateState"]),
  )
  .option(
    "--backup <[volume=]id>",
    "with --data-from: take this backup in restic, or the latest, and pause nothing; may be given for each volume",
    repeated(backupChoice),
  )
  .option(
    "--confirm-cluster <name>",
    "with --data-from: the name that you must type to replace a production's data",
  )
  .hook("preAction", requireDataFrom)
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
  .action(applying(load));

function requireDataFrom(): void {
  const { dataFrom, backup, confirmCluster } = command.opts<DataOptions>();
  if (dataFrom === undefined && (backup ?? confirmCluster) !== undefined)
    command.error(`error: ${backup ? "--backup" : "--confirm-cluster"} needs --data-from`);
}

function load(): (names: readonly string[], options: DataOptions) => Promise<void> {
  const { dataFrom } = command.opts<DataOptions>();
  if (dataFrom === undefined)
    return (require("../deploy/deploy") as typeof import("../deploy/deploy")).deploy;
  const { deployWithData } = require("../deploy/data-from") as typeof import("../deploy/data-from");
  return (names, options) => deployWithData(names, dataFrom, options);
}
