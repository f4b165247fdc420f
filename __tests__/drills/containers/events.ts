import { reboot } from "../recovery/recoveries";
import type { Listed } from "../part";
import type { ContainerStack } from "./container-stack";
import { checkFiles, checkSecret, checkSharedVolume, runJobs } from "./file-checks";
import { checkNames, checkNameServers, checkPorts, killDatabases } from "./network-checks";
import { checkLimits, checkLogs, checkProcesses } from "./process-checks";
import { failUpdate, renameDatabase, restartLatest, stopDatabase, updateUnderDownloads } from "./updates";

/** A drill on the stack of `main.ts`. Afterwards, all tasks must serve. */
export interface ContainerEvent extends Listed {
  /** @throws Error with what it has seen, if that is wrong */
  readonly play: (stack: ContainerStack) => Promise<void>;
}

/** The events, in the order they are played. Each also works alone. */
export const EVENTS: readonly ContainerEvent[] = [
  {
    name: "container-files",
    title: "nginx serves its files as its own user, with a read-only root, and PostgreSQL has run `initdb.d`",
    play: checkFiles,
  },
  {
    name: "container-secret",
    title: "a secret file is in no state, on no agent's disk and in no other task",
    play: checkSecret,
  },
  {
    name: "container-processes",
    title: "`args`, the working directory and health checks work as in Docker",
    play: checkProcesses,
  },
  {
    name: "container-limits",
    title: "nginx has its ulimits, capabilities, sizes of memory file systems, and memory limit",
    play: checkLimits,
  },
  {
    name: "container-logs",
    title: "`logs` has all that nginx writes through links to /dev/stdout and /dev/stderr",
    play: checkLogs,
  },
  {
    name: "container-volume",
    title: "a reader gets a folder of a writer's volume, and cannot write to it",
    play: checkSharedVolume,
  },
  {
    name: "container-jobs",
    title: "`run` runs an image, and a job with files, a secret file, aliases and the shared volume",
    play: runJobs,
  },
  {
    name: "container-ports",
    title: "TCP and UDP ports are open to one network only, also after their replicas are killed",
    play: async (stack) => {
      await checkPorts(stack);
      await Promise.all(["web", "blog-db"].map((task) => stack.kill(task)));
      await checkPorts(stack);
    },
  },
  {
    name: "container-names",
    title: "no task reaches a wrong `db`, while two of the three are killed again and again",
    play: killDatabases,
  },
  {
    name: "container-update",
    title: "a changed file updates nginx, which first finishes its slow downloads",
    play: updateUnderDownloads,
  },
  {
    name: "container-failed-update",
    title: "an update with a wrong file is rolled back, and a new replica gets the old files",
    play: failUpdate,
  },
  { name: "container-stop", title: "PostgreSQL stops without waiting for its client", play: stopDatabase },
  {
    name: "container-latest",
    title: "PostgreSQL has the tag `latest`, and restarts with the same image while its registry is away",
    play: restartLatest,
  },
  {
    name: "container-rename",
    title: "a renamed PostgreSQL waits until the task with its old name has stopped",
    play: renameDatabase,
  },
  {
    name: "container-reboot",
    title: "the agent with the volumes reboots, and files, names and ports are back",
    play: async (stack) => {
      await reboot([stack.agent]);
      await stack.cluster.untilHealthy();
      const checks = [checkPorts, checkFiles, checkNames, checkSharedVolume, checkNameServers];
      for (const check of checks) await check(stack);
      await stack.sockShop("status");
    },
  },
];
