import { parsed } from "../../../../lib/contracts/attempt";
import { reportDelay } from "./delay-line";
import { leadingNode, MasterInfo } from "./master-info";
import type { ZkUrl } from "./zk-url";
import { Zoo } from "./zoo";

/**
 * Watches ZooKeeper for the leading master. When a session is lost, it opens another one.
 *
 * Like Mesos, it creates the masters' path if that is missing, with the permissions that its own URL implies.
 */
export function detectLeader(
  url: ZkUrl,
  detected: (leader: MasterInfo | undefined) => void,
  failed: (error: Error) => void,
): void {
  const zoo = new Zoo(url);
  let node: string | undefined;
  const changed = async (names: readonly string[]) => {
    const leading = leadingNode(names);
    if (leading === node) return;
    node = leading;
    const info = leading === undefined ? undefined : await readInfo(zoo, leading);
    // another master may have become leader since this was read
    if (leading === node) detected(info);
  };
  zoo.once("session", () => {
    reportDelay();
    zoo
      .makePath()
      .then(() => zoo.watch("", (names) => void changed(names).catch(failed)))
      .catch(zoo.unlessLost(failed));
  });
  zoo.once("lost", () => {
    if (node !== undefined) detected(undefined);
    detectLeader(url, detected, failed);
  });
}

/** Reads the info of a master. If its node is already gone, there is no leader until the next change. */
async function readInfo(zoo: Zoo, node: string): Promise<MasterInfo | undefined> {
  return parsed<MasterInfo>(await zoo.read(node).catch(() => undefined));
}
