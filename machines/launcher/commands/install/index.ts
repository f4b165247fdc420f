import type { Commands } from "../command";
import { installLauncher } from "./install-launcher";

/** @param all gives all commands, which become the entry points */
export function installCommands(all: () => Commands): Commands {
  return { "install-launcher": installLauncher(all) };
}
