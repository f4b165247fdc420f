/** Finds what the other environments have lost with production's hosts. Each has its own program and secrets, so it needs its own recovery. */
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { outputsInStateFiles } from "../../../client/cluster/locate-cluster";
import { ownOutputs } from "../../../client/cluster/outputs/cluster-outputs";
import { volumesIn } from "../../../client/cluster/volumes/deployed-volumes";
import { projectEnvironments } from "../../../client/stacks/stack-files";
import { COMMAND } from "../../../client/terminal/print";
import { surveyVolumes } from "./hosts";
import { isLost } from "./losses";

/** Lines that name each lost volume of an environment, with its commands. Only the states in this folder know their volumes. */
export async function environmentAdvice(project: string, cluster: DeployedCluster): Promise<string[]> {
  const { names = [] } = cluster.scope === undefined ? (projectEnvironments(project) ?? {}) : {};
  if (names.length === 0) return [];
  const known = [...outputsInStateFiles(project)].filter(([, outputs]) =>
    ownOutputs(outputs).some(({ name, environment }) => environment && name === cluster.name),
  );
  const lines: string[] = [];
  for (const [stack, outputs] of known) {
    const own = volumesIn(outputs, cluster.agents);
    // Their host may have another address now.
    const volumes = cluster.agents.flatMap((host) => own.map((volume) => ({ ...volume, host })));
    const { contents } = await surveyVolumes({ ...cluster, volumes });
    const lost = own.flatMap(({ name }) => (isLost(contents.get(name)) ? name : []));
    const recover = `npx ${COMMAND} recover --stack ${stack}`;
    if (lost.length === 0)
      lines.push(
        `${stack} has lost no volume. To install its services again: npx ${COMMAND} deploy ${stack} --repair`,
      );
    else
      lines.push(
        `${stack} is NOT recovered, and has lost the data of ${lost.join(", ")}`,
        `  To restore its backups: ${recover}`,
        `  To start without that data: ${[recover, ...lost.map((name) => `--start-empty ${name}`)].join(" ")}`,
      );
  }
  const others = names.filter((name) => !known.some(([stack]) => stack === name));
  if (others.length === 0) return lines;
  return [
    ...lines,
    `${others.join(", ")}: NOT recovered, if deployed from elsewhere. To list and restore the lost volumes of each: npx ${COMMAND} recover --stack NAME`,
  ];
}
