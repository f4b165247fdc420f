import { IamRole as AwsRole } from "@cdktf/provider-aws/lib/iam-role";
import { IamRolePolicy as AwsRolePolicy } from "@cdktf/provider-aws/lib/iam-role-policy";
import { IamRolePolicyAttachment as AwsAttachment } from "@cdktf/provider-aws/lib/iam-role-policy-attachment";
import { Fn, type ITerraformDependable, type TerraformResource, TerraformStack, Token } from "cdktf";
import { Construct } from "constructs";
import { ROLE_POLICY_NAME } from "../../../contracts/role-format";
import { ValidationError } from "../../../errors";
import { followProvider } from "../../../private/aws-provider";
import { tags } from "../../../private/tags";
import { terraformLiteral } from "../../../private/terraform-literal";
import { Launcher } from "../deployment/launcher";
import { Preparations, waitFor } from "../deployment/preparations";
import type { IMesosCluster } from "../i-mesos-cluster";
import type { ITaskRole } from "../task-properties/i-task-role";
import { validateRoleArn, validateRoleProps, validateStatement } from "./iam-checks";
import { policyDocument, trustDocument } from "./policy-document";
import type { TaskRoleStatement } from "./policy-statement";
import type { TaskRoleProps } from "./task-role-props";

/**
 * An IAM role for the `role` of tasks, jobs and backups. Only the cluster's masters may assume it. AWS SDKs in those tasks find its
 * short-lived credentials by themselves.
 */
export class TaskRole extends Construct implements ITaskRole {
  /**
   * Refers to an existing role, whose trust policy must allow the masters: see `trustPolicy`. The masters get the right to assume it.
   *
   * @param roleArn its ARN, which may be a Terraform value
   */
  public static fromRoleArn(scope: Construct, id: string, roleArn: string): ITaskRole {
    return new ImportedRole(scope, id, roleArn);
  }

  /** The trust policy that lets only a cluster's masters assume a role, as JSON for the `assumeRolePolicy` of your own `IamRole`. */
  public static trustPolicy(cluster: IMesosCluster): string {
    return trustDocument(masterRoleOf(cluster, cluster));
  }

  public readonly roleArn: string;
  public readonly roleName: string;
  /**
   * The statements so far.
   *
   * @internal
   */
  public readonly _statements: TaskRoleStatement[] = [];
  /**
   * The properties as given.
   *
   * @internal
   */
  public readonly _props: TaskRoleProps;

  readonly #rights = new Preparations();
  #policy?: AwsRolePolicy;

  constructor(scope: Construct, id: string, props: TaskRoleProps) {
    super(scope, id);
    validateRoleProps(this, props);
    this._props = props;
    const { cluster, provider, roleName, description, managedPolicyArns = {}, statements = [] } = props;
    followProvider(this, cluster);
    const role = new AwsRole(this, "Resource", {
      provider,
      name: roleName,
      namePrefix: roleName === undefined ? `${cluster.clusterName}-task-` : undefined,
      path: props.path,
      description: description && terraformLiteral(description),
      assumeRolePolicy: trustDocument(masterRoleOf(this, cluster)),
      permissionsBoundary: props.permissionsBoundary,
      // Other stacks may have added rights to the role.
      forceDetachPolicies: true,
      tags: tags(cluster.clusterName, "task"),
    });
    this.roleArn = role.arn;
    this.roleName = role.name;
    this.#rights.add(role);
    if (provider !== undefined) this.#rights.add(allowMasters(this, cluster, role.arn));
    for (const [name, policyArn] of Object.entries(managedPolicyArns))
      this.#rights.add(new AwsAttachment(this, `Managed-${name}`, { provider, role: role.name, policyArn }));
    for (const statement of statements) this.addToPolicy(statement);
  }

  /** Adds a statement to the role's policy, also after tasks have got the role. */
  public addToPolicy(statement: TaskRoleStatement): void {
    validateStatement(this, statement);
    this._statements.push(statement);
    const policy = policyDocument(this, this._statements);
    this.#policy ??= new AwsRolePolicy(this, "Policy", {
      provider: this._props.provider,
      name: ROLE_POLICY_NAME,
      role: this.roleName,
      policy,
    });
    this.#policy.policy = policy;
    this.#rights.add(this.#policy);
  }

  /** @internal */
  public _bind(task: Construct, cluster: IMesosCluster, users: readonly TerraformResource[]): void {
    const own = this._props.cluster;
    // Two imports of one cluster may have different tokens for the same ARN.
    if (masterRoleOf(task, cluster) !== masterRoleOf(this, own) && cluster.clusterName !== own.clusterName) {
      throw new ValidationError(
        task,
        `'role' must be of the task's cluster "${cluster.clusterName}", got one of "${own.clusterName}"; create a TaskRole for each cluster`,
      );
    }
    // cdktf deploys the stack of the role first, because the task refers to its ARN.
    if (TerraformStack.of(task) !== TerraformStack.of(this)) return;
    for (const user of users) this.#rights.hold(user);
  }
}

/** An IAM role that is created elsewhere: the result of `TaskRole.fromRoleArn`. */
class ImportedRole extends Construct implements ITaskRole {
  public readonly roleArn: string;
  public readonly roleName: string;

  constructor(scope: Construct, id: string, roleArn: string) {
    super(scope, id);
    validateRoleArn(this, roleArn);
    this.roleArn = roleArn;
    this.roleName = Token.isUnresolved(roleArn) ? Fn.basename(roleArn) : roleArn.replace(/.*\//, "");
  }

  /** @internal */
  public _bind(task: Construct, cluster: IMesosCluster, users: readonly TerraformResource[]): void {
    const rights = allowMasters(task, cluster, this.roleArn);
    for (const user of users) waitFor(user, rights);
  }
}

/**
 * ARN of the IAM role of a cluster's masters.
 *
 * @throws ValidationError if they have none
 */
function masterRoleOf(scope: Construct, cluster: IMesosCluster): string {
  const { masterRoleArn } = Launcher.of(cluster);
  if (masterRoleArn !== undefined) return masterRoleArn;
  throw new ValidationError(
    scope,
    `'cluster' must have masters with an IAM role to give tasks a role, got ${JSON.stringify(cluster.clusterName)}; ` +
      "on hosts of your own, put an access key into 'secrets' instead, and give MesosCluster.fromAttributes its 'masterRoleArn'",
  );
}

/**
 * Lets the masters assume a role. They need this unless the role is in their account and its trust policy names them. AWS limits the
 * size of all their policies together, so such a role gets none.
 *
 * @see https://docs.aws.amazon.com/STS/latest/APIReference/API_AssumeRole.html
 */
function allowMasters(scope: Construct, cluster: IMesosCluster, roleArn: string): ITerraformDependable {
  const policy = new AwsRolePolicy(scope, "RoleRights", {
    role: Fn.basename(masterRoleOf(scope, cluster)),
    policy: policyDocument(scope, [{ actions: ["sts:AssumeRole"], resources: [roleArn] }]),
  });
  followProvider(policy, cluster);
  return policy;
}
