import { changing, Failure } from "../commands/command";
import { pausedFile, previousFile, wantedFile } from "../commands/services/service-files";
import type { Service } from "../model/declared";
import type { Host } from "../system/ports";
import { readUpdate, type ServiceUpdate, writeUpdate } from "./records";
import { currentUpdate } from "./service";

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

  /** @throws Failure if the service has been stopped, or has returned to its previous version */
  public requireOngoing(): void {
    const { host, update } = this;
    const { name, isPaused } = this.service;
    if (!isPaused && host.files.exists(pausedFile(host, name)))
      throw new Failure(`${name}: it was stopped by hand meanwhile; to go on, start it or deploy again`);
    // The record has all definitions, so this small file is read first.
    if (!update || host.files.read(wantedFile(host, `${name}-1`))?.endsWith(` ${update.generation}\n`))
      return;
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
