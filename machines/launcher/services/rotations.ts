/** Restarts the services whose secrets AWS has rotated, as RDS does every seven days. Each start reads the current values. */
import { Aws } from "../../runtime/aws/aws";
import { currentVersion } from "../../runtime/aws/secrets";
import { isSteady, type Task } from "../../runtime/model/view";
import type { Launcher } from "../daemon/controller";
import { replicaCount, type Service } from "../model/declared";
import type { Ending } from "./restart-and-update-rules";

/** Seconds between two looks at a secret. AWS charges for each. */
const LOOK_SEC = 30;

const WHY = "AWS has rotated its secret";

/** An attempt to start a replica that the view does not show yet. */
interface Start {
  readonly submitted?: { readonly framework: string };
}

/** Only the leader looks. It stores nothing: the next one compares the starts of tasks with the age of each secret. */
export class Rotations {
  private readonly aws: Aws;
  /** By secret: the id of its version at the last look, and the last error. */
  private readonly versions = new Map<string, string>();
  private readonly problems = new Map<string, string>();
  /** The frameworks of the tasks that have an old value. */
  private outdated = new Set<string>();
  /** The start attempts that may have read an old value, with their replicas. One can be queued for long, or wait for an offer. */
  private readonly outdatedStarts = new Map<Start, string>();
  /** By service: when one of its tasks was last chosen to end. Times are by `Clock.elapsed`. */
  private readonly chosenAt = new Map<string, number>();
  private lookedAt = -Infinity;

  /** @param starts by replica */
  constructor(
    private readonly launcher: Pick<Launcher, "host" | "view" | "leads" | "services" | "wake">,
    private readonly starts: ReadonlyMap<string, Start>,
  ) {
    this.aws = new Aws(launcher.host);
  }

  /** The tasks that must end now: at most one of each service. */
  public endings(tasks: readonly Task[]): Ending[] {
    const { host, leads, services } = this.launcher;
    if (!leads) this.versions.clear();
    else if (host.clock.elapsed() - this.lookedAt >= LOOK_SEC) void this.look();
    for (const [start, replica] of this.outdatedStarts) {
      if (this.starts.get(replica) === start) continue;
      this.outdatedStarts.delete(start);
      if (start.submitted !== undefined) this.outdated.add(start.submitted.framework);
    }
    if (!leads || this.outdated.size === 0) return [];
    const live = tasks.filter((task) => task.isLive && !task.isFill);
    this.outdated = this.outdated.intersection(new Set(live.map(({ framework }) => framework)));
    return [...Map.groupBy(live, ({ service }) => services.get(service))].flatMap(([service, own]) => {
      const task = service && this.nextOf(service, own);
      return task === undefined ? [] : { task, why: WHY };
    });
  }

  /** A replica waits until the one before it is back, but not for ever, as its own password no longer works. */
  private nextOf(service: Service, live: readonly Task[]): Task | undefined {
    const { clock, periods } = this.launcher.host;
    const isOutdated = ({ framework }: Task): boolean => this.outdated.has(framework);
    const [next] = live.filter(isOutdated).sort((one, other) => one.number - other.number);
    // An update would take the end for a failure of its version.
    if (next === undefined || service.hasPrevious) return undefined;
    const fit = live.filter((task) => isOutdated(task) || isSteady(task, clock.now(), periods.STABLE_SEC));
    const waitedSec = clock.elapsed() - (this.chosenAt.get(service.name) ?? -Infinity);
    if (fit.length < replicaCount(service) && waitedSec < periods.MOVE_SEC) return undefined;
    this.chosenAt.set(service.name, clock.elapsed());
    return next;
  }

  private async look(): Promise<void> {
    const { host, services } = this.launcher;
    const definitions = [...services.values()].flatMap(({ installed }) => installed);
    const secrets = new Set(definitions.flatMap(({ rotatedSecrets = [] }) => rotatedSecrets));
    for (const secret of this.versions.keys()) if (!secrets.has(secret)) this.versions.delete(secret);
    this.lookedAt = Infinity;
    for (const secret of secrets) {
      const version = await currentVersion(this.aws, secret);
      if ("problem" in version) {
        if (this.problems.get(secret) !== version.problem)
          host.log(`cannot tell whether AWS has rotated ${secret}: ${version.problem}`);
        this.problems.set(secret, version.problem);
        continue;
      }
      const before = this.versions.get(secret);
      this.versions.set(secret, version.id);
      if (before === version.id) continue;
      const users = definitions.filter(({ rotatedSecrets }) => rotatedSecrets?.includes(secret));
      // A version becomes current a little after it was created, and a task reads it before its image is pulled.
      const isOld = ({ startedAt }: Task): boolean =>
        before !== undefined || (startedAt > 0 && startedAt < version.createdAt);
      for (const task of this.launcher.view.tasks)
        if (users.some(({ hash }) => hash === task.hash) && isOld(task)) this.outdated.add(task.framework);
      for (const [replica, start] of this.starts)
        if (before !== undefined && users.some((one) => one.replica === replica))
          this.outdatedStarts.set(start, replica);
      this.launcher.wake();
    }
    this.lookedAt = host.clock.elapsed();
  }
}
