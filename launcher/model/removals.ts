/**
 * The services and jobs that were removed from this master. The folder `removed` has an empty file `NAME.GENERATION` for each.
 *
 * An agent that misses a teardown brings its task back. Mesos ends that only if the same process still leads, and has removed fewer than
 * 50 frameworks since (`--max_completed_frameworks`).
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/master/master.cpp `Master::__reregisterSlave`
 */
import type { Host } from "../system/ports";
import { generationAt } from "./ids";

const REMEMBERED = 1000;

/** The newest generation that a task of each removed name can have. A later one belongs to a new service with that name. */
export type Removals = ReadonlyMap<string, number>;

type Store = Pick<Host, "files" | "paths">;

const folderOf = ({ paths }: Store): string => `${paths.root}/removed`;

/** The oldest first. */
function entries(host: Store): { file: string; name: string; generation: number }[] {
  const all = host.files.list(folderOf(host)).flatMap((file) => {
    const [, name, generation] = /^(.+)\.(\d{14})$/.exec(file) ?? [];
    return name === undefined ? [] : [{ file, name, generation: Number(generation) }];
  });
  return all.sort((a, b) => a.generation - b.generation);
}

export function readRemovals(host: Store): Removals {
  return new Map(entries(host).map(({ name, generation }) => [name, generation]));
}

/**
 * Notes a removal, and forgets the oldest ones.
 *
 * @param generations those of its tasks that this master knows, as the clock of a deploy may have been ahead
 */
export function noteRemoval(
  host: Store & Pick<Host, "clock">,
  name: string,
  generations: readonly number[],
): void {
  const { files, clock } = host;
  const before = entries(host);
  const own = before.filter((one) => one.name === name);
  const newest = Math.max(generationAt(clock.now()), ...generations, ...own.map((one) => one.generation));
  files.makeFolder(folderOf(host), 0o700);
  files.write(`${folderOf(host)}/${name}.${newest}`, "");
  const oldest = before.filter((one) => one.name !== name).slice(0, 1 - REMEMBERED);
  for (const { file } of [...own.filter(({ generation }) => generation < newest), ...oldest])
    files.remove(`${folderOf(host)}/${file}`);
}
