import { setTimeout as sleep } from "node:timers/promises";
import { isEnforced, isServed, reachesMachine, reachesTask, type Services } from "./expected";
import { type Round, Sandbox, sandboxFolders } from "./sandboxes";
import {
  hostTargets,
  isLinkLocal,
  LOOPBACK,
  machineTargets,
  type Node,
  parseTarget,
  type Target,
  taskTargets,
  textOf,
} from "./targets";

const LOOK_MS = 1000;
/** How long declared connections may take to work again, and how long a round may take on a busy machine. */
const [EQUAL_SEC, ROUND_SEC] = [60, 60];
/** The most differences in an error. */
const SHOWN = 20;

/** A task that has started. */
export interface Probe {
  readonly service: string;
  readonly sandbox: Sandbox;
  /** Its last round. */
  readonly round: Round;
}

/** Allows a connection that is not declared. */
export type Exception = (probe: Probe, target: Target, answer: string) => boolean;

/** Tells the tasks what to try, and compares what they reach with what is declared. */
export class Probes {
  public exceptions: Exception[] = [];
  /** Whether the drill has stopped the server at a port of the machines. */
  public isDown: (target: Target) => boolean = () => false;
  /** How many connections were tried in rounds that have ended. */
  public tries = 0;
  private readonly sandboxes = new Map<string, Sandbox>();
  /** Every address that a task has had. */
  private readonly addresses = new Set<string>();
  private readonly undeclared = new Set<string>();
  private readonly sizes = new Map<string, number>();
  private readonly timer = setInterval(() => this.look(), LOOK_MS);
  private held: Readonly<Record<string, string>> = {};
  /** Until the first comparison, tasks try nothing but their first connections. */
  private mode: "quiet" | "forbidden" | "all" = "quiet";
  private changes = 0;

  constructor(
    public services: Services,
    public nodes: readonly Node[],
  ) {}

  public stop(): void {
    clearInterval(this.timer);
  }

  /** All tasks that have started, also those that have ended. */
  public get all(): Probe[] {
    return [...this.sandboxes.values()].flatMap((sandbox) => {
      const round = sandbox.rounds.at(-1);
      return round === undefined ? [] : [{ service: round.service, sandbox, round }];
    });
  }

  /** Makes each of these services open a connection to its `ADDRESS PORT`, and use it in every round. */
  public hold(held: Readonly<Record<string, string>>): void {
    this.held = held;
    this.changes++;
  }

  /**
   * Makes every task try every target, and returns the tasks with all answers since this call. A round has thousands of connections, so on
   * a busy machine a few answers of almost every round come too late.
   *
   * @param counts the number of tasks that run, by service
   * @throws Error if a declared connection keeps failing, or another one has succeeded since the last call
   */
  public async compare(counts: Readonly<Record<string, number>>): Promise<Probe[]> {
    try {
      const began = Date.now();
      const deadline = began + EQUAL_SEC * 1000;
      for (;;) {
        const probes = (await this.round("all", counts)).map((probe) => withAnswersSince(began, probe));
        const missing = probes.flatMap((probe) => this.missing(probe, probes));
        const found = [...this.undeclared];
        this.undeclared.clear();
        if (found.length > 0) throw new Error(`no undeclared connection may succeed, got ${listed(found)}`);
        if (missing.length === 0) return probes;
        if (Date.now() > deadline)
          throw new Error(`all declared connections must work, got none of ${listed(missing)}`);
      }
    } finally {
      this.change("forbidden");
    }
  }

  /** Waits until these numbers of tasks have tried all that is forbidden once more. */
  public async tryForbidden(counts: Readonly<Record<string, number>>): Promise<Probe[]> {
    return this.round("forbidden", counts);
  }

  private change(mode: Probes["mode"]): void {
    this.mode = mode;
    this.changes++;
  }

  private get planId(): string {
    return `${this.changes}-${this.addresses.size}`;
  }

  private async round(mode: Probes["mode"], counts: Readonly<Record<string, number>>): Promise<Probe[]> {
    this.change(mode);
    const deadline = Date.now() + ROUND_SEC * 1000;
    for (;;) {
      await sleep(LOOK_MS);
      const done = this.all.filter(({ round }) => round.plan === this.planId);
      const late = Object.keys(counts).filter(
        (name) => done.filter(({ service }) => service === name).length !== counts[name],
      );
      if (late.length === 0) return done;
      if (Date.now() > deadline) throw new Error(`all tasks must report, got no round of ${late.join(", ")}`);
    }
  }

  private look(): void {
    for (const { machine } of this.nodes.filter(({ role }) => role === "agents"))
      for (const folder of sandboxFolders(machine))
        if (!this.sandboxes.has(folder)) this.sandboxes.set(folder, new Sandbox(machine, folder));
    for (const sandbox of this.sandboxes.values())
      for (const round of sandbox.read()) this.judge({ service: round.service, sandbox, round });
    if (this.mode === "quiet") return;
    for (const probe of this.all)
      probe.sandbox.plan(this.planId, () => {
        const targets = new Set(this.targetsOf(probe).map(textOf));
        this.sizes.set(`${probe.service} ${this.planId}`, targets.size);
        return [...targets];
      });
  }

  private targetsOf({ service, sandbox }: Probe): Target[] {
    const held = service in this.held ? [parseTarget(`held ${this.held[service]}`)] : [];
    const ofNodes = this.nodes.flatMap(({ machine, role, addresses }) => {
      const isOwn = machine === sandbox.agent;
      const isLocal = isOwn && this.services[service]?.hostPorts !== undefined;
      const hosts = [...addresses, ...(isLocal ? [LOOPBACK] : [])];
      // A packet that stays on the machine is dropped only when it arrives, which its sender cannot see.
      const isVisible = ({ kind }: Target) => !isLocal || kind !== "send";
      // Each connection that a machine accepts costs processor time, most of all at its SSH server.
      const isTried = (target: Target) =>
        this.mode === "all" || !reachesMachine(this.services[service], { role, isOwn }, target);
      return [
        ...(role === "agents" ? hosts.flatMap((host) => hostTargets(host, this.services)) : []),
        ...hosts.flatMap(machineTargets).filter(isVisible).filter(isTried),
      ];
    });
    return [...held, ...[...this.addresses].flatMap((host) => taskTargets(host)), ...ofNodes];
  }

  private judge(probe: Probe): void {
    const { service, sandbox, round } = probe;
    for (const address of round.addresses) this.addresses.add(address);
    this.tries += this.sizes.get(`${service} ${round.plan}`) ?? 0;
    for (const [text, answer] of Object.entries(round.answers)) {
      const target = parseTarget(text);
      if (answer === "itself" || target.kind === "held" || this.isDeclared(probe, target, answer)) continue;
      if (!this.exceptions.some((allows) => allows(probe, target, answer)))
        this.undeclared.add(`${service} on ${sandbox.agent.address} to ${answer} (${text})`);
    }
  }

  private isDeclared({ service, sandbox }: Probe, target: Target, answer: string): boolean {
    if (answer !== "machine") return reachesTask(this.services, service, answer, target);
    const { role = "agents", machine = sandbox.agent } = this.nodeAt(target.host) ?? {};
    return reachesMachine(this.services[service], { role, isOwn: machine === sandbox.agent }, target);
  }

  private nodeAt(host: string): Node | undefined {
    return this.nodes.find(({ addresses }) => addresses.includes(host));
  }

  /** The declared connections that a task lacks in its round. Only the addresses that Mesos knows must work. */
  private missing({ service, sandbox, round }: Probe, probes: readonly Probe[]): string[] {
    const own = this.services[service];
    const toTasks = probes
      .filter((other) => other.sandbox !== sandbox)
      .flatMap((other) =>
        this.targetsAt(other)
          .filter((target) => reachesTask(this.services, service, other.service, target))
          // This shows that IPv6 works where no rule forbids it.
          .filter(({ host }) => !isLinkLocal(host) || ![own, this.services[other.service]].some(isEnforced))
          .map((target) => [textOf(target), other.service] as const),
      );
    const toMachines = this.nodes.flatMap(({ machine, role }) => {
      const seen = { role, isOwn: machine === sandbox.agent };
      return machineTargets(machine.address)
        .filter(
          (target) => machine.running && !this.isDown(target) && !(seen.isOwn && target.kind === "send"),
        )
        .filter((target) => isServed(seen, target) && reachesMachine(own, seen, target))
        .map((target) => [textOf(target), "machine"] as const);
    });
    return [...toTasks, ...toMachines]
      .filter(([text, answer]) => round.answers[text] !== answer)
      .map(([text, answer]) => `${service} on ${sandbox.agent.address} to ${answer} (${text})`);
  }

  private targetsAt({ service, sandbox, round }: Probe): Target[] {
    const { hostPorts } = this.services[service] ?? {};
    const hosts = hostPorts ? [sandbox.agent.address] : round.addresses;
    return hosts.flatMap((host) => taskTargets(host, hostPorts));
  }
}

/** Adds the answers of all rounds that began since then, in milliseconds since 1970. A later answer wins. */
function withAnswersSince(time: number, probe: Probe): Probe {
  const rounds = probe.sandbox.rounds.filter(({ began }) => began >= time);
  const answers = Object.fromEntries(rounds.flatMap((round) => Object.entries(round.answers)));
  return { ...probe, round: { ...probe.round, answers } };
}

/** The address of a task on Weave's network. */
export function addressOf({ round }: Probe): string | undefined {
  return round.addresses.find((address) => !isLinkLocal(address));
}

function listed(all: readonly string[]): string {
  const differences = [...new Set(all)];
  const more = differences.length > SHOWN ? [`and ${differences.length - SHOWN} more`] : [];
  return ["", ...differences.slice(0, SHOWN), ...more].join("\n  ");
}
