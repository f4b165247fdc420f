import { nodeLargeFiles } from "../system/large-files";
import { drainAgent, relieveAgent, reuseAgent } from "./agents/drains";
import type { Command, Commands, Context } from "./command";
import { fetchSecrets } from "./fetch-secrets";
import { FOR_OLDER_DEPLOYS, withFormatGuard } from "./format-guard";
import { imageStoreCommand } from "./images/retain-images";
import { installLauncher } from "./install/install-launcher";
import { REMOVE_JOB } from "./jobs/remove-job";
import { status } from "./reports/status";
import { tellStatus } from "./reports/tell-status";
import { amendServices } from "./services/amend-services";
import { removeTasksCommand } from "./services/remove-services";

function forAddress(run: (context: Context, address: string) => Promise<void>): Command {
  return {
    usage: "ADDRESS",
    accepts: (args) => args.length === 1,
    run: (context, [address = ""]) => run(context, address),
  };
}

/** The entry points by their names in `bin`. */
export const COMMANDS: Commands = {
  ...FOR_OLDER_DEPLOYS,
  "amend-services": amendServices,
  "drain-agent": forAddress(drainAgent),
  "fetch-secrets": fetchSecrets,
  "install-launcher": installLauncher(() => COMMANDS),
  "keep-images": withFormatGuard(imageStoreCommand(nodeLargeFiles())),
  "relieve-agent": forAddress(relieveAgent),
  "remove-job": REMOVE_JOB,
  "reuse-agent": forAddress(reuseAgent),
  status,
  // It removes. The manual gives this name to users' scripts.
  "stop-service": removeTasksCommand,
  "tell-status": tellStatus,
};
