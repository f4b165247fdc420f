import { type Handler, requireCount } from "../../api/handler";
import { inUse, readService } from "../../model/declared";
import { readRecord } from "../../model/record";
import { requireName } from "../command";

/** Routine lines of Mesos' scheduler library. Its connection also ends whenever the launcher takes over its framework. */
const ROUTINE = /^I\d{4,8} .* scheduler\.cpp:\d+\] | scheduler\.cpp:\d+\] End-Of-File received from master/;

/** The journal has more, but that of all services in one, so a search for a quiet service would read all of it. */
export const startLog: Handler<"start-log"> = {
  async run(context, { services, lines: count }) {
    requireCount(count);
    const tasks = services.flatMap((name) => inUse(readService(context, requireName(name))).installed);
    return tasks.flatMap(({ id, replica }) => {
      const { decision, earlier, output } = readRecord(context, id);
      if (decision.startsWith("standby")) return [];
      const recorded = [...earlier, ...output].filter((line) => !ROUTINE.test(line));
      const lines = [...recorded, ...(decision.startsWith("wait ") ? [decision] : [])];
      return { replica, lines: lines.slice(Math.max(0, lines.length - count)) };
    });
  },
};
