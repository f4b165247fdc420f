import { setTimeout as sleep } from "node:timers/promises";
import type { TaskSpec } from "../../../lib/contracts/task-spec";
import type { Lab, LabMachine } from "../../../simulation/lab";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import type { CommandRun } from "../../../simulation/project/command-run";
import { launcherScript } from "../../../cli/migration/old-launcher";
import { SKIP_SYNTH } from "../../../simulation/project/narrated-run";
import type { RunOptions, SimulatedProject } from "../../../simulation/project/simulated-project";
import type { JobState } from "../../../client/cluster/jobs";
import { plural } from "../../../lib/contracts/plural";
import { cdktf, MESOS_STACK } from "../cdktf-command";
import { changeContext, useProgram } from "../edit-project";
import type { ClusterSize } from "../harness";
import { addressesByRole, bootHosts, type PlainHost } from "../hosts/boot-hosts";
import { changedSince, type Footprints, footprints } from "../hosts/footprint";
import { LabCluster, LAUNCHER, mustSucceed, runScript } from "../lab-cluster";
import { trySockShop } from "../sock-shop-command";
import { clockTime, type Declared } from "./declared";
import { endRun, refuseRepeated, runsOn, type SeenRun } from "./runs";
import { requestCommand } from "../../support/request-command";

/** How long a step may take on a busy machine, in seconds. */
export const STEP_SEC = 180;

/** Adds a figure to the result of a drill. */
export type Report = (figure: string) => void;

/** Differences of a job from the deployed job `model`. */
export interface JobVariant {
  /** In UTC. */
  readonly schedule?: string;
  readonly workSec?: number;
  readonly code?: number;
  readonly tries?: number;
  readonly limitSec?: number;
  readonly startSec?: number;
  readonly change?: Partial<TaskSpec>;
}

const COPY = "{spec: (.spec | del(.job) | . * $change)}";

/** The time, in seconds since 1970. */
export function now(): number {
  return Date.now() / 1000;
}

/** Waits until a time, in seconds since 1970. */
export function sleepUntil(time: number): Promise<void> {
  return sleep(Math.max(0, time - now()) * 1000);
}

/** The schedule of a job that is due every day at the hour, minute and second of a time. */
export function dailyAt(time: number): string {
  return new Date(time * 1000).toISOString().slice(11, 19);
}

/** The stack of `main.ts` in a lab, and the runs of its jobs. */
export class JobStack {
  /** Boots plain hosts. Nothing is deployed yet. */
  public static async boot({ lab, startProject }: LabPlace, size: ClusterSize): Promise<JobStack> {
    const hosts = await bootHosts(lab, size);
    return new JobStack(await startProject(), hosts, await footprints(hosts));
  }

  public readonly cluster: LabCluster;
  public declared: Declared;
  private readonly installed: string[] = [];
  /** The number of runs that each job must keep to the end. */
  private readonly counts = new Map<string, number>();

  private constructor(
    public readonly project: SimulatedProject<Lab>,
    public readonly hosts: readonly PlainHost[],
    private readonly before: Footprints,
  ) {
    this.declared = { ...addressesByRole(hosts), version: "1", backupAt: clockTime(now() + 20 * 3600) };
    this.cluster = new LabCluster(project.account);
    useProgram(project, "jobs");
  }

  /** Deploys it with these changes, or without any as it was synthesized last. */
  public deploy(changed?: Partial<Declared>, options?: RunOptions): Promise<CommandRun> {
    this.declared = { ...this.declared, ...changed };
    changeContext(this.project, { labJobs: this.declared });
    return this.project.cdktf(
      ["deploy", ...MESOS_STACK, ...(changed === undefined ? [SKIP_SYNTH] : [])],
      options,
    );
  }

  /** @throws Error unless the hosts are then as they were before the deploy */
  public async destroy(): Promise<void> {
    await cdktf(this.project, ["destroy", ...MESOS_STACK, SKIP_SYNTH]);
    await changedSince(this.hosts, this.before);
  }

  /** Ends the runs that a failed drill has left, and forgets the counts that it has changed. */
  public async recover(): Promise<void> {
    await this.untilHealthy();
    for (const job of this.installed)
      if (!this.counts.has(job)) await this.onMasters(launcherScript("remove-job", job));
    for (const run of [...this.runs("migrate"), ...this.runs("old")]) endRun(run);
    for (const [name, count] of this.counts) if (this.runs(name).length !== count) this.counts.delete(name);
  }

  /** Runs the command `sock-shop`. */
  public sockShop(...args: string[]): ReturnType<typeof trySockShop> {
    return trySockShop(this.project, args);
  }

  /** Runs a script as root on all masters that are on. */
  public async onMasters(script: string, ...args: string[]): Promise<void> {
    const masters = this.cluster.masters.filter(({ running }) => running);
    await Promise.all(masters.map((master) => runScript(master, script, ...args)));
  }

  /**
   * Installs a copy of the job `model` with the request that a deploy sends. That takes seconds, so it can be due at a chosen time, and its
   * spec may be one that synth refuses.
   *
   * @returns its name, which ends with a new number so that a drill can be played again
   */
  public async install(prefix: string, job: JobVariant): Promise<string> {
    const name = `${prefix}${this.installed.length}`;
    this.installed.push(name);
    const { schedule = "", workSec = 1, code = 0, tries = 1, limitSec = 900, startSec = 600 } = job;
    const settings = { tries, timeLimitSec: limitSec, startTimeoutSec: startSec, timeZone: "UTC" };
    const change = {
      name,
      environment: { WORK_SEC: String(workSec), CODE: String(code) },
      job: { ...settings, schedule: schedule || undefined },
      ...job.change,
    };
    const generation = new Date().toISOString().replaceAll(/\D/g, "").slice(0, 14);
    await this.onMasters(
      `${launcherScript("api", "install-job", `name=${name}`, `generation=${generation}`)} "upload=$(jq --compact-output "$@")"`,
      ...["--argjson", "change", JSON.stringify(change), COPY, `${LAUNCHER}/jobs/model.json`],
    );
    return name;
  }

  /** Asks all masters for a run, as `sock-shop run` does, without waiting for it. */
  public async ask(name: string): Promise<void> {
    const time = await mustSucceed(await this.leader(), "sh", "-c", requestCommand("run-job", { name }));
    await this.onMasters(requestCommand("run-job", { name, time: Number(time) }));
  }

  /** Installs a job, asks for a run, and waits until it has begun. */
  public async start(prefix: string, job: JobVariant): Promise<SeenRun> {
    const name = await this.install(prefix, job);
    await this.ask(name);
    return this.begun(name);
  }

  /** Waits until one master leads, other than this one. */
  public async leader(except?: LabMachine): Promise<LabMachine> {
    return (await within(STEP_SEC, "a leader", () => this.cluster.leading(except))).master;
  }

  /** Waits until all machines are in the cluster, all masters follow the jobs, and the service runs. */
  public async untilHealthy(): Promise<void> {
    const { masters, agents } = this.cluster;
    const status = `/opt/cdktf-mesos/bin/cluster-status --wait 30 ${agents.length} ${masters.length}`;
    await within(STEP_SEC, "the cluster", async () => {
      await runScript(await this.leader(), status);
      for (const master of masters) await mustSucceed(master, "systemctl", "is-active", "mesos-launcher");
      if (!this.runs("app").some(({ seen }) => seen > now() - 10))
        throw new Error("the service does not run");
    });
  }

  /** The runs of a job or service, as the agents have seen them. */
  public runs(name: string): SeenRun[] {
    return runsOn(this.cluster.agents, name);
  }

  /** Waits until a job has begun its nth run on an agent. */
  public begun(name: string, nth = 1, seconds = STEP_SEC): Promise<SeenRun> {
    return within(seconds, `run ${nth} of ${name}`, async () => {
      const run = this.runs(name)[nth - 1];
      if (run !== undefined) return run;
      await sleep(400);
      throw new Error("no agent has begun it");
    });
  }

  /** Waits until a run has given a new sign of life. */
  public async goesOn({ job, sandbox }: SeenRun): Promise<void> {
    const since = now();
    await within(30, `the run of ${job}`, () => {
      const { seen = 0 } = this.runs(job).find((run) => run.sandbox === sandbox) ?? {};
      if (seen < since) throw new Error("it must go on, but has ended");
    });
  }

  /** Waits until a master, by default the leading one, reports a state of a job that passes a test. */
  public reported(
    name: string,
    test: (state: JobState) => boolean,
    { master, seconds = STEP_SEC }: { readonly master?: LabMachine; readonly seconds?: number } = {},
  ): Promise<JobState> {
    return within(seconds, `the status of ${name}`, async () => {
      await sleep(3000);
      const all = await mustSucceed(master ?? (await this.leader()), `${LAUNCHER}/bin/api`, "jobs");
      const state = (JSON.parse(all) as JobState[]).find(({ job }) => job === name);
      if (state !== undefined && test(state)) return state;
      throw new Error(`got ${JSON.stringify(state)}`);
    });
  }

  /** Waits until the agents have seen this many runs of a job, and the leader reports this exit code of the last. Then counts them. */
  public async exited(name: string, code: number, count = 1): Promise<SeenRun[]> {
    const { task } = await this.begun(name, count);
    await this.reported(name, ({ last }) => last?.task === task && last.exitCode === code);
    return this.count(name, count);
  }

  /**
   * Counts the runs of a job on the agents, and remembers their number for `countAgain`.
   *
   * @throws Error unless there are this many, none twice and none beside another
   */
  public count(name: string, count: number): SeenRun[] {
    const runs = this.runs(name);
    refuseRepeated(runs);
    if (runs.length !== count)
      throw new Error(
        `${name} must have ${plural(count, "run")}, got [${runs.map(({ task }) => task).join(", ")}]`,
      );
    this.counts.set(name, count);
    return runs;
  }

  /** @throws Error if a job has run again since it was counted, as after a later election */
  public countAgain(): void {
    for (const [name, count] of this.counts) this.count(name, count);
  }
}

/** @throws Error with the end of its output, unless a command has exited with this code and printed all these texts */
export function expectOutput({ code, output }: CommandRun, wanted: number, ...texts: RegExp[]): void {
  const missing = texts.filter((text) => !text.test(output));
  if (code === wanted && missing.length === 0) return;
  throw new Error(
    `wanted exit code ${wanted} and [${missing.join(", ")}], got ${code}:\n${output.slice(-4000)}`,
  );
}

/** @throws Error unless a number of seconds is in a range */
export function expectSeconds(what: string, seconds: number, least: number, most: number): string {
  if (seconds >= least && seconds <= most) return `${seconds.toFixed(0)} s`;
  throw new Error(`${what} must be ${least} to ${most} s, got ${seconds.toFixed(1)}`);
}
