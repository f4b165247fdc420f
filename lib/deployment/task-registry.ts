import { TerraformStack } from "cdktf";
import { Construct } from "constructs";
import type { Owner } from "../contracts/owner";
import type { ClusterSummary } from "../contracts/summary-format";
import { noteCreatedCluster } from "../private/environments";
import { provideNullProvider } from "../private/null-provider";
import { AgentCheck } from "./agent-check";
import { Amendments } from "../task/definition/amendments";
import { type AgentPool, fixedCount } from "../task/placement/agent-pool";
import { ClusterOutput } from "./cluster-output";
import { clusterSummary } from "./cluster-summary";
import { DeclaredTasks } from "./declared-tasks";
import { removeStaleSecrets } from "../task/images/build-files";
import { FolderImages } from "./folder-images";
import { ImageFolder } from "../task/images/task-image";
import { Preparations, StartOrder } from "./preparations";
import { Exposure } from "../access/exposure/exposure";
import { recordExposure } from "../access/exposure/exposure-record";
import { DeclaredRoutes } from "./declared-routes";
import type { Entrance, Routers } from "../access/routes/routers";
import type { ResolvedSshAccess } from "../ssh/ssh-access";
import { type MesosHost } from "../ssh/mesos-host";
import { FollowedTasks } from "../task/definition/followed-tasks";
import type { TaskSettings } from "../task/properties/task-rules";
import { Protection } from "../task/properties/protection-options";
import type { SharedCluster } from "./shared-cluster";
import { guardSimulatedCopy } from "./simulated-copy";
import { TaskPolicies } from "./task-policies";
import { LauncherFiles } from "./launcher-files";
import { type TaskRegistryProps, validateLauncherOptions } from "./task-registry-props";
import { Release } from "./release";
import { Teardown } from "./teardown";
import type { ClusterRegistry, IMesosCluster } from "../task/i-mesos-cluster";
import { RawBlock } from "../private/raw-block";
import { followRenamedProject } from "../private/recorded-backend";
import { atSynth } from "../private/synth-output";
import { originsOf, UrlsOutput } from "./urls";

/** The tasks of one stack on one cluster, and the installation of the launcher that runs them. `task-registration.ts` adds a task. */
export class TaskRegistry extends Construct implements ClusterRegistry {
  /** The registry of a cluster. `IMesosCluster` cannot name this class, whose tasks refer to their cluster. */
  public static of(cluster: IMesosCluster): TaskRegistry {
    return cluster._registry as TaskRegistry;
  }

  public readonly ssh: ResolvedSshAccess;
  public readonly hosts: MesosHost[];
  /** Directory of the launcher's own files on the masters. */
  public readonly root: string;
  public readonly repair: string;
  /** Whether this library has not set up the cluster, so that its agents have none of our programs. */
  public readonly isPlainMesos: boolean;
  /** Whether that follows only from `Protection.OFF`. */
  public readonly isPlainByDefault: boolean;
  /** Protection of tasks that set none. */
  public readonly protection: Protection;
  /** The `fixedAddress` of tasks that set none. */
  public readonly fixedAddresses: boolean;
  /** The agents, which run the tasks. */
  public readonly agents: AgentPool;
  /** ARN of the masters' IAM role, if known. */
  public readonly masterRoleArn?: string;
  /** Order in which the tasks start. */
  public readonly startOrder = new StartOrder();
  /** The versions of tasks, for those that restart with them. */
  public readonly followed = new FollowedTasks();
  /** Names the agents that lack the format. */
  public readonly agentCheck: AgentCheck = new AgentCheck(this);
  /** The connections that tasks may open. */
  public readonly policies: TaskPolicies = new TaskPolicies(this);
  /** Additions to definitions that restart no task. */
  public readonly amendments = new Amendments(() => this.tasks, this.policies);
  /** Ports at which every agent serves the same, except those whose number AWS changes: no client knows their addresses. */
  public readonly servedPorts = new Set<number>();
  /** The output for the command `cdktf-mesos`. */
  public readonly output: ClusterOutput;
  /** The images from folders, once a task has one. */
  public folderImages?: FolderImages;
  /** The services and jobs declared so far. */
  public readonly tasks: DeclaredTasks;
  /** Their routes and published ports. */
  public readonly routes: DeclaredRoutes;
  /** The ways from outside to their ports. */
  public readonly exposure: Exposure;
  /** Stops them when they leave the program. */
  public readonly teardown: Teardown;
  /** Records their deploys, and refuses older commits. */
  public readonly release: Release = new Release(this, () => this.props.options.forget ?? false);
  /** The launcher's files on the masters. */
  public readonly files: LauncherFiles;
  /** The builds for which the tasks of each application wait. */
  public readonly builds = new Map<string | undefined, Preparations>();

  constructor(
    scope: Construct,
    id: string,
    private readonly props: TaskRegistryProps,
  ) {
    super(scope, id);
    guardSimulatedCopy(this);
    if (props.machines !== undefined) noteCreatedCluster(scope, props.clusterName);
    const { options, isPlainMesos = false } = props;
    const { directory = "/opt/cdktf-mesos", repair = "", forget = false } = options;
    validateLauncherOptions(this, options);
    this.isPlainMesos = isPlainMesos;
    this.isPlainByDefault = props.isPlainByDefault ?? false;
    this.protection = options.protection ?? (isPlainMesos ? Protection.OFF : Protection.ENFORCE);
    this.fixedAddresses = options.fixedAddresses ?? !isPlainMesos;
    this.ssh = props.ssh;
    this.hosts = props.hosts;
    this.root = `${directory}/launcher`;
    this.repair = repair;
    this.agents = props.agents;
    this.masterRoleArn = props.masterRoleArn;
    this.tasks = new DeclaredTasks(scope, props.agents, props.masterType);
    this.routes = new DeclaredRoutes(scope, props.routers);
    this.exposure = new Exposure(scope, this.tasks, this.routes.routes, props);
    this.teardown = new Teardown(this, "Teardown", {
      ...props,
      launcherRoot: this.root,
      agents: props.agents.members ?? [],
      hasLinkCleanup: () => this.policies.hasLinkCleanup,
      release: () => this.release.inputFor(),
      isOfCreator: registriesIn(this.node.root).some((one) => one.creates(props.clusterName)),
      forget,
    });
    this.files = new LauncherFiles(this, props);
    recordExposure(this, this.exposure);
    // A comment: Terraform ignores it, and `cdktf-mesos-tools draw` and `reach` read it.
    new RawBlock(this, "Summary", () => ({ "//": { mesos: { [scope.node.path]: this.summary() } } }));
    const { hosts: masters, machines } = props;
    const shared = machines && this.shared;
    const output = { ...props, cluster: scope, masters, agents: [], shared, ...machines };
    this.output = new ClusterOutput(this, "Output", output);
    UrlsOutput.of(this).add(() => originsOf(this.specs, () => this.entrance()));
    provideNullProvider(this);
    atSynth(this, () => followRenamedProject(this));
    removeStaleSecrets(this);
  }

  private creates(clusterName: string): boolean {
    return this.props.machines !== undefined && this.props.clusterName === clusterName;
  }

  private summary(): ClusterSummary {
    const { clusterName, hosts, agents, hasOwnHosts } = this.props;
    return {
      ...clusterSummary(clusterName, hosts.length, agents, this.tasks.specs),
      ways: this.exposure.ways,
      sharedWays: this.exposure.sharedWays,
      hasOwnHosts,
    };
  }

  /**
   * The name by which Mesos gets the image of a task. An image from a folder is registered.
   *
   * @throws ValidationError if that folder cannot be built
   */
  public imageName(task: Construct, image: string): string {
    const folder = ImageFolder.of(image);
    if (folder === undefined) return image;
    this.folderImages ??= this.createImages();
    return this.folderImages.add(task, folder);
  }

  private createImages(): FolderImages {
    const images = new FolderImages(this, "Images");
    this.teardown.requireBuilds(() => images.builds);
    return images;
  }

  /** The stack, as the masters know it. */
  public get owner(): Owner {
    this.files.upload();
    return this.teardown.owner;
  }

  /** The registries through which other stacks of the program use the same cluster: it has the same name and masters there. */
  public get inOtherStacks(): TaskRegistry[] {
    const place = ({ clusterName, hosts, ssh }: TaskRegistry) =>
      JSON.stringify([clusterName, hosts.map(({ host }) => host), ssh.bastionHost]);
    return this.node.root.node
      .findAll()
      .filter((one) => one instanceof TaskRegistry)
      .filter((one) => TerraformStack.of(one) !== TerraformStack.of(this) && place(one) === place(this));
  }

  /** The values with which another stack runs tasks on the cluster. */
  public get shared(): SharedCluster {
    const { routers, entrance } = this.props;
    const own = (stack: TerraformStack) => routers?.entranceFrom(stack, () => this.output.urlIn(stack)) ?? {};
    return { ...this.props, entrance: entrance ?? own, routeAccess: () => this.exposure.shared };
  }

  /** The way to the routes, with values for this stack. Call it at synth. */
  public entrance(): Entrance {
    return this.shared.entrance?.(TerraformStack.of(this)) ?? {};
  }

  /** Name of the cluster. */
  public get clusterName(): string {
    return this.props.clusterName;
  }

  /** Number of agents, with those of groups, if it is known. Those that AWS scales do not count. */
  public get agentCount(): number | undefined {
    return this.agents.members?.length ?? fixedCount(this.agents);
  }

  /** Whether masters are known to be agents too. */
  public get mastersRunTasks(): boolean {
    return this.agents.hasMasters ?? this.agents.masters !== undefined;
  }

  /** The served ports that no task of a group of agents takes. */
  public portsReservedIn(agentGroup: string): number[] {
    const own = this.tasks.specs.filter((spec) => spec.agentGroup === agentGroup);
    const taken = own.flatMap(({ hostPorts }) => hostPorts);
    return [...this.servedPorts].filter((port) => !taken.includes(port));
  }

  /** Gives this stack's outbound rules, if the agents' security group is known. */
  public get outbound(): TaskRegistryProps["outbound"] {
    return this.props.outbound;
  }

  /** The routers, unless the cluster is imported. */
  public get routers(): Routers | undefined {
    return this.props.routers;
  }

  /** Whether the cluster is known to have no routers. Of an imported one, only its masters know. */
  public get lacksRouter(): boolean {
    return this.props.routers !== undefined && this.props.routers.options === undefined;
  }

  /** The services declared so far. */
  public get specs(): readonly TaskSettings[] {
    return this.tasks.specs;
  }

  /** The ARNs of the IAM roles of all agents, or of those of a group; none if they have no roles. */
  public agentRoleArns(agentGroup?: string): readonly string[] {
    return this.props.agentRoleArns?.(agentGroup) ?? [];
  }
}

/** The task registries in a construct, such as a stack or the program. */
export function registriesIn({ node }: Construct): TaskRegistry[] {
  return node.findAll().filter((one) => one instanceof TaskRegistry);
}
