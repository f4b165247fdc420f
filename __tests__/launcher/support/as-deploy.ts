import { COMMANDS } from "../../../machines/launcher/commands";
import { FORMAT_OPTION } from "../../../lib/contracts/format";

/** The arguments of a command as a deploy passes them: with the format, if the command asks for it. */
export function asDeploy(name: string, args: readonly string[]): string[] {
  return COMMANDS[name]?.usage.includes(FORMAT_OPTION) ? [...args, FORMAT_OPTION] : [...args];
}
