import type { Bastion } from "../../../lib/contracts/output-format";
import { shellWord } from "../../../lib/contracts/shell-word";

export type { Bastion };

/**
 * Option with which ssh connects through a bastion. The option ProxyJump would not pass our key and options on to it.
 *
 * @param args arguments with which ssh logs in to the bastion
 */
export function proxyOption(args: readonly string[]): string {
  const quoted = args.map((arg) => shellWord(arg.replaceAll("%", "%%")));
  return `ProxyCommand=ssh -W %h:%p ${quoted.join(" ")}`;
}
