import { startIn } from "../../../lib/contracts/container-spec";
import { LABELS } from "../../../lib/contracts/definition-format";
import { IMAGE_VARIABLE, type ImageSettings } from "../../../lib/contracts/image-settings";
import { findImage, type Image, repositoryOf, type RunnableImage } from "../image";
import { MESSAGES } from "../messages";
import type { CommandInfo, TaskInfo } from "../task-info";
import { type Argv, taskArgv, taskEnvironment } from "./task-command";
import { NOT_RUN } from "../../../machines/protocol/script-lines";

/** Beginning of the repositories of which every image has a stand-in. */
const SOCK_SHOP = "weaveworksdemos/";

const PLACEHOLDER = "placeholder";

/** Name of the task of `run`. */
const RUN_BY_HAND = "cdktf-mesos-run";

/** Where a container with an image has its sandbox. */
const SANDBOX = "/mnt/mesos/sandbox";

const DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** The program of a task, as its container runs it. */
export interface ContainerProgram {
  readonly argv: Argv;
  readonly env: Readonly<Record<string, string>>;
  readonly workdir: string;
}

/** Framework of a task, and the directory of its files `stdout` and `stderr` on the agent. */
export interface TaskPlace {
  readonly framework: string;
  readonly sandbox: string;
}

/**
 * Finds the stand-in for an image.
 *
 * @param name as in a task
 * @throws Error when it is an image of Sock Shop that does not exist
 */
export function standInFor(name: string): Image {
  const image = findImage(name);
  if (image !== undefined) return image;
  const placeholder = findImage(PLACEHOLDER);
  if (placeholder === undefined || repositoryOf(name).startsWith(SOCK_SHOP))
    throw new Error(MESSAGES.imageMissing(name));
  return { ...placeholder, isPlaceholder: true };
}

/**
 * The program that a task's container runs.
 *
 * @throws Error with the reason when there is none
 * @see https://github.com/apache/mesos/blob/master/docs/executor-http-api.md for the environment
 */
export function containerProgram(
  task: TaskInfo,
  image: RunnableImage | undefined,
  { framework, sandbox }: TaskPlace,
): ContainerProgram {
  const command = image?.isPlaceholder ? placeholderCommand(task) : task.command;
  const env = {
    PATH: DEFAULT_PATH,
    MESOS_SANDBOX: image ? SANDBOX : sandbox,
    MESOS_FRAMEWORK_ID: framework,
    MESOS_EXECUTOR_ID: task.task_id.value,
    ...taskEnvironment(task, image?.manifest),
    ...(image && !image.isWhole && imageSettings(task, image)),
  };
  const home = image === undefined ? sandbox : image.isWhole ? SANDBOX : "/";
  const workdir = image?.manifest.workdir ?? home;
  return { argv: taskArgv(command, image?.manifest), env, workdir };
}

/** The settings that an agent's curl adds to a real image, as far as the task needs them. A simulated image's check always passes. */
function imageSettings(task: TaskInfo, { manifest, isPlaceholder }: RunnableImage): Record<string, string> {
  const spec = startIn(taskEnvironment(task));
  if (spec === undefined) return {};
  const settings: ImageSettings = {
    // A placeholder does not get the task's arguments, and keeps its whole command.
    Entrypoint: isPlaceholder ? taskArgv(placeholderCommand(task), manifest) : manifest.entrypoint,
    Healthcheck: spec.healthCheck === "image" ? { Test: ["CMD", "true"] } : undefined,
  };
  return { [IMAGE_VARIABLE]: JSON.stringify(settings) };
}

/** In place of an unknown image, a service only answers on its ports. A job succeeds, and a command of `run` fails; both say that nothing was run. */
function placeholderCommand(task: TaskInfo): CommandInfo {
  const { max_completion_time: limit, name } = task;
  if (limit === undefined && name !== RUN_BY_HAND) return { shell: false, arguments: placeholderPorts(task) };
  const echo = `echo '${NOT_RUN} this image is simulated; to run its command, give the image by --image'`;
  return { shell: true, value: name === RUN_BY_HAND ? `${echo} >&2; exit 2` : echo };
}

/** A task with routes names its ports of UDP. A link may use UDP with any port of another task. */
function placeholderPorts({ discovery, health_check: check, labels }: TaskInfo): string[] {
  const declared = discovery?.ports?.ports ?? [];
  const all = [...declared.map(({ number }) => number), check?.tcp?.port, check?.http?.port].filter(Boolean);
  const isRouted = labels?.labels?.some(({ key }) => key === LABELS.routes);
  const udp = isRouted
    ? declared.filter(({ protocol }) => protocol === "udp").map(({ number }) => number)
    : all;
  return [...new Set([...all.map(String), ...udp.map((port) => `${port}/udp`)])];
}
