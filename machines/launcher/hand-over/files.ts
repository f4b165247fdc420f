/** The files with which a master is replaced. */
import type { HandOver } from "../../protocol/hand-over-format";
import { parseJson } from "../../runtime/model/definition";
import type { Host, Store } from "../../runtime/system/ports";

/** If the replacement fails, runs start again after this time, in seconds. */
const SUSPENSION_SEC = 1800;

const suspensionFile = ({ paths }: Store): string => `${paths.run}/held-jobs`;

export const handOverFile = ({ paths }: Store, name: string): string => `${paths.handOver}/${name}`;

/** Undefined unless a master was replaced, and no deploy has installed this service or job since. */
export function readHandOver(host: Store, name: string): HandOver | undefined {
  return parseJson<HandOver>(host.files.read(handOverFile(host, name)));
}

/** The names of the hand-overs of one kind, such as histories. */
export const handedNames = ({ files, paths }: Store, prefix: string): string[] =>
  files.list(paths.handOver).filter((name) => name.startsWith(prefix));

/** Keeps this master from starting runs, because its successor would not learn of them. */
export function suspendJobs(host: Host): void {
  host.files.write(suspensionFile(host), `${host.clock.now() + SUSPENSION_SEC}\n`);
}

export function areJobsSuspended(host: Host): boolean {
  return host.clock.now() < Number(host.files.read(suspensionFile(host)) ?? 0);
}

/** Names the generation of a service that a deploy has installed, and has left down. Nothing waits for it then. */
export const leftDownFile = ({ paths }: Store, name: string): string => `${paths.run}/${name}.left-down`;
