import { join } from "node:path";
import { bundlesFolder } from "../machine/programs";

/** The folder that a deploy uploads to each master: the launcher's scripts and its bundle. */
export function launcherFolder(): string {
  return join(bundlesFolder(), "launcher");
}
