import { isObject } from "../../lib/contracts/attempt";
import { jsonType } from "./json-value";
import { MESSAGES } from "./messages";
import { amount, parseResources, Resources, resourcesOf, type TaskResource } from "./resources";

/** A command of a task. */
export interface CommandInfo {
  readonly shell?: boolean;
  readonly value?: string;
  readonly user?: string;
  readonly arguments?: readonly string[];
  readonly environment?: { readonly variables?: readonly EnvironmentVariable[] };
}

/** A variable, plain or secret. */
export interface EnvironmentVariable {
  readonly name: string;
  readonly value?: string;
  readonly type?: string;
  readonly secret?: { readonly value?: { readonly data?: string } };
}

/** A volume of a container: a path of the agent, or an image. */
export type VolumeInfo = {
  /** A relative one is in the sandbox. */
  readonly container_path: string;
  readonly mode: string;
  readonly host_path?: string;
  readonly image?: { readonly docker?: { readonly name: string }; readonly cached?: boolean };
};

/** The fields of a TaskInfo that decide how the task runs here. */
export interface TaskInfo {
  readonly name: string;
  readonly task_id: { readonly value: string };
  readonly agent_id: { readonly value: string };
  readonly resources?: readonly TaskResource[];
  readonly limits?: { readonly mem?: { readonly value: number | string } };
  readonly command?: CommandInfo;
  readonly container?: {
    readonly type: string;
    readonly hostname?: string;
    readonly mesos?: {
      readonly image?: {
        readonly type?: string;
        readonly docker?: { readonly name: string };
        /** Whether an agent that has pulled it before need not ask for it again; by default it need not. */
        readonly cached?: boolean;
      };
    };
    readonly network_infos?: readonly NetworkInfo[];
    readonly volumes?: readonly VolumeInfo[];
  };
  /** Any bytes, in base64. */
  readonly data?: string;
  readonly health_check?: HealthCheck;
  readonly kill_policy?: { readonly grace_period?: { readonly nanoseconds: number | string } };
  readonly max_completion_time?: { readonly nanoseconds: number | string };
  readonly labels?: { readonly labels?: readonly { readonly key: string; readonly value?: string }[] };
  readonly discovery?: {
    readonly name?: string;
    readonly ports?: { readonly ports?: readonly { readonly number: number; readonly protocol?: string }[] };
  };
}

/** Health check of a task; numbers may be strings. */
export interface HealthCheck {
  readonly type?: string;
  readonly http?: { readonly port: number | string; readonly path?: string; readonly scheme?: string };
  readonly tcp?: { readonly port: number | string };
  readonly command?: CommandInfo;
  readonly delay_seconds?: number | string;
  readonly interval_seconds?: number | string;
  readonly timeout_seconds?: number | string;
  readonly grace_period_seconds?: number | string;
  readonly consecutive_failures?: number | string;
}

/** Resources that mesos-execute requests by default. */
const DEFAULT_RESOURCES = "cpus:1;mem:128";

type Scalar = "string" | "number" | "boolean" | "enum";
/** A field: its type, or the fields of its message. */
interface Field {
  readonly type: Scalar | Message;
  readonly required?: boolean;
  readonly repeated?: boolean;
}
interface Message {
  readonly [field: string]: Field;
}

const REQUIRED_STRING: Field = { type: "string", required: true };
const REQUIRED_NUMBER: Field = { type: "number", required: true };
const VALUE_ID: Message = { value: REQUIRED_STRING };
const LABELS: Message = {
  labels: { repeated: true, type: { key: REQUIRED_STRING, value: { type: "string" } } },
};
const DOCKER_IMAGE: Message = { docker: { type: { name: REQUIRED_STRING } }, cached: { type: "boolean" } };

const COMMAND: Message = {
  shell: { type: "boolean" },
  value: { type: "string" },
  user: { type: "string" },
  arguments: { type: "string", repeated: true },
  environment: {
    type: {
      variables: {
        repeated: true,
        type: { name: REQUIRED_STRING, value: { type: "string" }, type: { type: "enum" } },
      },
    },
  },
};

const RESOURCE: Message = {
  name: REQUIRED_STRING,
  type: { type: "enum", required: true },
  scalar: { type: { value: REQUIRED_NUMBER } },
  ranges: { type: { range: { repeated: true, type: { begin: REQUIRED_NUMBER, end: REQUIRED_NUMBER } } } },
};

const VOLUME: Message = {
  mode: { type: "enum", required: true },
  container_path: REQUIRED_STRING,
  host_path: { type: "string" },
  image: { type: DOCKER_IMAGE },
};

/**
 * The part of TaskInfo that is checked.
 *
 * @see https://github.com/apache/mesos/blob/master/include/mesos/v1/mesos.proto
 */
const TASK_INFO: Message = {
  name: REQUIRED_STRING,
  task_id: { type: VALUE_ID, required: true },
  agent_id: { type: VALUE_ID, required: true },
  resources: { type: RESOURCE, repeated: true },
  limits: { type: { mem: { type: { value: REQUIRED_NUMBER } } } },
  command: { type: COMMAND },
  container: {
    type: {
      type: { type: "enum", required: true },
      hostname: { type: "string" },
      mesos: { type: { image: { type: DOCKER_IMAGE } } },
      network_infos: { repeated: true, type: { name: { type: "string" }, labels: { type: LABELS } } },
      volumes: { repeated: true, type: VOLUME },
    },
  },
  data: { type: "string" },
  health_check: {
    type: {
      type: { type: "enum" },
      http: { type: { port: REQUIRED_NUMBER, path: { type: "string" } } },
      tcp: { type: { port: REQUIRED_NUMBER } },
      command: { type: COMMAND },
      delay_seconds: { type: "number" },
      interval_seconds: { type: "number" },
      timeout_seconds: { type: "number" },
      grace_period_seconds: { type: "number" },
      consecutive_failures: { type: "number" },
    },
  },
  kill_policy: { type: { grace_period: { type: { nanoseconds: REQUIRED_NUMBER } } } },
  max_completion_time: { type: { nanoseconds: REQUIRED_NUMBER } },
  labels: { type: LABELS },
  discovery: { type: { visibility: { type: "enum", required: true }, name: { type: "string" } } },
};

/**
 * Checks a parsed `--task` as Mesos does: unknown fields are ignored, numbers may be strings.
 *
 * @throws Error for a value of the wrong type, or naming every required field that is missing
 */
export function toTaskInfo(value: unknown): TaskInfo {
  checkTypes(value, TASK_INFO);
  const missing = missingFields(value, TASK_INFO, "");
  if (missing.length > 0) throw new Error(MESSAGES.missingFields(missing));
  return value as TaskInfo;
}

/** The TaskInfo that mesos-execute creates from its own flags. */
export function taskFromFlags(flags: {
  readonly name: string;
  readonly shell: boolean;
  readonly command?: string;
  readonly env: Readonly<Record<string, string>>;
  readonly image?: string;
  readonly networks?: readonly string[];
  readonly resources?: string;
}): TaskInfo {
  const { name, shell, command, env } = flags;
  return {
    name,
    task_id: { value: name },
    agent_id: { value: "" },
    resources: taskResources(parseResources(flags.resources ?? DEFAULT_RESOURCES)),
    command: {
      shell,
      // without a shell the command is not used
      ...(shell ? { value: command } : {}),
      environment: { variables: Object.entries(env).map(([key, value]) => ({ name: key, value })) },
    },
    container: containerFromFlags(flags),
  };
}

/** The memory to which a task may grow, in MiB, without that of its executor. */
export function memoryLimitOf(task: Pick<TaskInfo, "limits" | "resources">): number {
  return Number(task.limits?.mem?.value ?? amount(resourcesOf(task), "mem"));
}

/** The image of a task's container, if it has one. */
export function imageNameOf({ container }: Pick<TaskInfo, "container">): string | undefined {
  return container?.mesos?.image?.docker?.name;
}

/** A network that a container joins. A CNI plugin gets all of this. */
export type NetworkInfo = {
  readonly name?: string;
  readonly labels?: TaskInfo["labels"];
};

/** The CNI networks a task's container joins. */
export function networksOf({ container }: Pick<TaskInfo, "container">): readonly string[] {
  return (container?.network_infos ?? []).flatMap(({ name }) => (name === undefined ? [] : [name]));
}

function containerFromFlags({
  image,
  networks = [],
}: {
  readonly image?: string;
  readonly networks?: readonly string[];
}): TaskInfo["container"] {
  if (image === undefined && networks.length === 0) return undefined;
  return {
    type: "MESOS",
    mesos: image === undefined ? undefined : { image: { type: "DOCKER", docker: { name: image } } },
    network_infos: networks.length === 0 ? undefined : networks.map((name) => ({ name })),
  };
}

/** Resources as a task lists them. */
export function taskResources({ scalars, ranges }: Resources): TaskResource[] {
  const amounts = Object.entries(scalars).map(([name, thousandths]) => ({
    name,
    type: "SCALAR",
    scalar: { value: thousandths / 1000 },
  }));
  const taken = Object.entries(ranges).filter(([, all]) => all.length > 0);
  return [
    ...amounts,
    ...taken.map(([name, all]) => ({
      name,
      type: "RANGES",
      ranges: { range: all.map(([begin, end]) => ({ begin, end })) },
    })),
  ];
}

function checkTypes(value: unknown, message: Message): void {
  for (const [name, { type, repeated }] of Object.entries(message)) {
    const given = isObject(value) ? value[name] : undefined;
    if (given === undefined || given === null) continue;
    if (repeated && !Array.isArray(given)) throw new Error(MESSAGES.unexpectedType(jsonType(given), name));
    for (const item of repeated ? (given as unknown[]) : [given]) checkType(item, name, type);
  }
}

function checkType(value: unknown, name: string, type: Field["type"]): void {
  const seen = jsonType(value);
  if (typeof type === "object") {
    if (seen !== "object") throw new Error(MESSAGES.unexpectedType(seen, name));
    return checkTypes(value, type);
  }
  const allowed = {
    string: ["string"],
    enum: ["string"],
    boolean: ["boolean"],
    number: ["number", "string"],
  }[type];
  if (!allowed.includes(seen)) throw new Error(MESSAGES.unexpectedType(seen, name));
}

/** Paths of required fields that are missing from messages that are present. */
function missingFields(value: unknown, message: Message, prefix: string): string[] {
  const object = isObject(value) ? value : {};
  return Object.entries(message).flatMap(([name, { type, required, repeated }]) => {
    const given = object[name];
    const path = `${prefix}${name}`;
    if (given === undefined || given === null) return required ? [path] : [];
    if (typeof type !== "object") return [];
    const items = repeated ? (given as unknown[]) : [given];
    return items.flatMap((item, index) =>
      missingFields(item, type, repeated ? `${path}[${index}].` : `${path}.`),
    );
  });
}
