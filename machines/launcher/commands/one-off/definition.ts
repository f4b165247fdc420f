/** Derives the definition of a one-off task from that of its service. */
import { FORMAT_RESOURCE } from "../../../../lib/contracts/format";
import { ONE_OFF_NAME, type OneOffRequest } from "../../../protocol/one-off-format";
import { scalar } from "../../../protocol/task-info";
import {
  ALIAS_NETWORK_NAME,
  type CommandInfo,
  IMAGE_VOLUMES_PATH,
  LABELS,
  type NetworkInfo,
  type Scalar,
  type TaskInfo,
  volumeResources,
} from "../../../runtime/model/definition";
import { amountOf } from "../../model/capacity";
import { isOfVolume } from "../../model/volume-use";

/** It reserves the least that Mesos offers, so that it fits into a full cluster, and a crashing service can restart. */
const RESERVED = { cpus: 0.01, mem: 32 };

/** The least amount that Mesos counts. */
export const LITTLE = 0.001;

export interface OneOffPlan {
  readonly id: string;
  /** How many arguments of the service's `command` are its entrypoint. */
  readonly entrypointWords: number;
  /** The resources of the volumes that it must not write to. */
  readonly readOnly: readonly string[];
  /** The resources that choose its agent, besides the service's group and format. */
  readonly place: readonly Scalar[];
}

/** As in Docker, each container has its own folders for the image's `VOLUME`, so a one-off task does not get those of a replica. */
export function withoutImageVolumes(definition: TaskInfo): TaskInfo {
  const { container, container_spec: spec, resources } = definition;
  const volumes = container.volumes?.filter((mount) => mount.container_path !== IMAGE_VOLUMES_PATH);
  const unused = volumeResources(resources).filter(
    (name) => !volumes?.some((mount) => isOfVolume(mount.host_path, name)),
  );
  const mounts = spec?.mounts?.filter(({ path }) => path !== IMAGE_VOLUMES_PATH);
  return {
    ...definition,
    resources: resources.filter(({ name }) => !unused.includes(name)),
    container_spec: spec && { ...spec, mounts },
    container: { ...container, volumes },
  };
}

/** It has no ports, routes, aliases or health check. */
export function oneOffDefinition(service: TaskInfo, request: OneOffRequest, plan: OneOffPlan): TaskInfo {
  const { container, container_spec: spec, resources, limits } = service;
  const command = programOf(service.command, request, plan.entrypointWords);
  const memory = request.memory ?? limits?.mem.value ?? amountOf(resources, "mem");
  const volumes = container.volumes?.map((mount) => ({
    ...mount,
    mode: plan.readOnly.some((name) => isOfVolume(mount.host_path, name)) ? ("RO" as const) : mount.mode,
    // The agent would give the service's files to another user.
    is_bind: request.user === undefined ? mount.is_bind : undefined,
  }));
  return {
    name: ONE_OFF_NAME,
    task_id: { value: plan.id },
    agent_id: { value: "" },
    resources: [
      scalar("cpus", request.cpus ?? RESERVED.cpus),
      scalar("mem", RESERVED.mem),
      ...resources.filter(({ name }) => name.startsWith("group-") || name === FORMAT_RESOURCE),
      ...plan.place,
    ],
    limits: { mem: { value: Math.max(memory, RESERVED.mem) } },
    command,
    container_spec: spec && {
      ...spec,
      user: request.user ?? spec.user,
      workingDirectory: request.workdir ?? spec.workingDirectory,
      argumentCount: command.value === undefined ? command.arguments?.length : undefined,
      isHeld: request.isHeld || undefined,
      healthCheck: undefined,
      mayComplete: undefined,
      imageVolumes: { ...spec.imageVolumes, isGuarded: undefined },
    },
    container: { ...container, hostname: ONE_OFF_NAME, network_infos: [networkOf(service)], volumes },
    max_completion_time:
      request.timeLimit === undefined ? undefined : { nanoseconds: request.timeLimit * 1e9 },
    labels: { labels: [] },
    discovery: { visibility: "CLUSTER", name: ONE_OFF_NAME },
  };
}

function programOf(
  own: CommandInfo,
  { command, entrypoint }: OneOffRequest,
  entrypointWords: number,
): CommandInfo {
  if (command.length === 0 && entrypoint === undefined) return own;
  if (entrypoint === undefined && own.value === undefined) return { ...own, arguments: command };
  const args = [...(entrypoint ?? own.arguments?.slice(0, entrypointWords) ?? []), ...command];
  return { ...own, shell: false, value: args[0], arguments: args };
}

/** Also for a service with `hostPorts`: on its agent's network, the task could take the service's port. */
function networkOf(service: TaskInfo): NetworkInfo {
  const application = service.spec?.application;
  if (application === undefined) return { name: "weave" };
  return { name: ALIAS_NETWORK_NAME, labels: { labels: [{ key: LABELS.names, value: application }] } };
}
