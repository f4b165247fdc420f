import { spawn } from "node:child_process";
import * as fs from "node:fs";
import { connect } from "node:net";
import * as path from "node:path";
import { kindOf, type RunnableImage } from "../../../../mesos/image";
import { containerProgram } from "../../../../mesos/task/container";
import { type TaskInfo, type VolumeInfo } from "../../../../mesos/task-info";
import { removeConfig, writeConfig } from "../../../../mesos/task/container-config";
import { type Mount, prepareVolumes } from "../../../../mesos/task/volumes";
import { ENDPOINT_FILE, type ExecutorSettings } from "../executor/settings";
import { AgentFlags, isolatorsOf, launcherDirOf } from "./agent-flags";
import { Cgroup } from "./cgroup";
import type { ImageStore } from "./image-store";
import { ContainerNetwork, HOST_NETWORK, Networks } from "./network/container-network";
import { removeProvisioned } from "./provisioner";

/** A container to start. */
export interface ContainerPlan {
  readonly flags: AgentFlags;
  readonly networks: Networks;
  readonly store: ImageStore;
  readonly agent: ExecutorSettings["agent"];
  /** Socket by which executors reach the agent on their machine, if there is one. */
  readonly socketPath?: string;
  readonly framework: string;
  readonly container: string;
  readonly task: TaskInfo;
  readonly checkpoint: boolean;
  /** Directory of the files `stdout` and `stderr`. */
  readonly sandbox: string;
  /** Directory with the settings of its executor. */
  readonly directory: string;
}

/** A task's root directory on the machine, if it has an image. */
export function rootOf({ work_dir: workDir }: AgentFlags, container: string): string {
  return path.join(workDir, "provisioner/containers", container);
}

/** Directory of the images that are volumes of a container. */
function imagesOf(flags: AgentFlags, container: string): string {
  return `${rootOf(flags, container)}.volumes`;
}

/**
 * Prepares a container and starts its executor.
 *
 * @returns process id of the executor
 * @throws Error with the reason why the container could not be launched
 */
export async function startContainer(plan: ContainerPlan): Promise<number> {
  const { flags, container, task, directory } = plan;
  const cgroup = new Cgroup(container, isolatorsOf(flags), flags.cgroups_root);
  checkContainerizer(flags);
  const image = await provision(plan);
  const root = image === undefined ? undefined : rootOf(flags, container);
  const mounts = await mountsOf(plan, root);
  const program = containerProgram(task, image, plan);
  cgroup.make(task);
  writeConfig("", container, task);
  const hostname = task.container?.hostname ?? container;
  const network = task.container?.network_infos?.find(({ name }) => name !== undefined);
  const place =
    network === undefined
      ? HOST_NETWORK
      : await plan.networks.join(container, network, task.container?.hostname);
  const settings: ExecutorSettings = {
    // the older kind of executor does not support that socket
    agent: { ...plan.agent, socketPath: flags.http_command_executor ? plan.socketPath : undefined },
    container,
    launcherDir: launcherDirOf(flags),
    // it may have secrets, which a real agent keeps only in memory
    task: { ...task, data: undefined },
    sandbox: plan.sandbox,
    root,
    mounts,
    kind: image && kindOf(image),
    program,
    hostname,
    address: place.address,
    network: place.name,
    cgroup: cgroup.leaf,
    isolators: isolatorsOf(flags),
    capabilities: flags.bounding_capabilities?.capabilities,
    checkpoint: plan.checkpoint,
  };
  fs.mkdirSync(directory, { recursive: true });
  // a container without an image on the machine's own network can use the machine's files
  if (image !== undefined || network !== undefined) copyFiles(place.files, directory);
  return startExecutor(settings, directory, executorEnvironment(flags), place.namespace);
}

/** Calls an executor, as an agent does after its restart. Only then may the executor of a protected task connect again. */
export function callExecutor(directory: string): void {
  const file = path.join(directory, ENDPOINT_FILE);
  const [host, port] = fs.existsSync(file) ? fs.readFileSync(file, "utf8").split(":") : [];
  if (port === undefined) return;
  // one that has ended meanwhile is noticed by its process
  connect(Number(port), host)
    .on("error", () => undefined)
    .end();
}

/** Releases everything a container used. */
export async function destroyContainer(
  flags: AgentFlags,
  networks: Networks,
  container: string,
): Promise<void> {
  const cgroup = new Cgroup(container, isolatorsOf(flags), flags.cgroups_root);
  cgroup.kill();
  await networks.leave(container);
  for (const folder of [rootOf(flags, container), imagesOf(flags, container)])
    await removeProvisioned(folder);
  removeConfig("", container);
  cgroup.remove();
}

function checkContainerizer({ containerizers = ["mesos"] }: AgentFlags): void {
  if (containerizers.includes("mesos")) return;
  throw new Error(
    `None of the enabled containerizers (${containerizers.join(", ")}) could create a container for the provided ` +
      "TaskInfo/ExecutorInfo message",
  );
}

/** Fills the root directory of a container from its image. */
async function provision(plan: ContainerPlan): Promise<RunnableImage | undefined> {
  const image = plan.task.container?.mesos?.image;
  return image?.docker && unpack(plan, image, rootOf(plan.flags, plan.container));
}

function mountsOf(plan: ContainerPlan, root = "/"): Promise<Mount[]> {
  const { flags, container, task, sandbox } = plan;
  return prepareVolumes(task.container?.volumes ?? [], {
    root,
    sandbox,
    unpack: async (image, index) => {
      const folder = path.join(imagesOf(flags, container), String(index));
      await unpack(plan, image, folder);
      return folder;
    },
  });
}

async function unpack(
  { flags, store, task }: ContainerPlan,
  { docker, cached }: NonNullable<VolumeInfo["image"]>,
  folder: string,
): Promise<RunnableImage> {
  if (!(flags.image_providers ?? []).includes("docker"))
    throw new Error("Unsupported container image type: DOCKER");
  const image = await store.get(docker?.name ?? "", cached);
  await image.provision(folder, task);
  return image;
}

function copyFiles(files: ContainerNetwork["files"], directory: string): void {
  for (const [name, file] of Object.entries(files)) {
    if (fs.existsSync(file)) fs.copyFileSync(file, path.join(directory, name));
  }
}

/** Environment of an executor. It inherits only `PATH` from its agent. */
function executorEnvironment({ executor_environment_variables: given }: AgentFlags): NodeJS.ProcessEnv {
  return { PATH: process.env.PATH, ...given };
}

/** Starts an executor on its container's network, with its log in the sandbox. */
function startExecutor(
  settings: ExecutorSettings,
  directory: string,
  env: NodeJS.ProcessEnv,
  namespace?: string,
): number {
  const file = path.join(directory, "executor.json");
  fs.writeFileSync(file, JSON.stringify(settings), { mode: 0o600 });
  const enter = namespace === undefined ? [] : ["nsenter", `--net=${namespace}`];
  const executor = path.join(settings.launcherDir, "mesos-executor");
  const [program = "", ...args] = [...enter, process.execPath, fs.realpathSync(executor), file];
  const logs = ["stdout", "stderr"].map((name) => fs.openSync(path.join(settings.sandbox, name), "a"));
  const stdio = ["ignore", ...logs] as const;
  const child = spawn(program, args, { detached: true, stdio: [...stdio], cwd: settings.sandbox, env });
  for (const log of logs) fs.closeSync(log);
  child.unref();
  if (child.pid === undefined) throw new Error(`Failed to fork executor: ${program}`);
  return child.pid;
}
