import type { ApplicationUpdateInput } from "../../../../lib/contracts/deploy-provisioners";
import type { Signature } from "../../../../lib/contracts/release-format";
import type {
  Beginning,
  Fate,
  PendingService,
  RollbackDecision,
  Version,
} from "../../../../machines/protocol/requests/deploys";
import type { ServiceWait, WaitEvent, WaitResult } from "../../../../machines/protocol/requests/waits";
import { type Launchers, Reported } from "./launchers";
import { WaitProgress } from "./wait-progress";

type FailedWait = WaitResult & {
  readonly outcome: "failed" | "unfinished";
  readonly verdict?: RollbackDecision;
};

/** The uploads that a task mounts. Both functions throw if they fail. */
export interface Uploads {
  /** Uploads the files again, unless the agent has this version. */
  ensure(): Promise<void>;
  /** Goes back to the files of the last deploy that has succeeded. */
  undo(): Promise<void>;
}

/** A provisioner's part in an update. The launchers decide what a failure leads to: this only applies and reports their decision. */
export class ProvisionerUpdate {
  /** @param name of the provisioner's service or job; an application's last provisioner has none */
  constructor(
    private readonly launchers: Launchers,
    private readonly name: string | undefined,
    private readonly application: ApplicationUpdateInput | undefined,
    private readonly uploads?: Uploads,
    private readonly by?: Signature,
  ) {}

  /** Announces the provisioner to all masters, and waits for the services that it needs, if no other does. */
  public async begin({ isService = false } = {}): Promise<Beginning[]> {
    const { launchers, name, application, by } = this;
    const announce = async (): Promise<Beginning[]> => {
      const responses = await launchers.all("begin-provisioner", { name, application, isService, by });
      launchers.noteLeader(responses);
      return responses;
    };
    const first = await announce();
    const all = first.flatMap((one) => one.pending);
    const pending = byName(all).filter((one) => application?.awaited.includes(one.name));
    for (const service of pending) await this.awaitPending(service);
    // A wait outdates the generations.
    return pending.length > 0 && isService ? announce() : first;
  }

  /** Whether the start of a service is enough for this provisioner. */
  public needsOnlyStart(service: string): boolean {
    return this.application?.started.includes(service) ?? false;
  }

  private async awaitPending({ name, limitSec, why }: PendingService): Promise<void> {
    const { launchers } = this;
    const isStartEnough = this.needsOnlyStart(name);
    const phase = `waiting until ${name} ${isStartEnough ? "has started" : "is healthy"}`;
    if (why === "deferred") launchers.report({ text: phase, step: phase, isRoutine: true });
    else
      launchers.report({
        text: `${name} was rolled back by the last deploy, and gets its new version again`,
      });
    const lines: string[] = [];
    const onEvent = (event: WaitEvent): void =>
      event.kind === "no-room" || event.kind === "canary"
        ? launchers.report(new WaitProgress().eventOf(event))
        : void lines.push(event.text);
    const result = await launchers.any(
      "await-update",
      { name, limitSec, isStartEnough },
      { onEvent, onLog: (line) => lines.push(line) },
    );
    if (!("reason" in result)) return;
    for (const text of lines) launchers.report({ text, isRoutine: true });
    return this.fail({ name, limitSec }, result);
  }

  /** Reports a wait that has failed, and what runs afterwards. */
  public async fail(service: ServiceWait, failed: FailedWait): Promise<never> {
    const { reason, report, verdict: decision } = failed;
    const { launchers } = this;
    const { name } = service;
    if (report !== undefined) launchers.report({ text: report.lines.join("\n"), isRoutine: true });
    const failure = { service: name, reason, details: report?.brief ?? [] };
    launchers.report({ text: `${name}: ${reason}`, failure, step: this.own(name, "failed") });
    if (decision === undefined) throw new Reported();
    if (decision.kind !== "returns") {
      const own = decision.kind === "stays" ? [{ ...service, obstacle: decision.obstacle }] : [];
      return this.reportFates(name, [...own, ...(await this.spread(name, decision)).others]);
    }
    const version = decision.version ?? (await this.versionElsewhere(name, decision.generation));
    if (version !== undefined) {
      const phase = this.own(name, "failed; going back to the previous version");
      launchers.report({
        text: `${name}: the update has failed; going back to the previous version`,
        step: phase,
        rollsBack: true,
      });
      if (name === this.name) await this.undoUploads();
    } else if (this.application !== undefined)
      this.tell(name, "it has no version to roll back to, so a replica that fails stays down");
    const { startsPrevious, undoesRoutes, others } = await this.spread(name, { ...decision, version });
    if (startsPrevious) await this.reportReturn(service);
    if (undoesRoutes)
      this.tell(
        name,
        "the previous routes and ports serve, but any new password, new limit or narrower cidrs of this deploy stay",
      );
    return this.reportFates(
      name,
      others.filter((one) => one.name !== name || !startsPrevious),
    );
  }

  /** The same for a job or an installation that has failed. The services that wait for a job keep their version, which needs its files. */
  public async failOwn(name: string, { undoesUploads }: { readonly undoesUploads: boolean }): Promise<never> {
    if (undoesUploads) await this.undoUploads();
    return this.reportFates(name, (await this.spread(name)).others);
  }

  private async undoUploads(): Promise<void> {
    await this.uploads?.undo().catch(({ message }: Error) => {
      if (message) this.launchers.report({ text: message });
      this.tell(
        this.name ?? "",
        "the upload could not be undone, so the previous version gets the new files",
      );
    });
  }

  /** A master that was replaced has no previous version. */
  private async versionElsewhere(name: string, generation: number): Promise<Version | undefined> {
    const responses = await this.launchers.each({ waits: false }, "previous-version", { name, generation });
    return responses.find(({ result }) => result !== undefined)?.result;
  }

  /** Brings a failure to all masters. Without it, one that takes the lead would try the new version again. */
  private async spread(
    name: string,
    decision?: RollbackDecision,
  ): Promise<{ startsPrevious: boolean; undoesRoutes: boolean; others: Fate[] }> {
    const waits = decision?.kind === "returns" && decision.version !== undefined;
    const failure = { name, application: this.application, verdict: decision };
    const responses = await this.launchers.each({ waits }, "report-failure", failure);
    const missed = responses.flatMap(({ error }) => error ?? []);
    for (const text of new Set(missed.map(({ message }) => message))) this.launchers.report({ text });
    if (missed.length > 0 && (waits || this.application !== undefined))
      this.tell(
        name,
        `these masters may still want the new version: ${missed.map(({ host }) => host).join(" ")}; deploy a good version soon`,
      );
    return {
      startsPrevious: responses.some(({ result }) => result?.startsPrevious),
      undoesRoutes: responses.some(({ result }) => result?.undoesRoutes),
      others: [...(decision?.others ?? []), ...responses.flatMap(({ result }) => result?.others ?? [])],
    };
  }

  private async reportReturn({ name, limitSec }: ServiceWait): Promise<void> {
    const runs = await this.runsAgain({ name, limitSec });
    const aftermath = runs
      ? "the previous version runs on all replicas again, until the next deploy"
      : "the previous version does not run on all replicas either; the masters keep trying it";
    const phase = `failed; the previous version ${runs ? "runs again" : "does not run either"}`;
    this.launchers.report({ text: `${name}: ${aftermath}`, aftermath, step: this.own(name, phase) });
  }

  /** Waits for the services that roll back, and says what runs. */
  private async reportFates(failed: string, all: readonly Fate[]): Promise<never> {
    const fates = byName(all);
    for (const { name, limitSec, obstacle } of fates) {
      if (obstacle !== undefined) this.tell(failed, `${name} keeps its new version, because ${obstacle}`);
      else if (await this.runsAgain({ name, limitSec }))
        this.tell(failed, `${name} runs its previous version again, until the next deploy`);
      else this.tell(failed, `${name} does not start in its previous version; the masters keep trying it`);
    }
    if (fates.some(({ obstacle }) => obstacle !== undefined))
      this.tell(
        failed,
        "fix the new version and deploy again; undo your edit only if the old code works with the data as it is now",
      );
    throw new Reported();
  }

  /** It is quiet unless that fails too: Terraform shows the last lines again, and these should be about the new version. */
  private async runsAgain(service: ServiceWait): Promise<boolean> {
    const { launchers } = this;
    await launchers.findLeader();
    const result = await launchers.any("await-service", service, { onLog: () => undefined });
    if (!("reason" in result)) return true;
    const why = result.isRefused ? [] : [`${service.name}: ${result.reason}`];
    launchers.report({ text: [...(result.report?.lines ?? []), ...why].join("\n"), isRoutine: true });
    if (result.isRefused) this.tell(service.name, result.reason);
    return false;
  }

  private tell(failed: string, aftermath: string): void {
    this.launchers.report({ text: `${failed}: ${aftermath}`, aftermath });
  }

  private own(service: string, phase: string): string | undefined {
    return service === this.name ? phase : undefined;
  }
}

/** The first entry for each service, in the order of their names. */
function byName<Entry extends ServiceWait>(entries: readonly Entry[]): Entry[] {
  const firsts = new Map([...entries].reverse().map((one) => [one.name, one]));
  return [...firsts.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
}
