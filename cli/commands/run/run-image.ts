import { withStartVariable } from "../../../machines/protocol/start-variable";
import type { Variable } from "../../../lib/contracts/definition-format";
import { ONE_OFF_NAME, type OneOffRequest } from "../../../machines/protocol/one-off-format";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { launchingMaster, oneOffDefinition, type OneOffImage } from "../../../client/cluster/run-once";
import { OneRun } from "./one-run";

/** A command to run once, in a container of its own. It replaces the entrypoint of the image, unless it is empty. */
export interface ImageRun
  extends
    Pick<OneOffImage, "image" | "cpus" | "memory">,
    Pick<OneOffRequest, "command" | "user" | "workdir" | "timeLimit"> {
  readonly variables: Readonly<Record<string, string>>;
}

/** Runs an image on the cluster, prints its output, and returns its exit code. Ctrl-C ends it. */
export async function runImage(cluster: DeployedCluster, run: ImageRun): Promise<number> {
  const { image, command, variables, user, workdir, timeLimit } = run;
  const isLatest = /(^|\/)[^/:@]+(:latest)?$/.test(image);
  const environment = { variables: Object.entries(variables).map(secret) };
  const start = withStartVariable(
    { shell: false, value: command[0], arguments: command, user: "root", environment },
    { user, workingDirectory: workdir, seccomp: true },
  );
  const definition = {
    // Anyone who may start it could also `connect` to every task.
    ...oneOffDefinition({ ...run, name: ONE_OFF_NAME, visits: "*", cached: !isLatest }, start),
    max_completion_time: timeLimit === undefined ? undefined : { nanoseconds: timeLimit * 1e9 },
  };
  return new OneRun(cluster, await launchingMaster(cluster), { definition }).ended;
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
