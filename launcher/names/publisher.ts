/** Publishes the table of names once a deploy has declared an application. Every master does, from its own view. */
import type { Haste, Launcher, Part } from "../daemon/part";
import { applicationsFolder, tableFile } from "./name-files";
import { nameTable } from "./name-table";

/** Mesos-DNS asks the leader as often. */
const VIEW_SEC = 2;

export function namesPart(launcher: Launcher): Part {
  const { files, paths } = launcher.host;
  const folder = applicationsFolder(paths);
  let declared: string[][] = [];
  let published = "";

  function step(): Haste | undefined {
    const { view, services } = launcher;
    // Without a leader, agents keep the names that they have.
    if (declared.length === 0 || view.leader === undefined) return undefined;
    // Another stack may have tasks in the same application.
    const installed = [...services.values()].flatMap((one) => one.installed.map(({ names = [] }) => names));
    const text = nameTable(view, [...declared, ...installed]);
    if (text !== published) files.write(tableFile(paths), text, 0o644);
    published = text;
    return view.tasks.some(({ names }) => names !== undefined) ? { viewSec: VIEW_SEC } : undefined;
  }

  function reload(name?: string): void {
    if (name !== undefined) return;
    const aliases = (file: string): string[] => files.read(`${folder}/${file}`)?.match(/\S+/g) ?? [];
    declared = files.list(folder).map((application) => [application, ...aliases(application)]);
    // At once, as the deploy starts tasks next.
    step();
  }

  return { step, reload };
}
