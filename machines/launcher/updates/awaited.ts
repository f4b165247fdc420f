import type { UpdateWait } from "../../protocol/requests/deploys";
import { stoppedText } from "../../protocol/requests/operations";
import type { ReplicaReport } from "../../protocol/requests/waits";
import type { View } from "../../runtime/model/view";
import { withTaskLock, type Context, Failure } from "../commands/command";
import { endOutgoing, outgoingServices } from "../commands/services/outgoing";
import { stoppedFile, previousFile, wantedFile } from "../commands/services/service-files";
import { readService, type Service, type Wanted } from "../model/declared";
import { awaitedRoutes, takeRoutes } from "../routes/versions";
import { readRecord } from "../model/record";
import { hasCapacity } from "../model/capacity";
import { readUpdate, type ServiceUpdate, writeUpdate } from "./records";
import { currentUpdate, wantedDefinitions } from "./service";
import { hasRunFor, imageCheckText, SLOW_SEC, slowStarter, unhealthyWriter } from "./slow-start";

/** A view may show capacity as taken before it shows the task that has taken it. */
const CRAMPED_SEC = 3;

/** Ends a wait before the service runs. Any other `Failure` counts as `failed`. */
export class WaitEnd extends Failure {
  constructor(
    public readonly outcome: "started" | "failed" | "unfinished",
    message: string,
    public readonly report?: ReplicaReport,
    public readonly isRefused?: true,
  ) {
    super(message);
  }
}

/** The update of a service for which a command waits, if it has one. */
export class AwaitedUpdate {
  private readonly update?: ServiceUpdate;
  private crampedAt?: number;

  /** @param service as it was when the wait began */
  constructor(
    private readonly host: Context,
    private readonly service: Service,
    private readonly wait: UpdateWait,
  ) {
    this.update = currentUpdate(host, service);
  }

  public get givesUp(): boolean {
    return this.update?.givesUp ?? false;
  }

  /**
   * @param followsRestart whether the service ran just before the wait, so that a stop since then counts too
   * @throws Failure if the service has been stopped or replaced, or has returned to its previous version
   */
  public requireOngoing(followsRestart: boolean): void {
    const { host, update } = this;
    const { name, isStopped } = this.service;
    if ((followsRestart || !isStopped) && host.files.exists(stoppedFile(host, name)))
      throw new Failure(
        `it was ${stoppedText(readService(host, name).stoppedFor)} meanwhile; to go on, start it or deploy again`,
      );
    const [, hash, declaredAt] = host.files.read(wantedFile(host, `${name}-1`))?.split(" ") ?? [];
    const [first] = this.service.wanted;
    if (first?.number === 1 && Number(declaredAt) === first.declaredAt && hash !== first.hash)
      throw new WaitEnd(
        "unfinished",
        "another deploy has replaced this version; to bring it back, deploy again",
      );
    // The record has all definitions, so it is read only after a change.
    const generation = this.wait.generation ?? update?.generation;
    const last =
      generation === undefined || Number(declaredAt) === generation ? undefined : readUpdate(host, name);
    if (last?.cause !== undefined && last.generation === generation)
      throw new Failure(last.failure ?? `it returns to its previous version, because ${last.cause}`);
    // The replicas for which a command by hand waits will never run.
    if (
      this.wait.generation === undefined &&
      Number(declaredAt) > Number(first?.declaredAt) &&
      hash !== first?.hash
    )
      throw new WaitEnd(
        "unfinished",
        "a deploy has replaced this version meanwhile; to check, run: npx cdktf-mesos status",
      );
  }

  /** @throws WaitEnd if the wait must end without a rollback, although a replica is not healthy */
  public leaveIfStarting({ tasks }: View, isLate: boolean): void {
    const { host } = this;
    const { wanted } = this.service;
    const now = host.clock.now();
    const started =
      this.wait.isStartEnough &&
      tasks.find((task) => !task.isHealthy && hasRunFor(task, wanted, now, host.periods.STABLE_SEC));
    if (started && !this.hasNewUploads())
      throw new WaitEnd("started", `${started.replica} has started; the deploy waits for its health later`);
    if (!isLate) return;
    const hasCrashed = wanted.some(({ id }) => readRecord(host, id).failures > 0);
    const seconds = hasCrashed ? SLOW_SEC : 0;
    const [slow, unhealthy] = [slowStarter, unhealthyWriter].map((find) => find(tasks, wanted, now, seconds));
    if (slow === undefined && unhealthy !== undefined)
      throw new WaitEnd(
        "unfinished",
        `${imageCheckText(unhealthy)}. It may have written to its volume, so it keeps running, and there is no rollback`,
      );
    if (slow === undefined) return;
    throw new WaitEnd(
      "unfinished",
      `${slow.replica} does not listen on port ${slow.closedPort} yet. It may be migrating its data, so it keeps running, ` +
        "and gets requests once it listens; deploy again to go on waiting, or correct the port",
    );
  }

  /** Ends the outgoing services if one of these replicas has lacked capacity for a while. The other masters follow that removal. */
  public async preemptOutgoing({ agents }: View, absent: readonly Wanted[]): Promise<void> {
    const { host } = this;
    if (this.wait.generation === undefined || outgoingServices(host).length === 0) return;
    const isCramped = this.service.installed.some(
      ({ id, resources }) =>
        absent.some((one) => one.id === id) && !agents.some((agent) => hasCapacity(agent, resources)),
    );
    this.crampedAt = isCramped ? (this.crampedAt ?? host.clock.elapsed()) : undefined;
    if (this.crampedAt === undefined || host.clock.elapsed() - this.crampedAt < CRAMPED_SEC) return;
    host.log(`${this.service.name} lacks capacity, so the services that this deploy removes stop now`);
    await endOutgoing(host);
  }

  /** No later provisioner could undo an upload. */
  private hasNewUploads(): boolean {
    if (!this.update?.hasServed) return false;
    const [definition] = wantedDefinitions(this.host, this.service);
    return this.update.before[0]?.spec?.uploads !== definition?.spec?.uploads;
  }

  /** The version is proven, and gets its routes. A deploy may report that a few seconds before the launcher forgets the previous one. */
  public async confirm(): Promise<void> {
    const { host, service } = this;
    const { name, wanted } = service;
    const hasPrevious = this.update !== undefined && host.files.exists(previousFile(host, name));
    if (!hasPrevious && awaitedRoutes(host, name) === undefined) return;
    await withTaskLock(host, name, async () => {
      const update = currentUpdate(host, service);
      if (hasPrevious && update !== undefined) writeUpdate(host, name, { ...update, isConfirmed: true });
      const current = readService(host, name);
      if (current.wanted[0]?.hash === wanted[0]?.hash && current.scale?.replicas !== 0)
        await takeRoutes(host, name);
    });
  }
}
