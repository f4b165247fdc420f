// The properties that ordinary containers need, with nginx, PostgreSQL and Redis.
import { reboot } from "../recovery/recoveries";
import { describeCluster, lab } from "../harness";
import { buildImages } from "../images/image-layout";
import { IMAGES } from "./declared";
import { ContainerStack } from "./container-stack";
import { checkFiles, checkSecret, checkSharedVolume, runJobs } from "./file-checks";
import { checkClosedPorts, checkNames, checkNameServers, checkPorts, killDatabases } from "./network-checks";
import { checkLimits, checkLogs, checkProcesses } from "./process-checks";
import { failUpdate, renameDatabase, restartLatest, stopDatabase, updateUnderDownloads } from "./updates";

describeCluster(
  {
    name: "containers",
    masters: 1,
    agents: 2,
    machines: lab({
      prepare: async ({ source, print }) => ({
        images: await buildImages(Object.values(IMAGES), source, print),
      }),
    }),
    start: async ({ startProject }, options) => new ContainerStack(await startProject(), options),
    deploy: {
      title: "a cluster runs two applications with nginx and Redis, and PostgreSQL",
      play: (stack) => stack.deploy(),
    },
    check: ({ cluster }) => cluster.untilServing(),
    destroy: { title: "it is destroyed", play: (stack) => stack.destroy() },
  },
  (drill) => {
    drill(
      "container-files",
      "nginx serves its files as its own user, with a read-only root, and PostgreSQL has run `initdb.d`",
      checkFiles,
    );
    drill(
      "container-secret",
      "a secret file is in no state, on no agent's disk and in no other task",
      checkSecret,
    );
    drill(
      "container-processes",
      "`args`, the working directory and health checks work as in Docker",
      checkProcesses,
    );
    drill(
      "container-limits",
      "nginx has its ulimits, capabilities, sizes of memory file systems, and memory limit",
      checkLimits,
    );
    drill(
      "container-logs",
      "`logs` has all that nginx writes through links to /dev/stdout and /dev/stderr",
      checkLogs,
    );
    drill(
      "container-volume",
      "a reader gets a folder of a writer's volume, and cannot write to it",
      checkSharedVolume,
    );
    drill(
      "container-jobs",
      "`run` runs an image, and a job with files, a secret file, aliases and the shared volume",
      runJobs,
    );
    drill(
      "container-ports",
      "TCP and UDP ports are open to one network only, also after their replicas are killed",
      async (stack) => {
        await checkPorts(stack);
        await checkClosedPorts(stack);
        await Promise.all(["web", "blog-db"].map((task) => stack.kill(task)));
        await checkPorts(stack);
      },
    );
    drill(
      "container-names",
      "no task reaches a wrong `db`, while two of the three are killed again and again",
      killDatabases,
    );
    drill(
      "container-update",
      "a changed file updates nginx, which first finishes its slow downloads",
      updateUnderDownloads,
    );
    drill(
      "container-failed-update",
      "an update with a wrong file is rolled back, and a new replica gets the old files",
      failUpdate,
    );
    drill("container-stop", "PostgreSQL stops without waiting for its client", stopDatabase);
    drill(
      "container-latest",
      "PostgreSQL has the tag `latest`, and restarts with the same image while its registry is away",
      restartLatest,
    );
    drill(
      "container-rename",
      "a renamed PostgreSQL waits until the task with its old name has stopped",
      renameDatabase,
      { lasting: true },
    );
    drill(
      "container-reboot",
      "the agent with the volumes reboots, and files, names and ports are back",
      async (stack) => {
        await reboot([stack.agent]);
        await stack.cluster.untilHealthy();
        const checks = [checkPorts, checkFiles, checkNames, checkSharedVolume, checkNameServers];
        for (const check of checks) await check(stack);
        await stack.sockShop("status");
      },
    );
  },
);
