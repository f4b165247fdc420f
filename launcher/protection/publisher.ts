/** Publishes the rules of all agents, once a task is protected. Only the leader does: it is the first to learn of a new task. */
import type { Launcher, Part, Update } from "../daemon/part";
import { isDamaged } from "../model/damage";
import { hostOf, isLive } from "../model/mesos-json";
import type { Paths } from "../model/paths";
import { isSettled, type View } from "../model/view";
import { isAddress, membersOf } from "./members";
import { Newcomers } from "./newcomers";
import { amendedNames, amendmentFile, type Policy, readPolicy } from "./policies";
import { RefusalLog } from "./refusal-log";
import { eachRuleFile, indexText, type RuleFile } from "./rule-files";

/** Agents take a master for alive when its stamp has changed. */
const STAMP_SEC = 1;
/** After the last task has lost its protection, agents get this long to remove their rules. */
const PARTING_SEC = 3600;

/** A reload of this name, which no service has, reads all policies at once and no definitions. */
export const ALL_POLICIES = "*";

/** The folder that Mesos serves. */
export const rulesFolder = ({ run }: Paths): string => `${run}/protection`;

export function protectionPart(launcher: Launcher): Part {
  return new Publisher(launcher);
}

class Publisher implements Part {
  private readonly policies = new Map<string, Policy>();
  private readonly refusals: RefusalLog;
  private readonly newcomers: Newcomers;
  private readonly folder: string;
  /** The services whose amendment is gone. They keep their policy until their tasks have ended. */
  private readonly removed = new Set<string>();
  /** The services whose amendment is damaged. They keep their policy, if this process has read it before. */
  private readonly damaged = new Set<string>();
  private cancelStamp?: () => void;
  private isUsed = false;
  private usedAt = -Infinity;
  private files = new Map<string, Pick<RuleFile, "hash">>();
  /** The view and the containers from which the files were made. */
  private source?: { readonly view?: View; readonly text: string };

  constructor(private readonly launcher: Launcher) {
    const { host } = launcher;
    this.refusals = new RefusalLog(launcher, this.policies);
    this.newcomers = new Newcomers(launcher, () => {
      if (this.source !== undefined) this.source = { text: this.source.text };
      launcher.wake();
    });
    this.folder = rulesFolder(host.paths);
    if (host.files.exists(this.folder)) this.usedAt = host.clock.elapsed();
  }

  public reload(name?: string): void {
    const { host } = this.launcher;
    const isAll = name === undefined || name === ALL_POLICIES;
    for (const one of isAll
      ? new Set([...this.policies.keys(), ...this.damaged, ...amendedNames(host)])
      : [name]) {
      const policy = readPolicy(host, one);
      this.removed.delete(one);
      this.damaged.delete(one);
      if (policy === undefined)
        (isDamaged(host, amendmentFile(host, one)) ? this.damaged : this.removed).add(one);
      if (policy === undefined || JSON.stringify(policy) === JSON.stringify(this.policies.get(one))) continue;
      this.policies.set(one, policy);
      this.source = undefined;
    }
    this.isUsed = [...this.policies.values()].some(({ mode }) => mode !== undefined);
    this.refusals.save();
  }

  /** An update lacks the address of a task, which waits for its rules. */
  public update({ framework, state }: Update): void {
    if (!this.isUsed) return;
    const task = this.launcher.view.tasks.find((one) => one.framework === framework);
    if (task?.address === undefined && isLive(state)) void this.newcomers.ask(framework);
    else if (state !== "TASK_RUNNING") void this.launcher.refresh();
  }

  public step(): undefined {
    const { host, view, leads } = this.launcher;
    this.cancelStamp?.();
    if (this.isUsed) this.usedAt = host.clock.elapsed();
    if (host.clock.elapsed() - this.usedAt > PARTING_SEC) {
      if (this.usedAt !== -Infinity) host.files.remove(this.folder);
      this.usedAt = -Infinity;
      this.files.clear();
      this.source = undefined;
      return undefined;
    }
    // The tasks of agents that a new leader lacks would lose their links. Meanwhile, agents keep the rules that they have.
    const isComplete = isSettled(view, host.clock.now(), host.periods);
    if (isComplete) this.forgetRemoved(view);
    if (isComplete && this.isUsed) this.refusals.follow();
    host.files.makeFolder(this.folder, 0o755);
    // A service without its policy would lose its protection and its links too.
    if (!leads || !isComplete || [...this.damaged].some((name) => !this.policies.has(name))) {
      host.files.remove(`${this.folder}/index`);
      return undefined;
    }
    if (view !== this.source?.view) this.publish(view);
    this.stamp();
    return undefined;
  }

  /** Writes the index until the next step. A step of all parts for each stamp would cost too much with many tasks. */
  private stamp(): void {
    const { clock, files } = this.launcher.host;
    files.write(`${this.folder}/index`, indexText(clock.now(), this.files), 0o644);
    this.cancelStamp = clock.after(STAMP_SEC, () => {
      try {
        if (this.launcher.leads) this.stamp();
      } catch {
        // The step reports it, as on a full disk.
        this.launcher.wake();
      }
    });
  }

  private forgetRemoved({ tasks }: View): void {
    for (const name of this.removed) {
      if (tasks.some(({ service, isLive }) => service === name && isLive)) continue;
      this.removed.delete(name);
      if (!this.policies.delete(name)) continue;
      this.isUsed = [...this.policies.values()].some(({ mode }) => mode !== undefined);
      this.source = undefined;
    }
  }

  private publish(view: View): void {
    const { files } = this.launcher.host;
    const agents = view.agents.map(({ endpoint }) => hostOf(endpoint)).filter(isAddress);
    const members = membersOf(this.newcomers.addTo(view));
    const text = JSON.stringify([agents, members]);
    if (text !== this.source?.text) {
      const next: typeof this.files = new Map();
      for (const [agent, file] of eachRuleFile(agents, members, this.policies)) {
        if (file.hash !== this.files.get(agent)?.hash)
          files.write(`${this.folder}/${agent}`, file.text, 0o644);
        next.set(agent, { hash: file.hash });
      }
      for (const name of files.list(this.folder))
        if (name !== "index" && !next.has(name)) files.remove(`${this.folder}/${name}`);
      this.files = next;
    }
    this.source = { view, text };
  }
}
