import type { Construct } from "constructs";
import type { ContainerSpec } from "../../contracts/container-spec";
import { MOST_REPLICAS } from "../../contracts/definition-format";
import type { TaskVersion } from "../../contracts/task-spec";
import type { KindOf } from "../../private/property-kinds";
import { validateGroupName } from "../placement/groups";
import { validateCapabilities, validateLimits } from "./limit-checks";
import type { FilesArchive } from "./files-archive";
import { validateFiles, validateMemorySize, validateTmpfs } from "./mount-checks";
import type { MesosTaskProps } from "./mesos-task-props";
import { validateAliases, validateExtraHosts, validateLocalHostName } from "./name-checks";
import { amount, orToken, validatePorts, wholeNumber } from "./number-checks";
import { validateStopSignal, validateWorkingDirectory } from "./process-checks";
import { validateClusterAccess, validateNetworks, validateProtection } from "./protection-checks";
import { validatePublishedPorts } from "./published-port-checks";
import { validateRoutes } from "./route-checks";
import { validateAutoscaling } from "./task-autoscaling";
import { validateCanary } from "./task-canary";
import { validateLinkedPorts } from "./task-link";
import type { WithNames } from "./task-names";
import { validateSecrets } from "./task-secret";
import { validateDataFolders, validateVolumes } from "./task-volume";
import {
  validateImage,
  validateKnownTexts,
  validateProgram,
  validateTaskName,
  validateTexts,
  validateUser,
  validateVariables,
} from "./text-checks";
import { UpdateStrategy } from "./update-strategy";
import { validateFlag } from "../../private/value-checks";

/** Default time limit for the start of a task, in seconds. */
export const DEFAULT_START_TIMEOUT_SEC = 600;

/** Kind, check and default of one property of a task. */
export interface TaskRule<Value> {
  readonly kind: KindOf<Value>;
  /**
   * Whether a program must give it.
   *
   * @default false
   */
  readonly isRequired?: boolean;
  /**
   * Refuses values that cannot work, given or default.
   *
   * @throws ValidationError naming the property, the value and the rule
   */
  check?(scope: Construct, property: string, value: Value): void;
  /**
   * Computes the value if a program gives none, from what it gives. That includes the cluster.
   *
   * @default - there is no value
   */
  default?(given: MesosTaskProps): Value | undefined;
}

/** A rule for each property. Exactly those that are not optional are required. */
type TaskRules = {
  readonly [Name in keyof Required<MesosTaskProps>]: TaskRule<Required<WithNames<MesosTaskProps>>[Name]> &
    (undefined extends MesosTaskProps[Name]
      ? { readonly isRequired?: never }
      : { readonly isRequired: true });
};

/**
 * Kind, limits and default of everything a task may declare. `MesosTaskProps` describes the properties; rules about several of them are
 * in `resolveTask`.
 *
 * A changed default restarts live tasks.
 */
export const TASK_RULES = {
  cluster: { kind: "object", isRequired: true },
  taskName: { kind: "text", isRequired: true, check: (scope, _, name) => validateTaskName(scope, name) },
  image: { kind: "text", isRequired: true, check: validateImage },
  shellCommand: { kind: "text", check: (scope, name, text) => validateTexts(scope, name, [text]) },
  command: { kind: "texts", check: validateProgram },
  args: { kind: "texts", check: validateTexts },
  user: { kind: "text", check: validateUser },
  workingDirectory: { kind: "text", check: validateWorkingDirectory },
  stopSignal: { kind: "text", check: validateStopSignal },
  environment: { kind: "object", check: validateVariables, default: () => ({}) },
  secrets: { kind: "object", check: validateSecrets, default: () => ({}) },
  secretsVersion: { kind: "text", check: (scope, name, text) => validateTexts(scope, name, [text]) },
  role: { kind: "object" },
  cpus: { kind: "number", check: amount(0.01, 1024), default: () => 0.2 },
  memoryMiB: {
    kind: "number",
    check: amount(32, 2 ** 24, "the least Mesos takes"),
    // MySQL 8.4 needs 435 MiB idle, and its buffer pool fills later.
    default: () => 768,
  },
  memoryLimitMiB: { kind: "number", check: wholeNumber(32, 2 ** 24) },
  ulimits: { kind: "object", check: validateLimits },
  capabilities: { kind: "texts", check: validateCapabilities },
  seccomp: { kind: "flag", check: validateFlag },
  ports: { kind: "numbers", check: validatePorts, default: () => [] },
  hostPorts: { kind: "numbers", check: validatePorts, default: () => [] },
  routes: { kind: "objects", check: validateRoutes, default: () => [] },
  publishedPorts: { kind: "objects", check: validatePublishedPorts, default: () => [] },
  drainSec: { kind: "number", check: wholeNumber(0, 120), default: () => 5 },
  volumes: { kind: "objects", check: validateVolumes, default: () => [] },
  keepImageVolumes: { kind: "flag", check: validateFlag },
  dataFolders: { kind: "object", check: validateDataFolders },
  abandonedData: { kind: "texts", check: validateKnownTexts },
  files: { kind: "object", check: validateFiles },
  tmpfs: { kind: "objects", check: validateTmpfs },
  sharedMemoryMiB: { kind: "number", check: validateMemorySize },
  readOnlyRoot: { kind: "flag" },
  labels: {
    kind: "object",
    check: (scope, name, labels) => validateTexts(scope, name, Object.entries(labels).flat()),
    default: () => ({}),
  },
  application: { kind: "text", check: (scope, property, name) => validateTaskName(scope, name, property) },
  aliases: { kind: "texts", check: validateAliases },
  localHostName: { kind: "text", check: validateLocalHostName },
  extraHosts: { kind: "object", check: validateExtraHosts },
  links: { kind: "objects", check: validateLinkedPorts, default: () => [] },
  protection: {
    kind: "number",
    check: validateProtection,
    default: ({ cluster }) => cluster._registry.protection,
  },
  networks: { kind: "texts", check: validateNetworks },
  clusterAccess: { kind: "numbers", check: validateClusterAccess },
  startAfterJobs: { kind: "texts", check: validateKnownTexts },
  startAfterTasks: { kind: "texts", check: validateKnownTexts },
  dependsOn: { kind: "objects" },
  restartWith: { kind: "texts", check: validateKnownTexts },
  rollBackOnChangedData: { kind: "flag", check: validateFlag, default: () => false },
  mayComplete: { kind: "flag", check: validateFlag },
  healthCheck: { kind: "object", check: (scope, _, healthCheck) => healthCheck._validate(scope) },
  killGraceSec: { kind: "number", check: wholeNumber(0, 3600), default: () => 10 },
  autoscaling: { kind: "object", check: validateAutoscaling },
  // Definitions, routes, volumes and the check of capacity all count the maximum.
  replicas: {
    kind: "number",
    check: wholeNumber(1, MOST_REPLICAS),
    default: ({ autoscaling }) => autoscaling?.maxReplicas ?? 1,
  },
  fixedAddress: {
    kind: "flag",
    check: validateFlag,
    default: ({ cluster }) => cluster._registry.fixedAddresses,
  },
  spread: { kind: "flag", default: () => false },
  agentGroup: { kind: "text", check: validateGroupName },
  updateStrategy: {
    kind: "number",
    // With host ports the old replica stops first: otherwise the new one might find no agent with a free port. Only one may use a volume.
    default: ({ hostPorts = [], volumes = [] }) =>
      hostPorts.length + volumes.length > 0 ? UpdateStrategy.STOP_FIRST : UpdateStrategy.START_FIRST,
  },
  canary: { kind: "object", check: validateCanary },
  startTimeoutSec: {
    kind: "number",
    check: orToken(wholeNumber(1, 86400)),
    default: () => DEFAULT_START_TIMEOUT_SEC,
  },
} satisfies TaskRules;

type Rules = typeof TASK_RULES;

/** Names of the properties that always have a value, because there is a default. */
type Defaulted = {
  [Name in keyof Rules]: Rules[Name] extends { default(given: MesosTaskProps): infer Value }
    ? undefined extends Value
      ? never
      : Name
    : never;
}[keyof Rules];

/** The props of a task with defaults applied, and the content of its `files`. */
export type CompleteTask = WithNames<MesosTaskProps> &
  Pick<TaskVersion, "restart" | "secretsHash" | "uploads" | "follows"> &
  Required<Pick<MesosTaskProps, Defaulted>> & {
    readonly archive?: FilesArchive;
    /** Whether its cluster is a Mesos that this library has not set up. */
    readonly isPlainMesos: boolean;
    /** The parts of its container's spec that no property has. */
    readonly container: ContainerSpec;
  };

/** The properties of a complete task that describe its containers: all but the cluster and the time limit for the start. */
export type TaskSettings = Omit<CompleteTask, "cluster" | "startTimeoutSec">;

/** Key in the props of a task or a job for the parts of its container's spec that only a Compose file sets. */
export const CONTAINER = Symbol("container");

/** The same for the other parts of its spec. */
export const SPEC = Symbol("spec");

/** Props that may have that key. */
export interface WithContainer {
  readonly [SPEC]?: Pick<TaskVersion, "restart" | "secretsHash">;
  readonly [CONTAINER]?: ContainerSpec;
}
