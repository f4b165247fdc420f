import { shellWord } from "../../terminal/shell-word";

/** Bastion through which ssh reaches the machines of a cluster. */
export interface Bastion {
  readonly host: string;
  readonly port: number;
  /** This and `key_file` are absent if they are the cluster's. */
  readonly user?: string;
  readonly key_file?: string;
}

/**
 * Option with which ssh connects through a bastion. The option ProxyJump would not pass our key and options on to it.
 *
 * @param args arguments with which ssh logs in to the bastion
 */
export function proxyOption(args: readonly string[]): string {
  const quoted = args.map((arg) => shellWord(arg.replaceAll("%", "%%")));
  return `ProxyCommand=ssh -W %h:%p ${quoted.join(" ")}`;
}
