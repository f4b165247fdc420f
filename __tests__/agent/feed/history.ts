/** Plays random faults against the feed, and judges the rules that the agents have loaded. */
import type { Policy } from "../../../machines/launcher/protection/policies";
import { Random } from "../../launcher/simulation/world/random";
import { MASTERS } from "../protection/protected-agent";
import { type Container, FedCluster } from "./fed-cluster";

const SERVICES = ["db", "web", "worker", "cache"];
const PORTS = [80, 5432];
const [STORMS, EVENTS] = [2, 30];
/** The time in which agents must have caught up after a storm, in seconds. Frames can be 15 seconds late. */
const CALM_SEC = 45;

/** Whether a chain of a container lets a new TCP connection from or to another task pass. Its other rules match no such packet. */
function passes({ agent, id }: Container, chain: string, other: Container, port: number): boolean {
  const rules = agent.kernel.get(id)?.split(`chain ${chain} { `)[1]?.split("; }")[0]?.split("; ") ?? [];
  for (const rule of rules) {
    if (rule === "drop" || rule === "ip daddr $weave drop") return false;
    const [, ported, set, verdict] =
      /^ip [sd]addr( \. meta l4proto \. th dport)? \{ (.*) \} (accept|drop)$/.exec(rule) ?? [];
    if (set?.split(", ").includes(ported ? `${other.address} . tcp . ${port}` : other.address))
      return verdict === "accept";
  }
  return true;
}

export class History {
  public readonly cluster = new FedCluster();
  private readonly random: Random;
  private readonly links = new Map<string, string[]>();
  /** Each is `FROM TO PORT`. A removed link may stay open until the agents have caught up, and must never open again afterwards. */
  private allowed = new Set<string>();

  constructor(private readonly seed: number) {
    this.random = new Random(seed);
  }

  /** Throws at the first wrong connection. Returns how many were open at the end of each calm, together. */
  public async play(): Promise<number> {
    const { cluster, random } = this;
    const { delaysOf } = cluster.network;
    let open = 0;
    for (const service of SERVICES) this.deploy(service);
    for (const service of SERVICES) cluster.add(service, random.pick(cluster.agents));
    cluster.startAll();
    for (let storm = 0; storm < STORMS; storm++) {
      cluster.network.delaysOf = this.unreliable();
      for (const agent of cluster.agents) agent.nftFails = () => random.chance(0.1);
      for (let event = 0; event < EVENTS; event++) {
        random.pick(this.events())();
        await this.pass(random.period(0.05, 8));
      }
      cluster.network.delaysOf = delaysOf;
      for (const agent of cluster.agents) agent.nftFails = () => false;
      this.heal();
      await this.pass(CALM_SEC);
      this.allowed = new Set([...this.links.values()].flat());
      open += this.judge(true);
    }
    return open;
  }

  private events(): (() => unknown)[] {
    const { cluster, random } = this;
    const machine = (): string => random.pick([...MASTERS, ...cluster.agents.map((one) => one.address)]);
    const replace = (): void => {
      if (cluster.containers.size > 5) cluster.remove(random.pick([...cluster.containers]));
      cluster.add(random.pick(SERVICES), random.pick(cluster.agents));
    };
    const elect = (): void => {
      // The former leader does not know yet.
      if (cluster.leader !== undefined && random.chance(0.5))
        cluster.stale.set(cluster.leader, cluster.state());
      cluster.leader = random.pick([...MASTERS, undefined]);
      cluster.awaited = random.chance(0.3) ? random.pick(cluster.agents) : undefined;
    };
    return [
      ...[replace, replace, replace, replace, elect, () => this.heal()],
      () => this.deploy(random.pick(SERVICES)),
      () => cluster.kill(machine()),
      () => cluster.restart(machine()),
    ];
  }

  /** Loses, repeats and delays frames. Most keep their order, as on TCP. */
  private unreliable(): FedCluster["network"]["delaysOf"] {
    const { random, cluster } = this;
    const busyUntil = new WeakMap<object, number>();
    return (end) => {
      const now = cluster.clock.elapsed();
      const at =
        Math.max(busyUntil.get(end) ?? 0, now + (random.chance(0.1) ? random.period(0.1, 15) : 0)) + 0.001;
      if (random.chance(0.9)) busyUntil.set(end, at);
      if (random.chance(0.03)) return [];
      return random.chance(0.03) ? [at - now, random.period(0.01, 15)] : [at - now];
    };
  }

  private heal(): void {
    const { cluster, random } = this;
    cluster.leader ??= random.pick(MASTERS);
    cluster.awaited = undefined;
    cluster.stale.clear();
    cluster.startAll();
  }

  private deploy(service: string): void {
    const all = SERVICES.flatMap((to) => PORTS.map((port) => ({ to, port, protocol: "tcp" as const })));
    const links: Policy["links"] = all.filter(() => this.random.chance(0.3));
    const texts = links.map(({ to, port }) => `${service} ${to} ${port}`);
    this.links.set(service, texts);
    for (const text of texts) this.allowed.add(text);
    this.cluster.declare(service, { mode: "enforce", links });
  }

  /** Judges after each timer that has changed any rules. */
  private pass(seconds: number): Promise<void> {
    let before: unknown[] = [];
    return this.cluster.clock.pass(seconds, () => {
      const now = [...this.cluster.containers].map(
        ({ agent, id }) => agent.mayStart(id) && agent.kernel.get(id),
      );
      if (now.some((one, index) => one !== before[index])) this.judge(false);
      before = now;
      return false;
    });
  }

  /** Returns the number of open connections. */
  private judge(isCalm: boolean): number {
    const { containers, clock, masters } = this.cluster;
    const fail = (text: string): never => {
      throw new Error(`seed ${this.seed}, after ${clock.elapsed().toFixed(3)} s: ${text}`);
    };
    const running = [...containers].filter(({ agent, id }) => agent.mayStart(id));
    if (isCalm && running.length < containers.size) fail("a task still waits for its rules");
    for (const { logged } of masters.values()) logged.filter((line) => line.includes("error")).forEach(fail);
    const pairs = running.flatMap((from) => running.filter((to) => to !== from).map((to) => ({ from, to })));
    const open = pairs.flatMap(({ from, to }) =>
      PORTS.filter((port) => {
        const link = `${from.service} ${to.service} ${port}`;
        const isOpen = passes(from, "leaving", to, port) && passes(to, "arriving", from, port);
        if (isOpen && !this.allowed.has(link)) fail(`undeclared, but open: ${link}`);
        if (isCalm && !isOpen && this.allowed.has(link)) fail(`declared, but closed: ${link}`);
        return isOpen;
      }),
    );
    return open.length;
  }
}
