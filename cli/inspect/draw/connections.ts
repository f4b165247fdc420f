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

/** Connections that security groups allow, and the outsiders who open them. */
export interface Connections {
  readonly outsiders: readonly Box[];
  readonly arrows: readonly Arrow[];
}

/** Who can connect to the machines. Traffic within a cluster and downloads are left out. */
export function connectionsOf(known: Template, places: readonly Place[]): Connections {
  const reaches = reachability(known).filter((reach) => reach.outside !== "to");
  const labelOf = labelsIn(known);
  const placeOf = (party: string) => places.find((place) => place.party === party);
  const isOpenToAll = ({ to }: Reach) => reaches.some((one) => one.to === to && one.from === "internet");
  const shown = reaches.filter((reach) => {
    if (reach.outside === "from") return true;
    const [from, to] = [placeOf(reach.from), placeOf(reach.to)];
    return (
      from !== to && (from?.cluster === undefined || (from.cluster !== to?.cluster && !isOpenToAll(reach)))
    );
  });
  const outsiders = new Set(shown.flatMap(({ outside, from }) => (outside === "from" ? [from] : [])));
  return {
    outsiders: [...outsiders].map(outsider),
    arrows: shown.flatMap((reach) => {
      const from = reach.outside === "from" ? outsider(reach.from).id : placeOf(reach.from)?.boxId;
      const to = placeOf(reach.to);
      if (from === undefined || to === undefined) return [];
      const { first, last, protocol } = reach.traffic;
      const tasks = to.cluster && first === last ? tasksOn(to.cluster, first, protocol) : undefined;
      return (tasks ?? [to.boxId]).map((box) => ({ from, to: box, label: labelOf(reach) }));
    }),
  };
}

/** Networks to which clusters may connect, without their downloads. */
export function outboundOf(known: Template, places: readonly Place[]): Connections {
  const labelOf = labelsIn(known);
  const ways = reachability(known).flatMap((reach) => {
    const place = places.find(({ party }) => party === reach.from);
    if (reach.outside !== "to" || place?.cluster === undefined || isDownload(reach)) return [];
    return [{ from: place.boxId, to: outsider(reach.to), label: labelOf(reach) }];
  });
  return { outsiders: ways.map(({ to }) => to), arrows: ways.map((way) => ({ ...way, to: way.to.id })) };
}

function isDownload({ to, traffic: { protocol, first, last } }: Reach): boolean {
  return (
    ["internet", "vpc"].includes(to) && protocol === "tcp" && first === last && DOWNLOAD_PORTS.includes(first)
  );
}

/** Who can connect to agents that are machines of your own, and have no security groups. */
export function openPortsOf(cluster: Cluster): Connections {
  const ports = cluster.open && [
    ...cluster.open.map((one) => ({ ...one, protocol: "tcp" })),
    ...cluster.tasks.flatMap(({ publishedPorts = [] }) => publishedPorts),
  ];
  const open = (ports ?? []).flatMap(({ port, protocol, cidrs }) =>
    [cidrs]
      .flat()
      .flatMap((cidr) => networksOf(cidr))
      .map((network) => ({ port, protocol, from: isEverywhere(network) ? "internet" : network })),
  );
  return {
    outsiders: open.map(({ from }) => outsider(from)),
    arrows: open.flatMap(({ from, port, protocol }) =>
      (tasksOn(cluster, port, protocol) ?? [roleId(cluster, "agents")]).map((to) => ({
        from: outsider(from).id,
        to,
        label: `${protocol === "tcp" ? "port" : protocol} ${port}`,
      })),
    ),
  };
}

function outsider(name: string): Box {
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
  return ({ traffic }) =>
    ssh.includes(trafficText(traffic)) ? "SSH" : trafficText(traffic).replace(/^tcp /, "port ");
}
