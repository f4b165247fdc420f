import { Op, ref, TerraformStack, Token } from "cdktf";
import { terraformLiteral } from "../../private/terraform-literal";
import type { Role } from "../../contracts/ports";
import type { MesosHost } from "../../ssh/mesos-host";
import type { SshAccess } from "../../ssh/ssh-access";
import { ALL_AGENTS, type SharedCluster } from "../../deployment/shared-cluster";
import type { VolumeAgent, VolumeAgents } from "../../task/volumes/volume-agent";
import type { ProjectState } from "./project-state";
import type { Block, DeclaredOutput } from "./synthesized-project";

type Path = readonly (string | number)[];

/**
 * The values of another project's cluster. Those that the synth needs come from that project's synth, and the others from its state.
 * Each of these has a fallback, so that you can destroy a stack whose cluster is gone.
 */
export class DeployedValues {
  /** @param title names the cluster and its project in messages */
  constructor(
    private readonly declared: DeclaredOutput,
    private readonly state: ProjectState,
    private readonly title: string,
  ) {}

  /** The cluster. */
  public get cluster(): SharedCluster {
    const { name, masters, shared } = this.declared;
    const roles = new Map(
      Object.entries(shared.agent_roles).map(([group, arns]) => [
        group,
        arns.map((_, index) => this.text("shared", "agent_roles", group, index) as string),
      ]),
    );
    const entrance = { ...shared.entrance, url: this.text("shared", "entrance", "url") };
    return {
      clusterName: name,
      hosts: masters.map((_, index) => this.machine("masters", index)),
      ssh: this.ssh(),
      masterUrl: this.text("shared", "master_url") as string,
      options: shared.options,
      agents: shared.agents,
      volumeAgents: this.volumeAgents(),
      mirror: shared.mirror,
      masterType: shared.master_type,
      masterRoleArn: this.text("shared", "master_role"),
      agentGroupId: this.text("shared", "agent_group"),
      agentRoleArns: (group = ALL_AGENTS) => roles.get(group) ?? [],
      entrance: () => entrance,
      routeAccess: () => shared.route_access,
    };
  }

  /** Conditions under which the values from the synth are the deployed ones, each with their name. */
  public get agreements(): (readonly [what: string, condition: string])[] {
    const { masters } = this.declared;
    const same = (...path: Path) =>
      `try(${this.at(path)}, null) == ${terraformLiteral(JSON.stringify(this.declaredAt(path) ?? null))}`;
    const sameLength = (...path: Path) =>
      `try(length(${this.at(path)}), 0) == ${(this.declaredAt(path) as unknown[]).length}`;
    const named = masters.flatMap((_, index) => [
      same("masters", index, "name"),
      ...(this.namedHost("masters", index) === undefined ? [] : [same("masters", index, "host")]),
    ]);
    const hasBastion = this.declaredAt(["bastion"]) !== undefined;
    return [
      ["the version of cdktf-mesos", `can(${this.at(["shared"])})`],
      ["the masters", [sameLength("masters"), ...named].join(" && ")],
      ["the bastion", `can(${this.at(["bastion", "host"])}) == ${hasBastion}`],
      ["the groups of agents", sameLength("shared", "agent_roles", ALL_AGENTS)],
      ...["protection", "fixedAddresses", "directory"].map(
        (name) => [`'${name}'`, same("shared", "options", name)] as const,
      ),
    ];
  }

  /** A list in the deployed output. */
  public list(name: string): unknown {
    return this.token(`try(${this.at([name])}, [])`);
  }

  private volumeAgents(): VolumeAgents | undefined {
    const { volume_agents: agents } = this.declared.shared;
    if (agents === undefined) return undefined;
    const text = (index: number, key: string) => this.text("shared", "volume_agents", index, key);
    const all = agents.map(({ name, master }, index): VolumeAgent => {
      const deployed = text(index, "name") as string;
      const host = this.machine("agents", index);
      if (name.includes("${")) return { name: deployed, host, master };
      // Only the agents that hold this stack's volumes must be deployed.
      const errorMessage = `${this.title} is deployed with other agents than that project's last synth has, so ${name} is not found. Deploy that project.`;
      return {
        name,
        host,
        master,
        check: { condition: Token.asString(Op.eq(deployed, name)), errorMessage },
      };
    });
    const identity = this.title;
    if (agents[0]?.zone === undefined) return { identity, isOnAws: false, all };
    const onAws = agents.map(({ group, machine = "" }, index) => ({
      ...(all[index] as VolumeAgent),
      group,
      machine,
      zone: text(index, "zone") as string,
      keyArn: text(index, "keyArn"),
    }));
    return { identity, isOnAws: true, all: onAws };
  }

  private machine(role: Role, index: number): MesosHost {
    const id = this.at([role, index, "instance_id"]);
    const at = (key: string) => [role, index, key];
    return {
      host: this.namedHost(role, index) ?? (this.text(...at("host")) as string),
      name: this.literal(...at("name")),
      // as in the name of the record of its host keys
      instanceId: Token.asString(this.token(`try(replace(${id}, "/", "_"), "")`)),
      port: this.literal<number>(...at("port")) ?? this.port(...at("port")),
      user: this.onThisComputer(...at("user")),
      privateKeyFile: this.onThisComputer(...at("key_file")),
    };
  }

  /** A host with a name may move, and a destroy can use only literal values to find it. */
  private namedHost(role: Role, index: number): string | undefined {
    return this.declared[role][index]?.name && this.literal(role, index, "host");
  }

  private ssh(): SshAccess {
    return {
      privateKeyFile: this.onThisComputer("key_file") as string,
      user: this.text("ssh_user"),
      port: this.port("ssh_port"),
      bastionHost: this.text("bastion", "host"),
      bastionPort: this.port("bastion", "port"),
      bastionUser: this.text("bastion", "user"),
      bastionPrivateKeyFile: this.onThisComputer("bastion", "key_file"),
      connectTimeoutSec: this.declared.shared.connect_timeout_sec,
    };
  }

  /** Prefers the synth's value, because the last deploy may have run on another computer. */
  private onThisComputer(...path: Path): string | undefined {
    return this.literal(...path) ?? this.text(...path);
  }

  private literal<T = string>(...path: Path): T | undefined {
    const value = this.declaredAt(path);
    return String(value).includes("${") ? undefined : (value as T);
  }

  private text(...path: Path): string | undefined {
    if (this.declaredAt(path) === undefined) return undefined;
    return Token.asString(this.token(`try(${this.at(path)}, "")`));
  }

  private port(...path: Path): number | undefined {
    if (this.declaredAt(path) === undefined) return undefined;
    return Token.asNumber(this.token(`try(${this.at(path)}, 22)`));
  }

  private declaredAt(path: Path): unknown {
    return path.reduce<unknown>((value, key) => (value as Block | undefined)?.[key], this.declared);
  }

  private at(path: Path): string {
    return this.state.value + path.map((key) => (typeof key === "number" ? `[${key}]` : `.${key}`)).join("");
  }

  private token(expression: string): unknown {
    return ref(this.state.local(expression), TerraformStack.of(this.state));
  }
}
