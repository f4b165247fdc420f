import { EventReader } from "../../events/event-files";
import { type Command, requireName } from "../command";

const withoutOption = (args: readonly string[]): string[] => args.filter((arg) => arg !== "--follow");

/**
 * Prints what this master has recorded, of all or of one service or job: a line of JSON for each event. With `--follow`, it also
 * prints new ones until its standard input ends.
 */
export const events: Command = {
  usage: "[--follow] [NAME]",
  accepts: (args) => withoutOption(args).length <= 1,
  async run(context, args) {
    const [name] = withoutOption(args).map((arg) => requireName(arg));
    const reader = new EventReader(context);
    do {
      const shown = reader.next().filter(({ service }) => name === undefined || service === name);
      if (shown.length > 0) context.print(shown.map((event) => `${JSON.stringify(event)}\n`).join(""));
    } while (args.includes("--follow") && (await context.pause(1)));
  },
};
