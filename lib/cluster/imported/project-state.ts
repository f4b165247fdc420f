import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { TerraformElement } from "cdktf";
import type { Construct } from "constructs";
import { exists } from "../../contracts/existence";
import { ValidationError } from "../../errors";
import { fromStackFolder } from "../../private/stack-paths";
import { terraformLiteral } from "../../private/terraform-literal";
import type { Block, SynthesizedStack } from "./synthesized-project";
import { validateLiteral } from "../../private/value-checks";

const DEFAULT = "default";

/** Options of backends that hold credentials. The reader's state would keep them, so Terraform must find them in the environment. */
const CREDENTIAL =
  /(?:^|_)(?:token|password|secret|credentials|conn_str|http_auth|(?:access|secret|customer|encryption|client|private)_key(?:_pem)?)$/;

/** One output in the state of another project. */
export class ProjectState extends TerraformElement {
  private readonly names = new Map<string, string>();

  /** @param reader gives the arguments of `terraform_remote_state` */
  constructor(
    scope: Construct,
    id: string,
    private readonly reader: () => Block,
    private readonly outputName: string,
  ) {
    super(scope, id);
  }

  /** Expression for the output's value. It is `null` unless the stack is deployed. */
  public get value(): string {
    return `local.${this.friendlyUniqueId}`;
  }

  /** Makes an expression a local value, and returns the reference to it, which is short and has no quotes. */
  public local(expression: string): string {
    const name = this.names.get(expression) ?? `${this.friendlyUniqueId}_${this.names.size + 1}`;
    this.names.set(expression, name);
    return `local.${name}`;
  }

  public override toTerraform(): object {
    const name = this.friendlyUniqueId;
    const output = `data.terraform_remote_state.${name}[0].outputs["${this.outputName}"]`;
    const parts = [...this.names].map(([expression, part]) => [part, `\${${expression}}`]);
    return {
      data: { terraform_remote_state: { [name]: { count: 1, ...this.reader() } } },
      // It has no secret, and Terraform would hide the output of every script that gets a sensitive value.
      locals: { [name]: `\${try(nonsensitive(sensitive(${output})), null)}`, ...Object.fromEntries(parts) },
    };
  }
}

/**
 * Arguments of `terraform_remote_state` for the state of a stack.
 *
 * @param scope a construct of the stack that reads it
 */
export function stateReader(
  scope: Construct,
  { folder, template }: Pick<SynthesizedStack, "folder" | "template">,
  workspace: string,
): Block {
  const { backend = {}, cloud } = template.terraform ?? {};
  if (cloud !== undefined) {
    const { hostname, organization, workspaces } = cloud;
    const name = (workspaces as Block | undefined)?.name ?? workspace;
    return { backend: "remote", config: { hostname, organization, workspaces: { name } } };
  }
  // an override may have set cdktf's default to null
  const [type = "local", config] = Object.entries(backend).find(([, one]) => one !== null) ?? [];
  if (type !== "local") return { backend: type, workspace, config: withoutCredentials(config) };
  const { path = "terraform.tfstate", workspace_dir: others = "terraform.tfstate.d" } = config ?? {};
  const file = workspace === DEFAULT ? String(path) : join(String(others), workspace, "terraform.tfstate");
  return fileReader(fromStackFolder(scope, resolve(folder, file)));
}

/** The same for a state file, which need not exist. */
export function fileReader(file: string): Block {
  return {
    count: `\${fileexists(${terraformLiteral(JSON.stringify(file))}) ? 1 : 0}`,
    backend: "local",
    config: { path: terraformLiteral(file) },
  };
}

function withoutCredentials(config: unknown): unknown {
  return JSON.parse(JSON.stringify(config), (key, value: unknown) =>
    CREDENTIAL.test(key) ? undefined : value,
  );
}

/**
 * The Terraform workspace with the cluster. It never follows the one that is selected there, because the tasks would move with it.
 *
 * @throws ValidationError if the name is not valid, or there is none although the stack uses workspaces
 */
export function workspaceOf(scope: Construct, stack: SynthesizedStack, given?: string): string {
  const rule = "at most 90 letters, digits, dots, hyphens and underscores";
  validateLiteral(scope, "workspace", given, /^\w[\w.-]{0,89}$/, rule);
  if (given !== undefined) return given;
  const file = join(stack.folder, ".terraform", "environment");
  const selected = exists(file) ? readFileSync(file, "utf8").trim() : DEFAULT;
  const only = (stack.template.terraform?.cloud?.workspaces as Block | undefined)?.name;
  if (selected === DEFAULT || selected === only) return selected;
  throw new ValidationError(
    scope,
    `'workspace' must be set, because the stack ${stack.name} uses Terraform workspaces, got none; ` +
      `${JSON.stringify(selected)} is selected there`,
  );
}
