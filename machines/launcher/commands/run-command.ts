import type { Host } from "../../runtime/system/ports";
import { type Command, type Context, Failure, type LauncherClient } from "./command";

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

/** For the code of commands that the launcher's process runs by itself. */
export function ownContext(host: Host, launcher: LauncherClient): Context {
  const print = (text: string): void => host.log(text.trimEnd());
  return { ...host, launcher, print, printError: print, input: unavailable, pause: unavailable };
}

function unavailable(): never {
  throw new Error("the launcher's process has no standard input");
}
