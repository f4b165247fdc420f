/** Publishes the fixed address of each service, with the replicas behind it. */
import { ADDRESSES, type ServiceAddress } from "../../runtime/feed/network-tables";
import { isName } from "../../runtime/model/ids";
import { type Task } from "../../runtime/model/view";
import type { Launcher, Controller, Update } from "../daemon/controller";
import type { TopicWriter } from "../feed/broadcast";
import { leavingFrameworks } from "../routes/marks";
import { AddressBook } from "./address-book";
import type { Assignment } from "./assignments";
import { type Replica, Replicas } from "./replicas";
import { targetsOf } from "./targets";

const NO_ROWS = new Map<string, ServiceAddress>();

/** The states from which no task returns. One that is lost or unreachable may. */
const ENDS = ["TASK_FINISHED", "TASK_FAILED", "TASK_KILLED"];

export class AddressPublisher implements Controller {
  private readonly book: AddressBook;
  private readonly replicas: Replicas;
  private rows = NO_ROWS;

  constructor(
    private readonly launcher: Launcher,
    private readonly writer: TopicWriter,
  ) {
    this.book = new AddressBook(launcher);
    this.replicas = new Replicas(launcher.host, (service) => this.book.graceSecOf(service));
  }

  public reload(name?: string): void {
    // A reload of all amendments has a name that no service can have.
    this.book.reload(name !== undefined && isName(name) ? name : undefined);
  }

  public update({ service, framework, state }: Update): void {
    if (!this.rows.has(service)) return;
    if (ENDS.includes(state)) this.replicas.noteEnd(framework);
    else if (state !== "TASK_STARTING") void this.launcher.refresh();
  }

  public ending({ service, framework }: Task): void {
    if (!this.rows.has(service)) return;
    this.replicas.noteStop(framework);
    this.launcher.wake();
  }

  public reconcile(): undefined {
    const { writer, replicas } = this;
    const assignments = this.book.reconcile(writer.isWanted);
    // Standbys follow too: a new leader needs the tasks of the agents that it lacks.
    if (assignments?.length !== 0) replicas.follow(this.launcher.view);
    const live = !writer.isWanted ? undefined : assignments?.length === 0 ? [] : replicas.live;
    if (assignments === undefined || live === undefined) writer.set(ADDRESSES, undefined);
    else this.publish(assignments, live);
  }

  private publish(assignments: readonly Assignment[], live: readonly Replica[]): void {
    const { host } = this.launcher;
    const leaving = new Set(live.length === 0 ? [] : [...this.writer.leaving, ...leavingFrameworks(host)]);
    const liveOf = Map.groupBy(live, ({ service }) => service);
    const stoppingOf = Map.groupBy(this.replicas.stopping, ({ service }) => service);
    const served = new Set<string>();
    const rows = assignments.map(({ name, address }): [string, ServiceAddress] => {
      const own = liveOf.get(name) ?? [];
      const targets = targetsOf(own, leaving, host.clock.now(), host.periods.STABLE_SEC);
      for (const { framework } of targets) served.add(framework);
      const draining = addressesOf(own.filter(({ framework }) => !served.has(framework)));
      const stopping = addressesOf(stoppingOf.get(name) ?? []);
      return [name, { address, targets: addressesOf(targets) ?? [], draining, stopping }];
    });
    this.rows = rows.length === 0 ? NO_ROWS : new Map(rows);
    this.writer.set(ADDRESSES, this.rows);
    this.writer.setServed(served);
  }
}

/** Undefined if there are none, so that most rows are short. */
function addressesOf(replicas: readonly Replica[]): string[] | undefined {
  return replicas.length === 0 ? undefined : [...new Set(replicas.map(({ address }) => address))].sort();
}
