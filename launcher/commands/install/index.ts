import type { Commands } from "../command";
import { installLauncher } from "./install-launcher";
import { uninstallLauncher } from "./uninstall-launcher";

/** @param all gives all commands, which become the entry points */
export function installCommands(all: () => Commands): Commands {
  return { "install-launcher": installLauncher(all), "uninstall-launcher": uninstallLauncher };
}
