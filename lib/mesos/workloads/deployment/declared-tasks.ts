import { Annotations, Aspects } from "cdktf";
import type { IConstruct } from "constructs";
import { ValidationError } from "../../../errors";
import type { AgentPool } from "../placement/agent-pool";
import { capacityProblems, tooLarge } from "../placement/capacity";
import type { Demand } from "../placement/demand";
import { masterLoadWarning } from "../placement/master-load";
import { listenedPorts } from "../task-properties/published-port";
import { awaitedBy, linkProblems } from "../task-properties/task-link";
import type { TaskSettings } from "../task-properties/task-rules";
import { UpdateStrategy } from "../task-properties/update-strategy";
import { unplacedWarning } from "../placement/first-fit";
import { requireGroup } from "../placement/groups";
import { VolumeUsers } from "../task-definitions/volume-users";

/** The tasks of a cluster, and the checks that can be made only when all of them are known. */
export class DeclaredTasks {
  /** The tasks and jobs that mount each volume. */
  public readonly volumeUsers = new VolumeUsers();
  private readonly tasks: { readonly path: string; readonly spec: TaskSettings }[] = [];
  private readonly jobs: {
    readonly path: string;
    readonly spec: TaskSettings;
    readonly runsOnDeploy: boolean;
  }[] = [];
  private readonly names = new Set<string>();

  constructor(
    private readonly cluster: IConstruct,
    private readonly agents: AgentPool,
    private readonly masterType?: string,
  ) {
    cluster.node.addValidation({ validate: () => this.problems() });
    Aspects.of(cluster).add({ visit: (node) => node === cluster && this.warn() });
  }

  /** @throws ValidationError when the name is taken */
  public add(scope: IConstruct, spec: TaskSettings): void {
    this.claim(scope, spec, "taskName");
    this.tasks.push({ path: scope.node.path, spec });
  }

  /** @throws ValidationError when the name is taken */
  public addJob(scope: IConstruct, spec: TaskSettings, runsOnDeploy: boolean): void {
    this.claim(scope, spec, "jobName");
    this.jobs.push({ path: scope.node.path, spec, runsOnDeploy });
  }

  private claim(scope: IConstruct, spec: TaskSettings, property: string): void {
    if (this.names.has(spec.taskName)) {
      throw new ValidationError(
        scope,
        `'${property}' must be unique on the cluster, got ${JSON.stringify(spec.taskName)} again`,
      );
    }
    requireGroup(scope, this.agents, spec.agentGroup);
    this.volumeUsers.add(spec);
    this.names.add(spec.taskName);
  }

  /** The services declared so far. */
  public get specs(): readonly TaskSettings[] {
    return this.tasks.map(({ spec }) => spec);
  }

  /** Names of the jobs declared so far. */
  public get jobNames(): readonly string[] {
    return this.jobs.map(({ spec }) => spec.taskName);
  }

  /** Names of the services and jobs that start after this one. */
  public waitingFor(taskName: string): string[] {
    return [...this.tasks, ...this.jobs].flatMap(({ spec }) =>
      awaitedBy(spec).includes(taskName) ? spec.taskName : [],
    );
  }

  private problems(): string[] {
    const linked = [...this.tasks, ...this.jobs].map(({ spec, ...rest }) => ({
      ...spec,
      ...rest,
      listens: listenedPorts(spec),
    }));
    return [
      ...linkProblems(linked),
      ...capacityProblems(this.cluster.node.path, this.agents, this.demands()),
      // A job waits for room, so it only has to fit on an empty agent.
      ...this.demands(this.jobs).flatMap((job) => tooLarge(this.agents, job)),
    ];
  }

  private warn(): void {
    const tasks = this.specs.reduce((sum, { replicas }) => sum + replicas, this.jobs.length);
    const warnings = [
      masterLoadWarning(tasks, this.masterType),
      unplacedWarning(this.agents, this.demands()),
    ];
    for (const warning of warnings)
      if (warning !== undefined) Annotations.of(this.cluster).addWarning(warning);
  }

  private demands(tasks = this.tasks): Demand[] {
    return tasks.map(({ path, spec }) => ({
      ...spec,
      path,
      replicas: spec.replicas,
      startsFirst: spec.updateStrategy === UpdateStrategy.START_FIRST,
      agent: spec.volumes[0]?.volume._place.host,
    }));
  }
}
