/**
 * `deploy --data-from`: fills the volumes of an environment with another one's data, and deploys it. The copy is prepared beside the old
 * data, and takes its place only when it is ready. See docs/decisions/0041-copies-are-prepared-beside-the-data.md.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { queryJobs } from "../../../client/cluster/jobs";
import { mastersOf } from "../../../client/cluster/launcher";
import { declaredReplicas, hasCompleted, replicaName } from "../../../client/cluster/replicas";
import { Interrupted } from "../../../client/cluster/ssh/stream";
import { Locked } from "../../../client/cluster/state-copy/master";
import { volumeNamed } from "../../../client/cluster/volumes/deployed-volumes";
import { repeatUploads } from "../../../client/cluster/volumes/uploads";
import { type LockedVolume, runLockedAction, switchAll } from "../../../client/cluster/volumes/volume-data";
import { withVolumeLocks } from "../../../client/cluster/volumes/volume-lock";
import { stopForOperation } from "../../../client/cluster/volumes/volume-users";
import { readManifest } from "../../../client/stacks/manifest";
import { projectEnvironments } from "../../../client/stacks/stack-files";
import { print, progress } from "../../../client/terminal/print";
import { SafeStop } from "../../../client/terraform/safe-stop";
import type { PlannedStack, StackRunner } from "../../../client/terraform/stack-runner";
import { PRODUCTION } from "../../../lib/contracts/environment-format";
import { asWord } from "../../../lib/contracts/manifest-format";
import { shellWord } from "../../../lib/contracts/shell-word";
import { sizeText } from "../../../lib/contracts/upload-format";
import { readChoice } from "../chosen-services";
import { chosenStacks } from "../chosen-stacks";
import { dependentsFirst, readDeclared } from "../declared-services";
import { type DeployOptions, deployStacks } from "../deploy";
import { commandLine } from "../failure";
import { otherEnvironment } from "../other-environment";
import { inSession, type Session } from "../session";
import type { Declaration } from "../summary/declarations";
import { declarationsOn } from "../summary/masters";
import { approveCopy, type Approved, type DataOptions, exceeds } from "./approval";
import { Preparation } from "./prepare";
import { type CopyPlan, planCopy } from "./rules";
import { isFolder, type Source, sourceElsewhere, sourceOn } from "./source";
import { deployedTarget, readTarget, type Target } from "./target";
import { Timings } from "./text";
import { unpackCopy } from "./transfer";

/** How long a copy waits for a colleague's deploy to release the cluster's lock, and how often it asks, in seconds. */
const [LOCK_WAIT_SEC, LOCK_POLL_SEC] = [600, 5];

/** @throws Error with the fix, if the copy is refused, or a phase fails */
export async function deployWithData(
  names: readonly string[],
  typed: string,
  options: DataOptions,
): Promise<void> {
  const project = process.cwd();
  const { stacks, services } = readChoice(names);
  if (services.size > 0)
    throw new Error("--data-from restarts all services, so name an environment or a stack, and no service");
  if (!isFolder(typed) && projectEnvironments(project) === undefined)
    throw new Error(
      `--data-from must be a project's folder, like ../${typed}, because this program has no Environment; docs/environments.md shows how to add one`,
    );
  const from = isFolder(typed) ? typed : otherEnvironment(project, typed, "--data-from").name;
  const chosen = chosenStacks(readManifest(project), stacks, [], projectEnvironments(project)?.names);
  const target = readTarget(
    project,
    chosen.map(({ name }) => name),
  );
  if (target.environment === PRODUCTION && options.confirmCluster === undefined && !process.stdin.isTTY)
    throw new Error(
      `a production gets other data only if you type the name of its cluster; add --confirm-cluster NAME`,
    );
  await new DataDeploy(names, stacks, target, options).run(from);
}

function copyFlags({ dataFrom = "", backup = [] }: DataOptions): string[] {
  return [`--data-from ${shellWord(dataFrom)}`, ...backup.map((id) => `--backup ${shellWord(id)}`)];
}

/** The source may have deployed while the data travelled, for example a new column with personal data, and a job for it. */
async function requireSamePolicy({ source, target, plan }: Approved): Promise<void> {
  const jobsOf = ({ jobs }: CopyPlan) =>
    JSON.stringify(jobs.map(({ task, sql, command }) => [task, sql, command]));
  const present = planCopy(await sourceOn(source.cluster, source.name, source.isBeside), target);
  if (jobsOf(present) !== jobsOf(plan))
    throw new Error(
      `${source.name} has deployed other jobs for its copies meanwhile; run this command again`,
    );
}

/** It has the cluster's lock only while it deploys, so that a long copy or job does not keep production from deploying. */
class DataDeploy {
  private readonly timings = new Timings();
  private phase: "approved" | "untouched" | "stopped" | "installed" | "switching" | "switched" = "approved";

  constructor(
    private readonly names: readonly string[],
    private readonly stacks: readonly string[],
    private readonly target: Target,
    private readonly options: DataOptions,
  ) {}

  public async run(from: string): Promise<void> {
    const mayBeBeside = this.target.scope !== undefined && !isFolder(from);
    let approved = mayBeBeside ? await this.approve(from) : undefined;
    if (process.exitCode) return;
    approved ??= await this.approve(await sourceElsewhere(from, this.options));
    if (approved === undefined || process.exitCode) return;
    const cluster = await deployedTarget(this.target);
    const volumes = approved.transfers.map(({ to }) => ({
      ...volumeNamed(cluster, to.name),
      uploads: to.uploads,
    }));
    const operation = { kind: "restore", names: this.target.tasks.map(({ name }) => name) } as const;
    try {
      await withVolumeLocks(cluster, volumes, operation, (locked) => this.fill(approved, cluster, locked));
    } catch (error) {
      if (!(error instanceof Interrupted)) throw error;
      process.exitCode = error.exitCode;
      if (this.phase === "switched") return progress(this.afterStop());
    } finally {
      if (this.phase !== "approved" && this.phase !== "switched") progress(this.outcome());
    }
    if (this.phase !== "switched") return;
    await (this.options.start === false
      ? this.leaveStopped(approved, cluster)
      : this.start(approved, cluster));
  }

  private async approve(origin: Source | string): Promise<Approved | undefined> {
    let approved: Approved | undefined;
    await this.inSession(async (session) => {
      approved = await approveCopy(session, this.target, origin, this.options);
      if (approved?.needsVolumes) await this.deploy(session, approved, { start: false });
    });
    return approved;
  }

  private async fill(
    approved: Approved,
    cluster: DeployedCluster,
    volumes: readonly LockedVolume[],
  ): Promise<void> {
    const { source, transfers } = approved;
    this.phase = "untouched";
    for (const [index, transfer] of transfers.entries()) {
      const [volume, { from, bytes }] = [volumes[index] as LockedVolume, transfer];
      await this.timings.time("copy", `${from.name}, ${sizeText(bytes)}`, () =>
        unpackCopy(source, cluster, volume, [transfer, ...transfers.slice(index + 1)]),
      );
      if (this.target.environment !== PRODUCTION)
        await runLockedAction(cluster, volume, "leave-out", ...transfer.secretFiles);
    }
    await requireSamePolicy(approved);
    const own = await this.ownTasks(cluster);
    // The first session has installed a new target, unless a colleague has started it since.
    if (approved.isNew && own.every(({ isJob, isStopped }) => isJob || isStopped)) this.phase = "installed";
    else await this.inFreeSession((session) => this.install(session, approved, cluster));
    if (this.phase === "installed") await this.putInPlace(approved, cluster, volumes);
  }

  /** Stops all services and jobs, and installs them without a start. From here on, any deploy starts them and repeats the migrations. */
  private async install(session: Session, approved: Approved, cluster: DeployedCluster): Promise<void> {
    const own = await this.ownTasks(cluster);
    const running = own.flatMap(({ name, isStopped }) => (isStopped ? [] : name));
    this.phase = "stopped";
    for (const name of dependentsFirst(running, readDeclared())) {
      session.stop.signal.throwIfAborted();
      await stopForOperation(cluster, name);
    }
    // Such a service may be a migration.
    for (const replica of (await declaredReplicas(cluster)).filter(hasCompleted))
      if (own.some(({ name }) => name === replica.service))
        await mastersOf(cluster).all("restart-replica", { replica: replicaName(replica) });
    await this.deploy(session, approved, { start: false, reinstalls: true });
    session.stop.signal.throwIfAborted();
    this.phase = "installed";
  }

  /** @throws Interrupted after Ctrl-C, once the containers have ended */
  private async putInPlace(
    { plan }: Approved,
    cluster: DeployedCluster,
    volumes: readonly LockedVolume[],
  ): Promise<void> {
    using stop = new SafeStop();
    try {
      const declarations = await this.declarations(cluster);
      await new Preparation({ cluster, declarations, volumes }, this.timings, stop.signal).run(plan);
      await switchAll(cluster, volumes, () => {
        stop.signal.throwIfAborted();
        this.phase = "switching";
      });
      this.phase = "switched";
      for (const volume of volumes) await repeatUploads(cluster, volume);
      stop.signal.throwIfAborted();
    } catch (error) {
      throw stop.signal.aborted
        ? Object.assign(new Interrupted("interrupted"), { exitCode: stop.exitCode })
        : error;
    }
  }

  /** Deploys the rest, and reports the times also if a migration fails. */
  private async start(approved: Approved, cluster: DeployedCluster): Promise<void> {
    const [began, before] = [Date.now(), (await queryJobs(cluster)).jobs];
    let end: "failed" | "interrupted" | undefined = "failed";
    try {
      await this.inFreeSession(async (session) => {
        session.stop.signal.addEventListener("abort", () => (end = "interrupted"));
        await this.deploy(session, approved, {});
        if (!process.exitCode) end = undefined;
      });
    } finally {
      const seconds = (Date.now() - began) / 1000;
      for (const { job, last, failed, schedule } of (await queryJobs(cluster)).jobs)
        if (last && !schedule && !before.some((one) => one.last?.task === last.task))
          this.timings.add("migration", job, last.seconds, failed ? "failed" : undefined);
      this.timings.add("deploy", "with its migrations", seconds, end);
      this.report(approved);
    }
  }

  /** As after any `--no-start`, they count as stopped by hand, and not as left behind by an interrupted command. */
  private async leaveStopped(approved: Approved, cluster: DeployedCluster): Promise<void> {
    for (const { name, stoppedFor } of await this.ownTasks(cluster))
      if (stoppedFor !== undefined) await mastersOf(cluster).all("stop", { name });
    this.report(approved);
    print(`Nothing was started. To start it, run: ${this.plainDeploy}`);
  }

  private report({ source }: Approved): void {
    ["", `${this.target.environment} has the data of ${source.name}:`, ...this.timings.lines].forEach(print);
  }

  private async ownTasks(cluster: DeployedCluster): Promise<Declaration[]> {
    return [...(await this.declarations(cluster)).values()].filter(({ owners = [] }) =>
      owners.some(({ stack }) => stack === asWord(this.target.stack)),
    );
  }

  private deploy(
    session: Session,
    approved: Approved,
    settings: Pick<DeployOptions, "start" | "reinstalls">,
  ): Promise<void> {
    const runners = session.chosen.map(session.runnerOf);
    const [own, ...later] = runners.slice(runners.findIndex(({ name }) => name === this.target.stack));
    const needsQuestion = (planned: PlannedStack): boolean => exceeds(approved, planned);
    const options = { ...this.options, ...settings, needsQuestion, showsOnlyQuestions: true };
    const stacks = [own as StackRunner, ...(settings.start === false ? [] : later)];
    return deployStacks(session, stacks, options, this.names);
  }

  private async declarations(cluster: DeployedCluster) {
    const declarations = await declarationsOn(cluster);
    if (declarations === undefined) throw new Error(`the masters of ${cluster.name} do not answer`);
    return declarations;
  }

  private inSession(work: (session: Session) => Promise<void>): Promise<void> {
    const flagsNow = (): string[] => (this.phase === "switched" ? [] : copyFlags(this.options));
    const options = {
      ...this.options,
      stacks: this.stacks,
      // for the advice after a failure: until the switch, a plain deploy would start the services without the data
      get flags() {
        return flagsNow();
      },
    };
    return inSession(this.names, options, () => this.afterStop(), work);
  }

  private async inFreeSession(work: (session: Session) => Promise<void>): Promise<void> {
    const { phase } = this;
    for (let waitedSec = 0; ; waitedSec += LOCK_POLL_SEC) {
      try {
        return await this.inSession(work);
      } catch (error) {
        if (!(error instanceof Locked) || this.phase !== phase || waitedSec >= LOCK_WAIT_SEC) throw error;
        if (waitedSec === 0) progress("waiting for another deploy to release the cluster's lock");
        await sleep(LOCK_POLL_SEC * 1000);
      }
    }
  }

  private get plainDeploy(): string {
    return commandLine(this.names, { ...this.options, start: true });
  }

  private afterStop(): string {
    return this.phase === "switched"
      ? `stopped; to continue on the copy, run: ${this.plainDeploy}`
      : "stopped";
  }

  private outcome(): string {
    const { environment } = this.target;
    if (this.phase === "switching")
      return `${environment} may have the copy already, and is stopped; to be sure, run this command again`;
    const unchanged = `the copy is deleted, and the data of ${environment} is unchanged`;
    if (this.phase === "untouched") return unchanged;
    const repair = this.phase === "stopped" ? " --repair" : "";
    return `${unchanged}. Its services are stopped: run this command again, or start them with: ${this.plainDeploy}${repair}`;
  }
}
