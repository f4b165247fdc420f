import { isSuccessLine, type ProvisionerEvent } from "../../../machines/protocol/provisioner-events";
import { naturalOrder, printable } from "../../../client/terminal/text";
import type { ResourceChange, Values } from "../../../client/terraform/plan";
import type { PlannedStack } from "../../../client/terraform/stack-runner";
import { changesOf } from "../summary/changes";
import { declaredElsewhere, isDestroy } from "../summary/moves";
import { stoppedBy } from "../summary/tasks";
import type { Action, ApplyLine } from "../../../client/terraform/apply-line";
import { KINDS, type Role, Roles } from "./roles";
import { PASSIVE_TRIGGERS } from "../../../lib/contracts/spec-record";

/** A line of progress. */
export interface Row {
  readonly name: string;
  state: "waiting" | "active" | "done" | "failed";
  phase: string;
  /** When its first phase began, and its last one ended, in seconds since the start. */
  began?: number;
  ended?: number;
}

/** A way to show progress. */
export interface View {
  /** Called when a machine, service, job or image begins another phase, or is done. */
  changed?(row: Row): void;
  tell(message: string): void;
  /** Called a few times a second. */
  tick(rows: readonly Row[]): void;
  end?(rows: readonly Row[]): void;
}

/** How Terraform has ended. */
export type Outcome = "done" | "failed" | "stopped";

/** A row, with the actions that it stands for. */
interface Subject {
  readonly row: Row;
  /** Undefined for all other resources. */
  readonly role?: Role;
  /** Its text once all is done. */
  result: string;
  total: number;
  left: number;
  /** When Terraform last mentioned it, which it does every 10 seconds until an action ends or fails. */
  heardAt?: number;
  /** Phases of the actions that have begun, by the resource's address. */
  readonly active: Map<string, string>;
}

/** An action of the plan. */
interface Work {
  readonly subject: Subject;
  readonly phase: string;
}

const RESULTS = {
  master: "ready",
  agent: "ready",
  cluster: "ready",
  image: "ready",
  upload: "uploaded",
  service: "running",
  job: "installed",
};
const VERBS = { create: "creating", update: "changing", delete: "deleting" };

/** Keeps a row for each machine, service, job and image that a plan changes, and one for all other resources. */
export class Tracker {
  public readonly rows: readonly Row[];
  private readonly roles: Roles;
  private readonly subjects = new Map<string, Subject>();
  /** By action and address. */
  private readonly work = new Map<string, Work>();
  /** By address, while an action on it runs. */
  private readonly running = new Map<string, Work>();
  private readonly told = new Set<string>();

  /** @param now seconds since the start */
  constructor(
    { template, plan }: Pick<PlannedStack, "template" | "plan">,
    private readonly listener: Pick<View, "changed" | "tell">,
    private readonly now: () => number,
  ) {
    this.roles = new Roles(template, plan);
    const moving = movingAway({ template, plan });
    for (const { address, change } of plan?.resource_changes ?? []) {
      const found = this.roles.of(address, change.before);
      const role =
        found && moving.has(address)
          ? { ...found, delete: "leaving this stack" }
          : withLivePhase(found, change);
      for (const action of change.actions) if (action in VERBS) this.add(address, action as Action, role);
    }
    const rank = ({ role }: Subject) => (role === undefined ? KINDS.length : KINDS.indexOf(role.kind));
    this.rows = [...this.subjects.values()]
      .sort((one, other) => rank(one) - rank(other) || naturalOrder(one.row.name, other.row.name))
      .map(({ row }) => row);
  }

  private add(address: string, action: Action, role: Role | undefined): void {
    const phase = role?.[action];
    // An action without a phase takes no time. The old objects of a resource count once.
    if ((role !== undefined && phase === undefined) || this.work.has(`${action} ${address}`)) return;
    const subject = this.subjectOf(role);
    // The result of a job's run wins over that of its installation, in any order.
    const earlier = role?.kind === "job" && subject.result;
    if (role !== undefined && action === "create")
      subject.result = role.result ?? (earlier || RESULTS[role.kind]);
    else if (role?.removes && action === "delete") subject.result ||= "removed";
    subject.left = ++subject.total;
    this.work.set(`${action} ${address}`, {
      subject,
      phase: phase ?? `${VERBS[action]} ${this.roles.pathOf(address)}`,
    });
  }

  private subjectOf(role: Role | undefined): Subject {
    const cluster = this.roles.hasSeveralClusters && role?.cluster !== undefined ? `${role.cluster} ` : "";
    const name =
      role === undefined
        ? "other resources"
        : `${cluster}${role.kind === "image" ? "image " : ""}${role.name}`;
    const key = `${role?.kind} ${name}`;
    const row: Row = { name: printable(name), state: "waiting", phase: "waiting" };
    if (!this.subjects.has(key))
      this.subjects.set(key, { row, role, result: "", total: 0, left: 0, active: new Map() });
    return this.subjects.get(key) as Subject;
  }

  /** Takes a line of Terraform's output. */
  public hear(line: ApplyLine): void {
    const { address } = line;
    const work = this.running.get(address);
    if (work !== undefined) work.subject.heardAt = this.now();
    if (line.kind === "event") return this.read(address, line.event);
    if (line.kind === "output") return this.read(address, scriptEvent(line.text));
    if (line.kind === "begun") return this.begin(address, line.action);
    if (work === undefined || line.kind === "note") return;
    const { subject, phase } = work;
    if (line.kind === "script") subject.active.set(address, phase);
    else {
      this.running.delete(address);
      subject.active.delete(address);
      subject.left--;
    }
    this.update(subject);
  }

  private begin(address: string, action: Action): void {
    const work = this.work.get(`${action} ${address}`);
    if (work === undefined) return;
    this.work.delete(`${action} ${address}`);
    const { subject, phase } = work;
    const { row, active } = subject;
    this.running.set(address, work);
    subject.heardAt = this.now();
    row.began ??= subject.heardAt;
    active.set(address, phase);
    this.update(subject);
  }

  private read(address: string, { text, isRoutine, step: phase, failure, result }: ProvisionerEvent): void {
    const { subject } = this.running.get(address) ?? {};
    const message = isRoutine ? undefined : text && this.roles.withNames(text);
    if (subject !== undefined && result !== undefined) subject.result = result;
    if (message !== undefined)
      this.tell(address, subject?.role === undefined ? undefined : subject.row.name, message);
    if (subject?.role === undefined || phase === undefined) return;
    if (failure !== undefined) subject.row.state = "failed";
    subject.active.set(address, phase);
    this.update(subject, message !== undefined);
  }

  /** Prints a message after the name of its source. One that several masters or attempts print is shown once. */
  private tell(address: string, name: string | undefined, message: string): void {
    // our other scripts name what they are about, and may print commands to copy
    const source = name ?? (this.roles.isInCluster(address) ? "" : printable(this.roles.pathOf(address)));
    const text = message.startsWith(source) ? message : `${source}: ${message}`;
    if (!this.told.has(text)) this.listener.tell(text);
    this.told.add(text);
  }

  /** @param isTold whether a message has reported the change */
  private update({ row, role, result, total, left, active }: Subject, isTold = false): void {
    const { phase: before } = row;
    const [phase] = active.values();
    if (row.state !== "failed") row.state = left === 0 ? "done" : phase === undefined ? "waiting" : "active";
    if (left === 0 || row.state === "failed") row.ended = this.now();
    if (role === undefined)
      row.phase = printable(`${total - left} of ${total} done${phase === undefined ? "" : `, ${phase}`}`);
    else row.phase = left === 0 ? result || RESULTS[role.kind] : (phase ?? "waiting");
    const isNews = role === undefined ? left === 0 : row.state !== "waiting" && row.phase !== before;
    if (isNews && !isTold) this.listener.changed?.(row);
  }

  /** Marks all that is not done. Terraform does not report a failure before it ends. */
  public end(outcome: Outcome): void {
    for (const { row, role, result, total, left, active, heardAt } of this.subjects.values()) {
      if (row.state === "done" || row.state === "failed") continue;
      const [phase] = active.values();
      const hasFailed = phase !== undefined && outcome === "failed";
      row.state = outcome === "done" ? "done" : hasFailed ? "failed" : "waiting";
      if (role === undefined)
        row.phase = `${outcome === "done" ? total : total - left} of ${total} done${hasFailed ? ", failed" : ""}`;
      else if (outcome === "done") row.phase = result || RESULTS[role.kind];
      else if (phase !== undefined) row.phase = `${outcome} while ${phase}`;
      else row.phase = row.began === undefined ? "not started" : "not finished";
      row.ended = outcome === "failed" ? heardAt : this.now();
    }
  }
}

/** The event for a line that is none. One that is not known is a message, so that no warning is lost. */
export function scriptEvent(text: string): ProvisionerEvent {
  // Our scripts reload systemd when that is needed. Newer versions of systemctl also print this after each `enable --no-reload`.
  return text.trim() === "" ||
    isSuccessLine(text) ||
    /^Warning: The unit file, .* changed on disk\./.test(text)
    ? {}
    : { text };
}

/** A service keeps running if only its masters or the cluster's `repair` have changed, so its phase is not "starting". */
function withLivePhase(role: Role | undefined, change: ResourceChange["change"]): Role | undefined {
  if (role?.kind !== "service" || role.create === undefined || !change.before) return role;
  const [before = {}, after = {}, unknown = {}] = [change.before, change.after, change.after_unknown].map(
    (values) => (values as { triggers?: Values } | undefined)?.triggers ?? {},
  );
  const changed = Object.keys({ ...before, ...after, ...unknown }).filter(
    (name) => !PASSIVE_TRIGGERS.includes(name) && (unknown[name] || before[name] !== after[name]),
  );
  if (changed.length === 0 || !changed.every((name) => /^(?:master_\d+|repair)$/.test(name))) return role;
  return { ...role, create: changed.includes("repair") ? "checking" : "sending it to the masters" };
}

/** The addresses of the resources that would stop a task, if another stack of the program did not declare it. */
function movingAway({ template, plan = {} }: Pick<PlannedStack, "template" | "plan">): Set<string> {
  const changes = changesOf(plan, template);
  const moving = changes.filter((one) => declaredElsewhere(stoppedBy(one) ?? "", one) !== undefined);
  return new Set(isDestroy(changes) ? [] : moving.map(({ address }) => address));
}

/** The time that a row has taken so far, like `8 s` or `2 min 5 s`; empty if it has not begun. */
export function timeOf({ began, ended }: Pick<Row, "began" | "ended">, now: number): string {
  if (began === undefined) return "";
  const seconds = Math.floor((ended ?? now) - began);
  return seconds < 60 ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
}
