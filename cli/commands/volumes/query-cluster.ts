/** Asks the masters what their services and jobs use, and the agents what they store. */
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import type { Measured, Request, Stored } from "../../../machines/agent/stored-data/messages";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { machineName } from "../../../client/cluster/machine-names";
import { mastersOf } from "../../../client/cluster/launcher";
import { onHost } from "../../../client/cluster/ssh/run";
import { withVolumeLock } from "../../../client/cluster/volumes/volume-lock";
import { readProject } from "../../../client/stacks/stack-files";
import { allResourcesOf } from "../../../client/stacks/template";
import { mountsOf, dataFolderName, recordedServices } from "../../../lib/contracts/data-losses";
import { loaderCommand } from "../../../machines/protocol/program-loader";
import { COMMAND } from "../../../client/terminal/print";
import { printable } from "../../../client/terminal/text";
import { agentProgramFile } from "../cp/program";
import { type Claims, type Found, evaluateUse, type Evaluated } from "./evaluate-use";

/** All data of a cluster. */
export interface Inventory {
  readonly data: readonly Evaluated[];
  /** The reasons why it is incomplete. Nothing counts as unused then. */
  readonly problems: readonly string[];
}

export async function takeInventory(cluster: DeployedCluster): Promise<Inventory> {
  const claims = await fetchClaims(cluster);
  const hosts = new Set([...cluster.agents, ...(cluster.volumes ?? []).map(({ host }) => host)]);
  const responses = await Promise.all(
    [...hosts].map(async (host): Promise<{ found: Found[]; problem?: string }> => {
      const agent = machineName(cluster, host);
      try {
        return { found: (await queryAgent(cluster, host, claims)).map((one) => ({ ...one, agent, host })) };
      } catch (error) {
        return { found: [], problem: `the data on ${agent} is not listed: ${(error as Error).message}` };
      }
    }),
  );
  const problems = [claims.doubt, ...responses.map(({ problem }) => problem)].filter(
    (one) => one !== undefined,
  );
  const found = responses.flatMap((one) => one.found);
  return { data: evaluateUse(found, { ...claims, doubt: problems[0] }), problems };
}

/**
 * Deletes data that an inventory has found unused. A deploy may have come since, so the masters and the agent are asked again.
 *
 * @throws Error if it is in use now, or another operation changes its volume
 */
export function deleteData(cluster: DeployedCluster, data: Evaluated, all: readonly Found[]): Promise<void> {
  const { name, kind, path, home, isMounted, isDamaged, host, agent } = data;
  const volume = { name: basename(home), folder: home, host, agent, cluster: "", id: "", resource: "" };
  return withVolumeLock(cluster, volume, { kind: "deletion" }, async () => {
    const claims = await fetchClaims(cluster);
    const now = evaluateUse(all, claims).find((one) => one.host === host && one.path === path);
    if (now?.isUnused !== true)
      throw new Error(printable(`${name} was not deleted: ${claims.doubt ?? now?.remark}`));
    await queryAgent(cluster, host, claims, { name, kind, path, home, isMounted, isDamaged });
  });
}

/** Each master could start a service that the others have forgotten, so all must answer. One without a launcher has no services. */
async function fetchClaims(cluster: DeployedCluster): Promise<Claims> {
  const responses = await mastersOf(cluster).each("volume-uses", {});
  const silent = responses.find(({ error }) => error && error.code !== "no-launcher");
  const damaged = responses.flatMap(({ result }) => result?.damaged ?? []);
  const doubts = [
    silent && `${machineName(cluster, silent.host)} does not list its services: ${silent.error?.message}`,
    damaged[0] && `the definition of ${damaged[0]} is damaged; run: npx ${COMMAND} deploy --repair`,
  ];
  return {
    uses: responses.flatMap(({ result }) => result?.uses ?? []),
    deployed: (cluster.volumes ?? []).map(({ folder }) => folder),
    planned: plannedFolders(),
    doubt: doubts.find(Boolean),
  };
}

function plannedFolders(): Claims["planned"] {
  return [...readProject(process.cwd()).values()]
    .flatMap((template) => allResourcesOf(template).flatMap(({ args }) => recordedServices(args.input)))
    .flatMap((service) => mountsOf(service).map((mount) => [service.task, dataFolderName(mount)] as const));
}

async function queryAgent(
  cluster: DeployedCluster,
  host: string,
  { uses }: Claims,
  remove?: Stored,
): Promise<Measured[]> {
  const mounts = uses.filter(({ purpose }) => purpose !== "repository").map(({ path }) => path);
  const name = cluster.name ?? cluster.volumes?.[0]?.cluster ?? "";
  const request: Request = { cluster: name, mounts: [...new Set(mounts)], remove };
  const program = readFileSync(agentProgramFile("stored-data"));
  const input = Buffer.concat([program, Buffer.from(`${JSON.stringify(request)}\n`)]);
  const { status, stdout, stderr } = await onHost(cluster, host, loaderCommand(program.length, "volumes"), {
    input,
  });
  // It may name a folder that a task has created.
  if (status !== 0)
    throw new Error(stderr.split("\n").map(printable).join("\n") || `it has ended with ${status}`);
  return JSON.parse(stdout) as Measured[];
}
