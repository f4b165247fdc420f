import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { createSocket } from "node:dgram";
import * as fs from "node:fs";
import { attempt } from "../../../../../lib/contracts/attempt";
import type { FirewallOptions } from "./firewall";

/** The containers' bridge, and its port to the other machines. */
const BRIDGE = "weave";
const TUNNEL = "vxlan-6784";

/** Port of the tunnel. It does not encrypt, so it has the port of real Weave's slower path: hosts take only IPsec at the other one. */
const TUNNEL_PORT = 6783;
const TUNNEL_ID = 6784;

/** Port at which nobody answers. */
const DISCARD_PORT = 9;

/** The switch of the fast data path, and the two ends of its link to the bridge. */
const [SWITCH, AT_SWITCH, AT_BRIDGE] = ["datapath", "vethwe-datapath", "vethwe-bridge"];

const EVERY_MAC = "00:00:00:00:00:00";

/** The data path between machines: a bridge that a VXLAN joins with the bridges of all connected peers. */
export class Overlay {
  /**
   * Creates the bridge, or uses the existing one.
   *
   * @param isFast whether packets pass Open vSwitch
   */
  constructor(name: string, mtu: number, isFast: boolean) {
    if (!exists(BRIDGE)) ip("link", "add", BRIDGE, "mtu", String(mtu), "address", name, "type", "bridge");
    if (exists(TUNNEL)) ip("link", "delete", TUNNEL);
    ip(
      "link",
      "add",
      TUNNEL,
      "mtu",
      String(mtu),
      "type",
      "vxlan",
      "id",
      `${TUNNEL_ID}`,
      "dstport",
      `${TUNNEL_PORT}`,
      // from one port as real Weave, so that a router between two networks recognizes the answers; newer kernels use both
      ...["srcport", `${TUNNEL_PORT}`, `${TUNNEL_PORT + 1}`],
      // the kernel spoils the checksum when such a router changes the address
      "noudpcsum",
    );
    if (isFast) connectBySwitch(mtu);
    else ip("link", "set", TUNNEL, "master", BRIDGE, "up");
    ip("link", "set", BRIDGE, "up");
  }

  /** Adds a peer to the tunnel. */
  public link(address: string): void {
    this.unlink(address);
    run("bridge", "fdb", "append", EVERY_MAC, "dev", TUNNEL, "dst", address);
  }

  /** Removes a peer from the tunnel. */
  public unlink(address: string): void {
    // it may not be there
    attempt(() => run("bridge", "fdb", "delete", EVERY_MAC, "dev", TUNNEL, "dst", address));
  }

  /** Sends a packet to all peers, so that routers between them keep the way back open. */
  public beat(): void {
    const [, broadcast] = / brd (\S+) /.exec(run("ip", "-4", "-oneline", "address", "show", BRIDGE)) ?? [];
    if (broadcast === undefined) return;
    const socket = createSocket("udp4");
    const done = () => socket.close();
    socket.on("error", done).bind(() => {
      socket.setBroadcast(true);
      socket.send("", DISCARD_PORT, broadcast, done);
    });
  }

  /** Gives the machine itself an address on the bridge. */
  public expose(address: string): void {
    ip("address", "replace", address, "broadcast", "+", "dev", BRIDGE);
  }
}

/** Whether this machine can have a fast data path. A container cannot: its kernel and its modules are the host's. */
export function hasSwitch(): boolean {
  return fs.existsSync("/usr/bin/ovs-dpctl");
}

/** Puts the kernel's Open vSwitch between the bridge and the tunnel. As in real Weave, the switch's own interface is up and gets broadcasts. */
function connectBySwitch(mtu: number): void {
  if (!exists(SWITCH)) {
    const size = ["mtu", String(mtu)];
    ip("link", "add", AT_SWITCH, ...size, "type", "veth", "peer", "name", AT_BRIDGE, ...size);
    ip("link", "set", AT_BRIDGE, "master", BRIDGE, "up");
    run("ovs-dpctl", "add-dp", SWITCH, `${AT_SWITCH},port_no=1`);
  }
  run("ovs-dpctl", "add-if", SWITCH, `${TUNNEL},port_no=2`);
  for (const link of [SWITCH, AT_SWITCH, TUNNEL]) ip("link", "set", link, "up");
  run("ovs-dpctl", "del-flows", SWITCH);
  for (const [from, to] of ["1,2", "0,2", "0,1"].entries())
    for (const type of ["eth_type(0x0800),ipv4()", "eth_type(0x0806),arp()"])
      run("ovs-dpctl", "add-flow", SWITCH, `in_port(${from}),eth(),${type}`, to);
}

/** Name of this machine among its peers: the MAC address of its bridge, derived from the machine's id. */
export function peerName(): string {
  const id = fs.readFileSync("/etc/machine-id", "utf8").trim();
  const bytes = createHash("sha256").update(id).digest("hex").slice(0, 10);
  return `ce:${bytes.match(/../g)?.join(":")}`;
}

/**
 * Makes the checks that real Weave makes before it creates its bridge.
 *
 * @returns Docker's bridge with its address, if one is named
 * @throws Error when there is a bridge of the slower kind but the faster one is requested, or when Docker's bridge has no address
 * @see https://github.com/weaveworks/weave/blob/v2.8.1/net/bridge.go
 */
export function checkBridges(noFastdp: boolean, dockerBridge: string | undefined): FirewallOptions["docker"] {
  if (exists(BRIDGE) && !exists(SWITCH) && !noFastdp) {
    throw new Error(
      'Existing bridge type "bridge" is different than requested "bridged_fastdp". ' +
        "Please do 'weave reset' and try again",
    );
  }
  if (dockerBridge === undefined) return undefined;
  const addresses = exists(dockerBridge) ? run("ip", "-4", "-oneline", "address", "show", dockerBridge) : "";
  const [, address] = / inet ([\d.]+)/.exec(addresses) ?? [];
  if (address === undefined) throw new Error("configuring iptables: Bridge has no IP address");
  return { bridge: dockerBridge, address };
}

function exists(link: string): boolean {
  return fs.existsSync(`/sys/class/net/${link}`);
}

function ip(...args: string[]): void {
  run("ip", ...args);
}

function run(program: string, ...args: string[]): string {
  return execFileSync(program, args, { encoding: "utf8", stdio: ["ignore", "pipe", "pipe"] });
}
