/**
 * The services and jobs that were removed from this master. The folder `removed` has a file `NAME.GENERATION` for each. It has
 * `Removed` as JSON, or nothing if the master did not have the name.
 *
 * An agent that misses a teardown brings its task back. Mesos ends that only if the same process still leads, and has removed fewer than
 * 50 frameworks since (`--max_completed_frameworks`).
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/master/master.cpp `Master::__reregisterSlave`
 */
import { generationAt } from "../../protocol/generation";
import { parseJson } from "../../runtime/model/definition";
import type { Host, Store } from "../../runtime/system/ports";
import type { Service } from "./declared";

const REMEMBERED = 1000;

/** The newest generation that a task of each removed name can have. A later one belongs to a new service with that name. */
export type Removals = ReadonlyMap<string, number>;

/** Describes a removal to the masters that have missed it. */
export interface Removed {
  /** The generation that declared a service last, or the hash of a job. */
  readonly version: number | string;
  /** The ids of the stacks that had a claim on it. */
  readonly owners: readonly string[];
}

/** Undefined if this master has nothing of the service. */
export function versionOf({ wanted, installed }: Service): number | undefined {
  return (
    Math.max(0, ...wanted.map((one) => one.declaredAt), ...installed.map((one) => one.generation)) ||
    undefined
  );
}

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

/** @param only leaves out all other names */
export function readRemoved(host: Store, only?: string): Map<string, Removed> {
  const all = new Map<string, Removed>();
  for (const { name, file } of entries(host).filter((one) => one.name === (only ?? one.name))) {
    const removed = parseJson<Removed>(host.files.read(`${folderOf(host)}/${file}`));
    if (removed !== undefined) all.set(name, removed);
  }
  return all;
}

/**
 * Notes a removal, and forgets the oldest ones.
 *
 * @param generations those of its tasks that this master knows, as the clock of a deploy may have been ahead
 * @param removed by default, as at the last removal of the name
 */
export function noteRemoval(
  host: Store & Pick<Host, "clock">,
  name: string,
  generations: readonly number[],
  removed = readRemoved(host, name).get(name),
): void {
  const { files, clock } = host;
  const before = entries(host);
  const own = before.filter((one) => one.name === name);
  const newest = Math.max(generationAt(clock.now()), ...generations, ...own.map((one) => one.generation));
  files.makeFolder(folderOf(host), 0o700);
  files.write(`${folderOf(host)}/${name}.${newest}`, JSON.stringify(removed) ?? "");
  const oldest = before.filter((one) => one.name !== name).slice(0, 1 - REMEMBERED);
  for (const { file } of [...own.filter(({ generation }) => generation < newest), ...oldest])
    files.remove(`${folderOf(host)}/${file}`);
}
