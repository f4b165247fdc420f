import type { Answer } from "../system/hosted-commands";
import type { Host } from "../system/ports";
import { type Command, type Commands, type Context, Failure, type LauncherClient } from "./command";

/** Runs a command, and returns its exit code. */
export async function runCommand(
  name: string,
  command: Command,
  context: Context,
  args: readonly string[],
): Promise<number> {
  if (!command.accepts(args)) {
    context.printError(`${`usage: ${name} ${command.usage}`.trim()}\n`);
    return 2;
  }
  try {
    await command.run(context, args);
    return 0;
  } catch (error) {
    const { message } = error as Error;
    if (message !== "") context.log(message);
    return error instanceof Failure ? error.code : 1;
  }
}

/** Runs a command in the launcher's own process, if it may. The script `hosted-command` describes the request and the answer. */
export function runHosted(host: Host, launcher: LauncherClient, commands: Commands): Answer {
  return async (request, send) => {
    const [name = "", ...args] = request.split("\0");
    const input = args.pop() ?? "";
    const command = commands[name];
    if (!command?.isHosted?.(host, args)) return;
    const printTo =
      (stream: 1 | 2) =>
      (text: string): void => {
        for (const line of text.match(/[^\n]*\n|[^\n]+/g) ?? []) send(`${stream}${line.replace("\n", "")}`);
      };
    const printError = printTo(2);
    const context: Context = {
      ...ownContext(host, launcher),
      log: (line) => printError(`${name}: ${line}\n`),
      printError,
      print: printTo(1),
      input: async () => input,
    };
    send(`x${await runCommand(name, command, context, args)}`);
  };
}

/** For the code of commands that the launcher's process runs by itself. */
export function ownContext(host: Host, launcher: LauncherClient): Context {
  const print = (text: string): void => host.log(text.trimEnd());
  return { ...host, launcher, print, printError: print, input: unavailable, pause: unavailable };
}

function unavailable(): never {
  throw new Error("a hosted command cannot watch its standard input");
}
