import { changing, Failure } from "../commands/command";
import { pausedFile, previousFile, wantedFile } from "../commands/services/service-files";
import type { Service } from "../model/declared";
import type { Host } from "../system/ports";
import { readUpdate, type ServiceUpdate, writeUpdate } from "./records";
import { currentUpdate } from "./service";

/** Exit code if another deploy with the same generation has won. With 1, this deploy would roll back the winner's version. */
const REPLACED = 3;

/** The update of a service for which a command waits, if it has one. */
export class AwaitedUpdate {
  private readonly update?: ServiceUpdate;

  /** @param service as it was when the wait began */
  constructor(
    private readonly host: Host,
    private readonly service: Service,
  ) {
    this.update = currentUpdate(host, service);
  }

  public get givesUp(): boolean {
    return this.update?.givesUp ?? false;
  }

  /** @throws Failure if the service has been stopped or replaced, or has returned to its previous version */
  public requireOngoing(): void {
    const { host, update } = this;
    const { name, isPaused } = this.service;
    if (!isPaused && host.files.exists(pausedFile(host, name)))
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
