import { setTimeout as sleep } from "node:timers/promises";
import { reportDelay } from "../../zookeeper/delay-line";
import { leadingNode, MASTER_NODE, MasterInfo } from "../../zookeeper/master-info";
import type { ZkUrl } from "../../zookeeper/zk-url";
import { Zoo } from "../../zookeeper/zoo";
import { Fatal, log } from "../program";
import { isReadable, newestNodes, RegisteredAgent, Replica, ReplicaStatus } from "./registry";

/** Options of a master that shares a ZooKeeper with others. */
export interface ContenderOptions {
  readonly url: ZkUrl;
  /** How long a session lives, in seconds. */
  readonly sessionSec?: number;
  readonly quorum: number;
  readonly info: MasterInfo;
  readonly replica: Replica;
  /** How long a leader may take to read the registry, in seconds. */
  readonly fetchTimeoutSec: number;
  /** Called with the master that leads now; undefined if there is none. */
  follows(leader: MasterInfo | undefined): void;
  /** Called when this master leads and has read the registry. */
  leads(agents: readonly RegisteredAgent[]): void;
  fail(error: unknown): void;
}

/** ZooKeeper node whose content is the registry. Its children list the masters that hold a replica of it. */
const REGISTRY = "log_replicas";
const REPLICAS = `/${REGISTRY}`;

/** A master's part in the leader election, for as long as it runs. */
export class Contender {
  private zoo: Zoo;
  private own = "";
  private leading?: string;
  private replicas: readonly ReplicaStatus[] = [];
  private read?: () => void;
  private stored = Promise.resolve();

  constructor(private readonly options: ContenderOptions) {
    this.zoo = this.contend();
  }

  private contend(): Zoo {
    const zoo = new Zoo(this.options.url, this.options.sessionSec);
    zoo.once("session", () => void this.join(zoo).catch(zoo.unlessLost(this.options.fail)));
    zoo.once("lost", () => this.lost());
    return zoo;
  }

  /** Writes the current agents to the registry. */
  public store(agents: readonly RegisteredAgent[]): void {
    this.stored = this.stored
      .then(() => this.zoo.write(REGISTRY, JSON.stringify(agents)))
      // a master that cannot reach ZooKeeper will not lead for long
      .catch((error: unknown) =>
        log("W", "registrar.cpp:512", `Failed to update registry: ${String(error)}`),
      );
  }

  private async join(zoo: Zoo): Promise<void> {
    const { info, replica } = this.options;
    reportDelay();
    await zoo.makePath(REPLICAS).catch(refuse);
    const ownNode = await zoo
      .join(`${REGISTRY}/${info.address.ip}:${info.port}_`, replica.status)
      .catch(refuse);
    zoo.watch(REPLICAS, (names) => void this.learn(zoo, ownNode, names).catch(this.options.fail));
    this.own = await zoo.join(MASTER_NODE, JSON.stringify(info)).catch(refuse);
    zoo.watch("", (names) => void this.elect(zoo, names).catch(this.options.fail));
  }

  /** Reads the status of all replicas of the registry, and fills this master's replica when that is allowed. */
  private async learn(zoo: Zoo, ownNode: string, names: readonly string[]): Promise<void> {
    const { replica, quorum } = this.options;
    while (replica.advance(await readStatuses(zoo, names), quorum)) {
      const { status } = replica;
      log("I", "recover.cpp:568", `Updating replica status to ${status}`);
      await zoo.write(ownNode, status);
      // If that request was repeated, it may have overwritten a later status from another call.
      if (replica.status !== status) await zoo.write(ownNode, replica.status);
    }
    this.replicas = await readStatuses(zoo, names);
    if (isReadable(this.replicas, quorum)) {
      this.read?.();
      if (replica.status === "VOTING") return;
    }
    // a status can change without a change of the names, so check again
    await sleep(300);
    if (zoo === this.zoo) await this.learn(zoo, ownNode, await zoo.names(REPLICAS));
  }

  private async elect(zoo: Zoo, names: readonly string[]): Promise<void> {
    const leading = leadingNode(names);
    if (leading === this.leading) return;
    if (this.leading === this.own) throw new Fatal("Lost leadership... committing suicide!");
    this.leading = leading;
    if (leading === this.own) {
      this.options.follows(this.options.info);
      return this.rule();
    }
    const info = leading === undefined ? undefined : await zoo.read(leading).catch(() => undefined);
    if (leading === this.leading)
      this.options.follows(info === undefined ? undefined : (JSON.parse(info) as MasterInfo));
  }

  private async rule(): Promise<void> {
    const { quorum, fetchTimeoutSec, leads } = this.options;
    log("I", "master.cpp:2187", "Elected as the leading master!");
    // The replica of an earlier process has gone with its leadership, and must not count.
    const names = await this.zoo.names(REPLICAS);
    this.replicas = await readStatuses(this.zoo, names);
    const readable = new Promise<true>((resolve) => {
      this.read = () => resolve(true);
      if (isReadable(this.replicas, quorum)) resolve(true);
    });
    const inTime = await Promise.race([readable, sleep(fetchTimeoutSec * 1000, false, { ref: false })]);
    if (!inTime) {
      throw new Fatal(`Failed to recover registrar: Failed to perform fetch within ${fetchTimeoutSec}secs`);
    }
    const registry = await this.zoo.read(REGISTRY);
    log("I", "registrar.cpp:442", "Successfully recovered registrar");
    leads(registry === "" ? [] : (JSON.parse(registry) as RegisteredAgent[]));
  }

  /**
   * Handles a lost session. A leader exits, because it cannot know whether it still leads; any other master joins the election
   * again.
   */
  private lost(): void {
    if (this.leading !== undefined && this.leading === this.own) {
      return this.options.fail(new Fatal("Lost candidacy as a leader... committing suicide!"));
    }
    this.leading = undefined;
    this.options.follows(undefined);
    this.zoo = this.contend();
  }
}

/** Ends the master when ZooKeeper refuses something. */
function refuse(error: Error): never {
  throw new Fatal(error.message);
}

/** Status of each replica of the registry. A replica that has just disappeared counts as empty. */
async function readStatuses(zoo: Zoo, names: readonly string[]): Promise<ReplicaStatus[]> {
  const reads = newestNodes(names).map((name) => zoo.read(`${REGISTRY}/${name}`).catch(() => "EMPTY"));
  return (await Promise.all(reads)) as ReplicaStatus[];
}
