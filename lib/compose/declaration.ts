/** Declares the tasks and jobs of an application. What they refuse becomes a finding about the file, so that a user sees all at once. */
import type { Construct } from "constructs";
import { PropertyError, ValidationError } from "../errors";
import type { IMesosCluster } from "../task/i-mesos-cluster";
import { MesosJob } from "../workloads/jobs/mesos-job";
import type { MesosJobProps } from "../workloads/jobs/mesos-job-props";
import { ApplicationUpdate } from "../deployment/application-update";
import { TaskRegistry } from "../deployment/task-registry";
import type { FileService } from "../access/exposure/ways";
import { MesosTask } from "../workloads/mesos-task";
import type { Origin } from "../contracts/policy-format";
import type { MesosTaskProps } from "../task/properties/mesos-task-props";
import { TASK_RULES, type TaskRule } from "../task/properties/task-rules";
import type { IVolume } from "../task/volumes/volume";
import type { ApplicationPlan } from "./application-plan";
import type { ComposeApplicationProps } from "./compose-application-props";
import { volumeOf } from "./default-volume";
import { startedBefore } from "./planning/order";
import type { PlannedService } from "./planning/plan";
import { type ComposeService, defined, type Properties } from "./planning/service";
import { ownProxyIn } from "./ports/served-ports";
import { find } from "./reading/tree";
import { SecretFiles } from "./secret-files";
import { serviceProps } from "./service-props";
import { VolumeUpload } from "../task/volumes/uploads/volume-upload";
import { sha256 } from "../contracts/hash";

/** The constructs of an application. */
export interface Declaration {
  readonly volume?: IVolume;
  /** By the names of their services. Those that are refused are missing. */
  readonly services: ReadonlyMap<string, MesosTask | MesosJob>;
}

/** The keys of a service from which a property may come. */
const KEYS_BY_PROPERTY: Readonly<Record<string, readonly string[]>> = {
  image: ["build", "image"],
  command: ["entrypoint"],
  args: ["command"],
  workingDirectory: ["working_dir"],
  stopSignal: ["stop_signal"],
  killGraceSec: ["stop_grace_period"],
  secrets: ["environment"],
  files: ["volumes", "configs", "secrets"],
  healthCheck: ["healthcheck"],
  extraHosts: ["extra_hosts"],
  aliases: ["container_name", "networks"],
  localHostName: ["hostname"],
  sharedMemoryMiB: ["shm_size"],

  replicas: ["deploy", "scale"],
  memoryMiB: ["mem_reservation", "deploy"],
  memoryLimitMiB: ["mem_limit", "deploy"],
};

/** The properties in which a service's options add to the file's values, instead of replacing them. */
const MERGED = ["environment", "secrets", "files", "volumes"];

/** Stands in for an image that is refused, so that the rest of its service is still checked. */
const NO_IMAGE = "refused";

/** Creates the volume of an application, and a task or a job for each service that is not refused. */
export function declareApplication(
  scope: Construct,
  props: ComposeApplicationProps,
  plan: ApplicationPlan,
): Declaration {
  const { cluster } = props;
  const registry = TaskRegistry.of(cluster);
  validateRouter(scope, cluster, plan);
  const volume = volumeOf(scope, props, plan);
  if (volume !== undefined)
    for (const planned of plan.services)
      attempt(planned.service, () => declareUploads(scope, planned, volume));
  updateAsWhole(scope, registry, plan);

  const secretFiles = new SecretFiles(scope, "Secret files", cluster.clusterName);
  const services = plan.services.flatMap((planned) => {
    const { service, isJob, image } = planned;
    // Others may have data in their containers.
    if (image?.paths.length === 0 && !image.isUnread) registry.amendments.allowMoves(service.taskName);
    registry.policies.setOrigin(service.taskName, originOf(planned));
    registry.exposure.services.set(service.taskName, fileServiceOf(planned, plan, props));
    if (planned.isOffline) registry.policies.setOffline(service.taskName);
    const { entrypoint } = service.keys;
    if (entrypoint && service.options.command === undefined)
      registry.amendments.setEntrypoint(service.taskName, entrypoint.length);
    const common = {
      cluster,
      image: NO_IMAGE,
      application: plan.applicationName,
      protection: props.protection,
      dependsOn: props.dependsOn,
      ...serviceProps(planned, secretFiles, volume),
    };
    const declared = passesRules(scope, service, common)
      ? attempt(service, () =>
          isJob
            ? new MesosJob(scope, service.name, { ...common, jobName: service.taskName } as MesosJobProps)
            : new MesosTask(scope, service.name, { ...common, taskName: service.taskName } as MesosTaskProps),
        )
      : undefined;
    return declared === undefined ? [] : [[service.name, declared] as const];
  });
  return { volume, services: new Map(services) };
}

function fileServiceOf(
  planned: PlannedService,
  plan: ApplicationPlan,
  { routeCidrs }: ComposeApplicationProps,
): FileService {
  const { routes, formerRules } = planned;
  return {
    proxy: ownProxyIn(planned, plan.services),
    hasRoutesFromLabels: routes.length > 0,
    routeCidrs,
    formerRules,
  };
}

function originOf({ service, mounts }: PlannedService): Origin {
  const folderKeys = mounts.flatMap(({ source, key = source }) =>
    key === source ? [] : [[source, key] as const],
  );
  return {
    place: `services["${service.name}"] of the ComposeApplication`,
    composeName: service.name,
    ...(folderKeys.length > 0 && { folderKeys }),
  };
}

function updateAsWhole(scope: Construct, registry: TaskRegistry, plan: ApplicationPlan): void {
  const withOwnTimeout = plan.services.flatMap(({ service }) =>
    service.options.startTimeoutSec === undefined ? [] : service.taskName,
  );
  const all = plan.services.map(({ service }) => service);
  const afterStart = new Map(all.map((one) => [one.taskName, startedBefore(one, all)]));
  new ApplicationUpdate(
    scope,
    registry,
    plan.applicationName,
    plan.composeFolder,
    new Set(withOwnTimeout),
    afterStart,
  );
}

function validateRouter(scope: Construct, cluster: IMesosCluster, { services }: ApplicationPlan): void {
  const routed = services.filter(({ routes }) => routes.length > 0).map(({ service }) => service.name);
  if (routed.length === 0 || !TaskRegistry.of(cluster).lacksRouter) return;
  throw new ValidationError(
    scope,
    `'cluster' must have 'router', which takes the place of the proxy for ${routed.join(", ")}, got one without; ` +
      'add router: { cidrs: ["0.0.0.0/0"] } to the cluster, or to open nothing, give each of these services routes: []',
  );
}

/** A task stops at its first error, so this checks each property by itself. */
function passesRules(scope: Construct, service: ComposeService, properties: Properties): boolean {
  const passed = Object.entries<TaskRule<unknown>>(TASK_RULES).map(([name, { check }]) => {
    const value = properties[name as keyof Properties];
    return value === undefined || attempt(service, () => check?.(scope, name, value) ?? true, name);
  });
  return passed.every(Boolean);
}

/** @param checked the property that the action checks, if it is only one */
function attempt<Result>(service: ComposeService, action: () => Result, checked = ""): Result | undefined {
  try {
    return action();
  } catch (error) {
    if (!(error instanceof ValidationError)) throw error;
    const [property = ""] = (error.property ?? checked).split(/\W/);
    const key = [...(KEYS_BY_PROPERTY[property] ?? []), property].find(
      (one) => find(service.tree, one) !== undefined,
    );
    const path = key === undefined || property in service.options ? [] : [key];
    const isOfContext = path[0] === "build" && error instanceof PropertyError && error.property === "image";
    if (property in defined(service.options) && (key === undefined || !MERGED.includes(property)))
      service.report("refused", [], inOptions(service, property, error.text), "option");
    else service.refuse(path, isOfContext ? `its context ${error.rule}` : error.text);
    return undefined;
  }
}

/** A task's error, with the path that its property has in the application. */
function inOptions({ name }: ComposeService, property: string, text: string): string {
  const prefix = `'services.${name}.`;
  return text.startsWith("'") ? prefix + text.slice(1) : `${prefix}${property}': ${text}`;
}

/**
 * Declares the uploads of a service that no other one has declared. Tasks find only those that exist before them.
 *
 * @throws ValidationError if the volume cannot get one
 */
function declareUploads(scope: Construct, { mounts }: PlannedService, volume: IVolume): void {
  for (const { upload, source: subPath } of mounts) {
    const id = `Upload ${sha256(subPath).slice(0, 12)}`;
    if (upload === undefined || scope.node.tryFindChild(id) !== undefined) continue;
    const { files, ...props } = upload;
    // Another stack's volume, or a folder that another application fills, takes no upload, and an empty source needs none.
    const isTaken = VolumeUpload.into(volume).some((other) => other.props.subPath === subPath);
    if (files.length > 0 || (volume._place.agent !== undefined && !isTaken))
      new VolumeUpload(scope, id, { ...props, volume, subPath });
  }
}
