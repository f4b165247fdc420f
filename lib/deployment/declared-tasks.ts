import { TerraformResource } from "cdktf";
import type { IConstruct } from "constructs";
import { PropertyError } from "../errors";
import type { AgentPool } from "../task/placement/agent-pool";
import { capacityProblems, growthWarning, tooLarge } from "../task/placement/capacity";
import type { Demand } from "../task/placement/demand";
import { masterLoadWarning } from "../task/placement/master-load";
import { listenedPorts } from "../task/properties/published-port";
import { awaitedBy, linkProblems } from "../task/properties/task-link";
import type { TaskSettings } from "../task/properties/task-rules";
import { UpdateStrategy } from "../task/properties/update-strategy";
import { unplacedWarning } from "../task/placement/first-fit";
import { requireGroup } from "../task/placement/groups";
import { type Sharers } from "../contracts/definition-format";
import { warnAtSynth } from "../private/synth-output";

interface Declared {
  readonly path: string;
  readonly spec: TaskSettings;
  /** Only a job has this. */
  readonly runsOnDeploy?: boolean;
}

/** The tasks of a cluster, and the checks that can be made only when all of them are known. */
export class DeclaredTasks {
  /** The tasks and jobs that mount each volume. */
  public readonly volumeUsers = new VolumeUsers();
  private readonly tasks: Declared[] = [];
  private readonly jobs: Declared[] = [];
  private readonly names = new Set<string>();

  constructor(
    private readonly cluster: IConstruct,
    private readonly agents: AgentPool,
    private readonly masterType?: string,
  ) {
    cluster.node.addValidation({ validate: () => this.problems() });
    warnAtSynth(cluster, () => this.warnings());
  }

  /** @throws ValidationError when the name is taken */
  public add(scope: IConstruct, spec: TaskSettings, runsOnDeploy?: boolean): void {
    const [list, property] = runsOnDeploy === undefined ? [this.tasks, "taskName"] : [this.jobs, "jobName"];
    if (this.names.has(spec.taskName)) {
      throw new PropertyError(
        scope,
        property,
        `must be unique on the cluster, got ${JSON.stringify(spec.taskName)} again`,
      );
    }
    requireGroup(scope, this.agents, spec.agentGroup);
    this.volumeUsers.add(spec);
    this.names.add(spec.taskName);
    list.push({ path: scope.node.path, spec, runsOnDeploy });
  }

  /** The services declared so far. */
  public get specs(): readonly TaskSettings[] {
    return this.tasks.map(({ spec }) => spec);
  }

  /** The construct path of a declared service. */
  public pathOf(taskName: string): string {
    return (this.tasks.find(({ spec }) => spec.taskName === taskName) as Declared).path;
  }

  /** Whether any service or job has the property `dependsOn`. */
  public get hasDependsOn(): boolean {
    return [...this.tasks, ...this.jobs].some(({ spec }) => spec.dependsOn?.length);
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
      // A job waits for capacity, so it only has to fit on an empty agent.
      ...this.demands(this.jobs).flatMap((job) => tooLarge(this.agents, job)),
    ];
  }

  private warnings(): (string | undefined)[] {
    const tasks = this.specs.reduce((sum, { replicas }) => sum + replicas, this.jobs.length);
    const demands = this.demands();
    const growth = growthWarning(this.agents, demands);
    return [
      masterLoadWarning(tasks, this.masterType),
      unplacedWarning(this.agents, demands),
      growth && !this.mayHaveScalingPolicy ? growth : undefined,
    ];
  }

  /** That of an imported cluster may be in another project. */
  private get mayHaveScalingPolicy(): boolean {
    const isPolicy = (one: IConstruct) =>
      TerraformResource.isTerraformResource(one) &&
      /^aws_autoscaling_(?:policy|schedule)$/.test(one.terraformResourceType);
    return this.agents.members === undefined || this.cluster.node.root.node.findAll().some(isPolicy);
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

/** The tasks and jobs of one stack that mount each volume. Only these may use it at the same time. */
class VolumeUsers {
  /** By the resource of each volume, which a program may know as several objects. */
  private readonly names = new Map<string, Set<string>>();

  /** Registers the mounts of a task. */
  public add({ taskName, volumes }: TaskSettings): void {
    for (const { resource } of volumes.map(({ volume }) => volume._place))
      this.names.set(resource, (this.names.get(resource) ?? new Set()).add(taskName));
  }

  /** The others that mount the volumes of a task, in an order that does not depend on the code; undefined if there are none. */
  public sharersOf(taskName: string): Sharers | undefined {
    const shared = [...this.names]
      .filter(([, names]) => names.has(taskName) && names.size > 1)
      .map(([resource, names]) => [resource, [...names].filter((one) => one !== taskName).sort()]);
    return shared.length === 0 ? undefined : (Object.fromEntries(shared.sort()) as Sharers);
  }
}
