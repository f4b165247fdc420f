/** The masters of a cluster store a copy of its local states, a lock, and its secret. All commands use them through this file. */
import { MASTER_VARIABLE } from "../../../lib/contracts/state-copy-format";
import { readStackOrNothing, stackFolder, stackNames } from "../../stacks/stack-files";
import { COMMAND, progress, warn } from "../../terminal/print";
import { printable } from "../../terminal/text";
import { SIMULATED_VARIABLE } from "../../terraform/aws-environment";
import { runTerraform } from "../../terraform/run-terraform";
import { withKeyAgents } from "../ssh/key-agent";
import { type DeclaredCluster, declaredClusters, type LoginOptions } from "./declared-clusters";
import { ownToken } from "./holder";
import { isForced, renamedWarning } from "./keep-state";
import { LocalCopy } from "./local-copy";
import { Master } from "./master";
import { refuseOtherProject } from "./other-project";
import { lacksSecret, shareSecret } from "./secret";
import { problemsOf, StackCopy } from "./stack-copy";

/** A command changes the states, plans with them, or only finds the machines in them. */
export type Purpose = "change" | "plan" | "read";

/** A third of the time after which `keep-state` lets a lock expire. */
const RENEW_MS = 40_000;

/** The copies whose lock this process holds. */
let locked: StateCopies | undefined;

/** The copies of some stacks, and of all others on the same clusters, for the time of one command. */
export class StateCopies {
  /** The preview that the command destroys. The masters know its services, so it need not wait for a state that may be lost. */
  public closing?: string;
  private readonly clusters: readonly DeclaredCluster[];
  private readonly masters = new Map<DeclaredCluster, Master[]>();
  private stacks: readonly StackCopy[];
  private timer?: NodeJS.Timeout;
  private renewal?: Promise<unknown>;

  constructor(
    private readonly project: string,
    stacks: readonly string[],
    options: LoginOptions,
  ) {
    this.clusters = connected(declaredClusters(project, options), stacks);
    this.stacks = this.readStacks();
  }

  /** Whether an apply in this folder has outdated a copy. */
  public get isPending(): boolean {
    return this.stacks.some(({ local }) => local.isPending && !local.isBusy);
  }

  /** The names of the clusters whose masters have all lost their copy of the secret. */
  public get withoutSecret(): string[] {
    return [...this.masters].flatMap(([{ name }, masters]) => (lacksSecret(masters) ? name : []));
  }

  /** @throws Error with the fix, if a recovery of production or of these stacks' environment is unfinished */
  public refuseRecovering(): void {
    for (const [{ name, home, isGuest }, masters] of this.masters) {
      const found = (isGuest ? ["", home] : [""]).find((one) =>
        masters.some((master) => master.isRecovering(one)),
      );
      if (found === undefined) continue;
      const command = `npx ${COMMAND} recover${found && ` --stack ${found}`}`;
      const advice = isGuest && found === "" ? "run recover for production" : `run: ${command}`;
      throw new Error(
        `a recovery of ${found || name} is unfinished, so nothing was deployed; to finish it and deploy, ${advice}`,
      );
    }
  }

  /** Whether a stack has neither a local state nor another backend. */
  public lacksState(stack: string): boolean {
    const { local } = this.stacks.find((one) => one.local.stack === stack) ?? {};
    return local?.isLocal === true && !local.isBusy && local.read().state?.isStub !== false;
  }

  /**
   * Fetches newer states and the secret, and uploads what the masters lack. For a change, it holds the lock until `close` or the exit.
   * Masters that do not answer are left out, so that they can be repaired.
   *
   * @returns whether a local state has changed
   * @throws Error with the fix, if the cluster is locked, or a copy is outdated, has diverged or belongs to another project
   */
  public async open(purpose: Purpose): Promise<boolean> {
    if (this.clusters.length === 0 || locked !== undefined) return false;
    if (purpose !== "read") await this.prepareSimulation();
    const stacks = this.stacks.filter(
      ({ local }) => local.isLocal && (purpose === "change" || !local.isBusy),
    );
    const writes = stacks.length > 0 && (purpose === "change" || this.isPending);
    process.once("exit", this.release);
    let hasFetched = await this.fetchFromGiven(stacks);
    for (const cluster of this.clusters) await this.connect(cluster, purpose, writes);
    this.warnOfSilence(purpose);
    this.warnOfOtherName();
    for (const stack of stacks) if (await stack.forgetClosed()) hasFetched = true;
    this.checkFirstFetch(stacks);
    for (const stack of stacks) {
      if (isForced()) stack.force();
      else if (stack.local.stack === this.closing) stack.giveUpMarks();
      if (stack.blocker !== undefined && purpose !== "read") throw new Error(stack.blocker);
      if (stack.fetch()) hasFetched = true;
      if (stack.blocker !== undefined) warn(stack.blocker);
      // An override waits for the user to confirm the plan.
      else if (writes && !stack.isForced && (await stack.save()))
        progress(`${stack.local.stack}: updated the masters' copy of the state`);
    }
    if (hasFetched) for (const master of this.all) if (master.isNode) master.recordHostKey();
    for (const [{ isGuest }, masters] of this.masters) if (!isGuest) await shareSecret(this.project, masters);
    if (purpose === "change") this.retainLock();
    else this.release();
    return hasFetched;
  }

  /** Runs an apply of a stack, and uploads its state afterwards, whatever has happened. */
  public async during(name: string, apply: () => Promise<void>): Promise<void> {
    const stack = this.stacks.find(({ local }) => local.stack === name);
    if (stack?.local.isLocal === false) return apply().then(() => stack.drop());
    // A stack that has left the program is unknown here. Its scripts must not stop at our own lock.
    await stack?.mark();
    // If no master has answered, the scripts check the state as in a plain apply, in case one comes back.
    // On AWS, a master that is replaced never does.
    const isGuarded =
      this.all.some(({ hasLock }) => hasLock) || this.clusters.every(({ isOnAws }) => isOnAws);
    if (isGuarded) process.env.CDKTF_MESOS_STATE_GUARDED = "true";
    try {
      await apply();
      // A destroy has removed the machines.
      for (const one of this.onAws) if (one.login() === undefined) this.leave(one);
    } finally {
      delete process.env.CDKTF_MESOS_STATE_GUARDED;
      // The apply may have set up a master, or cleaned it.
      await this.reconnect().catch((error: unknown) => warn((error as Error).message));
      await this.save();
      for (const one of this.onAws) await shareSecret(this.project, this.masters.get(one) ?? []);
    }
  }

  /** Uploads the states that have changed. */
  public async save(): Promise<void> {
    if (locked === this) for (const stack of this.stacks) if (stack.local.isLocal) await stack.save();
  }

  /** Removes the empty state of a destroyed stack, here and on the masters. */
  public async forget(name: string): Promise<void> {
    await this.stacks.find(({ local }) => local.stack === name && local.isLocal)?.close();
  }

  /** Releases the lock. */
  public async close(): Promise<void> {
    clearInterval(this.timer);
    await this.renewal;
    await Promise.all(this.all.map((one) => one.unlock()));
    this.release();
  }

  private readonly release = (): void => {
    process.off("exit", this.release);
    for (const master of this.all) master.close();
    if (locked === this) locked = undefined;
  };

  private get all(): Master[] {
    return [...this.masters.values()].flat();
  }

  private get onAws(): DeclaredCluster[] {
    return this.clusters.filter(({ isOnAws }) => isOnAws);
  }

  /** Stops using the masters of a cluster, except those that stay. */
  private leave(cluster: DeclaredCluster, stays: (master: Master) => boolean = () => false): void {
    const known = this.masters.get(cluster) ?? [];
    for (const master of known) if (!stays(master)) master.abandon();
    this.masters.set(cluster, known.filter(stays));
  }

  /** On AWS, a folder without the current state cannot find the masters, so the user names one. @returns whether a state has changed */
  private async fetchFromGiven(stacks: readonly StackCopy[]): Promise<boolean> {
    const address = process.env[MASTER_VARIABLE];
    if (!address || this.onAws.length === 0) return false;
    for (const cluster of this.onAws) await this.connect(cluster, "read", false, address);
    if (!stacks.some((one) => one.newest.copy !== undefined)) {
      const reason =
        problemsOf(this.all) ||
        "it has no copy of this program's states, or its login needs a value from the state";
      throw new Error(`could not fetch the state from ${address}, which ${MASTER_VARIABLE} names: ${reason}`);
    }
    this.checkFirstFetch(stacks);
    const fetched = stacks.filter((one) => one.fetch());
    for (const cluster of this.onAws) this.leave(cluster);
    return fetched.length > 0;
  }

  private retainLock(): void {
    // eslint-disable-next-line @typescript-eslint/no-this-alias -- applies happen far from the start of their command
    locked = this;
    const renew = () => (this.renewal = Promise.allSettled(this.all.map((one) => one.renew())));
    this.timer = setInterval(renew, RENEW_MS).unref();
  }

  private readStacks(): StackCopy[] {
    return [...new Set(this.clusters.flatMap(({ stacks }) => stacks))].map((name) => {
      const masters = () => this.all.filter(({ cluster }) => cluster.stacks.includes(name));
      return new StackCopy(new LocalCopy(this.project, name), masters);
    });
  }

  private async connect(
    cluster: DeclaredCluster,
    purpose: Purpose,
    locks: boolean,
    address?: string,
  ): Promise<void> {
    const declared = cluster.login(address);
    // A new machine may have the address of the one that it replaces.
    if (cluster.isOnAws && declared)
      this.leave(
        cluster,
        ({ host, login }) => declared.instanceIds.get(host) === login.instanceIds.get(host),
      );
    const known = this.masters.get(cluster) ?? [];
    // Terraform may have computed other addresses.
    const added = declared?.masters.filter((host) => !known.some((one) => one.host === host)) ?? [];
    const login = declared && added.length > 0 ? await withKeyAgents(declared) : undefined;
    const token = ownToken(purpose !== "change");
    const masters = [
      ...known,
      ...(login ? added.map((host) => new Master(cluster, login, host, token)) : []),
    ];
    this.masters.set(cluster, masters);
    // one at a time, so that of two commands, one gets all locks
    if (locks) for (const master of masters) await master.change(["report"]);
    else await Promise.all(masters.map((one) => one.fetchReport()));
  }

  private async reconnect(): Promise<void> {
    for (const cluster of this.clusters) await this.connect(cluster, "change", true);
  }

  /** It comes before the fetch, because with the state even plain cdktf could remove the other project's services. */
  private checkFirstFetch(stacks: readonly StackCopy[]): void {
    if (isForced() || !stacks.every(({ local }) => this.lacksState(local.stack))) return;
    const states = stacks.map((stack) => stack.newest.copy?.text ?? "{}");
    const program = stackNames(this.project).map((name) =>
      readStackOrNothing(stackFolder(this.project, name)),
    );
    refuseOtherProject(states, program);
  }

  /** Without a state, the apply refuses such a host. */
  private warnOfOtherName(): void {
    for (const [{ name, home }, masters] of this.masters) {
      const { host = "", otherCluster: was } = masters.find((one) => one.otherCluster !== undefined) ?? {};
      if (was !== undefined && !this.lacksState(home)) warn(renamedWarning(host, printable(was), name));
    }
  }

  private warnOfSilence(purpose: Purpose): void {
    for (const [{ name, home }, masters] of this.masters) {
      // A first deploy waits for its hosts, and explains their problems.
      if (purpose === "change" && this.lacksState(home)) continue;
      if (2 * masters.filter(({ problem }) => problem !== undefined).length <= masters.length) continue;
      const problems = problemsOf(masters);
      const key = /Permission denied/.test(problems)
        ? " To use another key, set CDKTF_MESOS_SSH_KEY to its path"
        : "";
      warn(`could not ask the masters of ${name} for a newer state: ${problems}${key}`);
    }
  }

  /** A simulation starts its hosts, and moves the states into its own folder, when Terraform first runs after a synth. */
  private async prepareSimulation(): Promise<void> {
    if (!process.env[SIMULATED_VARIABLE]) return;
    const { signal } = new AbortController();
    for (const { home } of this.clusters)
      await runTerraform(["workspace", "show"], { folder: stackFolder(this.project, home), signal });
    this.stacks = this.readStacks();
  }
}

/** Runs an apply under the lock that this command holds. Without one, the library's scripts mark the copy as outdated. */
export function withStateUpload(stack: string, apply: () => Promise<void>): Promise<void> {
  return locked?.during(stack, apply) ?? apply();
}

/** The same as `forget`, under the lock that this command holds. Each copy slows every deploy down, and previews come and go. */
export async function forgetState(stack: string): Promise<void> {
  await locked?.forget(stack);
}

/** The same as `refuseRecovering`, for the lock that this command holds. */
export function refuseUnfinishedRecovery(): void {
  locked?.refuseRecovering();
}

/** The same as `withoutSecret`, for the lock that this command holds. */
export function clustersWithoutSecret(): string[] {
  return locked?.withoutSecret ?? [];
}

/** The clusters of some stacks, and those that share a stack with them. */
function connected(all: readonly DeclaredCluster[], stacks: readonly string[]): DeclaredCluster[] {
  const found = all.filter((one) => one.stacks.some((name) => stacks.includes(name)));
  const more = found.flatMap((one) => one.stacks).filter((name) => !stacks.includes(name));
  return more.length === 0 ? found : connected(all, [...stacks, ...more]);
}
