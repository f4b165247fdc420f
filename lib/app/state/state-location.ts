import { isAbsolute, join, relative } from "node:path";
import {
  Annotations,
  DataTerraformRemoteStateLocal,
  DataTerraformRemoteStateS3,
  LocalBackend,
  S3Backend,
  type TerraformElement,
  type TerraformRemoteState,
  type TerraformStack,
} from "cdktf";
import { exists } from "../../contracts/existence";
import { refuseErroredState } from "../../private/errored-state";
import { realPath, stackFolder } from "../../private/stack-paths";
import { terraformLiteral } from "../../private/terraform-literal";
import { mayFindCredentials, NO_CREDENTIALS } from "./aws-credentials";
import { reconcileRecordedBackend } from "../../private/recorded-backend";

import { S3_STATE, type S3State } from "../settings/s3-state";
import { hasTerraform, NO_TERRAFORM } from "./terraform-program";
import { dataFolder, selectedWorkspace, WORKSPACES } from "../../private/local-state";
import type { Environment } from "../settings/read-settings";

const DEFAULT = "default";

/** Location of the Terraform state of each stack. It never depends on the working directory. */
export class StateLocation {
  /**
   * @param directory directory of local states
   * @param context `context.state` of cdktf.json, if any
   * @param env the environment, in which Terraform runs too
   * @throws Error if the context is not valid
   */
  public static from(directory: string, context: unknown, env: Environment = {}): StateLocation {
    return new StateLocation(
      directory,
      context === undefined ? undefined : S3_STATE.read(context, "state"),
      env,
    );
  }

  /** Whether no stack has a state yet. */
  private isFirst = true;

  private constructor(
    private readonly directory: string,
    private readonly s3: S3State | undefined,
    private readonly env: Environment,
  ) {}

  /**
   * Sets the backend of a stack, so that Terraform finds the state that the stack already has.
   *
   * @throws Error if Terraform could not save a state during the last deploy
   */
  public store(stack: TerraformStack): void {
    refuseErroredState(stack);
    const folder = stackFolder(stack);
    const data = this.env.TF_DATA_DIR || undefined;
    // once, and not for each stack
    if (this.isFirst && !hasTerraform(this.env)) Annotations.of(stack).addWarning(NO_TERRAFORM);
    this.isFirst = false;
    if (this.s3 === undefined) {
      const path = this.localPath(folder, stack.node.id);
      new LocalBackend(stack, { path: terraformLiteral(path) });
      reconcileRecordedBackend(folder, { type: "local", config: { path } }, data);
      return;
    }
    const { options } = this.s3;
    const place = s3Object(this.s3, stack.node.id);
    const defaults = { encrypt: true, use_lockfile: true };
    override(new S3Backend(stack, literal(place)), { ...defaults, ...options });
    reconcileRecordedBackend(folder, { type: "s3", config: { ...place, ...defaults, ...options } }, data);
    if (!mayFindCredentials(this.env, options)) Annotations.of(stack).addWarning(NO_CREDENTIALS);
  }

  /** File of a stack's state in the workspace `default`; undefined for a state in S3. */
  private localFile(stackName: string): string | undefined {
    return this.s3 === undefined ? join(this.directory, stateName(stackName)) : undefined;
  }

  /** File of a stack's state in the workspace that is selected for it; undefined for a state in S3. */
  public selectedFile(stack: TerraformStack): string | undefined {
    const folder = stackFolder(stack);
    const workspace = selectedWorkspace(folder, this.env);
    if (this.s3 !== undefined || workspace === undefined) return this.localFile(stack.node.id);
    return join(folder, WORKSPACES, workspace, "terraform.tfstate");
  }

  /** Whether a stack may have a state: there is a file, it is in S3, or Terraform has run in the stack's folder. */
  public mayExist(stack: TerraformStack): boolean {
    const file = this.localFile(stack.node.id);
    const traces = [".terraform", WORKSPACES].map((name) => join(stackFolder(stack), name));
    return file === undefined || this.env.TF_DATA_DIR !== undefined || [file, ...traces].some(exists);
  }

  /** Terraform expression, in its own language, for the workspace in which `read` finds the state of another stack. */
  public workspaceOf(stackName: string): string {
    return this.s3 === undefined ? workspaceOfLocal(stackName) : workspaceInS3(stackName, this.env);
  }

  /** Reads the outputs of another stack; `defaults` are used for outputs that its state does not have. */
  public read(
    scope: TerraformStack,
    stackName: string,
    defaults: Record<string, unknown>,
  ): TerraformRemoteState {
    const workspace = `\${${this.workspaceOf(stackName)}}`;
    if (this.s3 === undefined) {
      const path = terraformLiteral(this.localPath(stackFolder(scope), stackName));
      const workspaceDir = `../${stackName}/${WORKSPACES}`;
      return new DataTerraformRemoteStateLocal(scope, "State", { path, workspaceDir, workspace, defaults });
    }
    const place = literal(s3Object(this.s3, stackName));
    const state = new DataTerraformRemoteStateS3(scope, "State", { ...place, defaults, workspace });
    override(state, this.s3.options, "config.");
    return state;
  }

  /** Path of a state file relative to a stack's folder, so that you can move the whole project. */
  private localPath(folder: string, stackName: string): string {
    return join(relative(folder, realPath(this.directory)), stateName(stackName));
  }
}

function stateName(stackName: string): string {
  return `terraform.${stackName}.tfstate`;
}

function s3Object({ bucket, region, prefix }: S3State, stackName: string) {
  return { bucket, region, key: `${prefix === "" ? "" : `${prefix}/`}${stackName}.tfstate` };
}

/** Sets options under Terraform's own names, because cdktf changes names that contain a digit. */
function override(element: TerraformElement, options: Record<string, unknown>, path = ""): void {
  for (const [name, value] of Object.entries(literal(options))) element.addOverride(`${path}${name}`, value);
}

/** Escapes all texts in a value, so that Terraform takes them literally. */
function literal<T>(value: T): T {
  const text = (_: string, inner: unknown) => (typeof inner === "string" ? terraformLiteral(inner) : inner);
  return JSON.parse(JSON.stringify(value), text) as T;
}

/**
 * Terraform expression, in its own language, for the workspace with the local state of another stack: the same one if the stack has
 * a state there, else `default`.
 */
function workspaceOfLocal(stackName: string): string {
  const file = `${terraformLiteral(`../${stackName}/${WORKSPACES}`)}/\${terraform.workspace}/terraform.tfstate`;
  return `fileexists("${file}") ? terraform.workspace : "${DEFAULT}"`;
}

/**
 * Terraform expression, in its own language, for the workspace with the state of another stack in S3. It is the same one, unless
 * the workspace was selected for this stack alone: then `terraform init` has run for the other one, and it is in `default`.
 */
function workspaceInS3(stackName: string, env: Environment): string {
  const data = dataFolder(env);
  const quoted = (...path: string[]) => terraformLiteral(JSON.stringify(join(...path)));
  const others = isAbsolute(data) ? data : join("../..", stackName, data);
  const selected = (folder: string) => `try(trimspace(file(${quoted(folder, "environment")})), "${DEFAULT}")`;
  const isAlone = [
    `${selected(data)} == terraform.workspace`,
    `fileexists(${quoted(others, "terraform.tfstate")})`,
    `${selected(others)} == "${DEFAULT}"`,
  ];
  return `${isAlone.join(" && ")} ? "${DEFAULT}" : terraform.workspace`;
}
