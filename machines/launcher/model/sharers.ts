/**
 * The services and jobs that may use a volume beside each other. A service's amendment lists those that its stack declares now.
 *
 * A deploy installs the amendments first, and the old versions outlast that: they run until their update, and return if it fails. So
 * `NAME.sharers` retains the sharers that a deploy has taken away. Each counts only while it lists this service too.
 */
import { parseJson, type Sharers } from "../../runtime/model/definition";
import type { Store } from "../../runtime/system/ports";
import { readAmendment } from "./amendment";

type Entries = [volume: string, others: readonly string[]][];

const entriesOf = (sharers: Sharers): Entries => Object.entries(sharers) as Entries;

export const formerSharersFile = ({ paths }: Store, name: string): string => `${paths.tasks}/${name}.sharers`;

function declared(host: Store, name: string): Sharers {
  return readAmendment(host, name)?.sharers ?? {};
}

function former(host: Store, name: string): Sharers {
  return parseJson<Sharers>(host.files.read(formerSharersFile(host, name))) ?? {};
}

function lists(sharers: Sharers, volume: string, name: string): boolean {
  return sharers[volume]?.includes(name) === true;
}

/** The others that may have a volume, given by its resource, while this service or job has it. */
export function sharersOf(host: Store, name: string, volume: string): string[] {
  const agrees = (other: string): boolean =>
    lists(declared(host, other), volume, name) || lists(former(host, other), volume, name);
  return union(declared(host, name)[volume], former(host, name)[volume]?.filter(agrees));
}

/**
 * Notes the sharers that a service or job is about to lose.
 *
 * @param next the sharers in its new amendment
 * @param stack the services and jobs that are declared with it
 */
export function retainFormerSharers(
  host: Store,
  name: string,
  next: Sharers,
  stack: readonly string[],
): void {
  const retained = { ...former(host, name) };
  for (const [volume, others] of entriesOf(declared(host, name))) {
    // One that another stack has declared without this service must wait for it from now on.
    const isLost = (other: string): boolean =>
      !lists(next, volume, other) && (stack.includes(other) || lists(declared(host, other), volume, name));
    retained[volume] = union(retained[volume], others.filter(isLost));
  }
  save(host, name, entriesOf(retained));
}

/**
 * Forgets the former sharers of the volumes that a service or job has given up. Call it before a new version is installed, which may
 * mount one of them again from another stack.
 *
 * @param mounted the volumes of the versions that can still run
 */
export function dropFormerSharers(host: Store, name: string, mounted: () => readonly string[]): void {
  const retained = entriesOf(former(host, name)).filter(([volume]) => mounted().includes(volume));
  save(host, name, retained);
}

function save(host: Store, name: string, entries: Entries): void {
  const retained = entries.filter(([, others]) => others.length > 0);
  if (retained.length === 0) host.files.remove(formerSharersFile(host, name));
  else host.files.write(formerSharersFile(host, name), JSON.stringify(Object.fromEntries(retained)));
}

function union(one: readonly string[] = [], other: readonly string[] = []): string[] {
  return [...new Set([...one, ...other])];
}
