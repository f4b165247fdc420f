import { withStartVariable } from "../../../lib/contracts/start-variable";
import type { Variable } from "../../../lib/contracts/definition-format";
import { ONE_OFF_NAME } from "../../../lib/contracts/one-off-format";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { launchingMaster } from "../../../client/cluster/run-once";
import { visiting } from "../../../client/cluster/visits";
import { OneRun } from "./one-run";

/** A command to run once, in a container of its own. */
export interface ImageRun {
  readonly image: string;
  /** Replaces the entrypoint of the image, unless it is empty. */
  readonly command: readonly string[];
  readonly cpus: number;
  /** In MiB. */
  readonly memory: number;
  readonly variables: Readonly<Record<string, string>>;
  /** By default that of the image. */
  readonly user?: string;
  readonly workdir?: string;
  /** In seconds. */
  readonly timeLimit?: number;
}

/** Runs an image on the cluster, prints its output, and returns its exit code. Ctrl-C ends it. */
export async function runImage(cluster: DeployedCluster, run: ImageRun): Promise<number> {
  const task = imageTask(`${ONE_OFF_NAME}-${Date.now()}`, run);
  return new OneRun(cluster, await launchingMaster(cluster), { definition: task }).ended;
}

/** The definition for Mesos, as the launcher would make it for a task. */
function imageTask(id: string, run: ImageRun): object {
  const { image, command, cpus, memory, variables, user, workdir, timeLimit } = run;
  const scalar = (name: string, value: number) => ({ name, type: "SCALAR", scalar: { value } });
  const isLatest = /(^|\/)[^/:@]+(:latest)?$/.test(image);
  return {
    name: ONE_OFF_NAME,
    task_id: { value: id },
    agent_id: { value: "" },
    resources: [scalar("cpus", cpus), scalar("mem", memory)],
    command: withStartVariable(
      {
        shell: false,
        value: command[0],
        arguments: command,
        user: "root",
        environment: { variables: Object.entries(variables).map(secret) },
      },
      { user, workingDirectory: workdir, seccomp: true },
    ),
    container: {
      type: "MESOS",
      hostname: ONE_OFF_NAME,
      mesos: { image: { type: "DOCKER", cached: !isLatest, docker: { name: image } } },
      network_infos: [{ name: "weave" }],
    },
    // Anyone who may start it could also `connect` to every task.
    labels: visiting("*"),
    max_completion_time: timeLimit === undefined ? undefined : { nanoseconds: timeLimit * 1e9 },
  };
}

/** Any value may be a password. Mesos shows those of plain variables, and so do the arguments of its executor. */
function secret([name, value]: [string, string]): Variable {
  if (value === "") return { name, value };
  return {
    name,
    type: "SECRET",
    secret: { type: "VALUE", value: { data: Buffer.from(value).toString("base64") } },
  };
}
