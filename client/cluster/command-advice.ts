import { program } from "commander";
import { attempt } from "../../lib/contracts/attempt";
import { ENVIRONMENT_VARIABLE, PRODUCTION } from "../../lib/contracts/environment-format";
import { shellWord } from "../../lib/contracts/shell-word";
import { projectEnvironments } from "../stacks/stack-files";
import { COMMAND } from "../terminal/print";

/** A command for the user to paste. It works on the same environment and cluster as the running one, with the same key. */
export function commandAdvice(...args: string[]): string {
  const chosen = chosenEnvironment();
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

/** The commands in a message would work on production. That holds also if the variable is set, as it may be for this command alone. */
export function withEnvironment(message: string): string {
  const chosen = chosenEnvironment();
  if (chosen === PRODUCTION || !message.includes(`npx ${COMMAND} `)) return message;
  return `${message}\nTo run such a command for ${chosen}, put ${ENVIRONMENT_VARIABLE}=${chosen} before it.`;
}

function chosenEnvironment(): string {
  return attempt(() => projectEnvironments(process.cwd()))?.chosen ?? PRODUCTION;
}
