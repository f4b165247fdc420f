/** Decides whether an environment may get a copy, and what happens to it before a service sees it. */
import { basename } from "node:path";
import { counterpartOf } from "../../../client/cluster/environment-scope";
import type { CopyJob, CopyPolicy } from "../../../lib/contracts/copy-policy";
import { type Database, type ServiceData, sharesData } from "../../../lib/contracts/data-losses";
import { POSTGRESQL, SQL_PROGRAMS } from "../../../lib/contracts/database-images";
import { isEnvironment, PRODUCTION } from "../../../lib/contracts/environment-format";
import { tagIn } from "../../../lib/contracts/image-build";
import type { TaskSpec, TaskVersion } from "../../../lib/contracts/task-spec";
import { isFolderImage } from "../../../machines/protocol/pin-format";
import { receiversText } from "../summary/data-records";
import type { Source, SourceVolume } from "./source";
import type { Target, TargetVolume } from "./target";

export interface CopiedVolume {
  readonly from: SourceVolume;
  readonly to: TargetVolume;
  /** Whether a service of the source may write to it. If not, nothing has to pause. */
  readonly isInUse: boolean;
  /** The paths of the source's files with secrets. */
  readonly secretFiles: readonly string[];
}

/** A service or a job of the target, whose container works on the copy. */
export interface Container {
  readonly task: string;
  readonly agent: string;
  /** The one that the source runs; absent if the task's own will do. */
  readonly image?: string;
}

/** A PostgreSQL or a MariaDB. Its copy gets the target's passwords. */
export interface CopiedDatabase extends Container {
  readonly program: string;
  readonly sourceTask: string;
}

export interface PlannedJob extends Container, Omit<CopyJob, "task"> {
  /** The databases that run on the copy meanwhile. */
  readonly databases: readonly CopiedDatabase[];
}

export interface CopyPlan {
  readonly volumes: readonly CopiedVolume[];
  /** The names of the volumes that only one side has. */
  readonly onlyInSource: readonly string[];
  readonly onlyInTarget: readonly string[];
  readonly databases: readonly CopiedDatabase[];
  readonly jobs: readonly PlannedJob[];
}

/** @throws Error with the fix, if the source does not allow the copy, or the target could not use it */
export function planCopy(source: Source, target: Target): CopyPlan {
  const all = volumesOf(source);
  const volumes = all.flatMap((from) => {
    const to = target.volumes.find(({ name }) => name === ownName(source, target, from.name));
    const isInUse = usersOf(source, from).some(({ isJob, isStopped }) => !isJob && !isStopped);
    const secretFiles = source.manifests
      .flatMap(({ copies }) => copies?.secretFiles ?? [])
      .flatMap(({ volume, path }) => (volume === from.name ? path : []));
    return to === undefined ? [] : { from, to, isInUse, secretFiles };
  });
  if (volumes.length === 0) throw noCommonVolume(source, target, all);
  const policies = new Set(volumes.map(({ from }) => requirePolicy(source, target, from)));
  const jobs = target.environment === PRODUCTION ? [] : [...policies].flatMap((policy) => policy.jobs);
  const sides = { source, target, volumes };
  const databases = target.data.flatMap((service) => copiedDatabase(sides, service, jobs) ?? []);
  return {
    volumes,
    onlyInSource: all.flatMap((one) => (volumes.some(({ from }) => from === one) ? [] : one.name)),
    onlyInTarget: target.volumes.flatMap((one) => (volumes.some(({ to }) => to === one) ? [] : one.name)),
    databases,
    jobs: jobs.map((job) => (job.sql ? sqlJob : commandJob)(sides, job, databases)),
  };
}

interface Sides {
  readonly source: Source;
  readonly target: Target;
  readonly volumes: readonly CopiedVolume[];
}

function ownName(source: Source, target: Target, name: string): string {
  return counterpartOf(name, source.cluster.scope, target.scope);
}

function volumesOf({ declarations }: Source): SourceVolume[] {
  const mounts = [...declarations.values()].flatMap(({ spec }) => spec?.volumes ?? []);
  return [...new Map(mounts.map(({ folder, resource }) => [folder, resource]))].map(([folder, resource]) => ({
    name: basename(folder),
    agent: resource.replace(/.*?@/, ""),
    folder,
    resource,
  }));
}

function usersOf({ declarations }: Source, { folder }: SourceVolume) {
  return [...declarations.values()].filter(({ spec }) => spec?.volumes?.some((one) => one.folder === folder));
}

function noCommonVolume(source: Source, target: Target, all: readonly SourceVolume[]): Error {
  if (all.length === 0)
    return new Error(`${source.name} runs nothing with a volume, so it has no data to copy`);
  const names = (volumes: readonly { name: string }[]) => volumes.map(({ name }) => name).join(", ");
  return new Error(
    `${source.name} has the volumes ${names(all)}, but this program has ${names(target.volumes)}; ` +
      "give its applications and volumes the same names",
  );
}

/** If several stacks mount a volume, one policy is enough. */
function requirePolicy(source: Source, target: Target, volume: SourceVolume): CopyPolicy {
  const users = usersOf(source, volume);
  const policies = source.manifests
    .filter(({ owner }) => users.some(({ owners }) => owners?.some(({ id }) => id === owner.id)))
    .flatMap(({ copies }) => copies ?? []);
  const { environment, clusterName } = target;
  const policy = policies.findLast(({ environments, clusters }) =>
    environment === PRODUCTION
      ? clusters.includes(clusterName)
      : environments.includes(environment) || isEnvironment(environments, environment),
  );
  if (policy !== undefined) return policy;
  const [receiver, entry] =
    environment === PRODUCTION
      ? [`the production of ${clusterName}`, `clusters: ["${clusterName}"]`]
      : [environment, `environments: ["${environment.replace(/-.*/, "-*")}"]`];
  throw new Error(
    `${receiver} may not get the data of ${source.name}: its last deploy allows ${receiversText(policies.at(-1))} to get ${volume.name}. ` +
      `To allow it, give the program of ${source.name} a DataCopyPolicy with ${entry}, and deploy ${source.name}`,
  );
}

/** The database of a service, if the copy has its data and can get its passwords. */
function copiedDatabase(
  sides: Sides,
  { task, database }: ServiceData,
  jobs: readonly CopyJob[],
): CopiedDatabase | undefined {
  const { source, target, volumes } = sides;
  const [spec, original] = [specOf(target, task), database && originalOf(sides, database)];
  if (spec === undefined || database === undefined || original === undefined) return undefined;
  const [{ program, version }, written] = [database, original.database?.version];
  if (program === POSTGRESQL && version && written && version !== written)
    throw new Error(
      `${task} is PostgreSQL ${version}, which cannot read the files of ${source.name}'s version ${written}; ` +
        "take the copy with that version, and then follow docs/upgrade-postgresql.md",
    );
  const agent = volumes.find(({ to }) => to.name === database.folders[0]?.volume)?.to.agent;
  if (agent !== undefined && SQL_PROGRAMS.includes(program) && startsAsOfficialImage(spec))
    return { task, agent, program, image: imageOf(source, original.task), sourceTask: original.task };
  const hasJob = jobs.some((job) => job.command && job.task === original.task);
  const variables = Object.keys({ ...spec.environment, ...spec.secrets });
  if (hasJob || target.environment === PRODUCTION || !variables.some((name) => name.includes("PASSWORD")))
    return undefined;
  throw new Error(
    `the copy of ${task} would keep the passwords of ${source.name}, because only the official images of PostgreSQL and MariaDB, with their own entrypoint, get new ones. ` +
      `Add a job to the DataCopyPolicy of ${source.name}, and deploy that: { taskName: "${original.task}", command: […] }. ` +
      `Its command must start ${program} without a login, set the passwords from its variables, and stop it`,
  );
}

/** The service of the source that has written the same folder. It may have another name. */
function originalOf({ source, target }: Sides, database: Database): ServiceData | undefined {
  const isSame = ({ task, database: other }: ServiceData): boolean => {
    if (other === undefined || !source.declarations.has(task)) return false;
    const folders = other.folders.map((one) => ({ ...one, volume: ownName(source, target, one.volume) }));
    return sharesData({ ...other, folders }, database);
  };
  return source.manifests.flatMap(({ services }) => services).findLast(isSame);
}

function startsAsOfficialImage({ image = "", shellCommand, command }: TaskVersion): boolean {
  return !image.includes("bitnami") && shellCommand === undefined && command === undefined;
}

function specOf({ tasks }: Target, task: string): TaskSpec | undefined {
  return tasks.find(({ name }) => name === task);
}

/** The image that a task of the source runs, with its digest. Undefined for one from a folder that only another cluster has. */
function imageOf({ declarations, pins, isBeside }: Source, task: string): string | undefined {
  const pin = pins.find(({ name }) => name === task);
  const image = pin?.digest === undefined ? declarations.get(task)?.image : `${pin.tag}@${pin.digest}`;
  return isBeside || !isFolderImage(image) ? image : undefined;
}

function sqlJob({ source }: Sides, { task, sql }: CopyJob, databases: readonly CopiedDatabase[]): PlannedJob {
  const database = databases.find(({ sourceTask }) => sourceTask === task);
  if (database !== undefined) return { ...database, sql, databases: [database] };
  throw jobRefusal(
    source,
    task,
    "this program has no such database with the same data, and the image's own entrypoint",
  );
}

function commandJob(sides: Sides, job: CopyJob, all: readonly CopiedDatabase[]): PlannedJob {
  const { source, target, volumes } = sides;
  const own = all.find(({ sourceTask }) => sourceTask === job.task);
  const task = own?.task ?? ownName(source, target, job.task);
  const [spec, original] = [specOf(target, task), source.declarations.get(job.task)];
  if (spec === undefined || original?.spec === undefined)
    throw jobRefusal(source, job.task, `${spec ? source.name : "this program"} lacks that service`);
  const moved = original.spec.volumes?.find(
    ({ path, folder, subPath, isReadOnly }) =>
      !isReadOnly &&
      !spec.volumes?.some(
        (one) =>
          !one.isReadOnly &&
          [one.path, basename(one.folder), one.subPath].join() ===
            [path, ownName(source, target, basename(folder)), subPath].join(),
      ),
  );
  if (moved !== undefined)
    throw jobRefusal(source, job.task, `${task} does not mount the same folder at ${moved.path}`);
  const image = imageOf(source, job.task);
  if (image === undefined && !isSameBuild(target, original.image, spec.image))
    throw new Error(
      `a job of ${source.name} needs its image of ${job.task}, which only its own cluster has; ` +
        `take the copy in a checkout of the commit that ${source.name} runs, and then deploy this one`,
    );
  const near = own ? [own] : all.filter((one) => specOf(target, one.task)?.application === spec.application);
  const mounted = volumes.find(({ to }) => spec.volumes?.some(({ folder }) => basename(folder) === to.name));
  const { agent } = mounted?.to ?? near[0] ?? (volumes[0] as CopiedVolume).to;
  const databases = near.filter((one) => one.agent === agent);
  if (new Set(databases.map(({ program }) => program)).size < databases.length)
    throw new Error(
      `the job of ${source.name} in ${job.task} cannot reach ${databases.map((one) => one.task).join(" and ")}, because they have the same port; ` +
        "give each of them a job with 'sql' instead",
    );
  return { task, agent, image, command: job.command, databases };
}

/** The tag of an image from a folder is a hash of its files. With secrets of the build, each environment has its own. */
function isSameBuild({ environment }: Target, original = "", own = ""): boolean {
  const tag = original.replace(/.*:/, "");
  return [tag, tagIn(environment, tag)].some((one) => own.endsWith(`:${one}`));
}

function jobRefusal({ name }: Source, task: string, reason: string): Error {
  return new Error(
    `each copy of ${name}'s data must go through its job in ${task}, but ${reason}; ` +
      `take the copy in a checkout of the commit that ${name} runs, and then deploy this one`,
  );
}
