/** The phases of a recovery that run on hosts before Terraform has set them up. */
import * as fs from "node:fs";
import * as path from "node:path";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { queryHostKinds, type HostKindResult } from "../../../client/cluster/machines/host-kinds";
import { recordsFolder } from "../../../client/cluster/ssh/records";
import type { DeployedVolume } from "../../../client/cluster/volumes/deployed-volumes";
import { asRoot } from "../../../client/cluster/as-root";
import { parsed } from "../../../lib/contracts/attempt";
import { shellWord } from "../../../lib/contracts/shell-word";
import type { Restored } from "./images";
import type { Content, Losses, RecordedHost } from "./losses";

/** Exists from the beginning of a recovery until its services run, and lists its backups. `keep-state` reports it to each deploy. */
function markOf({ scope }: DeployedCluster): string {
  return `/var/lib/cdktf-mesos/recovering${scope === undefined ? "" : `-${scope.chosen}`}`;
}

/** The first of these paths that a volume's folder has decides its content. No task, upload or backup uses a blocked one. */
const CONTENTS = [
  ["/data/*", "data"],
  ["/data", "empty"],
  ["/filled", "blocked"],
  ["", "empty"],
] as const;

/** The contents of all volumes by their names, and whether an earlier recovery has begun and not ended. */
export async function surveyVolumes(
  cluster: DeployedCluster,
): Promise<{ contents: Map<string, Content>; hasBegun: boolean }> {
  const list = (file: string) => `[ ! -e ${file} ] || echo ${file}`;
  const found = await onHosts(cluster, [`[ ! -e ${markOf(cluster)} ] || echo begun`], ({ folder }) => [
    ...[folder, `${folder}/filled`, `${folder}/data`].map(list),
    `[ ! -d ${folder}/data ] || find ${folder}/data/ -mindepth 1 -printf '${folder}/data/*\\n' -quit`,
  ]);
  const contents = (cluster.volumes ?? []).map(({ name, folder }): [string, Content] => [
    name,
    CONTENTS.find(([sign]) => found.includes(folder + sign))?.[1] ?? "missing",
  ]);
  return { contents: new Map(contents), hasBegun: found.includes("begun") };
}

/** Afterwards no deploy, from whichever computer, can start a task on a lost volume. */
export async function blockVolumes(cluster: DeployedCluster, { lost, adopted }: Losses): Promise<void> {
  const mark = markOf(cluster);
  const begin = ["umask 022", `mkdir -p ${path.dirname(mark)}`, `: >>${mark}`, "umask 077"];
  await onHosts(cluster, begin, (volume) => {
    const { folder } = volume;
    // rmdir fails if there is data
    const block = [
      `mkdir -p ${folder}`,
      `: >>${folder}/filled`,
      `[ ! -e ${folder}/data ] || rmdir ${folder}/data`,
    ];
    // With this file, the script `volumes` takes a folder over as it is.
    const adopt = `: >${folder}/arrived`;
    const commands = [lost.includes(volume) ? block : [], adopted.includes(volume) ? adopt : []].flat();
    return commands.length === 0 ? [] : [...commands, `sync --file-system ${folder}`];
  });
}

/** Adds backups to the list of this recovery, which an interrupted run has begun, and returns all of it. */
export async function noteRestored(
  cluster: DeployedCluster,
  backups: readonly Restored[],
): Promise<Restored[]> {
  const [mark, [master = ""]] = [markOf(cluster), cluster.masters];
  const adding = backups.map((one) => `printf '%s\\n' ${shellWord(JSON.stringify(one))} >>${mark}`);
  const lines = await asRoot(cluster, master, [...adding, `[ ! -e ${mark} ] || cat ${mark}`]);
  return lines.flatMap((line) => parsed<Restored>(line) ?? []);
}

export async function endRecovery(cluster: DeployedCluster): Promise<void> {
  await onHosts(cluster, [`rm -f ${markOf(cluster)}`], () => []);
}

/** Runs commands on the first master and on each host with volumes, and returns all lines. */
async function onHosts(
  cluster: DeployedCluster,
  first: readonly string[],
  forVolume: (volume: DeployedVolume) => string[],
): Promise<string[]> {
  const { masters, volumes = [] } = cluster;
  const lines: string[] = [];
  for (const host of new Set([...masters.slice(0, 1), ...volumes.map(({ host }) => host)])) {
    const own = volumes.filter((volume) => volume.host === host);
    lines.push(...(await asRoot(cluster, host, [...first, ...own.flatMap(forVolume)])));
  }
  return lines;
}

/** Asks a host at its old address. If its successor has taken over its record of host keys, any key will do: nothing secret is sent. */
export async function queryOldHost(
  cluster: DeployedCluster,
  { address: host, port, user, id }: RecordedHost,
): Promise<HostKindResult> {
  const scratch = `.old-${process.pid}`;
  const record = [...cluster.instanceIds.values()].includes(id) ? scratch : id;
  const old = {
    ...cluster,
    instanceIds: new Map([[host, record]]),
    ownLogins: new Map([[host, { host, port, user }]]),
  };
  const [response] = await queryHostKinds(old, [host]);
  fs.rmSync(path.join(recordsFolder(), scratch), { force: true });
  return response as HostKindResult;
}
