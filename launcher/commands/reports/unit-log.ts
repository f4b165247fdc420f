import { inUse, readService } from "../../model/declared";
import { readRecord } from "../../model/record";
import { type Command, requireName } from "../command";

/** Routine lines of Mesos' scheduler library. Its connection also ends whenever the launcher takes over its framework. */
const ROUTINE = /^I\d{4,8} .* scheduler\.cpp:\d+\] | scheduler\.cpp:\d+\] End-Of-File received from master/;

/**
 * Prints the last lines that this launcher has recorded of a service's tasks, unless it stands by. Each line begins with its replica.
 * The journal has more, but that of all services in one, so a search for a quiet service would read all of it.
 */
export const unitLog: Command = {
  usage: "NAME LINES",
  accepts: (args) => args.length === 2 && /^\d+$/.test(args[1] ?? ""),
  async run(context, [name, count]) {
    for (const { id, replica } of inUse(readService(context, requireName(name))).installed) {
      const { decision, earlier, output } = readRecord(context, id);
      if (decision.startsWith("standby")) continue;
      const recorded = [...earlier, ...output].filter((line) => !ROUTINE.test(line));
      const lines = [...recorded, ...(decision.startsWith("wait ") ? [decision] : [])];
      for (const line of lines.slice(Math.max(0, lines.length - Number(count))))
        context.print(`${replica} unit   | ${line}\n`);
    }
  },
};
