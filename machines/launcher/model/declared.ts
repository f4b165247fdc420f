/**
 * The services that deploys have installed on this master. The folder `tasks` has:
 *
 * - `TASK.json`: a definition, with its spec and its secrets. During an update, a replica has several.
 * - `TASK.completion`: its last run that has exited with 0, or has failed for good; see completion.ts.
 * - `REPLICA.wanted`: the task that should run the replica, the hash of its definition, and the generation that declared it.
 * - `NAME.paused`: the service was stopped; see stop.ts.
 * - `NAME.served`: the service is no one-off task; see services/served.ts.
 * - `NAME.previous`: the definitions to which a failed update returns, one a line.
 * - `NAME.update`: how the masters undo its last update by themselves; see updates/records.ts.
 * - `NAME.canary`: the figures and the outcome of its last canary; see canary/record.ts.
 * - `NAME.amendment` and `NAME.routes`: the settings that can change without a restart.
 * - `NAME.scale`: how many of its replicas run, if not all do; see scale.ts.
 * - `NAME.sharers`: the services and jobs with which earlier versions share volumes; see sharers.ts.
 */
import type { Cause } from "../../protocol/requests/operations";
import type { Scale } from "../../../lib/contracts/scale-format";
import { labelOf, parseJson, type TaskInfo } from "../../runtime/model/definition";
import { parseTaskId, type TaskId } from "../../runtime/model/ids";
import type { View } from "../../runtime/model/view";
import type { Host, Store } from "../../runtime/system/ports";
import { readAmendment } from "./amendment";
import { type Completion, readCompletion } from "./completion";
import { isDamaged } from "./damage";
import { readStop, STOPPED_EXTENSION } from "./stop";
import { readScale } from "./scale";
import { readVolumeUse, withShares } from "./volume-use";

/** The parts of a definition that the rules need. The rest, with its secrets, stays on disk. */
export interface Installed extends TaskId {
  /** `-` if the definition is damaged. */
  readonly hash: string;
  /** Whether a replica must never have two tasks. */
  readonly stopsFirst: boolean;
  readonly hasVolumes: boolean;
  readonly resources: TaskInfo["resources"];
  /** The services that restart each time this one has started. */
  readonly restarts: readonly string[];
  /** Its application and then its aliases, if it has an application. */
  readonly names?: readonly string[];
  /** Only present if it has routes or published ports. */
  readonly isRouted?: true;
  /** Only present if an exit with 0 completes its replica. */
  readonly mayComplete?: true;
  readonly completion?: Completion;
  /** Only present if it restarts as in Docker: the greatest number of restarts after failures. */
  readonly restartLimit?: number;
  /** Only present if a failure of its program is final until the service has served. */
  readonly restartsIfServed?: true;
  /** Only present if it has secrets that a service of AWS rotates: their names or ARNs in Secrets Manager. */
  readonly rotatedSecrets?: readonly string[];
}

export interface Wanted extends TaskId {
  readonly hash: string;
  /** The generation of the deploy that declared it last. */
  readonly declaredAt: number;
}

export interface Service {
  readonly name: string;
  /** Sorted by replica, and then by generation. */
  readonly installed: readonly Installed[];
  /** One for each replica, in their order. */
  readonly wanted: readonly Wanted[];
  readonly isStopped: boolean;
  /** When it was stopped, in seconds since 1970, or 0 if that is unknown. */
  readonly stoppedAt: number;
  /** Only present if an operation has stopped it. */
  readonly stoppedFor?: Cause;
  /** Whether it has a previous version: an update has begun, and is not complete. */
  readonly hasPrevious: boolean;
  /** Only present if it has `restartsIfServed`, and a task of it has run for a while. */
  readonly hasServed?: true;
  /** The paths of its damaged definitions, `.wanted` files, scale and amendment. While it has any, it is not known what should run. */
  readonly damaged: readonly string[];
  /** Only present if it was scaled by hand, or scales by load. The lists above include spare replicas; see `inUse`. */
  readonly scale?: Scale;
}

export const servedFile = ({ paths }: Store, name: string): string => `${paths.tasks}/${name}.served`;

/** Reads one service. Its lists are empty if this master does not have it. */
export function readService(host: Store, name: string): Service {
  const own = host.files.list(host.paths.tasks).filter((file) => serviceOfFile(file) === name);
  return serviceOf(host, name, own);
}

/** Reads all services that have a definition, by their names. */
export function readServices(host: Store): Map<string, Service> {
  const filesOf = Map.groupBy(host.files.list(host.paths.tasks), serviceOfFile);
  const services = [...filesOf].flatMap(([name, files]) =>
    name === undefined ? [] : serviceOf(host, name, files),
  );
  return new Map(services.filter(({ installed }) => installed.length > 0).map((one) => [one.name, one]));
}

/** The number of replicas that should run, unless the service is stopped. */
export function replicaCount({ scale, wanted }: Service): number {
  return Math.min(scale?.replicas ?? Infinity, wanted.length);
}

/** A service without its spare replicas. One that is scaled to 0 looks like a stopped one with one replica, so that reports list it. */
export function inUse(service: Service): Service {
  const { scale, installed, wanted, isStopped } = service;
  if (scale === undefined) return service;
  const isUsed = ({ number }: TaskId): boolean => number <= Math.max(scale.replicas, 1);
  return {
    ...service,
    installed: installed.filter(isUsed),
    wanted: wanted.filter(isUsed),
    isStopped: isStopped || scale.replicas === 0,
  };
}

/** Whether replicas may still run another version than the wanted one, or return to it. */
export function isUpdating({ hasPrevious, installed, wanted }: Service): boolean {
  const hashes = new Set(wanted.map(({ hash }) => hash));
  return hasPrevious || installed.some(({ hash }) => !hashes.has(hash));
}

/** Whether the replicas that a deploy has removed still serve. A single replica that stops first is meant to run alone. */
export function retainsSurplus({ hasPrevious, installed, wanted }: Service): boolean {
  const isAlone =
    wanted.length === 1 && installed.some(({ id, stopsFirst }) => stopsFirst && id === wanted[0]?.id);
  return hasPrevious && !isAlone;
}

/** Whether a definition has run to its end, and must not start again. */
export function hasCompleted({ completion }: Installed): boolean {
  return completion?.holds === true;
}

/** Undefined if the file is missing or damaged. */
export function readDefinition({ files, paths }: Store, task: string): TaskInfo | undefined {
  return parseJson<TaskInfo>(files.read(`${paths.tasks}/${task}.json`));
}

/** The resources that a task would ask Mesos for now. */
export function needsOf(host: Store, task: Installed): TaskInfo["resources"] {
  const definition = task.hasVolumes ? readDefinition(host, task.id) : undefined;
  if (definition === undefined) return task.resources;
  return withShares(task.resources, readVolumeUse(host, task.service, definition));
}

/** Whether this host starts and ends tasks: its master leads, or it is the only launcher, which can be any machine. */
export function leads({ files, paths, address }: Store & Pick<Host, "address">, { leader }: View): boolean {
  if (leader === undefined) return false;
  return leader.address === address || files.read(`${paths.root}/etc/launchers`)?.trim() === "1";
}

const SERVICE_FILE = new RegExp(
  String.raw`^([a-z0-9-]+)(?:-\d+-\d{14}\.json|-\d+\.wanted|\.(?:${STOPPED_EXTENSION}|served|previous|amendment|scale))$`,
);

function serviceOfFile(file: string): string | undefined {
  return SERVICE_FILE.exec(file)?.[1];
}

function serviceOf(host: Store, name: string, files: readonly string[]): Service {
  const installed: Installed[] = [];
  const wanted: Wanted[] = [];
  const damaged: string[] = [];
  const { restarts = [] } = readAmendment(host, name) ?? {};
  for (const file of files) {
    const path = `${host.paths.tasks}/${file}`;
    if (file.endsWith(".json")) {
      const id = parseTaskId(file.slice(0, -".json".length));
      if (id === undefined) continue;
      const definition = readDefinition(host, id.id);
      if (definition === undefined && isDamaged(host, path)) damaged.push(path);
      installed.push({ ...installedOf(host, id, definition), restarts });
    } else if (!file.endsWith(".previous") && isDamaged(host, path)) damaged.push(path);
    else if (file.endsWith(".wanted")) {
      const [task = "", hash = "-", declaredAt] = (host.files.read(path) ?? "").trim().split(" ");
      const id = parseTaskId(task);
      if (id !== undefined) wanted.push({ ...id, hash, declaredAt: Number(declaredAt ?? id.generation) });
    }
  }
  for (const path of damaged) wanted.push(...guessedWanted(host, path, installed));
  const inOrder = (a: TaskId, b: TaskId): number => a.number - b.number || a.generation - b.generation;
  const stop = readStop(host, `${host.paths.tasks}/${name}.${STOPPED_EXTENSION}`);
  return {
    name,
    installed: installed.sort(inOrder),
    wanted: wanted.sort(inOrder),
    isStopped: stop !== undefined,
    stoppedAt: stop?.at ?? 0,
    ...(stop?.cause && { stoppedFor: stop.cause }),
    hasPrevious: files.includes(`${name}.previous`),
    damaged,
    ...(files.includes(`${name}.served`) && { hasServed: true }),
    ...(files.includes(`${name}.scale`) && { scale: readScale(host, name) }),
  };
}

/** A replica with a damaged `.wanted` file can still be restarted if it has only one definition. */
function guessedWanted({ paths }: Store, path: string, installed: readonly Installed[]): Wanted[] {
  const own = installed.filter(({ replica }) => path === `${paths.tasks}/${replica}.wanted`);
  return own.length === 1 ? own.map((one) => ({ ...one, declaredAt: one.generation })) : [];
}

function installedOf(host: Store, id: TaskId, definition: TaskInfo | undefined): Omit<Installed, "restarts"> {
  const mayComplete = definition?.container_spec?.mayComplete;
  const { application, aliases = [], restart: limit, served, updateStrategy } = definition?.spec ?? {};
  // Only AWS may put a `!` into the name of a secret, as in `rds!db-…`.
  const rotatedSecrets = (definition?.command?.environment?.variables ?? []).flatMap(
    ({ secret }) =>
      (secret?.type === "REFERENCE" && /^secretsmanager:(.*!.*)/.exec(secret.reference.name)?.[1]) || [],
  );
  return {
    ...id,
    hash: labelOf(definition, "definition") ?? "-",
    stopsFirst: updateStrategy === "STOP_FIRST",
    hasVolumes: (definition?.container?.volumes ?? []).length > 0,
    resources: definition?.resources ?? [],
    names: application === undefined ? undefined : [application, ...aliases],
    isRouted: served && true,
    ...(limit !== undefined && { restartLimit: typeof limit === "number" ? limit : Infinity }),
    ...(limit === "if-served" && { restartsIfServed: true }),
    ...(rotatedSecrets.length > 0 && { rotatedSecrets }),
    ...(mayComplete && { mayComplete, completion: readCompletion(host, id.id) }),
  };
}
