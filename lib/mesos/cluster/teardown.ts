import { dependable, type ITerraformDependable, Lazy } from "cdktf";
import { Construct } from "constructs";
import type { TerraformData } from "../../private/terraform-data";
import type { AgentMember } from "../placement/agent-pool";
import type { MesosHost } from "../ssh/mesos-host";
import { onDestroy } from "../ssh/on-destroy";
import type { ResolvedSshAccess } from "../ssh/ssh-access";

/** Properties for `Teardown`. */
export interface TeardownProps {
  /** Masters, in the order they are tried. */
  readonly hosts: readonly MesosHost[];
  readonly ssh: ResolvedSshAccess;
  /** Directory of the launcher on the masters. */
  readonly launcherRoot: string;
  /** Resources that must still exist when the masters stop services. */
  readonly reach: ITerraformDependable[];
  /** Agents whose tasks are moved before the agent is removed. */
  readonly agents: readonly AgentMember[];
  /** Whether the masters are gone for good. If so, a destroy contacts no machines. */
  readonly forget: boolean;
}

/**
 * Stops services that are removed from the code or destroyed. One resource does this for all services, and exists even
 * if there are none.
 *
 * A destroy-time provisioner runs only while its block is in the configuration. So the block always stays, and a
 * removed service only loses its key in `for_each`: its provisioner then runs with the input that was stored last. A
 * changed host or key path updates the input in place and runs nothing.
 *
 * @see https://developer.hashicorp.com/terraform/language/resources/provisioners/syntax#destroy-time-provisioners
 */
export class Teardown extends Construct {
  /** Resource that stops a service when its key is removed. */
  public readonly services: TerraformData;
  /** Names of the services to stop. */
  public readonly names: string[] = [];
  private readonly reach: readonly ITerraformDependable[];

  constructor(
    scope: Construct,
    id: string,
    private readonly props: TeardownProps,
  ) {
    super(scope, id);
    this.reach = props.reach;
    if (props.agents.length > 0) this.reach = [...props.reach, this.moveTasks(props.agents)];
    this.services = this.create("Services", 'stop-service "${self.output.service}"', {
      service: "${each.key}",
    });
    this.services.addOverride(
      "for_each",
      Lazy.anyValue({ produce: () => Object.fromEntries(this.names.map((name) => [name, name])) }),
    );
  }

  /** Registers a service, which is stopped when it is removed from the code or everything is destroyed. */
  public add(service: string): void {
    this.names.push(service);
  }

  /** Creates the resource that removes the launcher's files after all services are stopped, unless other stacks use them. */
  public addLauncher(): ITerraformDependable {
    const uninstall = Lazy.stringValue({ produce: () => ["uninstall-launcher", ...this.names].join(" ") });
    const launcher = this.create("Launcher", uninstall, { service: "" });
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
      'drain-agent "${self.output.address}" || echo "its tasks end with the machine, and start elsewhere once Mesos notices that it is gone"',
      { address: "${each.value.address}" },
      { instance: "${each.value.instance}" },
    );
    const members = () =>
      agents.map(({ key, instanceId: instance, address }) => [key, { instance, address }] as const);
    drain.addOverride("for_each", Lazy.anyValue({ produce: () => Object.fromEntries(members()) }));
    return drain;
  }

  private create(
    id: string,
    command: string,
    own: Record<string, string>,
    triggersReplace?: Record<string, string>,
  ): TerraformData {
    const { hosts, ssh, launcherRoot: root, forget } = this.props;
    return onDestroy(this, id, {
      hosts,
      ssh,
      root,
      forget,
      own,
      triggersReplace,
      command: `on-masters ${command}`,
      sharesLogins: true,
      dependsOn: this.reach,
    });
  }
}
