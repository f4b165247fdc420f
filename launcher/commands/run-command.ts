import { type Command, type Context, Failure } from "./command";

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
