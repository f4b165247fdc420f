import { visitorsOf } from "../../../lib/contracts/exposure";
import { ACCESS_PORTS } from "../../../lib/contracts/policy-advice";
import { BALANCED_DNS_PORT, DNS_PORT } from "../../../lib/contracts/ports";
import type { Template } from "../../../client/stacks/template";
import { isEverywhere, networksOf, type Reach, reachability, rulesOf, trafficText } from "../reach";
import { roleId, taskId } from "./cluster-boxes";
import type { Cluster } from "../clusters";
import type { Arrow, Box } from "../reach/mermaid";
import type { Place } from "./places";

/** Ports at which all machines download from the internet. */
const DOWNLOAD_PORTS = [80, 443];

/** An arrow, with the box of its end outside the stacks if it has one. */
export interface Connection extends Arrow {
  readonly outsider?: Box;
}

/** Who can connect to the machines, and the networks to which clusters may connect. Traffic within a cluster and downloads are left out. */
export function connectionsOf(known: Template, places: readonly Place[]): Connection[] {
  const [reaches, labelOf] = [reachability(known), labelsIn(known)];
  const placeOf = (party: string) => places.find((place) => place.party === party);
  const isOpenToAll = ({ to }: Reach) => reaches.some((one) => one.to === to && one.from === "internet");
  const inbound = (reach: Reach): Connection[] => {
    const [from, to] = [placeOf(reach.from), placeOf(reach.to)];
    const outsider = reach.outside === "from" ? outsiderNamed(reach.from) : undefined;
    const start = outsider?.id ?? from?.boxId;
    if (reach.outside === "to" || start === undefined || to === undefined) return [];
    const isImplied = from?.cluster !== undefined && (from.cluster === to.cluster || isOpenToAll(reach));
    if (outsider === undefined && (from === to || isImplied)) return [];
    const { first, last, protocol } = reach.traffic;
    const tasks = to.cluster && first === last ? tasksOn(to.cluster, first, protocol) : undefined;
    return (tasks ?? [to.boxId]).map((box) => ({ from: start, to: box, label: labelOf(reach), outsider }));
  };
  const outbound = (reach: Reach): Connection[] => {
    const [from, outsider] = [placeOf(reach.from), outsiderNamed(reach.to)];
    if (reach.outside !== "to" || from?.cluster === undefined || isDownload(reach)) return [];
    return [{ from: from.boxId, to: outsider.id, label: labelOf(reach), outsider }];
  };
  return [...reaches.flatMap(inbound), ...reaches.flatMap(outbound)];
}

function isDownload({ to, traffic: { protocol, first, last } }: Reach): boolean {
  return (
    ["internet", "vpc"].includes(to) && protocol === "tcp" && first === last && DOWNLOAD_PORTS.includes(first)
  );
}

/** Who can connect to agents that are machines of your own, and have no security groups. */
export function openPortsOf(cluster: Cluster): Connection[] {
  if (!cluster.hasOwnHosts) return [];
  const ports = [...cluster.sharedWays, ...cluster.ways].flatMap((way) => {
    const numbers =
      way.kind === "routers" ? ACCESS_PORTS.routes : way.kind === "proxy" ? [] : [way.port ?? []].flat();
    const protocol = "protocol" in way ? way.protocol : "tcp";
    return numbers.map((port) => ({ port, protocol, cidrs: visitorsOf(way) }));
  });
  return ports.flatMap(({ port, protocol, cidrs }) => {
    const networks = cidrs.flatMap((cidr) => networksOf(cidr));
    const boxes = tasksOn(cluster, port, protocol) ?? [roleId(cluster, "agents")];
    const label = `${protocol === "tcp" ? "port" : protocol} ${port}`;
    return networks
      .map((network) => outsiderNamed(isEverywhere(network) ? "internet" : network))
      .flatMap((outsider) => boxes.map((to) => ({ from: outsider.id, to, label, outsider })));
  });
}

function outsiderNamed(name: string): Box {
  return { id: `outside ${name}`, lines: [name], isOutside: true };
}

/** The task that listens on a port of the agents or publishes it, or all that the routers serve there; undefined if there are none. */
function tasksOn(cluster: Cluster, port: number, protocol: string): string[] | undefined {
  const published = port === BALANCED_DNS_PORT ? DNS_PORT : port;
  const own = cluster.tasks.find(
    ({ hostPorts, publishedPorts = [] }) =>
      hostPorts.includes(port) ||
      publishedPorts.some((one) => one.port === published && one.protocol === protocol),
  );
  const routed = cluster.tasks.filter(
    ({ routes }) => routes !== undefined && ACCESS_PORTS.routes.includes(port),
  );
  const tasks = own === undefined ? routed : [own];
  return tasks.length === 0 ? undefined : tasks.map(({ name }) => taskId(cluster, name));
}

/** Labels a connection: `SSH`, also on another port, `port 80`, or the protocol. */
function labelsIn(known: Template): (reach: Reach) => string {
  const ours = rulesOf(known).filter(({ address }) => /Firewall_\w*Ssh/.test(address));
  const ssh = ["tcp 22", ...ours.map(({ traffic }) => trafficText(traffic))];
  return ({ traffic }) => (ssh.includes(trafficText(traffic)) ? "SSH" : trafficText(traffic, "port"));
}
