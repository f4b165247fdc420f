import { isDeepStrictEqual } from "node:util";
import { IamRole as AwsRole } from "@cdktf/provider-aws/lib/iam-role";
import { IamRolePolicy as AwsRolePolicy } from "@cdktf/provider-aws/lib/iam-role-policy";
import { IamRolePolicyAttachment as AwsAttachment } from "@cdktf/provider-aws/lib/iam-role-policy-attachment";
import { Fn, type ITerraformDependable, type TerraformResource, TerraformStack, Token } from "cdktf";
import { Construct } from "constructs";
import { ROLE_POLICY_NAME } from "../../contracts/role-format";
import { ValidationError } from "../../errors";
import { followProvider } from "../../private/aws-provider";
import { tags } from "../../private/tags";
import { checkedProps, checkedText } from "../../private/checked-props";
import { terraformLiteral } from "../../private/terraform-literal";
import { TaskRegistry } from "../../deployment/task-registry";
import { Preparations, waitFor } from "../../deployment/preparations";
import type { IMesosCluster } from "../../task/i-mesos-cluster";
import type { ITaskRole } from "../../task/properties/i-task-role";
import { ACCESS, type Grant, type GrantOptions, grantStatements } from "./grants";
import { validateRoleArn, validateRoleProps, validateStatement } from "./iam-checks";
import { policyDocument, trustDocument } from "./policy-document";
import { limitSize, merged } from "./policy-size";
import type { TaskRoleStatement } from "./policy-statement";
import type { TaskRoleProps } from "./task-role-props";
import { allowing, limitMasterRights } from "../../private/iam-policy";
import { preservePath } from "../../private/rename-guard";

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
  readonly #users = new Set<Construct & { readonly taskName?: string; readonly jobName?: string }>();
  #policy?: AwsRolePolicy;

  constructor(scope: Construct, id: string, props: TaskRoleProps) {
    super(scope, id);
    validateRoleProps(this, props);
    props = checkedProps(this, "TaskRoleProps", props);
    this._props = props;
    const { cluster, provider, roleName, description, managedPolicyArns = {}, statements = [] } = props;
    followProvider(this, cluster);
    preservePath(this, () => [`role ${roleName ?? this.#purpose()}`]);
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

  /** Adds a statement to the role's policy, also after tasks have got the role. The synth merges similar ones, and refuses more than IAM's 10,240 characters. */
  public addToPolicy(statement: TaskRoleStatement): void {
    validateStatement(this, statement);
    this._statements.push(checkedProps(this, "TaskRoleStatement", statement));
    const policy = policyDocument(merged(this._statements));
    if (this.#policy === undefined) {
      const { provider } = this._props;
      this.#policy = new AwsRolePolicy(this, "Policy", {
        provider,
        name: ROLE_POLICY_NAME,
        role: this.roleName,
        policy,
      });
      limitSize(this.#policy, this._statements);
      this.#rights.add(this.#policy);
    }
    this.#policy.policy = policy;
  }

  /**
   * Lets the role read and list the objects of a bucket.
   *
   * Every grant may come after tasks have got the role, and restarts none of them.
   *
   * @param bucket an `S3Bucket`, a `DataAwsS3Bucket`, or its ARN
   * @param objectsKeyPattern limits the grant to objects with such keys, like `uploads/*`. By default it covers all
   * @throws ValidationError if that is no bucket. The synth refuses a resource with `count` or `forEach`
   */
  public grantRead(
    bucket: ITerraformDependable | string,
    objectsKeyPattern?: string,
    options: GrantOptions = {},
  ): void {
    this.#grant({ uses: [ACCESS.getObjects], target: bucket, objectsKeyPattern, options });
  }

  /** Lets the role upload and overwrite the objects of a bucket. The parameters are those of `grantRead`. */
  public grantPut(
    bucket: ITerraformDependable | string,
    objectsKeyPattern?: string,
    options: GrantOptions = {},
  ): void {
    this.#grant({ uses: [ACCESS.putObjects], target: bucket, objectsKeyPattern, options });
  }

  /** Lets the role delete the objects of a bucket, but not their earlier versions. The parameters are those of `grantRead`. */
  public grantDelete(
    bucket: ITerraformDependable | string,
    objectsKeyPattern?: string,
    options: GrantOptions = {},
  ): void {
    this.#grant({ uses: [ACCESS.deleteObjects], target: bucket, objectsKeyPattern, options });
  }

  /** `grantPut` and `grantDelete` together. The parameters are those of `grantRead`. */
  public grantWrite(
    bucket: ITerraformDependable | string,
    objectsKeyPattern?: string,
    options: GrantOptions = {},
  ): void {
    this.#grant({
      uses: [ACCESS.putObjects, ACCESS.deleteObjects],
      target: bucket,
      objectsKeyPattern,
      options,
    });
  }

  /** `grantRead` and `grantWrite` together. The parameters are those of `grantRead`. */
  public grantReadWrite(
    bucket: ITerraformDependable | string,
    objectsKeyPattern?: string,
    options: GrantOptions = {},
  ): void {
    this.#grant({
      uses: [ACCESS.getObjects, ACCESS.putObjects, ACCESS.deleteObjects],
      target: bucket,
      objectsKeyPattern,
      options,
    });
  }

  /**
   * Lets the role send messages to a queue.
   *
   * @param queue an `SqsQueue`, a `DataAwsSqsQueue`, or its ARN
   */
  public grantSendMessages(queue: ITerraformDependable | string, options: GrantOptions = {}): void {
    this.#grant({ uses: [ACCESS.send], target: queue, options });
  }

  /**
   * Lets the role receive and delete the messages of a queue.
   *
   * @param queue an `SqsQueue`, a `DataAwsSqsQueue`, or its ARN
   */
  public grantConsumeMessages(queue: ITerraformDependable | string, options: GrantOptions = {}): void {
    this.#grant({ uses: [ACCESS.consume], target: queue, options });
  }

  /**
   * Lets the role read the items of a table, also through its indexes.
   *
   * @param table a `DynamodbTable`, a `DataAwsDynamodbTable`, or its ARN
   */
  public grantReadData(table: ITerraformDependable | string, options: GrantOptions = {}): void {
    this.#grant({ uses: [ACCESS.readData], target: table, options });
  }

  /**
   * Lets the role put, update and delete the items of a table.
   *
   * @param table a `DynamodbTable`, a `DataAwsDynamodbTable`, or its ARN
   */
  public grantWriteData(table: ITerraformDependable | string, options: GrantOptions = {}): void {
    this.#grant({ uses: [ACCESS.writeData], target: table, options });
  }

  /**
   * `grantReadData` and `grantWriteData` together.
   *
   * @param table a `DynamodbTable`, a `DataAwsDynamodbTable`, or its ARN
   */
  public grantReadWriteData(table: ITerraformDependable | string, options: GrantOptions = {}): void {
    this.#grant({ uses: [ACCESS.readData, ACCESS.writeData], target: table, options });
  }

  /**
   * Lets the role read a secret in Secrets Manager. A `TaskSecret` needs no grant, because the masters read it.
   *
   * @param secret a `SecretsmanagerSecret`, a `DataAwsSecretsmanagerSecret`, or its ARN
   */
  public grantReadSecret(secret: ITerraformDependable | string, options: GrantOptions = {}): void {
    this.#grant({ uses: [ACCESS.readSecret], target: secret, options });
  }

  /**
   * Lets the role give a secret in Secrets Manager a new value.
   *
   * @param secret a `SecretsmanagerSecret`, a `DataAwsSecretsmanagerSecret`, or its ARN
   */
  public grantWriteSecret(secret: ITerraformDependable | string, options: GrantOptions = {}): void {
    this.#grant({ uses: [ACCESS.writeSecret], target: secret, options });
  }

  #grant(grant: Grant): void {
    const isNew = (one: TaskRoleStatement) => !this._statements.some((old) => isDeepStrictEqual(old, one));
    for (const statement of grantStatements(this, grant).filter(isNew)) this.addToPolicy(statement);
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
    this.#users.add(task);
    // cdktf deploys the stack of the role first, because the task refers to its ARN.
    if (TerraformStack.of(task) !== TerraformStack.of(this)) return;
    for (const user of users) this.#rights.addDependent(user);
  }

  /** A role without a name is recognized by its tasks and its rights. */
  #purpose(): string {
    const tasks = [...this.#users].map(({ taskName, jobName }) => taskName ?? jobName);
    return JSON.stringify([
      tasks.sort(),
      this._statements.map(({ actions, resources }) => [actions, resources]),
    ]);
  }
}

/** An IAM role that is created elsewhere: the result of `TaskRole.fromRoleArn`. */
class ImportedRole extends Construct implements ITaskRole {
  public readonly roleArn: string;
  public readonly roleName: string;

  constructor(scope: Construct, id: string, roleArn: string) {
    super(scope, id);
    roleArn = checkedText(this, "roleArn", roleArn);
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
  const { masterRoleArn } = TaskRegistry.of(cluster);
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
  const masters = masterRoleOf(scope, cluster);
  const policy = new AwsRolePolicy(scope, "RoleRights", {
    role: Fn.basename(masters),
    policy: policyDocument([{ actions: ["sts:AssumeRole"], resources: [roleArn] }]),
  });
  limitMasterRights(policy, masters, () => allowing({ Action: "sts:AssumeRole", Resource: roleArn }));
  followProvider(policy, cluster);
  return policy;
}
