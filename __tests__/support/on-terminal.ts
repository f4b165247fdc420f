import { shellWord } from "../../lib/contracts/shell-word";

/** The program and arguments that run a command on a pseudo-terminal, and exit with its code. Lines then end in CRLF. */
export function onTerminal(...command: string[]): [program: string, args: string[]] {
  return ["script", ["--quiet", "--return", "--command", command.map(shellWord).join(" "), "/dev/null"]];
}
