import * as os from "node:os";
import type { Outcome } from "../status-update";
import type { ContainerProgram } from "./container";

/**
 * The JSON with which Mesos' executor calls `mesos-containerizer` to start a task.
 *
 * @param root the container's files; undefined without an image
 * @param capabilities all that the task may have, if the agent limits them
 * @param cgroup folder of the container's control group, which a task with an image sees as `/sys/fs/cgroup`
 * @param kind that of its image
 * @see https://github.com/apache/mesos/blob/1.11.0/src/launcher/executor.cpp
 */
export function launchInfo(
  { argv, env, workdir }: ContainerProgram,
  root?: string,
  capabilities?: readonly string[],
  cgroup?: string,
  kind?: string,
): string {
  const info = {
    command: { shell: false, value: argv[0], arguments: argv },
    rootfs: root,
    // Not of Mesos: for `run-in-image.py`.
    image_kind: kind,
    mounts: root && cgroup && [{ source: cgroup, target: `${root}/sys/fs/cgroup` }],
    working_directory: workdir,
    environment: environmentOf({ env }),
    bounding_capabilities: capabilities && { capabilities },
  };
  return JSON.stringify(info);
}

/** The variables of a program, as Mesos' message `Environment`. */
export function environmentOf({ env }: Pick<ContainerProgram, "env">): object {
  return { variables: Object.entries(env).map(([name, value]) => ({ name, type: "VALUE", value })) };
}

/** Exit code or signal of a command. The shells that start it report a signal as an exit code: 128 plus its number. */
export function outcomeOf(code: number | null, signal: NodeJS.Signals | null): Outcome {
  if (signal !== null) return { signal };
  const name = Object.entries(os.constants.signals).find(([, number]) => number + 128 === code)?.[0];
  return name === undefined ? { code: code ?? 0 } : { signal: name as NodeJS.Signals };
}
