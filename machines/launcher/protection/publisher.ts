/** Publishes the containers and their policies, from which agents compute rules. */
import {
  AGENTS,
  isAddress,
  isAnyProtected,
  type Member,
  MEMBERS,
  POLICIES,
  type Policies,
} from "../../runtime/feed/network-tables";
import type { Rows } from "../../runtime/feed/table";
import { hostOf, isLive } from "../../runtime/model/mesos-json";
import { hasSameLists, isSettled, type View } from "../../runtime/model/view";
import type { Launcher, Controller, Update } from "../daemon/controller";
import type { TopicWriter } from "../feed/broadcast";
import { amendedNames, amendmentFile } from "../model/amendment";
import { isDamaged } from "../model/damage";
import { membersOf } from "./members";
import { Newcomers } from "./newcomers";
import { type Policy, readPolicy } from "./policies";
import { RefusalLog } from "./refusal-log";

/** A reload of this name, which no service has, reads all policies at once and no definitions. */
export const ALL_POLICIES = "*";

/** All that agents get, with the view from which it was made, and a text that changes with it. */
interface Published {
  view?: View;
  readonly text: string;
  readonly oneOffs: readonly string[];
  readonly members: Rows<Member>;
  readonly agents: Rows<true>;
  readonly policies: Policies;
}

export class ProtectionPublisher implements Controller {
  private readonly policies = new Map<string, Policy>();
  private readonly refusals: RefusalLog;
  private readonly newcomers: Newcomers;
  /** The services whose amendment is gone. They keep their policy until their tasks have ended. */
  private readonly removed = new Set<string>();
  /** The services whose amendment is damaged. They keep their policy, if this process has read it before. */
  private readonly damaged = new Set<string>();
  private isUsed = false;
  private published?: Published;

  constructor(
    private readonly launcher: Launcher,
    private readonly writer: TopicWriter,
  ) {
    this.refusals = new RefusalLog(launcher, this.policies);
    this.newcomers = new Newcomers(launcher, () => {
      if (this.published !== undefined) this.published.view = undefined;
      launcher.wake();
    });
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
      this.published = undefined;
    }
    this.isUsed = isAnyProtected(this.policies);
    this.refusals.save();
  }

  /** An update lacks the address of a task, which waits for its rules. */
  public update({ framework, state }: Update): void {
    if (!this.isUsed && !this.writer.isWanted) return;
    const task = this.launcher.view.tasks.find((one) => one.framework === framework);
    if (task?.address === undefined && isLive(state)) void this.newcomers.fetchTask(framework);
    else if (state !== "TASK_RUNNING") void this.launcher.refresh();
  }

  public reconcile(): undefined {
    const { launcher, writer } = this;
    const { host, view, leads } = launcher;
    // The tasks of agents that a new leader lacks would lose their links. Meanwhile, agents keep the rules that they have.
    const isComplete = isSettled(view, host.clock.now(), host.periods);
    if (isComplete) this.forgetRemoved(view);
    if (isComplete && this.isUsed) this.refusals.follow();
    // A service without its policy would lose its protection and its links too.
    const isKnown = isComplete && [...this.damaged].every((name) => this.policies.has(name));
    // Only the leader's are current. A standby that was just replaced may even lack the policies of some stacks.
    const published = isKnown && leads ? this.publishedFor(view) : undefined;
    writer.set(MEMBERS, published?.members);
    writer.set(AGENTS, published?.agents);
    writer.set(POLICIES, published?.policies);
  }

  private forgetRemoved({ tasks }: View): void {
    for (const name of this.removed) {
      if (tasks.some(({ service, isLive }) => service === name && isLive)) continue;
      this.removed.delete(name);
      if (!this.policies.delete(name)) continue;
      this.isUsed = isAnyProtected(this.policies);
      this.published = undefined;
    }
  }

  private publishedFor(view: View): Published {
    if (this.published?.view && hasSameLists(view, this.published.view)) return this.published;
    const agents = view.agents.map(({ endpoint }) => hostOf(endpoint)).filter(isAddress);
    const members = membersOf(this.newcomers.addTo(view));
    const oneOffs = servicesWithOneOffs(view);
    const text = JSON.stringify([agents, members, oneOffs]);
    if (text !== this.published?.text) {
      const policies =
        this.published?.oneOffs.join() === oneOffs.join()
          ? this.published.policies
          : withOwnNetworks(this.policies, oneOffs);
      this.published = {
        text,
        oneOffs,
        policies,
        members: new Map(members.map((one) => [one.container, one])),
        agents: new Map(agents.map((one) => [one, true])),
      };
    }
    this.published.view = view;
    return this.published;
  }
}

/** The services that have a one-off task. It counts as a replica, so it has their links. */
export function servicesWithOneOffs({ visitors = [] }: View): string[] {
  return [...new Set(visitors.flatMap(({ service }) => service ?? []))].sort();
}

/** Gives each of these services a network of its own, in which a one-off task reaches the replicas, as in `run db -- psql -h db`. */
export function withOwnNetworks(policies: Policies, services: readonly string[]): Policies {
  const all = new Map(policies);
  for (const service of services) {
    const policy = policies.get(service);
    // No application has an empty name.
    if (policy?.mode !== undefined)
      all.set(service, { ...policy, networks: [...(policy.networks ?? []), `/${service}`] });
  }
  return all;
}
