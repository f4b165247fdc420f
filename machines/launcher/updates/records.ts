/** The files with which masters undo an update: `tasks/NAME.update` for a service, and `updates/NAME` for an application. */
import type { ApplicationDeploy } from "../../../lib/contracts/deploy-options";
import type { ServiceRoutes } from "../../runtime/feed/route-tables";
import { parseJson, type TaskInfo } from "../../runtime/model/definition";
import type { Host, Store } from "../../runtime/system/ports";

/** The last update of a service. Its definitions contain secrets. */
export interface ServiceUpdate {
  readonly generation: number;
  /** The routes and published ports of the version that it has replaced. */
  readonly routes?: Partial<ServiceRoutes>;
  /** The definitions that it has replaced. In an application, they stay until all services are updated. */
  readonly before: readonly TaskInfo[];
  /** Whether this master has lost some of them. The rest still guard the data, but it returns only to a version from another master. */
  readonly isPart?: true;
  /** Whether this master has seen those serve. If not, it returns to them only after the leader, which the deploy may have reached first. */
  readonly hasServed: boolean;
  /** The service's `startTimeoutSec`. */
  readonly limitSec: number;
  /** Whether a version that keeps crashing fails early, even while the old one serves. */
  readonly givesUp?: boolean;
  /** Whether the new version must pass the `HEALTHCHECK` of its image: the old one has passed its own, or had none. */
  readonly needsImageCheck?: boolean;
  /** Whether a deploy has seen it succeed. The masters then never undo it by themselves. */
  readonly isConfirmed?: boolean;
  /** Why it was undone. */
  readonly cause?: string;
  /** How it has failed itself, if it is undone for that. */
  readonly failure?: string;
  /** The time at which it is undone at the latest, while its deploy undoes the uploads first. */
  readonly dueAt?: number;
  /** Only the services of an application that is updated as a whole have this and the rest. */
  readonly application?: string;
  readonly deploy?: string;
  /** As in `ApplicationUpdate.versions`. */
  readonly version?: string;
  /** Whether the new version has proved itself, or has been healthy on a writable volume. Its own failure no longer undoes it then. */
  readonly wasHealthy?: boolean;
  /** Its own definitions, once it is undone. Terraform's state has them as deployed, so the masters install them again in the next deploy. */
  readonly undone?: readonly TaskInfo[];
  /** Whether they have done so, or its wait was deferred. No resource of the service waits for it then. */
  readonly isRepeated?: boolean;
}

/** The last deploy of an application. */
export interface ApplicationUpdate extends Omit<ApplicationDeploy, "name"> {
  /** The services that have been removed since the last deploy that succeeded. */
  readonly removed: readonly string[];
  /** The jobs that deploys have started since then, and the completed services that they have installed again. */
  readonly jobs: readonly string[];
  /** The services that deploys have added since then. */
  readonly added?: readonly string[];
  /** The services whose resources have waited only for their start, each with its time limit. Later provisioners wait for their health. */
  readonly deferred?: Readonly<Record<string, number | undefined>>;
  /** The service or job whose failure has rolled it back. */
  readonly failed?: string;
}

export const updateFile = ({ paths }: Store, name: string): string => `${paths.tasks}/${name}.update`;

/** Undefined if the file is missing or damaged. */
export function readUpdate(host: Store, name: string): ServiceUpdate | undefined {
  return parseJson<ServiceUpdate>(host.files.read(updateFile(host, name)));
}

/** The caller holds the lock of the service. */
export function writeUpdate(host: Store, name: string, update: ServiceUpdate): void {
  host.files.write(updateFile(host, name), `${JSON.stringify(update)}\n`);
}

/** The definitions whose files must stay, because they may be installed again. */
export function retainedDefinitions(host: Store, name: string): TaskInfo[] {
  const { before = [], undone = [] } = readUpdate(host, name) ?? {};
  return [...before, ...undone];
}

export function readApplication({ files, paths }: Store, name: string): ApplicationUpdate | undefined {
  return parseJson<ApplicationUpdate>(files.read(`${paths.root}/updates/${name}`));
}

export function writeApplication({ files, paths }: Store, name: string, update: ApplicationUpdate): void {
  files.makeFolder(`${paths.root}/updates`, 0o700);
  files.write(`${paths.root}/updates/${name}`, `${JSON.stringify(update)}\n`);
}

/** Seconds for which a mark is valid. Its wait may have been killed. */
const AWAITED_SEC = 10;

export const awaitedFile = ({ paths }: Store, name: string): string => `${paths.run}/${name}.awaited`;

/** Shows that a deploy waits for an update on this master, or is about to. That wait then finds a failure, because it can also report it. */
export function markAwaited(host: Host, name: string): void {
  if (markAge(host, name) < 1) return;
  host.files.makeFolder(host.paths.run, 0o755);
  host.files.write(awaitedFile(host, name), `${host.clock.now()}`);
}

export function isAwaited(host: Host, name: string): boolean {
  return markAge(host, name) < AWAITED_SEC;
}

function markAge(host: Host, name: string): number {
  return Math.abs(host.clock.now() - Number(host.files.read(awaitedFile(host, name)) ?? -Infinity));
}
