/** The lines of a report that are about agents: what is free on them, and which are too old or too full for a task. */
import type { Attempt } from "../../model/attempts";
import { isLevel, parseJson, type TaskInfo, volumeResources } from "../../model/definition";
import { hostOf } from "../../model/mesos-json";
import { hasRoom } from "../../model/room";
import type { Agent, View } from "../../model/view";
import type { Host } from "../../system/ports";

const RENEW = "renew the agents: npx cdktf-mesos renew";

const older = (address: string): string => `the agent at ${address} was set up by an earlier release`;

export function freeLines({ agents }: View): string[] {
  return agents
    .filter(({ isActive }) => isActive)
    .map(({ hostname, resources, used }) => {
      const free = (name: string): number =>
        Math.round((Number(resources[name] ?? 0) - Number(used[name] ?? 0)) * 1000) / 1000;
      const ports = `${resources.ports ?? "none"} without ${used.ports ?? "none"}`;
      return `${hostname}: cpus ${free("cpus")}, mem ${free("mem")}, ports ${ports}`;
    });
}

/** Why a task gets no offer. */
export function hintsOnRoom({ agents }: View, replica: string, needs: TaskInfo["resources"]): string[] {
  const active = agents.filter(({ isActive }) => isActive);
  // Agents of the first release do not offer the resource that keeps replicas apart.
  const withoutSpread = needs.some(({ name }) => name === "spread")
    ? active.filter(({ resources }) => resources.spread === undefined)
    : [];
  const levels = needs.filter(isLevel);
  const tooOld = active.filter(({ resources }) => levels.some(({ name }) => !(name in resources)));
  const volumes = volumeResources(needs);
  const sizes = needs.filter(({ name }) => name === "cpus" || name === "mem");
  const amount = (name: string): number | undefined =>
    sizes.flatMap((need) => (need.name === name && need.type === "SCALAR" ? need.scalar.value : []))[0];
  const full = active.filter(
    (agent) =>
      volumes.length > 0 && volumes.every((name) => name in agent.resources) && !hasRoom(agent, sizes),
  );
  return [
    ...withoutSpread.map(
      ({ hostname }) =>
        `${older(hostname)}, and cannot keep replicas apart; add new agents, ` +
        `or deploy without spread (in the app: with one replica) and ${RENEW}`,
    ),
    ...tooOld.map(
      ({ hostname }) => `${older(hostname)}, and would ignore properties of ${replica}; ${RENEW}`,
    ),
    ...full.map(
      ({ hostname }) =>
        `${replica} needs ${amount("cpus")} CPUs and ${amount("mem")} MiB on ${hostname}, which has its volumes. To make room, ` +
        "add an agent, or stop a service there that keeps no data (npx cdktf-mesos stop SERVICE), and deploy again",
    ),
  ];
}

/** Names the agents of these attempts that are too old for today's images. */
export async function hintsOnAttempts(
  host: Host,
  view: View,
  attempts: readonly Attempt[],
): Promise<string[]> {
  const agentsOf = (some: readonly Attempt[]): Agent[] =>
    view.agents.filter(({ id }) => some.some(({ agent }) => agent === id));
  const hints: string[] = [];
  for (const { endpoint } of agentsOf(attempts))
    if (await lacksImagePrograms(host, endpoint))
      hints.push(
        `${older(hostOf(endpoint))}: it cannot pull OCI images, and runs every image as root. If this image needs more, ${RENEW}`,
      );
  // Agents of earlier releases take the masters' images for those of a registry, and look for its name.
  const unresolved = attempts.filter(({ status }) =>
    /resolve host: cdktf-mesos\.local/i.test(status?.message ?? ""),
  );
  for (const { endpoint } of agentsOf(unresolved))
    hints.push(`${older(hostOf(endpoint))}, and cannot get images from a folder; ${RENEW}`);
  return hints;
}

/** Agents of other clusters do not have our folders. */
async function lacksImagePrograms({ mesos }: Host, endpoint: string): Promise<boolean> {
  const answer = parseJson<{ flags?: Record<string, string | undefined> }>(
    await mesos.read(endpoint, "/flags"),
  );
  const { network_cni_config_dir: networks = "", launcher_dir: programs = "" } = answer?.flags ?? {};
  return networks.startsWith("/etc/cdktf-mesos/") && !programs.startsWith("/run/cdktf-mesos");
}
