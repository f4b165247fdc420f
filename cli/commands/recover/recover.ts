/** The phases of a recovery. Each run finds out again what is lost, so it continues an interrupted one. */
import type { Command } from "commander";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { allHosts, machineName, withMasters } from "../../../client/cluster/machine-names";
import { queryHostKinds } from "../../../client/cluster/machines/host-kinds";
import { queryPins, withPinTokens } from "../../../client/cluster/pins";
import { applyPlan, confirm, showPlan } from "../../deploy/apply";
import { deployStacks } from "../../deploy/deploy";
import { commandLine } from "../../deploy/failure";
import { refuseOlderCommits } from "../../deploy/planned-commits";
import { inSession, type Session } from "../../deploy/session";
import type { Change } from "../../deploy/summary/changes";
import { loadOldRecovery, type OldRecovery } from "../../migration";
import { pinsIn } from "../../../machines/protocol/backup-format";
import { COMMAND, print, progress, warn } from "../../../client/terminal/print";
import { printable } from "../../../client/terminal/text";
import type { StateResource } from "../../../client/terraform/plan";
import type { StackRunner } from "../../../client/terraform/stack-runner";
import { acceptChangedKeys } from "../accept-host-key/accept-host-key";
import { chooseHostCluster, declaredCluster, readTemplates, refuseUnsetVariables } from "./declared";
import { environmentAdvice } from "./environments";
import { queryOldHost, blockVolumes, endRecovery, noteRestored, surveyVolumes } from "./hosts";
import { restoredPins } from "./images";
import { farewell, type Losses, lossesOf, requireUsable } from "./losses";
import { checkVolumeNames, type RecoverOptions, repeatedFlags } from "./options";
import {
  backupJobs,
  exceedsRecovery,
  forgetLostSecret,
  lostResources,
  mountersOf,
  setUpTargets,
  withBlocks,
} from "./resources";
import { describeSource, restoreVolumes, type Source, sourceOf, startRestored, withBackup } from "./sources";

/** @throws Error if the recovery is refused, or a phase fails */
export async function recover(_: unknown, command: Command): Promise<void> {
  const given = command.optsWithGlobals<RecoverOptions>();
  const project = process.cwd();
  const options = { ...given, flags: repeatedFlags(given) };
  const chosen = chooseHostCluster(readTemplates(project), options);
  const cluster = await declaredCluster(project, chosen, options);
  checkVolumeNames(options, cluster.volumes?.map(({ name }) => name) ?? []);
  progress("checking the hosts");
  // before the session, which asks the masters for the state
  await acceptChangedKeys(cluster, options.fingerprint ?? []);
  const afterStop = `stopped; to continue, run ${commandLine([], options)} again`;
  await inSession([], { ...options, stacks: [chosen.home, ...chosen.users] }, afterStop, (session) => {
    const runners = session.chosen.map(session.runnerOf);
    const home = runners.find(({ name }) => name === chosen.home) as StackRunner;
    return new Recovery(session, cluster, [home, ...runners.filter((one) => one !== home)], options).run();
  });
}

class Recovery {
  private readonly states = new Map<StackRunner, StateResource[]>();

  /** @param runners the cluster's stack, and then the others that have tasks on it */
  constructor(
    private readonly session: Session,
    private readonly cluster: DeployedCluster,
    private readonly runners: readonly [StackRunner, ...StackRunner[]],
    private readonly options: RecoverOptions,
  ) {}

  public async run(): Promise<void> {
    const { session, cluster, runners, options } = this;
    const responses = await queryHostKinds(cluster, allHosts(cluster));
    requireUsable(cluster, responses);
    for (const runner of runners) this.states.set(runner, await runner.state());
    const { contents, hasBegun } = await surveyVolumes(cluster);
    const [own = [], ...others] = runners.map((runner) =>
      this.stateOf(runner).filter((one) => one.cluster === cluster.name),
    );
    const losses = lossesOf(cluster, [...own, ...others.flat()], responses, contents);
    const { blank, lost, adopted } = losses;
    for (const name of [...(options.backup?.keys() ?? []), ...(options.startEmpty ?? [])])
      if (!lost.some((one) => one.name === name)) warn(`${name} is not lost, so it stays as it is`);
    const launchers = responses.flatMap(({ host, hasLauncher }) => (hasLauncher ? host : []));
    const intact = (cluster.volumes ?? []).filter((one) => !lost.includes(one) && !blank.includes(one.host));
    if (hasBegun) await startRestored(cluster, intact, launchers);
    if (blank.length + lost.length + adopted.length > 0) {
      const masters = cluster.masters.filter((host) => launchers.includes(host));
      await refuseOlderCommits(session.project, withMasters(cluster, masters));
      if (!options.allowUnset)
        for (const [{ template }, state] of this.states) refuseUnsetVariables(template, state);
      const living = responses.flatMap(({ host, kind }) => (kind === "node" ? host : []));
      const marks = new Map<StackRunner, string[]>();
      for (const runner of runners)
        marks.set(runner, await loadOldRecovery().oldFormatMarks(runner, cluster.name ?? "", living));
      const sources = await this.approve(
        losses,
        await loadOldRecovery().checkOldRecovery(runners, cluster.name ?? ""),
      );
      // first, because a deploy would create empty volumes once the state lacks them
      await blockVolumes(cluster, losses);
      await this.forget(losses, marks);
      if (blank.length === responses.length) await forgetLostSecret(runners[0], own, session.stop.signal);
      if (lost.length > 0) await this.restore(sources, launchers);
    } else if (hasBegun) {
      print("An earlier recovery has restored all volumes, but has not deployed everything.");
      await confirm("Continue it?", options, session.stop.signal);
    } else {
      print(`nothing to recover: the hosts of ${cluster.name} are set up, and no volume is lost`);
      return print(
        `To check the services, run npx ${COMMAND} status. To return to a backup, use npx ${COMMAND} restore.`,
      );
    }
    await this.finish();
  }

  private stateOf(runner: StackRunner): Change[] {
    return withBlocks(this.states.get(runner) ?? [], runner.template);
  }

  /** Deploys the services, with the digests that the restored backups name. */
  private async finish(): Promise<void> {
    const { session, cluster, runners, options } = this;
    const known = (await queryPins(cluster)).flatMap(({ name, digest }) => (digest ? name : []));
    const pins = restoredPins(await noteRestored(cluster, []), known);
    if (pins.size > 0)
      progress(
        `the backups name the images of ${[...pins.keys()].join(", ")}. If a registry has deleted one, run deploy --pull, and recover again`,
      );
    await withPinTokens(pins, () =>
      deployStacks(session, runners, { ...options, needsQuestion: exceedsRecovery }),
    );
    await endRecovery(cluster);
    print(`${cluster.scope?.chosen ?? `the cluster ${cluster.name}`} is recovered`);
    (await environmentAdvice(session.project, cluster)).map(printable).forEach(print);
  }

  /** Shows what will happen, and throws unless the user agrees. */
  private async approve({ blank, left, lost, adopted }: Losses, earlier: OldRecovery): Promise<Source[]> {
    const { cluster, options } = this;
    const lines = blank.map(
      (host) =>
        `Host      ${host} is new or reinstalled, and will be set up as ${machineName(cluster, host)}`,
    );
    for (const old of left)
      lines.push(`Old host  ${old.address} ${farewell(await queryOldHost(cluster, old), options.abandon)}`);
    if (cluster.scope === undefined && this.stateOf(this.runners[0]).length === 0)
      lines.push(
        "Old host  unknown without a state. If one still runs, it has newer data than your backups, and must be shut down",
      );
    const sources: Source[] = [];
    for (const volume of cluster.volumes ?? []) {
      const [{ name }, agent] = [volume, machineName(cluster, volume.agent)];
      if (!lost.includes(volume)) {
        lines.push(
          `Volume    ${name} ${adopted.includes(volume) ? `keeps the data that is on ${agent}` : "stays as it is"}`,
        );
        continue;
      }
      const source = await sourceOf(cluster, volume, this.runners, options, earlier.whyNoBackup(volume));
      sources.push(source);
      lines.push(`Volume    ${name} has no data on ${agent}, and ${describeSource(source, options)}`);
    }
    lines.push(
      ...earlier.lines,
      `Deploy    ${this.runners.map(({ name }) => name).join(", ")}, with any other edits of your program`,
    );
    ["", `Recovery of ${cluster.name}:`, ...lines.map((line) => `  ${printable(line)}`)].forEach(print);
    const question =
      left.length > 0 ? `Give up ${left.map(({ address }) => address).join(", ")}, and recover?` : "Recover?";
    await confirm(question, options, this.session.stop.signal);
    this.session.stop.signal.throwIfAborted();
    return sources;
  }

  /** The cluster's own state comes last, because the next run finds the old hosts there. */
  private async forget(losses: Losses, marks: ReadonlyMap<StackRunner, string[]>): Promise<void> {
    for (const runner of [...this.runners].reverse()) {
      const state = this.stateOf(runner);
      const lost = [...lostResources(runner, state, this.cluster, losses), ...(marks.get(runner) ?? [])];
      const addresses = state.map(({ address }) => address).filter((address) => lost.includes(address));
      if (addresses.length === 0) continue;
      progress(`${runner.name}: removing what is lost from the state`);
      await runner.read("state", "rm", ...addresses);
    }
  }

  private async restore(sources: readonly Source[], launchers: readonly string[]): Promise<void> {
    const { session, cluster, options } = this;
    const { signal } = session.stop;
    for (const runner of this.runners) {
      const { name, template } = runner;
      const jobs = sources.flatMap(({ volume, jobs: all }) =>
        all.length > 0 ? backupJobs(template, volume) : [],
      );
      const targets = [...setUpTargets(template, cluster), ...jobs];
      if (targets.length === 0) continue;
      progress(`${name}: setting up the hosts, without the services`);
      const planned = await runner.plan(false, signal, targets);
      const needsApproval = exceedsRecovery(planned);
      if (needsApproval || options.verbose) await showPlan(planned, options);
      if (needsApproval) await confirm(`Deploy this part of ${name}?`, options, signal);
      if (planned.plan !== undefined) await applyPlan(session, runner, planned, options);
    }
    const found: Source[] = [];
    for (const source of sources)
      found.push(source.jobs.length > 0 ? await withBackup(cluster, source, options) : source);
    const chosen = found.flatMap(({ volume, backup }) =>
      backup
        ? {
            volume: volume.name,
            users: mountersOf(this.runners, volume),
            time: backup.time,
            tags: backup.tags,
          }
        : [],
    );
    for (const { volume } of chosen.filter((one) => launchers.length === 0 && pinsIn(one).size === 0))
      progress(`${volume}: its backup names no digests, so tags get their newest images`);
    await noteRestored(cluster, chosen);
    await restoreVolumes(cluster, found, launchers, signal);
  }
}
