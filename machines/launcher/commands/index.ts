import { AGENT_COMMANDS } from "./agents";
import type { Commands } from "./command";
import { fetchSecrets } from "./fetch-secrets";
import { withFormatGuard } from "./format-guard";
import { IMAGE_COMMANDS } from "./images";
import { installCommands } from "./install";
import { JOB_COMMANDS } from "./jobs";
import { REPORT_COMMANDS } from "./reports";
import { ROUTE_COMMANDS } from "./routes";
import { SERVICE_COMMANDS } from "./services";

/** All entry points by their names in `bin`. */
export const COMMANDS: Commands = withFormatGuard({
  ...SERVICE_COMMANDS,
  ...JOB_COMMANDS,
  ...REPORT_COMMANDS,
  ...ROUTE_COMMANDS,
  ...AGENT_COMMANDS,
  ...IMAGE_COMMANDS,
  "fetch-secrets": fetchSecrets,
  ...installCommands(() => COMMANDS),
});
