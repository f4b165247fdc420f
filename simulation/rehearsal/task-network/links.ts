/** The network devices of agents and of their containers. */
import { APPLICATION_DNS } from "../../../lib/contracts/ports";
import type { Machine } from "../machine";
import { macOf } from "./agent-program";

/** The range of the fixed addresses of services. */
const FIXED_RANGE = "240.0.0.0/4";

/** Lets packets from and to `APPLICATION_DNS` use other devices than loopback. A machine's own `/proc` allows no changes. */
const ROUTE_LOOPBACK = "unshare --mount-proc sh -c 'echo 1 >/proc/sys/net/ipv4/conf/all/route_localnet'";

/** Weave's bridge on an agent. */
export interface Bridge {
  readonly address: string;
  /** The addresses of all tasks and bridges, such as `10.32.0.0/12`. */
  readonly range: string;
}

/** Makes the bridge of an agent that has a link to the switch. Addresses outside both ranges stay the machine's own. */
export function addBridge(machine: Machine, { address, range }: Bridge): Promise<void> {
  const devices = ip([
    `link add weave address ${macOf(machine.address)} up type bridge`,
    "link set datapath master weave up",
    `address add ${inRange(address, range)} dev weave`,
    ...[range, FIXED_RANGE].map((one) => `route add ${one} dev weave src ${address} table local`),
  ]);
  return run(machine, [devices, ROUTE_LOOPBACK]);
}

/**
 * Makes a network for a container, on the bridge of its agent. It goes when its processes have ended and its file is removed.
 *
 * @param file an empty one on the machine, at which the namespace is mounted
 * @param isInApplication whether the machine answers for the task's own name server
 */
export function addNetwork(
  machine: Machine,
  bridge: Bridge,
  file: string,
  address: string,
  isInApplication: boolean,
): Promise<void> {
  const outside = ip([
    `link add master weave up type veth peer name eth0 address ${macOf(address)} netns ${file}`,
  ]);
  const inside = ip([
    "link set lo up",
    "link set eth0 up",
    `address add ${inRange(address, bridge.range)} dev eth0`,
    `route add default via ${bridge.address}`,
    ...(isInApplication
      ? [`route add ${APPLICATION_DNS} via ${bridge.address} src ${address} table local`]
      : []),
  ]);
  const create = `unshare --net=${file} ${isInApplication ? ROUTE_LOOPBACK : "true"}`;
  return run(machine, [create, outside, `nsenter --net=${file} ${inside}`]);
}

const inRange = (address: string, range: string): string => range.replace(/^[^/]*/, address);

const ip = (commands: readonly string[]): string => `ip -batch - <<END\n${commands.join("\n")}\nEND`;

async function run(machine: Machine, lines: readonly string[]): Promise<void> {
  const { code, stderr } = await machine.run(["sh", "-ec", lines.join("\n")]);
  if (code !== 0)
    throw new Error(`rehearsal: could not set up the tasks' network, got ${JSON.stringify(stderr.trim())}`);
}
