/** Asks the machines of a cluster what they have stored. It changes nothing. */
import type { DeployedCluster } from "../../client/cluster/deployed-cluster";
import { machineName } from "../../client/cluster/machine-names";
import type { Measure } from "./plan-surveyed";
import { isNode, parseFiles, type Survey } from "./read-facts";
import type { Files } from "./read-tasks";
import { runScript } from "./scripts";

/** @throws Error with the fix, unless every master and agent answers */
export async function surveyCluster(cluster: DeployedCluster): Promise<Survey> {
  const hosts = [...new Set([...cluster.masters, ...cluster.agents])];
  const responses = await Promise.allSettled(hosts.map((host) => readMachine(cluster, host)));
  const failures = responses.flatMap((response, index) =>
    response.status === "rejected"
      ? `  ${machineName(cluster, hosts[index] ?? "")}: ${(response.reason as Error).message}`
      : [],
  );
  if (failures.length > 0)
    throw new Error(
      [
        `the migration of ${cluster.name} needs every master and agent, but these do not answer:`,
        ...failures,
        "Start them, and deploy again. If an agent is gone for good: on AWS, terminate it, and the deploy creates another; " +
          "move a host of your own from 'agents' to 'gone'.",
      ].join("\n"),
    );
  const files = (host: string) => (responses[hosts.indexOf(host)] as PromiseFulfilledResult<Files>).value;
  return {
    masters: new Map(cluster.masters.map((host) => [host, files(host)])),
    agents: new Map(cluster.agents.filter((host) => isNode(files(host))).map((host) => [host, files(host)])),
  };
}

/** The files of one machine, with the containers of an agent. */
export async function readMachine(cluster: DeployedCluster, host: string): Promise<Files> {
  const files = parseFiles(await runScript(cluster, host, ["read-machine"]));
  if (!cluster.agents.includes(host) || !isNode(files)) return files;
  return { ...files, ...parseFiles(await runScript(cluster, host, ["containers", "describe"])) };
}

/** Measures with the script `containers`. */
export function measureOn(cluster: DeployedCluster): Measure {
  return async (host, folders) => {
    const input = folders.map((folder) => `${folder.join(" ")}\n`).join("");
    const printed = await runScript(cluster, host, ["containers", "measure"], input);
    return printed
      .trim()
      .split("\n")
      .map((line) => (line === "-" ? undefined : Number(line)));
  };
}
