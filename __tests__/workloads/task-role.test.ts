import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { SqsQueue } from "@cdktf/provider-aws/lib/sqs-queue";
import {
  Aspects,
  TerraformHclModule,
  TerraformLocal,
  type TerraformResource,
  TerraformStack,
  TerraformVariable,
} from "cdktf";

import {
  ComposeApplication,
  MesosCluster,
  MesosJob,
  MesosTask,
  type MesosTaskProps,
  SecurityGuard,
  StatementEffect,
  TaskRole,
  type TaskRoleProps,
  TaskSecret,
  VolumeBackup,
} from "../../lib";
import { withKnownImages } from "../compose/known-images";
import { writeProject } from "../compose/projects";
import { importedCluster, testCluster, testStack, warningsOf } from "../support/stacks";
import { allResources, type Block, configurationOf } from "../support/template";

const MASTERS = "arn:aws:iam::123456789012:role/masters";
const EXISTING = "arn:aws:iam::210987654321:role/apps/worker";
const READ = { actions: ["s3:GetObject"], resources: ["arn:aws:s3:::files/*"] };
const WEB = { taskName: "web", image: "example:1" };

function declare(props: Partial<TaskRoleProps> = {}, task: Partial<MesosTaskProps> = {}) {
  const stack = testStack();
  const cluster = importedCluster(stack, { masterRoleArn: MASTERS });
  const role = new TaskRole(stack, "Role", { cluster, ...props });
  new MesosTask(stack, "Web", { cluster, ...WEB, role, ...task });
  return { stack, cluster, role };
}

/** The resource with this logical id, apart from its hash. */
function resource(stack: TerraformStack, name: string): Block {
  const found = allResources(stack).find(({ id }) => id.replace(/_[0-9A-F]{8}$/, "") === name);
  return found && { ...found.block, address: `${found.type}.${found.id}` };
}

const arnOf = (stack: TerraformStack) => `\${${resource(stack, "Role").address}.arn}`;

it("only masters may assume a role, whose rights exist from before its task starts until it has stopped", () => {
  const policy = "arn:aws:iam::123456789012:policy/limit";
  const { stack, role } = declare({ managedPolicyArns: { more: policy }, permissionsBoundary: policy });
  role.addToPolicy(READ);
  role.addToPolicy({
    effect: StatementEffect.DENY,
    actions: ["s3:*"],
    notResources: ["arn:aws:s3:::${aws:userid}"],
  });
  const rights = ["Role", "Role_Policy", "Role_Managed-more"].map((name) => resource(stack, name));

  expect(rights[0]).toMatchObject({ name_prefix: "demo-task-", permissions_boundary: policy });
  expect(JSON.parse(rights[0].assume_role_policy).Statement).toEqual([
    { Effect: "Allow", Principal: { AWS: MASTERS }, Action: "sts:AssumeRole" },
  ]);
  expect(rights[1].policy).not.toContain("${");
  expect(JSON.parse(rights[1].policy).Statement).toEqual([
    { Effect: "Allow", Action: READ.actions, Resource: READ.resources },
    { Effect: "Deny", Action: ["s3:*"], NotResource: ["arn:aws:s3:::${aws:userid}"] },
  ]);
  for (const user of ["Web", "Cluster_Launcher_Teardown_Services"])
    expect(resource(stack, user).depends_on).toEqual(
      expect.arrayContaining(rights.map(({ address }) => address)),
    );
  expect(resource(stack, "Web").triggers["spec.container.role"]).toBe(arnOf(stack));
  expect(resource(stack, "Web").triggers).toEqual(resource(declare().stack, "Web").triggers);
});

it("rights that depend on another task make no cycle", () => {
  const { stack, cluster } = declare({ statements: [READ] });
  const web = stack.node.findChild("Web").node.defaultChild as TerraformResource;
  const queue = new SqsQueue(stack, "Queue", { dependsOn: [web] });
  const variables = { queue: new TerraformLocal(stack, "Local", queue.arn).asString };
  const arn = new TerraformHclModule(stack, "Module", { source: "a/b/aws", variables }).getString("arn");
  const [late, existing] = [
    new TaskRole(stack, "Late", { cluster }),
    TaskRole.fromRoleArn(stack, "Old", arn),
  ];
  new MesosTask(stack, "One", { cluster, ...WEB, taskName: "one", role: late });
  new MesosTask(stack, "Two", { cluster, ...WEB, taskName: "two", role: existing });
  late.addToPolicy({ ...READ, resources: [queue.arn] });
  const rightsOf = (name: string) =>
    new Set(
      resource(stack, name)
        .depends_on.join()
        .match(/(?<=aws_iam_\w+\.)\w+(?=_)/g),
    );

  expect(rightsOf("Cluster_Launcher_Teardown_Services")).toEqual(new Set(["Role", "Role_Policy", "Late"]));
  expect(rightsOf("One")).toEqual(new Set(["Late", "Late_Policy"]));
  expect(rightsOf("Two")).toEqual(new Set(["Two_RoleRights"]));
});

it("rights for a resource of another stack need one output, and are not mistaken for a cycle", () => {
  const { stack, cluster } = declare();
  const web = stack.node.findChild("Web").node.defaultChild as TerraformResource;
  new SqsQueue(stack, "Queue", { dependsOn: [web] });
  const other = new TerraformStack(stack.node.root, "other");
  new AwsProvider(other, "Aws");
  const { arn } = new SqsQueue(other, "Queue");
  const role = new TaskRole(stack, "Far", { cluster, statements: [{ ...READ, resources: [arn] }] });
  new MesosTask(stack, "One", { cluster, ...WEB, taskName: "one", role });
  // cdktf does this for every stack before it runs aspects.
  stack.prepareStack();
  const policy = resource(stack, "Far_Policy");

  expect(policy.policy).toContain("data.terraform_remote_state.");
  expect(resource(stack, "Cluster_Launcher_Teardown_Services").depends_on).toContain(policy.address);
  expect(Object.values(configurationOf(other).output ?? {})).toEqual([
    { value: "${aws_sqs_queue.Queue.arn}", sensitive: true },
  ]);
});

it("the synth warns of another attribute in the place of an ARN", () => {
  const { stack, role } = declare();
  const { arn, id, name, url } = new SqsQueue(stack, "Queue");
  role.addToPolicy({ ...READ, resources: [url, `${id}/*`, arn, `arn:aws:sqs:*:*:${name}`] });
  TaskRole.fromRoleArn(stack, "Existing", role.roleName);

  expect(warningsOf(stack)).toEqual([
    expect.stringContaining("'resources' has aws_sqs_queue.Queue.url, which is not an ARN"),
    expect.stringContaining("Queue.id"),
    expect.stringContaining("'roleArn' has aws_iam_role."),
  ]);
});

it("a role refuses managed policies without names", () =>
  expect(() => declare({ managedPolicyArns: ["arn:aws:iam::aws:policy/Read"] as never })).toThrow(
    "give each policy a name",
  ));

it("a role refuses the provider of another stack", () =>
  expect(() => declare({ provider: new AwsProvider(testStack(), "Far", { alias: "far" }) })).toThrow(
    "'provider' must be in the same stack",
  ));

it("Terraform quotes its own values in a statement", () => {
  const { stack, role } = declare();
  const { listValue, stringValue, numberValue } = new TerraformVariable(stack, "v", {});
  role.addToPolicy({
    actions: listValue,
    resources: [`${stringValue}/*`],
    conditions: { Op: { key: numberValue } },
  });

  expect(resource(stack, "Role_Policy").policy).toContain(
    '"Action":${jsonencode(var.v)},"Resource":[${jsonencode("${var.v}/*")}],"Condition":{"Op":{"key":${jsonencode(var.v)}}}',
  );
});

it("the masters get the right to assume an existing role, or one of another provider, through the cluster's provider", () => {
  const stack = testStack();
  const [provider, other] = ["own", "other"].map((alias) => new AwsProvider(stack, alias, { alias }));
  const cluster = importedCluster(stack, { masterRoleArn: MASTERS, provider });
  const role = TaskRole.fromRoleArn(stack, "Existing", EXISTING);
  new MesosJob(stack, "Job", { cluster, jobName: "job", image: "example:1", role });
  new TaskRole(stack, "Near", { cluster }).addToPolicy(READ);
  new TaskRole(stack, "Far", { cluster, provider: other, statements: [READ] });
  const rights = resource(stack, "Job_RoleRights");

  expect(role.roleName).toBe("worker");
  expect(rights.role).toContain(MASTERS);
  expect(JSON.parse(rights.policy).Statement).toEqual([
    { Effect: "Allow", Action: ["sts:AssumeRole"], Resource: [EXISTING] },
  ]);
  expect(resource(stack, "Job").depends_on).toContain(rights.address);
  for (const name of ["Job_RoleRights", "Far_RoleRights", "Near", "Near_Policy"])
    expect(resource(stack, name).provider).toBe("aws.own");
  for (const name of ["Far", "Far_Policy"]) expect(resource(stack, name).provider).toBe("aws.other");
  expect(TaskRole.trustPolicy(cluster)).toBe(resource(stack, "Near").assume_role_policy);
});

it("a backup, a Compose service and a task of another stack share a role", () => {
  const stack = testStack();
  const cluster = testCluster(stack, { agentCount: 1 });
  const role = new TaskRole(stack, "Role", { cluster, statements: [READ] });
  new VolumeBackup(stack, "Backup", {
    volume: cluster.addVolume("data", { sizeGiB: 1 }),
    schedule: "03:00",
    timeZone: "UTC",
    keep: 1,
    repository: "s3:s3.amazonaws.com/files",
    password: TaskSecret.fromParameter("password"),
    role,
  });
  const files = [
    writeProject({
      "compose.yaml": "services: { web: { image: 'app:1', environment: [AWS_ACCESS_KEY_ID=local] } }",
    }),
  ];
  const services = { web: { role, environment: { AWS_ACCESS_KEY_ID: "" } } };
  withKnownImages(() => new ComposeApplication(stack, "Blog", { cluster, files, services }));
  const second = new TerraformStack(stack.node.root, "second");
  new MesosTask(second, "Web", {
    cluster: MesosCluster.fromCluster(second, "Cluster", cluster),
    ...WEB,
    role,
  });
  second.prepareStack();

  for (const name of ["Backup", "Blog_web"])
    expect(JSON.stringify(resource(stack, name))).toMatch(/container.*role/);
  expect(resource(stack, "Backup_Version").triggers["spec.container.role"]).toBe(arnOf(stack));
  expect(resource(second, "Web").triggers["spec.container.role"]).toContain("terraform_remote_state");
  expect(resource(second, "Web").depends_on.join()).not.toContain("iam");
});

it("a cluster without an IAM role refuses roles, and another cluster's role is refused", () => {
  const { role } = declare();
  const stack = testStack();
  const cluster = importedCluster(stack);
  const existing = TaskRole.fromRoleArn(stack, "Existing", EXISTING);
  const other = importedCluster(testStack(), { clusterName: "other", masterRoleArn: EXISTING });

  expect(() => new TaskRole(stack, "Role", { cluster })).toThrow("on hosts of your own, put an access key");
  expect(() => new MesosTask(stack, "Web", { cluster, ...WEB, role: existing })).toThrow(
    "must have masters with an IAM role",
  );
  expect(() => new MesosTask(other, "Web", { cluster: other, ...WEB, role })).toThrow(
    `'role' must be of the task's cluster "other"`,
  );
});

it.each<[object, string]>([
  [{ secrets: { AWS_ACCESS_KEY_ID: TaskSecret.fromParameter("id") } }, "got also AWS_ACCESS_KEY_ID, which"],
  [{ environment: { AWS_CONTAINER_CREDENTIALS_FULL_URI: "" } }, "only source of AWS credentials"],
  [{ role: EXISTING }, "use TaskRole.fromRoleArn"],
  [{ role: { arn: EXISTING } }, "use TaskRole.fromRoleArn"],
])("a task refuses %j", (task, message) => expect(() => declare({}, task)).toThrow(message));

it("a role refuses wrong statements", () => {
  const { role } = declare();
  const wrong: [object, string][] = [
    [{ condition: {} }, 'got "condition"'],
    [{ conditions: { Bool: { key: undefined } } }, 'must have a value for "key"'],
    [{ resources: undefined }, "either 'resources' or 'notResources', got neither"],
    [{ notActions: ["s3:*"] }, "got both"],
    [{ actions: [] }, "'actions' must have an entry"],
    [{ actions: ["GetObject"] }, "must be a service and an action"],
    [{ resources: [""] }, "must be an ARN"],
    [{ resources: ["files"] }, "must be an ARN"],
    [{ effect: "deny" }, "must be StatementEffect"],
  ];
  for (const [part, message] of wrong) expect(() => role.addToPolicy({ ...READ, ...part })).toThrow(message);
});

it("the guard refuses the roles that control the account", () => {
  const { stack, cluster } = declare({ statements: [READ] });
  const all = { actions: ["*"], resources: ["*"] };
  const roles: Record<string, Partial<TaskRoleProps>> = {
    Denied: { statements: [{ ...all, effect: StatementEffect.DENY }] },
    Bounded: { statements: [all], permissionsBoundary: "arn:aws:iam::123456789012:policy/limit" },
    All: { statements: [all] },
    Rest: { statements: [{ notActions: ["s3:*"], resources: ["*"] }] },
    Managed: { managedPolicyArns: { all: "arn:aws:iam::aws:policy/AdministratorAccess" } },
  };
  for (const [id, props] of Object.entries(roles)) new TaskRole(stack, id, { cluster, ...props });
  Aspects.of(stack).add(new SecurityGuard());

  expect(() => configurationOf(stack)).toThrow("or accept administrator-role");
  expect(stack.node.validate().map((text) => text.split(":")[0])).toEqual([
    "test/All",
    "test/Rest",
    "test/Managed",
  ]);
});
