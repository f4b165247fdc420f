import { setTimeout as sleep } from "node:timers/promises";
import { callLauncher } from "../../../machines/runtime/feed/call";
import type { Topic } from "../../../machines/runtime/feed/messages";
import { nodeClock } from "../../../machines/runtime/system/node-clock";
import { nodeNetwork } from "../../../machines/runtime/system/node-network";
import type { Host } from "../../../machines/runtime/system/ports";
import { MASTER } from "../launcher/bench-mesos";

/** With more, this one process would miss the time limit for their greetings. */
const AT_ONCE = 100;

/** Connects agents to both topics of the feed. They confirm each version at once, and apply nothing. */
export async function connectAgents(
  secrets: Pick<Host, "files" | "paths">,
  addresses: readonly string[],
): Promise<void> {
  const host = { ...secrets, clock: nodeClock, network: nodeNetwork };
  const hashes: Record<Topic, Record<string, string>> = { network: {}, routes: {} };

  async function follow(topic: Topic, address: string, served: () => void): Promise<never> {
    const has = hashes[topic];
    for (; ; await sleep(1000)) {
      await callLauncher(host, {
        master: MASTER,
        topic,
        first: { hello: { address, has, takesStandby: false } },
        message({ version, changes = [] }, reply) {
          if (version === undefined) return;
          for (const { name, hash } of changes) has[name] = hash;
          reply({ applied: version });
          served();
        },
      });
    }
  }

  // The others claim the tables of the first, because this one process would need a minute to read them for all.
  const queue = [...addresses];
  for (let some = queue.splice(0, 1); some.length > 0; some = queue.splice(0, AT_ONCE))
    for (const topic of ["network", "routes"] as const)
      await Promise.all(
        some.map((address) => new Promise<void>((done) => void follow(topic, address, done))),
      );
}
