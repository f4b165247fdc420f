import { ONLY_STARTED } from "../../lib/contracts/script-lines";
import { changing, Failure } from "../commands/command";
import { pausedFile, previousFile, wantedFile } from "../commands/services/service-files";
import type { Service } from "../model/declared";
import { labelOf } from "../model/definition";
import { readRecord } from "../model/record";
import type { View } from "../model/view";
import type { Host } from "../system/ports";
import { readUpdate, type ServiceUpdate, writeUpdate } from "./records";
import { currentUpdate, wantedDefinitions } from "./service";
import { hasRunFor, imageCheckText, unhealthyWriter, SLOW_SEC, slowStarter } from "./slow-start";

/** Exit code if another deploy with the same generation has won. With 1, this deploy would roll back the winner's version. */
const REPLACED = 3;

/** Exit code if the time is over while a replica may be migrating its data. The deploy fails without a rollback. */
const STILL_STARTING = 4;

/** The update of a service for which a command waits, if it has one. */
export class AwaitedUpdate {
  private readonly update?: ServiceUpdate;

  /**
   * @param service as it was when the wait began
   * @param isStartEnough whether other services wait only for its start, and may be needed for its health
   */
  constructor(
    private readonly host: Host,
    private readonly service: Service,
    private readonly isStartEnough = false,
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
    const { name, isPaused } = this.service;
    if ((followsRestart || !isPaused) && host.files.exists(pausedFile(host, name)))
      throw new Failure(`${name}: it was stopped by hand meanwhile; to go on, start it or deploy again`);
    const [, hash, declaredAt] = host.files.read(wantedFile(host, `${name}-1`))?.split(" ") ?? [];
    const [first] = this.service.wanted;
    if (first?.number === 1 && Number(declaredAt) === first.declaredAt && hash !== first.hash)
      throw new Failure(
        `${name}: another deploy has replaced this version; to bring it back, deploy again`,
        REPLACED,
      );
    // The record has all definitions, so it is read only after a change.
    if (!update || Number(declaredAt) === update.generation) return;
    const cause = readUpdate(host, name)?.cause;
    if (cause !== undefined)
      throw new Failure(`${name}: it returns to its previous version, because ${cause}`);
  }

  /** @throws Failure if the wait must end without a rollback, although a replica is not healthy */
  public leaveIfStarting({ tasks }: View, isLate: boolean): void {
    const { host } = this;
    const { name, wanted } = this.service;
    const now = host.clock.now();
    const started =
      this.isStartEnough &&
      tasks.find((task) => !task.isHealthy && hasRunFor(task, wanted, now, host.periods.STABLE_SEC));
    if (started && !this.hasNewUploads())
      throw new Failure(
        `${started.replica} has started; the deploy waits for its health later`,
        ONLY_STARTED,
      );
    if (!isLate) return;
    const hasCrashed = wanted.some(({ id }) => readRecord(host, id).failures > 0);
    const seconds = hasCrashed ? SLOW_SEC : 0;
    const [slow, unhealthy] = [slowStarter, unhealthyWriter].map((find) => find(tasks, wanted, now, seconds));
    if (slow === undefined && unhealthy !== undefined)
      throw new Failure(
        `${name}: ${imageCheckText(unhealthy)}. It may have written to its volume, so it keeps running, and there is no rollback`,
        STILL_STARTING,
      );
    if (slow === undefined) return;
    throw new Failure(
      `${name}: ${slow.replica} does not listen on port ${slow.closedPort} yet. It may be migrating its data, so it keeps running, ` +
        "and gets requests once it listens; deploy again to go on waiting, or correct the port",
      STILL_STARTING,
    );
  }

  /** No later step could undo an upload. */
  private hasNewUploads(): boolean {
    if (!this.update?.hasServed) return false;
    const [definition] = wantedDefinitions(this.host, this.service);
    return labelOf(this.update.before[0], "uploads") !== labelOf(definition, "uploads");
  }

  /** A deploy may report success a few seconds before the launcher forgets the previous version. */
  public async confirm(): Promise<void> {
    const { host, service } = this;
    if (this.update === undefined || !host.files.exists(previousFile(host, service.name))) return;
    await changing(host, service.name, async () => {
      const update = currentUpdate(host, service);
      if (update !== undefined) writeUpdate(host, service.name, { ...update, isConfirmed: true });
    });
  }
}
