/** The steps of a recovery that run on hosts before Terraform has set them up. */
import * as fs from "node:fs";
import * as path from "node:path";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { askHostKinds, type HostAnswer } from "../../../client/cluster/machines/host-kinds";
import { runScript } from "../../../client/cluster/ssh/run";
import { recordsFolder } from "../../../client/cluster/ssh/records";
import type { DeployedVolume } from "../../../client/cluster/volumes/deployed-volumes";
import type { Content, Losses, RecordedHost } from "./losses";

const SCRIPT = path.join(__dirname, "bin/lost-volumes");

/** Exists from the beginning of a recovery until its services run. */
const MARK = "/var/lib/cdktf-mesos/recovering";

/** The contents of all volumes by their names, and whether an earlier recovery has begun and not ended. */
export function surveyVolumes(cluster: DeployedCluster): {
  contents: Map<string, Content>;
  hasBegun: boolean;
} {
  const lines = onHosts(cluster, "survey", ({ folder }) => [folder]);
  const pairs = lines
    .filter((line) => line.includes(" "))
    .map((line) => line.split(" ") as [string, Content]);
  return { contents: new Map(pairs), hasBegun: lines.includes("begun") };
}

/** Afterwards no deploy, from whichever computer, can start a task on a lost volume. */
export function blockVolumes(cluster: DeployedCluster, { lost, adopted }: Losses): void {
  onHosts(cluster, "prepare", (volume) => [
    ...(lost.includes(volume) ? ["block", volume.folder] : []),
    ...(adopted.includes(volume) ? ["adopt", volume.folder] : []),
  ]);
}

export function endRecovery(cluster: DeployedCluster): void {
  onHosts(cluster, "end", () => []);
}

/** Runs the script on the first master and on each host with volumes, and returns all lines. */
function onHosts(
  cluster: DeployedCluster,
  verb: string,
  wordsOf: (volume: DeployedVolume) => string[],
): string[] {
  const { masters, volumes = [] } = cluster;
  return [...new Set([...masters.slice(0, 1), ...volumes.map(({ host }) => host)])].flatMap((host) => {
    const words = volumes.filter((volume) => volume.host === host).flatMap(wordsOf);
    return runScript(cluster, host, { file: SCRIPT, args: [verb, MARK, ...words] }).split("\n");
  });
}

/** Asks a host at its old address. If its successor has taken over its record of host keys, any key will do: nothing secret is sent. */
export async function askOldHost(
  cluster: DeployedCluster,
  { address: host, port, user, id }: RecordedHost,
): Promise<HostAnswer> {
  const scratch = `.old-${process.pid}`;
  const record = [...cluster.instanceIds.values()].includes(id) ? scratch : id;
  const old = {
    ...cluster,
    instanceIds: new Map([[host, record]]),
    ownLogins: new Map([[host, { host, port, user }]]),
  };
  const [answer] = await askHostKinds(old, [host]);
  fs.rmSync(path.join(recordsFolder(), scratch), { force: true });
  return answer as HostAnswer;
}
