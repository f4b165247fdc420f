import { program } from "commander";
import { attempt } from "../../lib/contracts/attempt";
import { PRODUCTION } from "../../lib/contracts/environment-format";
import { shellWord } from "../../lib/contracts/shell-word";
import { projectEnvironments } from "../stacks/stack-files";
import { COMMAND } from "../terminal/print";

/** A command for the user to paste. It works on the same environment and cluster as the running one, with the same key. */
export function commandAdvice(...args: string[]): string {
  const { chosen = PRODUCTION } = attempt(() => projectEnvironments(process.cwd())) ?? {};
  const {
    stack = chosen === PRODUCTION ? undefined : chosen,
    cluster,
    key,
  } = program.opts<Record<string, string | undefined>>();
  const options = Object.entries({ stack, cluster, key }).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, value],
  );
  return ["npx", COMMAND, ...args, ...options].map(shellWord).join(" ");
}
