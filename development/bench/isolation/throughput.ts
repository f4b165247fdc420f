import { join } from "node:path";
import { HOST_MTU } from "../../../lib/cluster/hosts/host-plan";
import type { KernelAgent } from "../../kernel-agent/kernel-agent";
import { PORT } from "../large-cluster";
import type { Pair, Transfers } from "./isolation-report";

/** The default MTUs on AWS and on hosts of your own, each with a size that takes about 0.1 s. */
const SIZES = [
  { mtu: 8916, bytes: "144M" },
  { mtu: HOST_MTU, bytes: "48M" },
];
/** Single ratios vary by about 0.1. The median of this many varies by about 0.01. */
const PAIRS = 120;

/** Both ends share a processor, so that all of their work slows the transfer. */
const IPERF = `taskset --cpu-list 0 iperf3 --port ${PORT}`;

/** Two containers, by the names of their services, and the address of the second. */
export interface Path {
  readonly client: string;
  readonly server: string;
  readonly address: string;
}

interface IperfResult {
  readonly end: { readonly sum_received: { readonly bits_per_second: number } };
  readonly error?: string;
}

/** Measures transfers between two protected containers, and between two others that get no rules. Each client is behind a tunnel. */
export async function measureThroughput(agent: KernelAgent, guarded: Path): Promise<Transfers[]> {
  const plain = { client: "client", server: "server", address: "10.34.0.2" };
  await agent.add(plain.client, "10.34.0.1", [1]);
  await agent.add(plain.server, plain.address, [1]);
  const places = [guarded, plain].flatMap(({ client, server }) => [client, server]);
  const links = places.map((place) => `v${place}`).join(" ");
  await agent.run(undefined, `"$1" ${links}`, join(__dirname, "bin/stretch-network"));
  for (const { server } of [guarded, plain])
    await agent.run(
      server,
      `${IPERF} --server --daemon; until ss -ltn | grep -q :${PORT}; do sleep 0.1; done`,
    );

  const all: Transfers[] = [];
  for (const { mtu, bytes } of SIZES) {
    for (const place of places) await agent.run(place, `ip link set eth0 mtu ${mtu}`);
    const speedOf = (path: Path) => transfer(agent, path, bytes);
    const pairs: Pair[] = [];
    while (pairs.length < PAIRS) {
      // Each comes first in half of the pairs.
      pairs.push({ withRules: await speedOf(guarded), without: await speedOf(plain) });
      pairs.push({ without: await speedOf(plain), withRules: await speedOf(guarded) });
    }
    all.push({ mtu, pairs });
  }
  return all;
}

/** Returns the bits per second that have arrived. */
async function transfer(agent: KernelAgent, { client, address }: Path, bytes: string): Promise<number> {
  const output = await agent.run(client, `${IPERF} --client ${address} --bytes ${bytes} --json`);
  const { end, error } = JSON.parse(output) as IperfResult;
  if (error !== undefined) throw new Error(`iperf3 in ${client}: ${error}`);
  return end.sum_received.bits_per_second;
}
