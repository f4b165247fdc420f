import {
  dependable,
  type ITerraformDependable,
  Lazy,
  type LocalExecProvisioner,
  TerraformStack,
  Token,
} from "cdktf";
import { Construct, type IConstruct } from "constructs";
import { parsed } from "../contracts/attempt";
import { textOrEmpty } from "../contracts/text-file";
import type { OfRelease, OnMasters } from "../contracts/deploy-provisioners";
import { asWord } from "../contracts/manifest-format";
import type { Owner } from "../contracts/owner";
import type { ImageBuild } from "../contracts/image-build";
import type { TerraformData } from "../private/terraform-data";
import { withMetadata } from "../private/with-metadata";
import type { AgentMember } from "../task/placement/agent-pool";
import type { MesosHost } from "../ssh/mesos-host";
import {
  atDestroy,
  type ClusterBasics,
  onDestroy,
  type OnDestroyProps,
  stored,
  storedAccess,
} from "../ssh/on-destroy";
import { localProvisioner } from "../ssh/provisioner";
import { type TaskElsewhere } from "../contracts/resource-metadata";

/** Properties for `Teardown`. */
export interface TeardownProps extends ClusterBasics {
  /** Masters, in the order they are tried. */
  readonly hosts: readonly MesosHost[];
  /** Directory of the launcher on the masters. */
  readonly launcherRoot: string;
  /** Resources that must still exist when the masters stop services. */
  readonly reach: ITerraformDependable[];
  /** Agents whose tasks are moved before the agent is removed. */
  readonly agents: readonly AgentMember[];
  /** Whether the cleanup of links follows all tasks. It can stop a renamed service. */
  readonly hasLinkCleanup: () => boolean;
  /** The input by which a removal is signed. */
  readonly release: () => OfRelease;
  /** Whether this program creates the cluster, in any of its stacks. */
  readonly isOfCreator: boolean;
}

/**
 * Stops services that are removed from the code or destroyed. One resource does this for all services, and exists even
 * if there are none.
 *
 * A destroy-time provisioner runs only while its block is in the configuration. So the block always stays, and a
 * removed service only loses its key in `for_each`: its provisioner then runs with the input that was stored last. A
 * changed host or key path updates the input in place and runs nothing.
 *
 * Several stacks may share a cluster, so the masters note which one owns each task: see `machines/launcher/commands/owners.ts`.
 *
 * @see https://developer.hashicorp.com/terraform/language/resources/provisioners/syntax#destroy-time-provisioners
 */
export class Teardown extends Construct {
  /** Resource that stops a service when its key is removed. */
  public readonly services: TerraformData;
  /** Names of the services to stop. */
  public readonly names: string[] = [];
  /** Those of them that are jobs. */
  public readonly jobs = new Set<string>();
  private readonly reach: readonly ITerraformDependable[];
  private readonly project = asWord(
    parsed<{ projectId?: string }>(textOrEmpty("cdktf.json"))?.projectId || "-",
  );
  private readonly stack = asWord(TerraformStack.of(this).node.id);
  private readonly masters: OnMasters;
  private launcher?: TerraformData;

  constructor(
    scope: Construct,
    id: string,
    private readonly props: TeardownProps,
  ) {
    super(scope, id);
    this.masters = { access: storedAccess(this, props.ssh), root: stored("root") };
    this.reach = props.reach;
    if (props.agents.length > 0) this.reach = [...props.reach, this.moveTasks(props.agents)];
    const { stack, names, jobs } = this;
    const elsewhere = registerTasks(this, { cluster: clusterKey(props), stack, names, jobs });
    const owner = { ...this.owner, id: '${try(self.output.owner, "")}' };
    const removal = () => ({
      ...this.masters,
      ...props.release(),
      name: stored("service"),
      owner,
      elsewhere: elsewhere(),
      declared: props.hasLinkCleanup() ? names.filter((name) => !jobs.has(name)) : undefined,
    });
    this.services = this.create("Services", localProvisioner(this, "remove-task", removal), {
      own: { service: "${each.key}" },
    });
    if (!props.forget)
      withMetadata(this.services, () => ({ removes: { kind: "tasks", stack, elsewhere: elsewhere() } }));
    this.services.addOverride(
      "for_each",
      Lazy.anyValue({ produce: () => Object.fromEntries(this.names.map((name) => [name, name])) }),
    );
  }

  /** Registers a service or a job, which is stopped when it is removed from the code or everything is destroyed. */
  public add(name: string, isJob = false): void {
    this.names.push(name);
    if (isJob) this.jobs.add(name);
  }

  /** Lets a deploy remove a service only if these images can be built. */
  public requireBuilds(builds: () => ImageBuild[]): void {
    const input = () => ({ ...this.masters, service: stored("service"), builds: builds() });
    const provisioner = atDestroy(localProvisioner(this, "try-builds", input));
    this.services.provisioners &&= [provisioner, ...this.services.provisioners];
  }

  /** The stack as the masters know it, once it has a launcher. A renamed stack keeps the id of that resource, which no other stack has. */
  public get owner(): Owner {
    const [{ stack, project }, id] = [this, this.launcher?.getStringAttribute("id") ?? ""];
    return { id, stack, project, ...(!this.props.isOfCreator && { isImporter: true }) };
  }

  /** Creates the resource that removes the launcher's files after all services are stopped, unless other stacks use them. */
  public addLauncher(): TerraformData {
    const removal = () => ({
      ...this.masters,
      owner: { ...this.owner, id: "${self.id}" },
      declared: this.names,
    });
    const launcher = this.create("Launcher", localProvisioner(this, "uninstall-launcher", removal), {
      own: { service: "" },
    });
    this.launcher = launcher;
    if (!this.props.forget) withMetadata(launcher, () => ({ removes: { kind: "launcher" } }));
    this.services.addOverride("input.owner", launcher.getStringAttribute("id"));
    this.services.dependsOn = [...(this.services.dependsOn ?? []), dependable(launcher)];
    return launcher;
  }

  /**
   * Creates the resource that moves the tasks of an agent before its machine is removed or replaced.
   *
   * The machine is removed even if its tasks cannot be moved. Nothing is moved once the launcher is gone, as when
   * everything is destroyed in order.
   */
  private moveTasks(agents: readonly AgentMember[]): TerraformData {
    const drain = this.create(
      "Agents",
      localProvisioner(this, "drain-agent", { ...this.masters, address: stored("address") }),
      { own: { address: "${each.value.address}" }, triggersReplace: { instance: "${each.value.instance}" } },
    );
    const members = () =>
      agents.map(({ key, instanceId: instance, address }) => [key, { instance, address }] as const);
    drain.addOverride("for_each", Lazy.anyValue({ produce: () => Object.fromEntries(members()) }));
    return drain;
  }

  private create(
    id: string,
    provisioner: LocalExecProvisioner,
    more: Pick<OnDestroyProps, "own" | "triggersReplace">,
  ): TerraformData {
    const { hosts, ssh, launcherRoot: root, forget } = this.props;
    return onDestroy(this, id, {
      hosts,
      ssh,
      root,
      forget,
      ...more,
      destroyProvisioners: [provisioner],
      dependsOn: this.reach,
    });
  }
}

/** Clusters elsewhere may have the same name, and behind another bastion even the same addresses. A token refers to one machine. */
function clusterKey({ clusterName, hosts: [first], ssh }: TeardownProps): string {
  return [clusterName, first?.host, Token.isUnresolved(first?.host) ? "" : ssh.bastionHost].join(" ");
}

/** The tasks that one stack declares on a cluster. */
interface StackTasks {
  /** The same text in all stacks that use this cluster. */
  readonly cluster: string;
  readonly stack: string;
  readonly names: readonly string[];
  readonly jobs: ReadonlySet<string>;
}

const inApp = new WeakMap<IConstruct, StackTasks[]>();

/**
 * Registers the tasks of a stack, which may still grow.
 *
 * @returns a function that lists the tasks that only other stacks of the program declare on the same cluster. If one of these leaves
 * this stack, it has moved.
 */
function registerTasks({ node: { root } }: IConstruct, own: StackTasks): () => TaskElsewhere[] {
  inApp.set(root, [...(inApp.get(root) ?? []), own]);
  return () => {
    const declared = new Set(own.names);
    return (inApp.get(root) ?? [])
      .filter(({ cluster }) => cluster === own.cluster)
      .flatMap(({ stack, names, jobs }) =>
        names.filter((name) => !declared.has(name)).map((name) => ({ name, isJob: jobs.has(name), stack })),
      );
  };
}
