/**
 * Advice names an environment only by its variable, which every command reads; `deploy` has no `--stack`. It does so also if the variable
 * is set, as that may hold for the running command alone.
 */
import { program } from "commander";
import { attempt } from "../../lib/contracts/attempt";
import { ENVIRONMENT_VARIABLE, PRODUCTION } from "../../lib/contracts/environment-format";
import { shellWord } from "../../lib/contracts/shell-word";
import { projectEnvironments } from "../stacks/stack-files";
import { COMMAND } from "../terminal/print";

/** A command for the user to paste. It works on the same environment and cluster as the running one, with the same key. */
export function commandAdvice(...args: string[]): string {
  const { name, setting } = otherEnvironment() ?? {};
  const { stack, cluster, key } = program.opts<Record<string, string | undefined>>();
  const options = Object.entries({ stack: stack === name ? undefined : stack, cluster, key }).flatMap(
    ([option, value]) => (value === undefined ? [] : [`--${option}`, value]),
  );
  const command = ["npx", COMMAND, ...args, ...options].map(shellWord).join(" ");
  return setting === undefined ? command : `${setting} ${command}`;
}

/** Adds a hint if a message has commands without the variable. They stay as they are, as some are meant for production or another project. */
export function withEnvironment(message: string): string {
  const { name, setting } = otherEnvironment() ?? {};
  if (name === undefined || !new RegExp(`(?<!${setting} )npx ${COMMAND} `).test(message)) return message;
  return `${message}\nTo run such a command for ${name}, put ${setting} before it.`;
}

/** The environment of the running command, unless that is production. */
function otherEnvironment(): { readonly name: string; readonly setting: string } | undefined {
  const name = attempt(() => projectEnvironments(process.cwd()))?.chosen ?? PRODUCTION;
  return name === PRODUCTION ? undefined : { name, setting: `${ENVIRONMENT_VARIABLE}=${name}` };
}
