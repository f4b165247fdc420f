/** Publishes the tables of names. Every master does, from its own view. */
import type { PollIntervals, Launcher, Part } from "../daemon/part";
import { hasFormat } from "../model/format";
import type { TopicWriter } from "../feed/topic-writer";
import type { MasterState } from "../model/mesos-json";
import { isSettled, type View } from "../model/view";
import { applicationsFolder, tableFile } from "./name-files";
import { nameTable } from "./name-table";
import { applicationRows, processRows, taskRows } from "./rows";
import { APPLICATIONS, NAMED_PROCESSES, NAMED_TASKS } from "./tables";

/** Clients may keep the address of an alias for as long. */
const VIEW_SEC = 2;

export function namesPart(launcher: Launcher, writer: TopicWriter): Part {
  const { clock, files, paths, periods } = launcher.host;
  const folder = applicationsFolder(paths);
  let declared: string[][] = [];
  let published = "";
  let written: View | undefined;
  let fed: MasterState | undefined;

  /** Another stack may have tasks in the same application. */
  const installed = () =>
    [...launcher.services].flatMap(([service, one]) =>
      one.installed.map(({ names = [] }) => ({ service, names })),
    );

  function step(): PollIntervals | undefined {
    const { view } = launcher;
    feed();
    if (declared.length === 0 || view.leader === undefined) return undefined;
    if (view !== written) {
      const text = nameTable(view, [...declared, ...installed().map(({ names }) => names)]);
      if (text !== published) files.write(tableFile(paths), text, 0o644);
      [published, written] = [text, view];
    }
    // Agents that poll need a recent table from every master.
    const isPolled = !view.agents.every(hasFormat) && view.tasks.some(({ names }) => names !== undefined);
    return isPolled ? { viewSec: VIEW_SEC } : undefined;
  }

  /** Without a leader, agents keep the names that they have. */
  function feed(): void {
    const { view } = launcher;
    const state = writer.isWanted && view.leader !== undefined ? launcher.state : undefined;
    if (state !== undefined && state === fed) return;
    fed = state;
    writer.set(NAMED_TASKS, state && taskRows(state));
    writer.set(NAMED_PROCESSES, state && processRows(state, !isSettled(view, clock.now(), periods)));
    const used = () => [...declared, ...view.tasks.map(({ names }) => names)].map((names) => ({ names }));
    writer.set(APPLICATIONS, state && applicationRows([...used(), ...installed()]));
  }

  function reload(name?: string): void {
    fed = written = undefined;
    if (name !== undefined) return;
    const aliases = (file: string): string[] => files.read(`${folder}/${file}`)?.match(/\S+/g) ?? [];
    declared = files.list(folder).map((application) => [application, ...aliases(application)]);
    // At once, as the deploy starts tasks next.
    step();
  }

  return { step, reload };
}
