/** Runs one command in many networks. A few shells do that, because a new process costs Node several times as much as a shell. */
import type { Machine } from "../machine";
import { containersOf, hasOwnNetwork, networkFile } from "../network/containers";

/** The id of a container, or undefined for the agent. */
export type Network = string | undefined;

/** How many shells work side by side. `nft` spends most of its time waiting for the kernel. */
const SHELLS = 3;

/**
 * Takes the number of networks, their files, and the command. It ends each output and each exit code with a zero byte.
 * Errors wait until the output is complete: conntrack's summary would land in the middle of a flow's line.
 */
const IN_EACH = `input=$(cat)
for file in "\${@:2:$1}"; do
  { errors=$(exec \${file:+nsenter "--net=$file"} "\${@:$1+2}" <<<"$input" 2>&1 >&3); } 3>&1
  printf '%s\\0%s\\0' "$errors" $?
done`;

export interface Result {
  readonly network: Network;
  readonly hasFailed: boolean;
  /** Followed by the errors. */
  readonly output: string;
}

export function networksOf(machine: Machine): Network[] {
  return [...containersOf(machine).filter((one) => hasOwnNetwork(machine, one)), undefined];
}

export async function runInEach(
  machine: Machine,
  networks: readonly Network[],
  command: readonly string[],
  input = "",
): Promise<Result[]> {
  const shares = Array.from({ length: Math.min(SHELLS, networks.length) }, async (_, shell) => {
    const own = networks.filter((_one, index) => index % SHELLS === shell);
    const files = own.map((one) => (one === undefined ? "" : networkFile(machine, one)));
    // With a socket as its input, Bash would read .bashrc.
    const args = ["--norc", "-c", IN_EACH, "bash", String(own.length), ...files, ...command];
    const { stdout, stderr } = await machine.processes.run("bash", args, { input });
    const parts = stdout.split("\0");
    return own.map((network, index) => ({
      network,
      hasFailed: parts[2 * index + 1] !== "0",
      output: parts[2 * index] || stderr,
    }));
  });
  return (await Promise.all(shares)).flat();
}
