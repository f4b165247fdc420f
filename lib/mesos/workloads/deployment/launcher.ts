import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { Aspects, type ITerraformDependable, Lazy, TerraformStack } from "cdktf";
import { Construct } from "constructs";
import { AMENDMENTS_FILE } from "../../../contracts/amendment-format";
import type { Owner } from "../../../contracts/requests/deploys";
import type { ClusterSummary } from "../../../contracts/summary-format";
import { ValidationError } from "../../../errors";
import { dropCircularWaits } from "../../../private/circular-waits";
import { provideNullProvider } from "../../../private/null-provider";
import { followRenamedProject } from "../../../private/renamed-project";
import { scriptDirectory } from "../../../machine/script-directory";
import type { TerraformData } from "../../../private/terraform-data";
import { terraformLiteral } from "../../../private/terraform-literal";
import { withMetadata } from "../../../private/with-metadata";
import { Applications } from "./applications";
import { warnOfAwsMistakes } from "./aws-warnings";
import { AgentCheck } from "./agent-check";
import { Amendments } from "../task-definitions/amendments";
import { type AgentPool, fixedCount } from "../placement/agent-pool";
import { ClusterOutput, type ClusterOutputProps } from "./cluster-output";
import { clusterSummary, SummaryComment } from "./cluster-summary";
import { DeclaredTasks } from "./declared-tasks";
import { FolderImages } from "./folder-images";
import { formatGate, requireGate } from "./format-gate";
import { ImageFolder } from "../images/task-image";
import { launcherFolder } from "./launcher-folder";
import { nodeJsArguments } from "../../node/node-artifacts";
import type { OpenPort } from "../../../contracts/ports";
import { Preparations, waitFor } from "./preparations";
import { DeclaredRoutes } from "./declared-routes";
import type { Routers } from "../../access/routes/routers";
import { type NodeStep, onNode, uploadDirectory, UPLOADS } from "../../ssh/connection";
import type { ResolvedSshAccess } from "../../ssh/ssh-access";
import { instanceIdOf, type MesosHost } from "../../ssh/mesos-host";
import { FollowedTasks } from "../task-definitions/followed-tasks";
import { ImageRights, mayBeInEcr } from "../task-definitions/image-rights";
import { StartOrder } from "../task-definitions/start-order";
import type { CompleteTask, TaskSettings } from "../task-properties/task-rules";
import { type DefaultsVersion, validateDefaultsVersion } from "../task-properties/defaults-version";
import { validateFlag } from "../task-properties/flag-check";
import { validateProtection } from "../task-properties/protection-checks";
import { Protection } from "../task-properties/protection-options";
import type { SharedCluster } from "./shared-cluster";
import { guardSimulatedCopy } from "./simulated-copy";
import { TaskPolicies } from "./task-policies";
import { validatePlainText } from "../task-properties/text-checks";
import { Teardown } from "./teardown";
import type { ClusterLauncher, IMesosCluster } from "../i-mesos-cluster";

/** Options for launching tasks, on new clusters and existing hosts. */
export interface LauncherOptions {
  /**
   * Directory on the masters for the scripts that launch tasks, an absolute path.
   *
   * @default "/opt/cdktf-mesos"
   */
  readonly directory?: string;
  /**
   * Value to change when tasks need repair, at most 255 printable ASCII characters. A deploy with a new value checks
   * every task again and starts those that do not run as declared. It leaves the others alone. It also replaces damaged files of the launcher.
   *
   * @default ""
   */
  readonly repair?: string;
  /**
   * Has no effect.
   *
   * @default - none
   */
  readonly defaultsVersion?: DefaultsVersion;
  /**
   * Protection of the tasks and jobs of this stack that set none themselves. A change restarts no task. On a live cluster, try
   * `Protection.REPORT` first.
   *
   * @default - `ENFORCE`; with `plainMesos`, `OFF`
   */
  readonly protection?: Protection;
  /**
   * Whether the services of this stack have fixed addresses, unless they set `fixedAddress` themselves. A change restarts no task,
   * except the Prometheus of a `Monitoring`.
   *
   * @default - true; with `plainMesos`, false
   */
  readonly fixedAddresses?: boolean;
  /**
   * Whether the masters are gone for good. If so, a destroy contacts no machines.
   *
   * @default false
   */
  readonly forget?: boolean;
  /**
   * Resources, data sources and modules that a deploy completes before it creates or contacts the machines, such as the route to a NAT
   * gateway. A destroy removes them after the machines. Neither a change of this list nor of its entries replaces a machine.
   *
   * @default - none
   */
  readonly dependsOn?: ITerraformDependable[];
}

/** Properties for `Launcher`. */
export interface LauncherProps {
  readonly clusterName: string;
  readonly hosts: MesosHost[];
  readonly ssh: ResolvedSshAccess;
  /** Address by which `mesos-execute --master` finds the leading master. */
  readonly masterUrl: string;
  readonly options: LauncherOptions;
  /** Prefix for the URL from which a master may download Node. */
  readonly mirror?: string;
  /** Resources without which the masters cannot be reached: created before the launcher, and destroyed after it. */
  readonly reach: ITerraformDependable[];
  /** A resource that the stack has in every format, even without tasks. An imported cluster has none. */
  readonly oldest?: TerraformData;
  /** The agents, which run the tasks. */
  readonly agents: AgentPool;
  /** Instance type of the masters, if known. */
  readonly masterType?: string;
  /** ARN of the masters' IAM role, if known. */
  readonly masterRoleArn?: string;
  /** Gives the ARNs of the IAM roles of all agents, or of those of a group, if they have any. */
  readonly agentRoleArns?: (agentGroup?: string) => readonly string[];
  /** The routers, unless the cluster is imported. */
  readonly routers?: Routers;
  /** Set for a Mesos that this library has not set up. */
  readonly isPlainMesos?: boolean;
  /** Set for hosts with `firewall: false`. */
  readonly lacksFirewall?: boolean;
  /** Ports of the agents that are open to networks, if no security group in the stack lists them. */
  readonly openPorts?: readonly OpenPort[];
  /** Data for the output, which only a cluster that creates its machines has. */
  readonly machines?: Pick<ClusterOutputProps, "agents" | "addresses" | "outdated" | "rebootHours">;
  /** Data for the output, from the project that creates the cluster. */
  readonly borrowed?: object;
}

/** The process on each master that starts tasks with `mesos-execute`, its commands, and the resource that stops their services. */
export class Launcher extends Construct implements ClusterLauncher {
  /** The launcher of a cluster. `IMesosCluster` cannot name this class, whose tasks refer to their cluster. */
  public static of(cluster: IMesosCluster): Launcher {
    return cluster._launcher as Launcher;
  }

  public readonly ssh: ResolvedSshAccess;
  public readonly hosts: MesosHost[];
  /** Directory of the launcher's own files on the masters. */
  public readonly root: string;
  public readonly repair: string;
  /** Whether this library has not set up the cluster, so that its agents have none of our programs. */
  public readonly isPlainMesos: boolean;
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
  private readonly tasks: DeclaredTasks;
  private readonly routes: DeclaredRoutes;
  private readonly teardown: Teardown;
  private readonly builds = new Map<string | undefined, Preparations>();
  private gate?: TerraformData;
  private applications?: Applications;
  private imageRights?: ImageRights;
  private files?: NullResource[];

  constructor(
    scope: Construct,
    id: string,
    private readonly props: LauncherProps,
  ) {
    super(scope, id);
    guardSimulatedCopy(this);
    const { directory = "/opt/cdktf-mesos", repair = "", forget = false } = props.options;
    const { isPlainMesos = false } = props;
    const protection = props.options.protection ?? (isPlainMesos ? Protection.OFF : Protection.ENFORCE);
    const fixedAddresses = props.options.fixedAddresses ?? !isPlainMesos;
    validateDirectory(this, directory);
    validatePlainText(this, "repair", repair);
    validateDefaultsVersion(this, props.options.defaultsVersion);
    validateProtection(this, "protection", protection);
    validateFlag(this, "fixedAddresses", fixedAddresses);
    this.isPlainMesos = isPlainMesos;
    this.protection = protection;
    this.fixedAddresses = fixedAddresses;
    this.ssh = props.ssh;
    this.hosts = props.hosts;
    this.root = `${directory}/launcher`;
    this.repair = repair;
    this.agents = props.agents;
    this.masterRoleArn = props.masterRoleArn;
    this.tasks = new DeclaredTasks(scope, props.agents, props.masterType);
    this.routes = new DeclaredRoutes(scope, props.routers);
    this.teardown = new Teardown(this, "Teardown", {
      clusterName: props.clusterName,
      hosts: props.hosts,
      ssh: props.ssh,
      launcherRoot: this.root,
      reach: props.reach,
      agents: props.agents.members ?? [],
      hasLastStep: () => this.policies.hasLastStep,
      forget,
    });
    this.gate = props.oldest && formatGate(this, props.clusterName, props.oldest);
    new SummaryComment(this, "Summary", scope.node.path, () => this.summary());
    this.output = this.createOutput(scope);
    provideNullProvider(this);
    Aspects.of(this).add({ visit: (node) => node === this && followRenamedProject(this) });
  }

  private createOutput(cluster: Construct): ClusterOutput {
    const { clusterName, ssh, hosts: masters, machines, borrowed } = this.props;
    return new ClusterOutput(this, "Output", {
      cluster,
      clusterName,
      ssh,
      masters,
      borrowed,
      shared: machines && this.props,
      ...machines,
    });
  }

  private summary(): ClusterSummary {
    const { clusterName, hosts, agents, openPorts, routers } = this.props;
    return {
      ...clusterSummary(clusterName, hosts.length, agents, this.tasks.specs),
      routerCidrs: routers?.balancer?.proxies === undefined ? routers?.options?.cidrs : undefined,
      ...(this.props.lacksFirewall && { lacksFirewall: true }),
      open: openPorts?.map(({ port, cidrs }) => ({ port, cidrs })),
    };
  }

  /**
   * Registers a service and uploads the launcher if it is the first one.
   *
   * @returns the dependencies of the service's resource
   * @throws ValidationError when its name or a route is taken
   */
  public addService(scope: Construct, spec: TaskSettings): ITerraformDependable[] {
    this.tasks.add(scope, spec);
    warnOfAwsMistakes(scope, this, spec);
    const routers = this.routes.add(scope, spec);
    this.teardown.add(spec.taskName);
    this.folderImages?.addTask(spec.image, spec.taskName);
    this.requireGate();
    return [this.teardown.services, ...this.upload(), ...routers];
  }

  /**
   * Registers a job, in the same way.
   *
   * @throws ValidationError when its name is taken
   */
  public addJob(scope: Construct, spec: TaskSettings, runsOnDeploy: boolean): ITerraformDependable[] {
    this.tasks.addJob(scope, spec, runsOnDeploy);
    warnOfAwsMistakes(scope, this, spec);
    this.teardown.addJob(spec.taskName);
    this.folderImages?.addTask(spec.image, spec.taskName);
    this.requireGate();
    return [this.teardown.services, ...this.upload()];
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

  /**
   * Makes a resource that changes a task or its files wait for its `dependsOn`, for the check of the agents, and for all images of the task's
   * application. The tasks without an application count as one.
   */
  public prepareFor(
    { application, image, dependsOn = [] }: Pick<TaskSettings, "application" | "image" | "dependsOn">,
    resource: NullResource,
  ): void {
    const builds = this.builds.get(application) ?? new Preparations();
    this.builds.set(application, builds);
    for (const build of this.folderImages?.resourcesOf(image) ?? []) builds.add(build);
    builds.hold(resource);
    for (const dependency of dependsOn) waitFor(resource, dependency);
    this.agentCheck.hold(resource);
  }

  /**
   * Declares the aliases of a task's application on the masters, if it has one.
   *
   * @returns the dependencies of the task's resource
   */
  public declareAliases(scope: Construct, spec: TaskSettings): ITerraformDependable[] {
    if (spec.application === undefined) return [];
    this.applications ??= new Applications(this, "Applications", this, this.upload());
    return [this.applications.add(scope, spec)];
  }

  /** The stack, as the masters know it. */
  public get owner(): Owner {
    this.upload();
    return this.teardown.owner;
  }

  /** The launchers through which other stacks of the program use the same cluster: it has the same name and masters there. */
  public get inOtherStacks(): Launcher[] {
    const place = ({ clusterName, hosts, ssh }: Launcher) =>
      JSON.stringify([clusterName, hosts.map(({ host }) => host), ssh.bastionHost]);
    return this.node.root.node
      .findAll()
      .filter((one) => one instanceof Launcher)
      .filter((one) => TerraformStack.of(one) !== TerraformStack.of(this) && place(one) === place(this));
  }

  /** The values with which another stack runs tasks on the cluster. */
  public get shared(): SharedCluster {
    return this.props;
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

  /** Whether the agents have IAM roles, which can get rights. */
  public get hasAgentRoles(): boolean {
    return (this.props.agentRoleArns?.() ?? []).length > 0;
  }

  /**
   * Lets the agents that may run a task pull its image from Amazon ECR.
   *
   * @returns the dependencies of the service's resource
   */
  public allowImage({ image, agentGroup }: TaskSettings): ITerraformDependable[] {
    const roleArns = this.props.agentRoleArns?.(agentGroup) ?? [];
    if (!mayBeInEcr(image) || roleArns.length === 0) return [];
    this.imageRights ??= new ImageRights(this, "ImageRights");
    return this.imageRights.add(image, roleArns);
  }

  /** Creates a task's role, if any, before the task starts, and keeps it until the task has stopped. */
  public useRole(scope: Construct, { role, cluster }: CompleteTask, start: NullResource): void {
    if (role === undefined) return;
    role._bind(scope, cluster, [start, this.teardown.services]);
    // All tasks wait for this one resource, so it cannot wait for rights that depend on another task.
    dropCircularWaits(this.teardown.services, /^aws_iam_role/);
  }

  /** The served ports that no task of a group of agents takes. */
  public portsKeptFrom(agentGroup: string): number[] {
    const own = this.tasks.specs.filter((spec) => spec.agentGroup === agentGroup);
    const taken = own.flatMap(({ hostPorts }) => hostPorts);
    return [...this.servedPorts].filter((port) => !taken.includes(port));
  }

  /** The routers, unless the cluster is imported. */
  public get routers(): Routers | undefined {
    return this.props.routers;
  }

  /** Whether the cluster is known to have no routers. Of an imported one, only its masters know. */
  public get lacksRouter(): boolean {
    return this.props.routers !== undefined && this.props.routers.options === undefined;
  }

  /** Names of the services and jobs that start after this one. */
  public waitingFor(taskName: string): string[] {
    return this.tasks.waitingFor(taskName);
  }

  /** The services declared so far. */
  public get specs(): readonly TaskSettings[] {
    return this.tasks.specs;
  }

  /** Names of the services declared so far. */
  public get services(): readonly string[] {
    return this.tasks.specs.map(({ taskName }) => taskName);
  }

  /** Names of the services and jobs declared so far. */
  public get taskNames(): readonly string[] {
    return this.teardown.names;
  }

  /** Stops the plans of programs without a gate, because this stack has a task or a volume to lose. */
  public requireGate(): void {
    if (this.gate !== undefined) requireGate(this.gate);
  }

  /** Uploads the launcher to every master. Further calls return the same resources. */
  public upload(): NullResource[] {
    this.files ??= this.createFiles();
    return this.files;
  }

  private createFiles(): NullResource[] {
    const asset = scriptDirectory(this, "Files", launcherFolder());
    const removal = this.teardown.addLauncher();
    const gate = (this.gate ??= formatGate(this, this.clusterName, removal));
    const steps = this.installation(asset.path);
    return this.hosts.map((machine, index) => {
      const resource = new NullResource(this, `Master${index + 1}`, {
        triggers: {
          files: asset.assetHash,
          instance_id: instanceIdOf(machine),
          master_url: terraformLiteral(this.props.masterUrl),
          root: this.root,
          launchers: `${this.hosts.length}`,
          ...(this.repair !== "" && { repair: terraformLiteral(this.repair) }),
          amendments: Lazy.stringValue({ produce: () => this.amendments.hash() }),
        },
        dependsOn: [removal, gate],
        provisioners: onNode(this, this.ssh, machine, steps),
      });
      return withMetadata(resource, () => ({ amendments: this.amendments.relations() }));
    });
  }

  /** The steps that upload a folder with the launcher to a master, and install it. */
  private installation(folder: string): NodeStep[] {
    const upload = `${UPLOADS}/launcher`;
    const args = [this.root, this.hosts.length, ...nodeJsArguments(this.props.mirror)].join(" ");
    const owner = `--owner=${this.teardown.owner.id}/${this.teardown.owner.stack}`;
    const jobs = Lazy.stringValue({ produce: () => ["", ...this.teardown.jobs].join(" ") });
    return [
      uploadDirectory(folder, upload, {
        after: [`mkdir -p -m 700 ${upload}/etc`, `echo ${owner}${jobs} >${upload}/etc/owner`],
      }),
      {
        type: "file",
        content: terraformLiteral(this.props.masterUrl),
        destination: `${upload}/etc/master`,
      },
      {
        type: "file",
        content: Lazy.stringValue({ produce: () => this.amendments.text() || "\n" }),
        destination: `${upload}${AMENDMENTS_FILE}`,
      },
      {
        type: "remote-exec",
        inline: [
          // Terraform goes on if the master has lost power since the last step, and an empty program would succeed.
          `for file in bin/install-launcher launcher.js etc/amendments; do test -s ${upload}/$file || ` +
            "{ echo 'the upload is damaged; deploy again' >&2; exit 1; }; done",
          `sudo bash ${upload}/bin/install-launcher ${args}`,
        ],
      },
    ];
  }
}

function validateDirectory(scope: Construct, directory: string): void {
  if (!/^(?:\/(?!\.{1,2}(?:\/|$))[A-Za-z0-9._-]+)+$/.test(directory)) {
    throw new ValidationError(
      scope,
      `'directory' must be an absolute path of letters, digits, dots, hyphens and underscores, got ${JSON.stringify(directory)}`,
    );
  }
}
