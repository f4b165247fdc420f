import { formatCidr } from "../../../../../lib/contracts/ipv4";
import type { Ipam } from "./ipam";
import type { Mesh } from "./mesh";
import { tokenOf } from "./ring";

/** Data for a router's status and report. */
export interface RouterView {
  readonly name: string;
  readonly nick: string;
  readonly encrypted: boolean;
  readonly mesh: Mesh;
  readonly ipam: Ipam;
  /** The subnet of all containers. */
  readonly subnet: string;
}

/** Version of Weave that the stand-in reports. */
const WEAVE_VERSION = "3.0.2";

/** Answer to `/report`. */
export function report({ name, nick, encrypted, mesh, ipam, subnet }: RouterView): object {
  const { peers } = mesh;
  return {
    Ready: true,
    Version: WEAVE_VERSION,
    Router: {
      Protocol: "weave",
      ProtocolMinVersion: 1,
      ProtocolMaxVersion: 2,
      Encryption: encrypted,
      PeerDiscovery: true,
      Name: name,
      NickName: nick,
      Port: 6783,
      Peers: peers.map((peer) => ({
        Name: peer.name,
        NickName: peer.nick,
        Version: peer.version,
        Connections: peer.links.map((link) => ({
          Name: link.name,
          NickName: link.nick,
          Address: `${link.address}:6783`,
          Outbound: link.outbound,
          Established: link.established,
        })),
      })),
      Connections: connections(mesh),
      Targets: [...mesh.targets.keys()],
    },
    IPAM: { ...ipamReport(ipam, mesh), DefaultSubnet: subnet },
  };
}

/** Answer to `/status`. */
export function status(view: RouterView): string {
  const { mesh, ipam, name, nick, encrypted } = view;
  const established = mesh.established.length;
  const failed = connections(mesh).length - established;
  return [
    `        Version: ${WEAVE_VERSION}`,
    "",
    "        Service: router",
    "       Protocol: weave 1..2",
    `           Name: ${name}(${nick})`,
    `     Encryption: ${encrypted ? "enabled" : "disabled"}`,
    "  PeerDiscovery: enabled",
    `        Targets: ${mesh.targets.size}`,
    `    Connections: ${established + failed} (${established} established${failed > 0 ? `, ${failed} failed` : ""})`,
    `          Peers: ${mesh.peers.length}`,
    "",
    "        Service: ipam",
    `         Status: ${ipamStatus(ipam)}`,
    `          Range: ${formatCidr(ipam.range)}`,
    `  DefaultSubnet: ${view.subnet}`,
    "",
  ].join("\n");
}

function ipamStatus({ ring, quorum, electors, pending }: Ipam): string {
  if (ring.length > 0) return "ready";
  if (quorum === undefined) return "waiting for a peer that has addresses";
  return pending.size === 0 ? "idle" : `awaiting consensus (quorum: ${quorum}, known: ${electors.length})`;
}

function connections(mesh: Mesh) {
  const working = mesh.established.map(({ address, outbound, peer }) => ({
    Address: address,
    Outbound: outbound,
    State: "established",
    Info: `vxlan ${peer?.name}(${peer?.nick})`,
  }));
  const failed = [...mesh.targets.values()].filter(
    ({ state }) => state === "failed" || state === "connecting",
  );
  return [
    ...working,
    ...failed.map(({ address, state, reason }) => ({
      Address: `${address}:6783`,
      Outbound: true,
      State: state,
      Info: reason,
    })),
  ];
}

function ipamReport({ ring, range, taken, pending }: Ipam, { peers }: Mesh): object {
  const nickOf = (name: string) => peers.find((peer) => peer.name === name)?.nick ?? "";
  return {
    Paxos: null,
    Range: formatCidr(range),
    RangeNumIPs: range.size,
    ActiveIPs: taken.length,
    Entries: ring.map((span) => ({
      Token: tokenOf(span),
      Size: span.size,
      Peer: span.peer,
      Nickname: nickOf(span.peer),
      IsKnownPeer: peers.some(({ name }) => name === span.peer),
      Version: span.version,
    })),
    PendingClaims: null,
    PendingAllocates: pending.size === 0 ? null : [...pending],
  };
}
