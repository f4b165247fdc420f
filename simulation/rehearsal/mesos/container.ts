import * as fs from "node:fs";
import * as path from "node:path";
import { FILL_COMMAND } from "../../../lib/contracts/fill-request";
import { hasOlderSettings, OLDER_PROTECTION } from "../../mesos/task/older-settings";
import { type ContainerStart, START_VARIABLE } from "../../../lib/contracts/container-spec";
import { containerStart, taskEnvironment } from "../../mesos/task/task-command";
import { IMAGE_HEALTH_FILE, ARGUMENT_PREFIX } from "../../../lib/contracts/definition-format";
import { removeTree } from "../../aws/account/remove-tree";
import { kindOf, type RunnableImage } from "../../mesos/image";
import { MESSAGES } from "../../mesos/messages";
import { containerProgram, type ContainerProgram } from "../../mesos/task/container";
import { containerCommand } from "../../mesos/task/container-command";
import { removeConfig, writeConfig } from "../../mesos/task/container-config";
import { type Mount, mountFirst, prepareVolumes } from "../../mesos/task/volumes";
import { networksOf, type TaskInfo } from "../../mesos/task-info";
import type { Machine } from "../machine";
import type { MachineCommand } from "../machine-command";
import type { NetworkMember } from "../task-network/agent-network";
import { taskResolvConf } from "../task-network/resolv-conf";
import type { TaskNetwork } from "../task-network/task-network";
import { installRealStart, installStart, PROGRAMS, QUICK_START } from "./agent-programs";
import { type OwnImages, OwnTask } from "./own-images";

/** Work directory of an agent, which contains the sandboxes of its tasks. */
export const WORK_DIRECTORY = "/var/lib/mesos/agent";

/** CNI networks that every agent has. */
const NETWORKS = ["weave", "weave-aliases"];

/** Settings of nearly all tasks that make no difference to a simulated image: it has no `VOLUME`, and its health is not checked. */
const WITHOUT_EFFECT: readonly (keyof ContainerStart)[] = [
  "healthCheck",
  "init",
  "seccomp",
  "addedCapabilities",
  "identity",
];

/** A task that an agent launches. */
export interface Launch extends NetworkMember {
  readonly machine: Machine;
  /** Id of its framework, which is part of the sandbox's path. */
  readonly framework: string;
  /** Without it, the program of a simulated image opens no ports. */
  readonly network?: TaskNetwork;
  /** The images in which tasks run as they are. */
  readonly images: OwnImages;
}

/** The files and the network of a container. */
interface Provisioned {
  /** Folder of the machine with all of them, which is removed with the container. */
  readonly folder: string;
  readonly sandbox: string;
  readonly program: ContainerProgram;
  readonly mounts: readonly Mount[];
  /** Start of a command line that runs in its network. */
  readonly entrance: readonly string[];
  readonly nameServer: string;
}

/**
 * Starts a task's command, in a container of its image when it has one.
 *
 * Its output goes to the files `stdout` and `stderr` of its sandbox, as on a real agent.
 *
 * @throws Error with the reason when the container cannot be launched
 */
export async function launchTask(given: Launch): Promise<MachineCommand | OwnTask> {
  const launch = { ...given, task: withoutProtection(given.task) };
  const { machine, task, framework, images, container } = launch;
  const unknown = networksOf(task).find((network) => !NETWORKS.includes(network));
  if (unknown !== undefined) throw new Error(MESSAGES.unknownNetwork(unknown));
  if (launch.address === "") throw new Error("the range of Weave has no free address");
  const network = await launch.network?.connect(machine);
  const folder = path.posix.join(WORK_DIRECTORY, "provisioner/containers", container);
  const remove = async () => {
    removeConfig(machine.root, container);
    await network?.remove(launch);
    // A whole image takes seconds, in which this process must go on answering for the masters.
    return fs.promises
      .rm(machine.root + folder, { recursive: true, force: true })
      .catch(() => removeTree(machine.root + folder));
  };
  try {
    writeConfig(machine.root, container, task);
    const own = task.container?.mesos?.image;
    const image = own?.docker && (await images.provision(machine, own, `${folder}/rootfs`, task));
    const sandbox = sandboxOf(framework, task);
    makeSandbox(machine.root + sandbox);
    const mounts = await prepareVolumes(task.container?.volumes ?? [], {
      root: image ? `${folder}/rootfs` : "/",
      sandbox,
      locate: (file) => machine.locate(file),
      unpack: (volume, index) =>
        images.provision(machine, volume, `${folder}/${index}`, task).then(() => `${folder}/${index}`),
    });
    const provisioned = {
      folder,
      sandbox,
      mounts,
      program: programOf(launch, image, sandbox),
      entrance: (await network?.add(launch)) ?? [],
      nameServer: network?.nameServer ?? machine.address,
    };
    const command = image
      ? await startInImage(launch, image, provisioned)
      : await startOnMachine(launch, provisioned);
    void command.untilGone().then(remove);
    return image
      ? new OwnTask(command, image.isWhole === true, machine.mode, network?.awaitRules(given))
      : command;
  } catch (error) {
    await remove();
    throw error;
  }
}

/** Directory of a task's `stdout` and `stderr` on its agent. */
export function sandboxOf(framework: string, { task_id: id }: Pick<TaskInfo, "task_id">): string {
  return path.posix.join(WORK_DIRECTORY, "frameworks", framework, "executors", id.value, "runs/latest");
}

/** This process writes to the logs also after the task's user has become their owner. */
function makeSandbox(onHost: string): void {
  fs.mkdirSync(onHost, { recursive: true });
  for (const stream of ["stdout", "stderr"]) {
    fs.appendFileSync(path.join(onHost, stream), "");
    fs.chmodSync(path.join(onHost, stream), 0o666);
  }
}

function programOf(launch: Launch, image: RunnableImage | undefined, sandbox: string): ContainerProgram {
  const { task, framework, address, network } = launch;
  const program = containerProgram(task, image, { framework, sandbox });
  if (image?.isWhole || network === undefined || networksOf(task).length > 0) return program;
  // on its agent's network, every address is its own
  return { ...program, env: { STAND_IN_ADDRESS: address, ...program.env } };
}

async function startOnMachine(
  { machine }: Launch,
  { sandbox, program, mounts, entrance }: Provisioned,
): Promise<MachineCommand> {
  // the task that fills volumes needs the agent's programs
  if (program.argv.includes(FILL_COMMAND[1])) await installRealStart(machine);
  const first = mounts.length === 0 ? [] : ["unshare", "--mount", ...mounts.flatMap(mountFirst)];
  const command = machine.start([...entrance, ...first, ...program.argv], {
    env: program.env,
    cwd: program.workdir,
  });
  for (const stream of ["stdout", "stderr"] as const) {
    // the folder is removed with the machine, and a line written after that is no error
    const file = fs
      .createWriteStream(path.join(machine.root, sandbox, stream), { flags: "a" })
      .on("error", () => undefined);
    command.child[stream].pipe(file);
  }
  command.child.stdin.end();
  return command;
}

async function startInImage(
  { machine, task, address, images }: Launch,
  image: RunnableImage,
  { folder, entrance, nameServer, ...provisioned }: Provisioned,
): Promise<MachineCommand> {
  const isAsOnAgent = image.isWhole === true || (hasSettings(task) && images.appliesSettings(machine));
  const { launcherDir, ...flags } = isAsOnAgent ? await installRealStart(machine) : QUICK_START;
  const [network] = networksOf(task);
  const hostname = network === undefined ? machine.name : (task.container?.hostname ?? path.basename(folder));
  const files = {
    hostname: `${hostname}\n`,
    hosts: `127.0.0.1 localhost\n::1 localhost\n${address} ${hostname}\n`,
    "resolv.conf": taskResolvConf(task, nameServer),
  };
  // in a simulated image they need no mounts, which take time
  const etc = isAsOnAgent ? folder : `${folder}/rootfs/etc`;
  for (const [name, text] of Object.entries(files)) fs.writeFileSync(`${machine.root}${etc}/${name}`, text);
  // the agent's own program would write this
  if (!isAsOnAgent && containerStart(task)?.healthCheck === "watch")
    fs.writeFileSync(path.join(machine.root, provisioned.sandbox, IMAGE_HEALTH_FILE), "none\n");
  const { argv, env } = containerCommand(
    { ...provisioned, ...flags, task, root: `${folder}/rootfs`, kind: kindOf(image), hostname, network },
    { programs: PROGRAMS, files: folder, launcherDir },
  );
  const disabled = [
    // The agent gives files to the task's user, who will be the only one.
    ...(machine.mode.hasAllUsers ? [] : ["chown"]),
    // It would refuse limits above those of this computer, which an agent allows.
    "prlimit",
  ];
  const start = [
    ...entrance,
    "unshare",
    "--mount",
    installStart(machine),
    isAsOnAgent ? disabled.join(" ") : "",
  ];
  return machine.start([...start, ...argv], { env, cwd: provisioned.sandbox });
}

/** The rehearsal itself waits for the rules of a task, so the agent's scripts need not. */
function withoutProtection(task: TaskInfo): TaskInfo {
  const value = JSON.stringify({ ...containerStart(task), isProtected: undefined });
  const variables = task.command?.environment?.variables
    ?.filter(({ name }) => name !== OLDER_PROTECTION)
    .map((one) => (one.name === START_VARIABLE ? { ...one, value } : one));
  return variables === undefined
    ? task
    : { ...task, command: { ...task.command, environment: { variables } } };
}

/** Whether the agent's own program would change how a task of a simulated image starts. */
function hasSettings(task: TaskInfo): boolean {
  if (hasOlderSettings(taskEnvironment(task))) return true;
  const { imageVolumes, ...spec } = containerStart(task) ?? {};
  const names = Object.keys(spec) as (keyof ContainerStart)[];
  const hasWords = Object.keys(taskEnvironment(task)).some((name) => name.startsWith(ARGUMENT_PREFIX));
  return (
    hasWords || imageVolumes?.undeclared !== undefined || names.some((name) => !WITHOUT_EFFECT.includes(name))
  );
}
