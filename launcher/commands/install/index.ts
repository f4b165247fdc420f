import type { Command } from "../command";
import { installLauncher } from "./install-launcher";
import { uninstallLauncher } from "./uninstall-launcher";

/** @param names gives the names of all commands, which become the entry points */
export function installCommands(names: () => readonly string[]): Readonly<Record<string, Command>> {
  return { "install-launcher": installLauncher(names), "uninstall-launcher": uninstallLauncher };
}
