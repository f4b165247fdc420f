import { ref, TerraformStack, Token } from "cdktf";
import { terraformLiteral } from "../../../private/terraform-literal";
import type { MesosHost } from "../../ssh/mesos-host";
import type { SshAccess } from "../../ssh/ssh-access";
import { ALL_AGENTS, type SharedCluster } from "../../workloads/deployment/shared-cluster";
import type { ProjectState } from "./project-state";
import type { Block, DeclaredOutput } from "./synthesized-project";

type Path = readonly (string | number)[];

/**
 * The values of another project's cluster. Those that the synth needs come from that project's synth, and the others from its state.
 * Each of these has a fallback, so that you can destroy a stack whose cluster is gone.
 */
export class DeployedValues {
  constructor(
    private readonly declared: DeclaredOutput,
    private readonly state: ProjectState,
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
    return {
      clusterName: name,
      hosts: masters.map((_, index) => this.master(index)),
      ssh: this.ssh(),
      masterUrl: this.text("shared", "master_url") as string,
      options: shared.options,
      agents: shared.agents,
      mirror: shared.mirror,
      masterType: shared.master_type,
      masterRoleArn: this.text("shared", "master_role"),
      agentRoleArns: (group = ALL_AGENTS) => roles.get(group) ?? [],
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
      ...(this.namedHost(index) === undefined ? [] : [same("masters", index, "host")]),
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

  private master(index: number): MesosHost {
    const id = this.at(["masters", index, "instance_id"]);
    const at = (key: string) => ["masters", index, key];
    return {
      host: this.namedHost(index) ?? (this.text(...at("host")) as string),
      name: this.literal(...at("name")),
      // as in the name of the record of its host keys
      instanceId: Token.asString(this.token(`try(replace(${id}, "/", "_"), "")`)),
      port: this.literal<number>(...at("port")) ?? this.port(...at("port")),
      user: this.onThisComputer(...at("user")),
      privateKeyFile: this.onThisComputer(...at("key_file")),
    };
  }

  /** A host with a name may move, and a destroy can use only literal values to find it. */
  private namedHost(index: number): string | undefined {
    return this.declared.masters[index]?.name && this.literal("masters", index, "host");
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
