/** The requests for the records that a launcher stores of its own work. */
import { type Handler, requireCount } from "../../api/handler";
import { EventReader } from "../../events/event-files";
import { readLaggards } from "../../feed/laggards";
import { decisionText, isStandby, reasonToWait } from "../../model/decision";
import { damagedFiles } from "../../model/damage";
import { inUse, readService } from "../../model/declared";
import { readRecord } from "../../model/record";
import { ReleaseEvents } from "../../releases/events";
import { requireName } from "../command";

export const events: Handler<"events"> = {
  async run(context, { service: name, follow }, emit) {
    if (name !== undefined) requireName(name);
    const readers = [new EventReader(context), new ReleaseEvents(context)];
    do {
      const shown = readers
        .flatMap((one) => one.next())
        .filter(({ service }) => name === undefined || service === name);
      if (shown.length > 0) emit(shown);
    } while (follow && (await context.pause(1)));
  },
};

/** Routine lines of Mesos' scheduler library. Its connection also ends whenever the launcher takes over its framework. */
const ROUTINE = /^I\d{4,8} .* scheduler\.cpp:\d+\] | scheduler\.cpp:\d+\] End-Of-File received from master/;

/** The journal has more, but that of all services in one, so a search for a quiet service would read all of it. */
export const startLog: Handler<"start-log"> = {
  async run(context, { services, lines: count }) {
    requireCount(count);
    const tasks = services.flatMap((name) => inUse(readService(context, requireName(name))).installed);
    return tasks.flatMap(({ id, replica }) => {
      const { decision, earlier, output } = readRecord(context, id);
      if (isStandby(decision)) return [];
      const recorded = [...earlier, ...output].filter((line) => !ROUTINE.test(line));
      const lines = [...recorded, ...(reasonToWait(decision) ? [decisionText(decision)] : [])];
      return { replica, lines: lines.slice(Math.max(0, lines.length - count)) };
    });
  },
};

/** These are too large to read, or have no form that could be checked. */
const PROGRAMS_AND_IMAGES = ["bin", "lib", "images/blobs", "images/manifests"];

export const faults: Handler<"faults"> = {
  async run(context) {
    const folders = PROGRAMS_AND_IMAGES.map((folder) => `${context.paths.root}/${folder}`);
    const { stdout } = await context.processes.run("find", [...folders, "-type", "f", "-empty"]);
    const empty = stdout.split("\n").filter((path) => path !== "");
    return { damaged: [...empty, ...damagedFiles(context)], behind: readLaggards(context) };
  },
};
