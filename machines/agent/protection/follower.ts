import {
  ADDRESSES,
  AGENTS,
  isAnyProtected,
  type Member,
  MEMBERS,
  POLICIES,
  type Policies,
} from "../../runtime/feed/network-tables";
import type { Rows, Tables } from "../../runtime/feed/table";
import { remembering } from "../../runtime/model/cached";
import type { Follower, StartFollower } from "../follower";
import type { Machine } from "../machine";
import { containersOf, watchContainers } from "../network/containers";
import { type ContainerRules, ownRules, stateFolder } from "./container-rules";
import { lookUpDefinitions } from "./definitions";
import { LoadedRules } from "./loaded-rules";

/** How often the addresses of machines are looked up, in seconds. */
const MACHINES_SEC = 30;
/** After this many seconds without a launcher, tasks without protection no longer wait for one. */
const FOLLOWS_SEC = 60;
/** How many containers get their rules side by side. */
const AT_ONCE = 8;

/** Puts the protection before other followers, and lets new tasks start only after all of them. */
export function withProtection(others: readonly StartFollower[]): StartFollower[] {
  let loaded: LoadedRules;
  return [
    (machine, wake) => new Protection(machine, (loaded = new LoadedRules(machine, wake)), wake),
    ...others,
    () => ({ apply: async () => loaded.announce() }),
  ];
}

/** Gives each container of this agent its rules. One that the tables no longer list keeps those that it has. */
class Protection implements Follower {
  private readonly rulesOf = remembering(
    (members: Rows<Member>, policies: Policies, hasAddresses: boolean) => {
      this.suspendStarts(hasAddresses || isAnyProtected(policies));
      return ownRules(this.machine.address, members, policies);
    },
  );
  private wanted: Rows<ContainerRules> = new Map();
  private definitions?: string;
  /** The agents for which those were looked up, while they are kept up to date. */
  private lookedUp?: { readonly agents?: Rows<true> };
  /** When the current time without a feed began, and when it was last noticed, by `Clock.elapsed`. */
  private unfed = { since: 0, at: -Infinity };

  constructor(
    private readonly machine: Machine,
    private readonly loaded: LoadedRules,
    private readonly wake: () => void,
  ) {
    watchContainers(machine, wake);
  }

  public async apply(tables: Tables): Promise<void> {
    const containers = new Set(containersOf(this.machine));
    this.wanted = new Map([...this.wanted, ...this.listedIn(tables)].filter(([id]) => containers.has(id)));
    const queue = [...this.wanted];
    if (queue.some(([, { rules }]) => rules !== "")) await this.define(tables.get(AGENTS));
    else this.lookedUp = undefined;
    const problems: string[] = [];
    const loadNext = async (): Promise<void> => {
      for (let next = queue.pop(); next !== undefined; next = queue.pop()) {
        const reason = await this.loaded.load(...next, this.definitions);
        if (reason !== undefined) problems.push(`cannot load the rules of ${next[1].service}: ${reason}`);
      }
    };
    await Promise.all(Array.from({ length: AT_ONCE }, loadNext));
    await this.loaded.retainOnly(containers);
    if (problems.length > 0) throw new Error(problems.sort().join("\n"));
  }

  public async withoutFeed(tables: Tables): Promise<Tables> {
    const now = this.machine.clock.elapsed();
    this.unfed = { since: now - this.unfed.at > FOLLOWS_SEC ? now : this.unfed.since, at: now };
    if (now - this.unfed.since > FOLLOWS_SEC) this.suspendStarts(false);
    return tables;
  }

  private listedIn(tables: Tables): Rows<ContainerRules> {
    const [members, policies] = [tables.get(MEMBERS), tables.get(POLICIES)];
    if (members === undefined || policies === undefined) return new Map();
    return this.rulesOf(members, policies, Boolean(tables.get(ADDRESSES)?.size));
  }

  /** While the file `follows` exists, even tasks without protection wait for this program before they start. */
  private suspendStarts(isWanted: boolean): void {
    const { files } = this.machine;
    const file = `${stateFolder(this.machine)}/follows`;
    if (files.exists(file) === isWanted) return;
    if (isWanted) files.write(file, "", 0o644);
    else files.remove(file);
  }

  private async define(agents: Rows<true> | undefined): Promise<void> {
    if (this.lookedUp !== undefined && this.lookedUp.agents === agents) return;
    const lookUp = (): Promise<string | undefined> =>
      lookUpDefinitions(this.machine, [...(agents?.keys() ?? [])]);
    this.definitions = (await lookUp()) ?? this.definitions;
    if (this.definitions !== undefined) void this.reconcileDefinition((this.lookedUp = { agents }), lookUp);
  }

  /** It runs in the background, so that a slow Weave delays no change. */
  private async reconcileDefinition(own: object, lookUp: () => Promise<string | undefined>): Promise<void> {
    const { clock } = this.machine;
    for (await clock.sleep(MACHINES_SEC); this.lookedUp === own; await clock.sleep(MACHINES_SEC)) {
      const definitions = (await lookUp()) ?? this.definitions;
      if (this.lookedUp !== own || definitions === this.definitions) continue;
      this.definitions = definitions;
      this.wake();
    }
  }
}
