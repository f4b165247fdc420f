import { randomUUID } from "node:crypto";
import * as fs from "node:fs";
import * as path from "node:path";
import { createMachineRoot } from "../../aws/account/machine-root";
import { type Image, unpackImage } from "../../mesos/image";
import { MESSAGES } from "../../mesos/messages";
import {
  containerProgram,
  type ContainerProgram,
  enterContainer,
  standInFor,
} from "../../mesos/task/container";
import { imageNameOf, networksOf, type TaskInfo } from "../../mesos/task-info";
import { Machine } from "../machine";
import { MachineCommand } from "../machine-command";
import { TASK_RESOLV_CONF } from "../task-network/resolv-conf";
import { type Provision, withVolumes } from "./volumes";

/** Work directory of an agent, which contains the sandboxes of its tasks. */
export const WORK_DIRECTORY = "/var/lib/mesos/agent";

/** CNI networks that every agent has. */
const NETWORKS = ["weave"];

/** Framework and address of a task. */
export interface TaskPlace {
  /** Id of its framework, which is part of the sandbox's path. */
  readonly framework: string;
  /**
   * Address on which its program listens.
   *
   * @default - it does not listen
   */
  readonly address?: string;
}

/**
 * Starts a task's command, in a container of its image when it has one.
 *
 * Its output goes to the files `stdout` and `stderr` of its sandbox, as on a real agent.
 *
 * @param provision makes the images that are its volumes
 * @throws Error with the reason when the container cannot be launched
 */
export async function launchTask(
  machine: Machine,
  task: TaskInfo,
  { framework, address }: TaskPlace,
  provision: Provision,
): Promise<MachineCommand> {
  const name = imageNameOf(task);
  const image = name === undefined ? undefined : standInFor(name);
  const unknown = networksOf(task).find((network) => !NETWORKS.includes(network));
  if (unknown !== undefined) throw new Error(MESSAGES.unknownNetwork(unknown));
  const sandbox = sandboxOf(framework, task);
  const program = containerProgram(task, image, { framework, sandbox });
  const env = address === undefined ? program.env : { STAND_IN_ADDRESS: address, ...program.env };
  fs.mkdirSync(path.join(machine.root, sandbox), { recursive: true });
  const command = image
    ? await startInContainer(machine, image, { ...program, env }, { sandbox, task, provision })
    : (await withVolumes(machine, task, { root: "/", sandbox }, provision))(program.argv, {
        env,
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

/** Directory of a task's `stdout` and `stderr` on its agent. */
export function sandboxOf(framework: string, { task_id: id }: Pick<TaskInfo, "task_id">): string {
  return path.posix.join(WORK_DIRECTORY, "frameworks", framework, "executors", id.value, "runs/latest");
}

/** Makes the files of a simulated image in a folder of a machine. */
export function provisionStandIn(machine: Machine, image: Image, folder: string, hostname: string): void {
  createMachineRoot(machine.root + folder, { name: hostname, users: [] });
  unpackImage(image, machine.root + folder);
}

async function startInContainer(
  machine: Machine,
  image: Image,
  program: ContainerProgram,
  {
    sandbox,
    task,
    provision,
  }: { readonly sandbox: string; readonly task: TaskInfo; readonly provision: Provision },
): Promise<MachineCommand> {
  const id = randomUUID();
  const root = path.posix.join(WORK_DIRECTORY, "provisioner/containers", id);
  const onHost = path.join(machine.root, root);
  const remove = () => fs.rmSync(onHost, { recursive: true, force: true });
  provisionStandIn(machine, image, root, task.container?.hostname ?? id);
  fs.writeFileSync(path.join(onHost, "etc/resolv.conf"), TASK_RESOLV_CONF);
  const { argv, env } = enterContainer({ root, sandbox }, program);
  const start = await withVolumes(machine, task, { root, sandbox }, provision).catch((error: unknown) => {
    remove();
    throw error;
  });
  // the machine's mounts are private already, and unshare could not change its root, which is not a mount
  const command = start(["unshare", "--mount", "--propagation", "unchanged", "--", ...argv], { env });
  void command.untilGone().then(remove);
  return command;
}
