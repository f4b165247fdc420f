import type { DnsConfig } from "../../../mesos/dns/config";
import { leadingNode, MASTER_NODE, type MasterInfo } from "../zookeeper/master-info";
import { parseZkUrl } from "../zookeeper/zk-url";
import { Zoo } from "../zookeeper/zoo";

const TICK_MS = 1000;

/** The masters to ask, in order: those of the configuration, or those listed in ZooKeeper with the leader first. */
export class MasterList {
  private masters: readonly string[];
  private leaderSeen = Date.now();

  constructor(private readonly config: DnsConfig) {
    this.masters = config.zk === undefined ? config.masters : [];
    if (config.zk !== undefined) this.watch(config.zk);
  }

  public get addresses(): readonly string[] {
    return this.masters;
  }

  private watch(url: string): void {
    const zoo = new Zoo(parseZkUrl(url));
    const timer = setInterval(() => void this.look(zoo), TICK_MS);
    zoo.once("lost", () => {
      clearInterval(timer);
      this.watch(url);
    });
  }

  /** Reads the list of masters. After a failure it keeps the last known ones, and tries again a second later. */
  private async look(zoo: Zoo): Promise<void> {
    try {
      const names = (await zoo.names("")).filter((name) => name.startsWith(MASTER_NODE));
      const leading = leadingNode(names);
      const ordered = [...names].sort((one, other) => Number(other === leading) - Number(one === leading));
      const infos = await Promise.all(
        ordered.map(async (name) => JSON.parse(await zoo.read(name)) as MasterInfo),
      );
      this.masters = infos.map(({ address }) => `${address.ip}:${address.port}`);
      if (leading !== undefined) this.leaderSeen = Date.now();
    } catch {
      // there is no session, or a master has just disappeared
    }
    this.checkTimeout();
  }

  private checkTimeout(): void {
    const { zkDetectionTimeout: seconds } = this.config;
    if (seconds === 0 || Date.now() - this.leaderSeen < seconds * 1000) return;
    console.error(`ERROR: master detection timed out after ${seconds}s`);
    process.exit(1);
  }
}
