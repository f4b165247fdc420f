import type { Command } from "commander";

/** The options that choose a cluster, and the key for it. */
const OPTIONS: Readonly<Record<string, readonly [value: string, description: string]>> = {
  "--stack": ["<name>", "environment, or stack with the cluster if several have one"],
  "--cluster": ["<name>", "name of the cluster, if there are several"],
  "--key": ["<file>", "SSH key, or its .pub (default: the one that a deploy uses)"],
};

export function addClusterOptions(command: Command): Command {
  for (const [flag, [value, description]] of Object.entries(OPTIONS))
    command.option(`${flag} ${value}`, description);
  return command;
}

/** The name of the command among the program's arguments. It may follow these options, and `help`. */
export function commandIn(args: readonly string[]): string | undefined {
  return args.find(
    (arg, index) => !arg.startsWith("-") && arg !== "help" && !Object.hasOwn(OPTIONS, args[index - 1] ?? ""),
  );
}
