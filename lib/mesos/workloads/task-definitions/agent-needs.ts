/** The one place that says which properties of a task need an agent that a later release has set up. */
import { Protection } from "../task-properties/protection-options";
import type { TaskSpec } from "../task-properties/task-rules";
import { ADDRESS_LEVEL } from "../../../contracts/address-format";
import { CONTAINER_LEVEL, INIT_VARIABLE } from "../../../contracts/container-format";
import {
  IMAGE_VOLUMES_PATH,
  needsWrapper,
  type TaskInfo,
  USER_VARIABLE,
  VARIABLE_PREFIX,
} from "../../../contracts/definition-format";
import { PROTECTION_LEVEL } from "../../../contracts/policy-format";
import { ROLE_LEVEL, ROLE_VARIABLE } from "../../../contracts/role-format";
import { volumeInfo } from "./volume-info";

/** A property that a task uses, and the least level of an agent that carries it out. See `AGENT_LEVEL`. */
export interface AgentNeed {
  readonly property: string;
  readonly level: number;
  /** Whether agents that cannot run the task need that level too. */
  readonly isForAll?: boolean;
}

/**
 * The property behind each such variable. One that is not listed needs level 1, and is named like its property: `CDKTF_MESOS_STOP_SIGNAL`
 * stands for `stopSignal`.
 */
const VARIABLES: Readonly<Record<string, AgentNeed>> = {
  [USER_VARIABLE]: { property: "user", level: 0 },
  [ROLE_VARIABLE]: { property: "role", level: ROLE_LEVEL },
  CDKTF_MESOS_MAY_COMPLETE: { property: "mayComplete", level: 4 },
  CDKTF_MESOS_DROPPED_CAPABILITIES: { property: "capabilities", level: 1 },
  // These come only with `INIT_VARIABLE`, which is listed below.
  CDKTF_MESOS_OWN_NETWORK: { property: "defaultsVersion", level: 0 },
  CDKTF_MESOS_CONTAINER_NAME: { property: "defaultsVersion", level: 0 },
  CDKTF_MESOS_NUMBERED_FROM: { property: "defaultsVersion", level: 0 },
};

/** Properties that need a renewed agent, although they set no such variable. */
const OTHERS: readonly (AgentNeed & { isUsed(spec: TaskSpec): boolean })[] = [
  {
    property: "keepImageVolumes",
    level: 4,
    isUsed: (spec) => spec.volumes.some(({ path }) => path === IMAGE_VOLUMES_PATH),
  },
  {
    property: "defaultsVersion",
    level: CONTAINER_LEVEL,
    isUsed: (spec) => INIT_VARIABLE in spec.environment,
  },
  { property: "application", level: 1, isUsed: (spec) => spec.application !== undefined },
  { property: "memoryLimitMiB", level: 1, isUsed: (spec) => (spec.memoryLimitMiB ?? 0) > spec.memoryMiB },
  // `withMounts` adds the variables of these four to the task's own.
  { property: "files", level: 1, isUsed: (spec) => spec.archive !== undefined },
  { property: "readOnlyRoot", level: 1, isUsed: (spec) => Boolean(spec.readOnlyRoot) },
  { property: "tmpfs", level: 1, isUsed: ({ tmpfs = [] }) => tmpfs.length > 0 },
  { property: "sharedMemoryMiB", level: 1, isUsed: (spec) => spec.sharedMemoryMiB !== undefined },
  { property: "volumes", level: 1, isUsed: (spec) => needsWrapper(spec.volumes.map(volumeInfo)) },
  {
    property: "volumes",
    level: 4,
    isUsed: (spec) => spec.volumes.map(volumeInfo).some((one) => one.fill ?? one.is_bind),
  },
];

/** The properties of a task that agents of earlier releases would ignore. */
export function agentNeeds(spec: TaskSpec, { command }: Pick<TaskInfo, "command">): AgentNeed[] {
  const names = (command.environment?.variables ?? []).map(({ name }) => name);
  // A task may have such names in its own environment, as one that runs our commands.
  const isOurs = (name: string) =>
    name.startsWith(VARIABLE_PREFIX) && !(name in spec.environment || name in spec.secrets);
  const needs = [
    ...names.filter(isOurs).map(needOfVariable),
    ...OTHERS.filter((other) => other.isUsed(spec)).map(({ property, level }) => ({ property, level })),
  ];
  return needs.filter(({ level }) => level > 0);
}

/** The needs that are no part of a definition, so that they restart no task. The launcher adds the level of `protection` at each start. */
export function laterNeeds({ protection, fixedAddress }: TaskSpec): AgentNeed[] {
  return [
    ...(protection === Protection.OFF ? [] : [{ property: "protection", level: PROTECTION_LEVEL }]),
    // The agents of its clients translate the address.
    ...(fixedAddress ? [{ property: "fixedAddress", level: ADDRESS_LEVEL, isForAll: true }] : []),
  ];
}

function needOfVariable(name: string): AgentNeed {
  const words = name.slice(VARIABLE_PREFIX.length).toLowerCase();
  return (
    VARIABLES[name] ?? {
      property: words.replace(/_(.)/g, (_, first: string) => first.toUpperCase()),
      level: 1,
    }
  );
}
