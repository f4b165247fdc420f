/** Deploys in several phases, between which a command works on the machines. */
import { deployedProject, owningMachines, synthesizedProject } from "../../client/cluster/chosen-cluster";
import { clusterOf, type DeployedCluster } from "../../client/cluster/deployed-cluster";
import { withKeyAgents } from "../../client/cluster/ssh/key-agent";
import { clusterSummaries } from "../../client/stacks/template";
import { COMMAND, print } from "../../client/terminal/print";
import { outputsOf, type StateResource } from "../../client/terraform/plan";
import { applyPlan, type ApplyOptions, confirm, showPlan } from "./apply";
import { plannedCluster } from "./deployed-clusters";
import { refuseLostData } from "./data-guard";
import { plannedCommits } from "./planned-commits";
import { inSession, type Session } from "./session";
import type { PlannedStack, StackRunner } from "../../client/terraform/stack-runner";

/**
 * Does the work of a command on the cluster that the command line chooses. The project must be synthesized.
 *
 * @param mayImport whether the command also works in a stack that does not create the cluster
 */
export async function deployInPhases(
  command: string,
  options: ApplyOptions,
  work: (deployer: PhasedDeployer) => Promise<void>,
  mayImport = false,
): Promise<void> {
  const project = mayImport ? synthesizedProject(options) : owningMachines(synthesizedProject(options));
  const cluster = await project.cluster();
  await inSession(
    [],
    options,
    `stopped; to continue, run npx ${COMMAND} ${command} again`,
    async (session) => {
      const runners = session.all.map(session.runnerOf);
      const summaries = ({ template }: StackRunner) =>
        clusterSummaries(template).filter(([, { name }]) => name === cluster.name);
      const home = runners.find(({ name }) => name === project.stack);
      const [own, ...namesakes] = home
        ? summaries(home).filter(([, one]) => mayImport || !one.isImported)
        : [];
      if (home === undefined || own === undefined || namesakes.length > 0)
        throw new Error(
          `the stack ${project.stack} must create exactly one cluster of this name; name another with --stack`,
        );
      const users = runners.filter(
        (one) => one !== home && summaries(one).some(([, { isImported }]) => isImported),
      );
      for (const runner of [home, ...users]) await runner.prepare(session.stop.signal);
      await work(new PhasedDeployer(session, options, home, users, cluster, own[0]));
    },
  );
}

/** The stack of a deployed cluster, and the others that have tasks on it. */
export class PhasedDeployer {
  constructor(
    private readonly session: Session,
    private readonly options: ApplyOptions,
    public readonly home: StackRunner,
    private readonly users: readonly StackRunner[],
    /** As it was deployed when the command began. */
    public readonly cluster: DeployedCluster,
    /** Path of its construct. */
    public readonly path: string,
  ) {}

  /** Aborts at Ctrl-C. */
  public get signal(): AbortSignal {
    return this.session.stop.signal;
  }

  /** A deployer for each of the other stacks, with that stack as its `home`. */
  public get others(): PhasedDeployer[] {
    return this.users.map(
      (user) => new PhasedDeployer(this.session, this.options, user, [], this.cluster, this.path),
    );
  }

  /** The resources in the state of the cluster's stack. */
  public state(): Promise<StateResource[]> {
    return this.home.state();
  }

  /** Plans the cluster's stack, or only some targets. Only the last plan can be applied. */
  public plan(targets: readonly string[] = [], replaced: readonly string[] = []): Promise<PlannedStack> {
    this.signal.throwIfAborted();
    return this.home.plan(false, this.signal, targets, replaced);
  }

  /**
   * Prints a plan and some more lines, and asks.
   *
   * @throws Error if a guard of `deploy` refuses the plan, or the user does not answer yes
   */
  public async approve(planned: PlannedStack, lines: readonly string[], question: string): Promise<void> {
    const { refusal } = (await plannedCommits(planned, [])) ?? {};
    if (refusal !== undefined) throw new Error(refusal);
    await showPlan({ ...planned, warnings: await refuseLostData(planned) }, this.options);
    if (lines.length > 0) ["", ...lines].forEach(print);
    if (planned.plan !== undefined) await confirm(question, this.options, this.signal);
  }

  /** Applies the last plan of a stack, and shows the progress. */
  public async apply(planned: PlannedStack, runner = this.home): Promise<void> {
    this.signal.throwIfAborted();
    if (planned.plan !== undefined) await applyPlan(this.session, runner, planned, this.options);
  }

  /** Deploys the cluster's stack and the others, each after a question. */
  public deployAll(): Promise<void> {
    return this.deploy([this.home, ...this.users]);
  }

  /** The same for only the others. */
  public deployOthers(): Promise<void> {
    return this.deploy(this.users);
  }

  /** The cluster as the phases so far have deployed it. */
  public clusterNow(): Promise<DeployedCluster> {
    return deployedProject().cluster();
  }

  /** The cluster as it is after a plan of its whole stack, without the machines that have no address yet. */
  public clusterAfter({ plan, folder }: PlannedStack): Promise<DeployedCluster> {
    const output = plannedCluster(plan, this.cluster.name);
    if (output === undefined) throw new Error(`the plan has no output for the cluster ${this.cluster.name}`);
    const outputs = Object.entries(outputsOf(plan, "after")).filter(([name]) =>
      /^mesos_(cluster|volumes)_/.test(name),
    );
    const { privateKeyFile } = this.cluster;
    return withKeyAgents({ ...clusterOf(output, folder, Object.fromEntries(outputs)), privateKeyFile });
  }

  private async deploy(runners: readonly StackRunner[]): Promise<void> {
    for (const runner of runners) {
      const planned = await runner.plan(false, this.signal);
      await this.approve(planned, [], `Deploy ${runner.name}?`);
      await this.apply(planned, runner);
    }
  }
}
