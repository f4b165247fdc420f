/** The format of definitions, which the launcher derives from specs for Mesos. */
import type { ContainerStart } from "./container-spec";
import type { TaskVersion, MountTraits } from "./task-spec";

/**
 * Description of a task for Mesos: the fields of `v1::TaskInfo` that we use.
 *
 * @see https://github.com/apache/mesos/blob/master/include/mesos/v1/mesos.proto
 */
export interface TaskInfo {
  readonly name: string;
  readonly task_id: { readonly value: string };
  /** Required by the message, chosen by Mesos: the value is empty. */
  readonly agent_id: { readonly value: "" };
  readonly resources: readonly (Scalar | Ranges)[];
  /** The memory to which it may grow, in MiB. */
  readonly limits?: { readonly mem: { readonly value: number } };
  readonly command: CommandInfo;
  readonly container: ContainerInfo;
  /** Not of Mesos: the launcher adds to it at each start, and passes it in `START_VARIABLE`. A task on a plain Mesos has none. */
  readonly container_spec?: ContainerStart;
  /** Not of Mesos: the spec from which this was derived. After a pull or a rollback, it still has the declared image. */
  readonly spec?: TaskVersion;
  readonly health_check?: {
    readonly delay_seconds?: number;
    readonly timeout_seconds?: number;
    readonly command?: { readonly arguments?: readonly string[] };
    readonly http?: { readonly port: number; readonly path?: string };
  };
  readonly kill_policy?: object;
  readonly max_completion_time?: { readonly nanoseconds: number };
  readonly labels: { readonly labels: readonly Label[] };
  readonly discovery: {
    readonly name?: string;
    readonly ports?: { readonly ports: readonly { readonly number: number; readonly protocol?: string }[] };
    readonly [field: string]: unknown;
  };
}

/** A resource that is an amount. */
export interface Scalar {
  readonly name: string;
  readonly type: "SCALAR";
  readonly scalar: { readonly value: number };
}

/** A resource that consists of numbers, such as ports. */
export interface Ranges {
  readonly name: string;
  readonly type: "RANGES";
  readonly ranges: { readonly range: readonly { readonly begin: number; readonly end: number }[] };
}

/** The command that starts a container. */
export interface CommandInfo {
  readonly shell: boolean;
  readonly value?: string;
  readonly arguments?: readonly string[];
  readonly user: "root";
  readonly environment?: { readonly variables: readonly Variable[] };
}

/** A variable of the environment. The launcher fills in the value of a secret. */
export interface Variable {
  readonly name: string;
  readonly value?: string;
  readonly type?: "SECRET";
  readonly secret?: Secret;
}

/** A value in base64, or a reference `SERVICE:NAME` to a secret that AWS keeps, with the field to take from it. */
export type Secret =
  | { readonly type: "VALUE"; readonly value: { readonly data: string } }
  | { readonly type: "REFERENCE"; readonly reference: { readonly name: string; readonly key?: string } };

/** The image, network and volumes of a container. */
export interface ContainerInfo {
  readonly type: "MESOS";
  readonly hostname?: string;
  readonly mesos?: { readonly image: Image };
  readonly network_infos?: readonly NetworkInfo[];
  readonly volumes?: readonly Mount[];
}

/** A CNI network that a container joins. */
export interface NetworkInfo {
  readonly name: string;
  readonly labels?: { readonly labels: readonly Label[] };
}

/** The CNI network of Weave. */
export const WEAVE_NETWORK_NAME = "weave";

/** The network of tasks in an application: Weave's, with a name server in each container. */
export const ALIAS_NETWORK_NAME = "weave-aliases";

/** An image in a registry. */
export interface Image {
  readonly type: "DOCKER";
  readonly cached?: boolean;
  readonly docker: { readonly name: string };
}

/** A folder of the agent, or an image, at a path in the container. */
export interface Mount extends MountTraits {
  readonly container_path: string;
  readonly mode: "RO" | "RW";
  readonly host_path?: string;
  /** Not of Mesos: a folder within that of a volume. The launcher has the agent's wrapper mount it. */
  readonly sub_path?: string;
  readonly image?: Image;
}

/** The other tasks and jobs that may use a volume beside a task, by the volume's resource. */
export type Sharers = Readonly<Record<string, readonly string[] | undefined>>;

/**
 * The resource of which each task that shares a volume takes a little. A task that has the volume to itself takes all of the volume's own
 * resource instead, and can keep that when others join it.
 */
export function sharedResource(resource: string): string {
  return `shared-${resource}`;
}

/** Mesos mounts a task's sandbox below this folder. A mount there hides it from the task. */
export const SANDBOX_PARENT = "/mnt";

/**
 * Whether the agent's wrapper must make these mounts. Mesos would follow the links that tasks have put into a volume, and its own mounts
 * must come first.
 */
export function needsWrapper(mounts: readonly Mount[]): boolean {
  return mounts.some(
    ({ container_path: path, sub_path: subPath }) =>
      subPath !== undefined ||
      path === SANDBOX_PARENT ||
      path.startsWith("/dev/") ||
      mounts.some((outer) => path.startsWith(`${outer.container_path}/`)),
  );
}

/** A label of a task or a framework. */
export interface Label {
  readonly key: string;
  readonly value: string;
}

/** Our labels of a task. Mesos' state has them, so masters and agents can read them without its spec. */
export const LABELS = {
  /** The update strategy. */
  update: "cdktf-mesos:update",
  /** The `secretsVersion`, for people. */
  secrets: "cdktf-mesos:secrets",
  /** Of a task with routes or published ports: the seconds that its open requests get, and its ports. */
  routes: "cdktf-mesos:routes",
  /** Of a task in an application: the application and its aliases, with blanks between. */
  names: "cdktf-mesos:names",
  /** Marks the run of a job. */
  job: "cdktf-mesos:job",
  /** The hash of its version. */
  definition: "cdktf-mesos:definition",
  /** The task's user, or `image`. */
  user: "cdktf-mesos:user",
} as const;

/** The file with the result of the check `watch`, in the sandbox. Its first line is `none`, `starting`, `passed` or `failed`. Any output follows. */
export const IMAGE_HEALTH_FILE = "image-health";

/** Begins the name of a variable with a file's secret or Terraform value. Its name in the archive follows. Mesos never gets these. */
export const FILE_PREFIX = "file ";

/**
 * Path of a mount that the task never sees. In its place, the agent mounts a folder within it for each `VOLUME` of the image that no other
 * mount has.
 */
export const IMAGE_VOLUMES_PATH = "/.image-volumes";

/** Begins the name of a secret that stands for a word of the command, or of the health check. The task does not get it as a variable. */
export const ARGUMENT_PREFIX = "word ";

/** The word that an agent replaces with the value of such a secret. */
export function argumentReference(secret: string): string {
  return `$(${secret})`;
}

/** The most replicas that a service may have. */
export const MOST_REPLICAS = 1000;

/** The folder that keeps a replica's data for the image's `VOLUME`. As in Docker, each replica has its own. */
export function imageVolumesFolder(subPath: string, replica: number): string {
  return replica === 1 ? subPath : `${subPath}@${replica}`;
}

/**
 * Name of the resource that only agents of a group offer. Tasks that need it run there.
 *
 * `mesos-execute` takes the first offer with everything that its task needs, and has no other way to choose an agent.
 */
export function groupResource(group: string): string {
  return `group-${group}`;
}

/** The amounts of it that an agent offers and a task needs: so little that Mesos' fair sharing ignores it. */
export const [GROUP_OFFERED, GROUP_NEEDED] = [1, 0.001];

/** Size of the range of each agent's resource `spread`: so large that two tasks hardly ever need the same number. */
export const SPREAD_NUMBERS = 1_000_000;
