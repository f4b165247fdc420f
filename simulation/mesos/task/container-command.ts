import * as path from "node:path";
import { isOlderSetting } from "./older-settings";
import type { ImageKind } from "../image";
import type { TaskInfo } from "../task-info";
import type { ContainerProgram } from "./container";
import { environmentOf, launchInfo } from "./launch-info";
import { type Argv, taskEnvironment } from "./task-command";
import { type Mount, mountFirst } from "./volumes";

/** `PATH` of the programs that set up a container. The last folder has the private copies of a rehearsal. */
const SYSTEM_PATH = "/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/bin";

/** Programs beside this file that start tasks on an agent: `mesos-containerizer`, and what it needs. */
export const TASK_PROGRAMS = ["mesos-containerizer", "first-process.sh", "container.sh", "run-in-image.py"];

/** A container whose files are ready. */
export interface Container {
  /** Its root directory, already filled; without one it is the machine's. */
  readonly root?: string;
  /** The kind of its image, if it has one. */
  readonly kind?: ImageKind;
  /** Directory of the files `stdout` and `stderr`. */
  readonly sandbox: string;
  readonly task: TaskInfo;
  readonly program: ContainerProgram;
  /** Its volumes, in their order. */
  readonly mounts: readonly Mount[];
  readonly hostname: string;
  /** Name of its network, if it has one of its own. Otherwise it keeps the machine's host name. */
  readonly network?: string;
  /** The agent's isolators. */
  readonly isolators: readonly string[];
  /** Folder of its control group, if it has one. */
  readonly cgroup?: string;
  /** All capabilities that its processes may have. */
  readonly capabilities?: readonly string[];
  /** Whether its first process has all variables in an argument, like a real executor. */
  readonly showsVariables?: boolean;
}

/** Folders on the agent that the start of a container needs. */
export interface StartFolders {
  /** The folder with the `TASK_PROGRAMS`. */
  readonly programs: string;
  /** The folder with the files that replace those in the container's `/etc`. */
  readonly files: string;
  /**
   * The folder with the `mesos-containerizer` that starts the task: `--launcher_dir`.
   *
   * @default - a shell starts it, which is quicker, as root with all capabilities
   */
  readonly launcherDir?: string;
}

/** The command that starts a container and its task, in a rehearsal and in the lab. Run it in the sandbox, in the container's network. */
export function containerCommand(
  container: Container,
  { programs, files, launcherDir }: StartFolders,
): { readonly argv: Argv; readonly env: Readonly<Record<string, string>> } {
  const { root, kind = "", sandbox, isolators, network, hostname, program } = container;
  const own = (name: string) => path.posix.join(programs, name);
  // `exec` reads these flags of the executor, which Mesos takes from arguments or variables.
  const environment = JSON.stringify(environmentOf(program));
  const shown = container.showsVariables ? [`--task_environment=${environment}`] : [];
  const flags = {
    MESOS_WORKING_DIRECTORY: program.workdir,
    ...(shown.length === 0 && { MESOS_TASK_ENVIRONMENT: environment }),
  };
  const executor = ["env", "--unset=PATH", own("first-process.sh"), ...shown];
  const setUp: Argv = [
    "unshare",
    "--mount",
    "--uts",
    // without a PID namespace of its own, a container sees its host's processes
    ...(isolators.includes("namespaces/pid") ? ["--pid", "--fork", "--kill-child=SIGKILL", ...executor] : []),
    ...(isolators.includes("linux/nnp") ? ["setpriv", "--no-new-privs"] : []),
    ...container.mounts.flatMap(mountFirst),
    ...[own("container.sh"), kind, root ?? "/", sandbox, files, network === undefined ? "" : hostname],
  ];
  if (launcherDir === undefined) {
    const settings = {
      CDKTF_MESOS_START_FOLDER: program.workdir,
      CDKTF_MESOS_START_PATH: program.env.PATH ?? "",
      PATH: SYSTEM_PATH,
    };
    return { argv: [...setUp, ...program.argv], env: { ...program.env, ...flags, ...settings } };
  }
  const capabilities = isolators.includes("linux/capabilities") ? container.capabilities : undefined;
  return {
    argv: [...setUp, path.posix.join(launcherDir, "mesos-containerizer")],
    env: {
      ...settingsOf(container.task),
      ...flags,
      ...(container.cgroup !== undefined && { CDKTF_MESOS_START_CGROUP: container.cgroup }),
      CDKTF_MESOS_START_INFO: launchInfo(program, root, capabilities, container.cgroup, kind),
      PATH: SYSTEM_PATH,
    },
  };
}

/** A real executor passes on all variables of the definition, but none of the image. Our agents read only these. */
function settingsOf(task: TaskInfo): Record<string, string> {
  return Object.fromEntries(
    Object.entries(taskEnvironment(task)).filter(([name]) => name.includes(" ") || isOlderSetting(name)),
  );
}
