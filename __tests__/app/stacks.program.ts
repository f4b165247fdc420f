import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { IamRolePolicy } from "@cdktf/provider-aws/lib/iam-role-policy";
import { Instance } from "@cdktf/provider-aws/lib/instance";
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { TerraformStack } from "cdktf";

import { type IMesosCluster, MesosTask, TaskSecret } from "../../lib";
import { SockShopStack, StateLocation } from "../../lib/app/index";
import { readSettings } from "../../lib/app/settings/read-settings";
import { networksIn } from "../../lib/app/variables/cidr-conditions";
import { provisionerInput } from "../../client/stacks/template";
import { appStacks } from "../support/app";
import { ROUTED_SHOP } from "../../development/package/declare-services";
import { allResources, type Block, configurationOf, resourcesOf } from "../support/template";
import { testApp } from "../support/stacks";
import { connectingById, connectionOf } from "../support/connecting";
import { runsStep } from "../support/steps";

const { mesos, sockShop } = appStacks();
const [mesosJson, sockShopJson] = [configurationOf(mesos), configurationOf(sockShop)];

/** Names and defaults of a stack's variables; `undefined` is asked for. */
function defaults(configuration: Block): Record<string, unknown> {
  const variables: Record<string, Block> = configuration.variable;
  return Object.fromEntries(Object.entries(variables).map(([name, variable]) => [name, variable.default]));
}

const [ADMIN, SHOP] = ["admin_cidrs", "shop_cidrs"].map(networksIn);

const VARIABLES = {
  access_key: "",
  session_token: "",
  secret_key: "",
  aws_region: "eu-west-1",
  aws_key_name: undefined,
  private_key_file: undefined,
  ssh_port: 22,
  ssh_timeout_sec: 900,
  task_timeout_sec: 900,
  admin_cidrs: undefined,
  shop_cidrs: [],
  cluster_secret: "",
  repair: "",
  cluster_name: "sock-shop",
  cluster_tags: "",
  cluster_zones: "",
  master_count: 1,
  master_type: "t3.small",
  agent_count: 3,
  agent_type: "t3.large",
  agent_cpus: 0,
  agent_memory_mib: 0,
  protection: "default",
  masters_run_tasks: false,
  copies: 1,
  monitoring: false,
  cluster_metrics: false,
  machine_image: "",
  machine_system: "ubuntu-24.04",
  tls: true,
  load_balancer: false,
  domain_name: "",
  hosted_zone_id: "",
  certificate_arn: "",
  access_log_bucket: "",
  flow_log_days: 0,
  task_log_days: 0,
  reboot_hours: "",
  weave_range: "10.32.0.0/12",
  forget_cluster: false,
  allow_same_name: false,
};

/** The outputs of a stack, except the one that its cluster writes. */
function ownOutputsOf({ output }: { output: object }): object {
  return Object.fromEntries(Object.entries(output).filter(([name]) => !name.startsWith("mesos_cluster_")));
}

describe("variables", () => {
  it("of mesos have the expected names and defaults", () => {
    expect(defaults(mesosJson)).toEqual({
      ...VARIABLES,
      mesos_cluster_checksums: "",
      mesos_cluster_secrets: "",
      mesos_migration: "",
      mesos_volume_sources: {},
    });
  });

  it("of sock-shop are the same, but it does not ask for networks, as it opens none", () => {
    expect(defaults(sockShopJson)).toEqual({
      ...VARIABLES,
      admin_cidrs: [],
      mesos_migration: "",
      mesos_replacing: "",
    });
    expect(Object.keys(sockShopJson.variable)).toEqual(
      [...Object.keys(VARIABLES), "mesos_migration", "mesos_replacing"].sort(),
    );
  });

  it("are never null, and each has a description", () => {
    const variables: Record<string, Block> = mesosJson.variable;

    expect(Object.values(variables).filter(({ nullable }) => nullable !== false)).toEqual([]);
    expect(Object.values(variables).filter(({ description }) => !description)).toEqual([]);
  });

  test.each(["access_key", "secret_key", "session_token", "cluster_secret"])(
    "%s is in no output, plan or state",
    (name) => {
      for (const configuration of [mesosJson, sockShopJson]) {
        expect(configuration.variable[name]).toMatchObject({
          type: "string",
          sensitive: true,
          ephemeral: true,
        });
      }
    },
  );

  it("are marked as secret exactly if they hold a secret", () => {
    const variables: Record<string, Block> = mesosJson.variable;
    const secret = Object.entries(variables).filter(([, { sensitive, ephemeral }]) => sensitive || ephemeral);

    expect(secret.map(([name]) => name)).toEqual([
      "access_key",
      "cluster_secret",
      "mesos_cluster_secrets",
      "secret_key",
      "session_token",
    ]);
  });

  it("that shape the configuration are refused when Terraform is given another value", () => {
    const env = {
      CDKTF_MESOS_AGENT_COUNT: "4",
      CDKTF_MESOS_CLUSTER_NAME: "demo",
      CDKTF_MESOS_FORGET_CLUSTER: "true",
    };
    const { variable } = configurationOf(appStacks(env).sockShop);

    expect(variable.agent_count).toEqual({
      type: "number",
      description:
        "Number of agents; may change at any time; read at synth, from agentCount in cdktf.json or CDKTF_MESOS_AGENT_COUNT",
      default: 4,
      nullable: false,
      validation: [
        {
          condition: "${var.agent_count == 4}",
          error_message:
            "agent_count is read when the configuration is synthesized, where cdktf hides TF_VAR_agent_count: " +
            'set agentCount in "context" of cdktf.json, or CDKTF_MESOS_AGENT_COUNT, and run cdktf again.',
        },
      ],
    });
    expect(variable.cluster_name.validation[0].condition).toBe('${var.cluster_name == "demo"}');
    expect(variable.forget_cluster).toMatchObject({
      type: "bool",
      default: true,
      validation: [{ condition: "${var.forget_cluster == true}" }],
    });
  });
});

describe("the demo shop", () => {
  it("has no outputs made by automatic cross-stack references, once all its stacks are synthesized", () => {
    const { app } = appStacks();
    app.synth();
    const outputs = ["mesos", "sock-shop"].map((name) => {
      const text = readFileSync(join(app.outdir, "stacks", name, "cdk.tf.json"), "utf8");
      return Object.keys(JSON.parse(text).output).sort();
    });

    expect(outputs).toEqual([
      [
        "agent_addresses",
        "cluster",
        "exports",
        "master_addresses",
        expect.stringMatching(/^mesos_cluster_sock-shop_/),
        "mesos_volumes_sock-shop",
        "shop_urls",
        "ssh",
      ],
      [expect.stringMatching(/^mesos_cluster_sock-shop_/), "mesos_urls", "services"],
    ]);
  });
});

describe("the stack mesos", () => {
  it("uses the keys it is given, else the provider's usual chain", () => {
    expect(mesosJson.provider).toEqual({
      terraform: [{ alias: expect.any(String) }],
      aws: [
        {
          region: "${var.aws_region}",
          access_key: '${var.access_key == "" ? null : var.access_key}',
          secret_key: '${var.secret_key == "" ? null : var.secret_key}',
          token: '${var.session_token == "" ? null : var.session_token}',
        },
      ],
      null: [{}],
    });
  });

  it("opens SSH to administrators, and the shop to its own networks or else theirs", () => {
    const rules: Record<string, Block> = mesosJson.resource.aws_vpc_security_group_ingress_rule;
    const opened = Object.values(rules)
      .filter(({ for_each }) => for_each !== undefined)
      .map(({ from_port, for_each }) => [from_port, for_each]);

    expect(opened).toEqual([
      [80, `\${toset((length(${SHOP}) >= 1) ? ${SHOP} : ${ADMIN})}`],
      [443, `\${toset((length(${SHOP}) >= 1) ? ${SHOP} : ${ADMIN})}`],
      ["${var.ssh_port}", `\${toset(${ADMIN})}`],
      ["${var.ssh_port}", `\${toset(${ADMIN})}`],
    ]);
  });

  it("derives the cluster's passwords from cluster_secret, or else from the private key", () => {
    const [joining]: Block[] = resourcesOf(mesos, NullResource);

    expect(joining.provisioner[2].file.content).toContain(
      'sha256("weave:${sensitive(coalesce(local.Cluster_Join_KeyLayout_Secret_F93678DC, var.cluster_secret, ' +
        'local.Cluster_Join_KeyLayout_Generated_013FA3DF, sha256(join("", [local.Cluster_Join_KeyText_A6FCEA82, "sock-shop"]))))}")',
    );
  });

  it("gives the machines the configured key pair", () => {
    const instances: Record<string, Block> = mesosJson.resource.aws_instance;
    const names = Object.values(instances).map(({ key_name }) => key_name);

    expect([...new Set(names)]).toEqual(["${var.aws_key_name}"]);
  });

  it("has exactly the expected outputs", () => {
    const key =
      '${startswith(var.private_key_file, "~/") ? "\\"$HOME\\"" : ""}' +
      `'\${replace(trimprefix(var.private_key_file, "~"), "'", "'\\\\''")}'`;
    const master = "${aws_eip.Cluster_Masters_Master1_Address_5774613C.public_ip}";
    const agents = ["Agent1_701C7305", "Agent2_E7449807", "Agent3_D14FDEF9"].map(
      (id) => `\${aws_instance.Cluster_Agents_${id}.public_ip}`,
    );

    expect(ownOutputsOf(mesosJson)).toEqual({
      cluster: {
        description: "Data about the cluster that the stack sock-shop reads",
        value: {
          name: "sock-shop",
          master_url: "zk://10.0.0.4:2181/mesos",
          ssh_user: "ubuntu",
          master_role_arn: "${aws_iam_role.Cluster_Masters_InstanceProfile_Role_F62CF7F1.arn}",
          agent_role_arns: ["${aws_iam_role.Cluster_InstanceProfile_Role_C6C31EA1.arn}"],
          masters: [
            {
              host: master,
              instance_id: "${aws_instance.Cluster_Masters_Master1_Machine_F7169687.id}",
            },
          ],
          agents: agents.map((host) => ({ host, instance_id: host.replace(".public_ip", ".id") })),
          agent_count: 3,
          agent_type: "t3.large",
          monitoring: false,
          outdated: expect.stringMatching(/^\$\{try\(\[for machine in \[\["sock-shop-master-1", /),
        },
      },
      master_addresses: { description: "Addresses of the masters", value: [master] },
      agent_addresses: { description: "Addresses of the agents", value: agents },
      "mesos_volumes_sock-shop": {
        description: "Volumes of the cluster, for the command cdktf-mesos",
        sensitive: true,
        value: Object.fromEntries(
          ["carts-db", "orders-db", "user-db", "session-db"].map((name) => [
            name,
            {
              id: expect.stringContaining(`Cluster_Volumes_${name}_Record_`),
              agent: "agent-1",
              machine: "sock-shop-agent-1",
              host: "${aws_instance.Cluster_Agents_Agent1_701C7305.public_ip}",
            },
          ]),
        ),
      },
      shop_urls: {
        description: "URLs of the shop, once it is deployed",
        value: agents.map((agent) => `http://${agent}`),
      },
      ssh: {
        description: "Opens a shell on the first master",
        value: `ssh -i ${key} -p \${var.ssh_port} ubuntu@${master}`,
      },
      exports: {
        description: 'KEY, MASTER and SLAVE0… for a shell: eval "$(…)"',
        value: [
          `export KEY=${key}`,
          "export SSH_PORT=${var.ssh_port}",
          `export MASTER=${master}`,
          ...agents.map((agent, index) => `export SLAVE${index}=${agent}`),
        ].join("\n"),
      },
    });
  });

  it("puts the shop behind a load balancer on request, and opens the agents only to that", () => {
    const env = {
      CDKTF_MESOS_LOAD_BALANCER: "true",
      CDKTF_MESOS_DOMAIN_NAME: "shop.example.com",
      CDKTF_MESOS_HOSTED_ZONE_ID: "Z1",
      CDKTF_MESOS_CERTIFICATE_ARN: `arn:aws:acm:eu-west-1:123456789012:certificate/1`,
      CDKTF_MESOS_ACCESS_LOG_BUCKET: "my-logs",
    };
    const { resource, output } = configurationOf(appStacks(env).mesos);
    const [balancer, record] = [resource.aws_lb, resource.aws_route53_record].map(
      (blocks: Record<string, Block>) => Object.values(blocks)[0],
    );
    const rules: Record<string, Block> = resource.aws_vpc_security_group_ingress_rule;
    const opened = Object.entries(rules).filter(([, { from_port }]) => [80, 443].includes(from_port));

    expect(balancer.access_logs).toEqual({ bucket: "my-logs", enabled: true });
    expect(record).toMatchObject({ zone_id: "Z1", name: "shop.example.com" });
    expect(output.shop_urls.value).toEqual(["https://shop.example.com"]);
    expect(
      opened.map(([, { security_group_id: to, for_each, referenced_security_group_id: from }]) => [
        /\.(\w+)_\w+\.id/.exec(to)?.[1],
        for_each ?? /\.(\w+)_\w+\.id/.exec(from)?.[1],
      ]),
    ).toEqual([
      ["Cluster_Firewall_Agents", "Cluster_Firewall_Masters"],
      ["Cluster_Firewall_Agents", "LoadBalancer_Group"],
      ["LoadBalancer_Group", `\${toset((length(${SHOP}) >= 1) ? ${SHOP} : ${ADMIN})}`],
      ["LoadBalancer_Group", `\${toset((length(${SHOP}) >= 1) ? ${SHOP} : ${ADMIN})}`],
    ]);
  });

  it("keeps flow logs of its network for the configured number of days", () => {
    const { resource } = configurationOf(appStacks({ CDKTF_MESOS_FLOW_LOG_DAYS: "14" }).mesos);
    const groups: Record<string, Block> = resource.aws_cloudwatch_log_group;

    expect(Object.keys(resource.aws_flow_log)).toHaveLength(1);
    expect(Object.values(groups).map(({ retention_in_days }) => retention_in_days)).toEqual([14]);
    expect(mesosJson.resource).not.toHaveProperty("aws_flow_log");
  });

  it("keeps the output of tasks in CloudWatch for the configured number of days", () => {
    const { resource } = configurationOf(appStacks({ CDKTF_MESOS_TASK_LOG_DAYS: "30" }).mesos);
    const groups: Record<string, Block> = resource.aws_cloudwatch_log_group;

    expect(Object.values(groups)).toMatchObject([{ name: "sock-shop-task-logs", retention_in_days: 30 }]);
    expect(mesosJson.resource).not.toHaveProperty("aws_cloudwatch_log_group");
  });

  it("starts all machines from the configured image", () => {
    const { mesos } = appStacks({ CDKTF_MESOS_MACHINE_IMAGE: "ami-0123456789abcdef0" });

    expect(new Set(resourcesOf(mesos, Instance).map(({ ami }) => ami))).toEqual(
      new Set(["ami-0123456789abcdef0"]),
    );
  });

  it("looks up the image of its system, and logs in as its user", () => {
    const { data, output } = configurationOf(appStacks({ CDKTF_MESOS_MACHINE_SYSTEM: "debian-13" }).mesos);

    expect(JSON.stringify(data.aws_ami)).toContain('"debian-13-amd64-*"');
    expect(output.cluster.value.ssh_user).toBe("admin");
  });

  it("logs in to an image of your own as the user of its system", () => {
    const env = {
      CDKTF_MESOS_MACHINE_SYSTEM: "debian-12",
      CDKTF_MESOS_MACHINE_IMAGE: "ami-0123456789abcdef0",
    };

    expect(configurationOf(appStacks(env).mesos).output.cluster.value.ssh_user).toBe("admin");
  });

  it("refuses a system that it does not know", () => {
    expect(() => appStacks({ CDKTF_MESOS_MACHINE_SYSTEM: "debian-11" })).toThrow(
      'one of ubuntu-24.04, ubuntu-26.04, debian-12, debian-13, got "debian-11"',
    );
  });

  it("applies the settings to the cluster", () => {
    const env = {
      CDKTF_MESOS_CLUSTER_NAME: "demo",
      CDKTF_MESOS_MASTER_COUNT: "3",
      CDKTF_MESOS_AGENT_COUNT: "4",
      CDKTF_MESOS_MASTER_TYPE: "m5.large",
      CDKTF_MESOS_AGENT_TYPE: "m5.xlarge",
    };
    const instances: Record<string, Block> = configurationOf(appStacks(env).mesos).resource.aws_instance;
    const machines = Object.values(instances).map(
      ({ instance_type, tags: { Name } }) => `${Name} ${instance_type}`,
    );

    expect(machines.sort()).toEqual([
      ...[1, 2, 3, 4].map((agent) => `demo-agent-${agent} m5.xlarge`),
      ...[1, 2, 3].map((master) => `demo-master-${master} m5.large`),
    ]);
  });

  it("fails for a setting the cluster refuses, with the path of the construct", () => {
    expect(() => appStacks({ CDKTF_MESOS_MASTER_COUNT: "2" })).toThrow(
      new Error(
        "mesos/Cluster: 'masterCount' must be 1, 3 or 5 so that ZooKeeper can form a majority, got 2; use 3",
      ),
    );
  });
});

describe("the stack sock-shop", () => {
  it("needs no cloud provider", () => {
    expect(sockShopJson.provider).toEqual({ null: [{}], terraform: [{ alias: expect.any(String) }] });
    expect(Object.keys(sockShopJson.resource).sort()).toEqual(["null_resource", "terraform_data"]);
  });

  it("comes after mesos, of which it reads one output and nothing else", () => {
    const text = JSON.stringify(sockShopJson);
    const read = new Set(text.match(/data\.terraform_remote_state\.State\.outputs\.\w+/g));

    expect(sockShop.dependencies).toEqual([mesos]);
    expect([...read]).toEqual(["data.terraform_remote_state.State.outputs.cluster"]);
    expect(text).not.toMatch(/\$\{[^}]*\baws_\w+\./);
  });

  it("finds the masters, their user and their URL in that output", () => {
    const cluster = "data.terraform_remote_state.State.outputs.cluster";
    const { sockShop: three } = appStacks({ CDKTF_MESOS_MASTER_COUNT: "3" });
    const launchers = Object.values(connectingById(three)).filter(({ triggers }) => "files" in triggers);
    const logins = launchers.map(({ provisioner }) => connectionOf(provisioner.at(-1)));

    expect(logins.map(({ host, user }, index) => [host, user, launchers[index]?.triggers])).toEqual(
      [0, 1, 2].map((index) => [
        `\${${cluster}.masters.${index}.host}`,
        `\${${cluster}.ssh_user}`,
        {
          files: expect.any(String),
          root: "/opt/cdktf-mesos/launcher",
          launchers: "3",
          node: expect.any(String),
          repair: "${var.repair}",
          amendments: expect.any(String),
          instance_id: `\${${cluster}.masters.${index}.instance_id}`,
          master_url: `\${${cluster}.master_url}`,
        },
      ]),
    );
  });

  it("finds the masters' role there, for a task of yours that names a secret in AWS", () => {
    const { sockShop: stack } = appStacks();
    new AwsProvider(stack, "Aws", { region: "eu-west-1" });
    const cluster = stack.node.findChild("Cluster") as IMesosCluster;
    const secrets = { PASSWORD: TaskSecret.fromParameter("/yours") };
    new MesosTask(stack, "Yours", { cluster, taskName: "yours", image: "nginx:1.29.3", secrets });

    expect(resourcesOf(stack, IamRolePolicy)).toMatchObject([
      { role: "${basename(data.terraform_remote_state.State.outputs.cluster.master_role_arn)}" },
    ]);
  });

  it("finds the agents' roles there, for images in Amazon ECR, and then has the AWS provider", () => {
    const { sockShop: stack } = appStacks();
    const cluster = stack.node.findChild("Cluster") as IMesosCluster;
    const image = "123456789012.dkr.ecr.eu-west-1.amazonaws.com/yours:1";
    new MesosTask(stack, "Yours", { cluster, taskName: "yours", image });
    const { provider, resource } = configurationOf(stack);
    const roles = "try(data.terraform_remote_state.State.outputs.cluster.agent_role_arns, [])";

    expect(provider.aws).toMatchObject([{ region: "${var.aws_region}" }]);
    expect(Object.values(resource.aws_iam_role_policy)).toMatchObject([
      { for_each: `\${toset(${roles})}`, role: "${basename(each.value)}" },
    ]);
  });

  it("keeps the AWS provider as long as its state has something to remove in AWS", () => {
    const directory = mkdtempSync(join(tmpdir(), "cdktf-mesos-state-"));
    const resources = [{ mode: "managed", type: "aws_iam_role_policy", name: "Role1" }];
    writeFileSync(join(directory, "terraform.sock-shop.tfstate"), JSON.stringify({ resources }));
    const state = StateLocation.from(directory, undefined);
    const stack = new SockShopStack(testApp(), "sock-shop", readSettings({}), state);
    const { provider } = configurationOf(stack);
    rmSync(directory, { recursive: true });

    expect(Object.keys(provider).sort()).toEqual(["aws", "null", "terraform"]);
  });

  it("waits for machines and services as long as its variables say", () => {
    const resources: Block[] = resourcesOf(sockShop, NullResource);
    const starts = resources.filter((one) =>
      JSON.stringify(provisionerInput(one, "install-service")?.limitSec)?.includes("var.task_timeout_sec"),
    );

    expect(new Set(JSON.stringify(resources).match(/"timeout":"[^"]*"/g))).toEqual(
      new Set(['"timeout":"${var.ssh_timeout_sec}s"']),
    );
    expect(starts).toHaveLength(ROUTED_SHOP.length);
  });

  it("can be planned and destroyed when mesos is gone, whatever the number of masters", () => {
    const { sockShop: three } = appStacks({ CDKTF_MESOS_MASTER_COUNT: "3" });
    const absent = { host: "", instance_id: "" };

    expect(configurationOf(three).data.terraform_remote_state.State.defaults).toEqual({
      cluster: {
        name: "",
        master_url: "",
        ssh_user: "",
        master_role_arn: "",
        masters: [absent, absent, absent],
      },
    });
  });

  it("outputs the URL of the shop, and the names of its services", () => {
    expect(ownOutputsOf(sockShopJson)).toEqual({
      mesos_urls: expect.not.objectContaining({ sensitive: true }),
      services: {
        description: "Names of the services",
        value: ROUTED_SHOP,
      },
    });
  });

  it("reconciles everything when a repair is asked for", () => {
    const services: Block[] = resourcesOf(sockShop, NullResource).filter(
      ({ triggers }) => "spec" in triggers,
    );

    expect(services.map(({ triggers }) => triggers.repair)).toEqual(ROUTED_SHOP.map(() => "${var.repair}"));
  });

  it("keeps its volumes and its route with protection off", () => {
    const { sockShop: open } = appStacks({ CDKTF_MESOS_PROTECTION: "off" });
    const definitions = (stack: TerraformStack) =>
      resourcesOf(stack, NullResource).flatMap(({ triggers }) => triggers.spec ?? []);

    expect(definitions(open)).toEqual(definitions(sockShop));
  });

  it("is refused when the agents cannot hold it, whatever their type", () => {
    const synth = (env: Record<string, string>) => () => configurationOf(appStacks(env).sockShop);

    expect(synth({ CDKTF_MESOS_AGENT_COUNT: "1" })).toThrow(
      /sock-shop\/Cluster: .*must fit.*got 3 cpus.*0\.2 .*2 cpus of 1 agent/,
    );
    expect(synth({ CDKTF_MESOS_AGENT_TYPE: "t3.small" })).toThrow(
      "sock-shop/SockShop/FrontEnd: 'memoryMiB' must be at most 736, as an agent has 768",
    );
    expect(synth({ CDKTF_MESOS_AGENT_COUNT: "1", CDKTF_MESOS_AGENT_TYPE: "m5.xlarge" })).not.toThrow();
  });

  it("runs on agents whose type has no known size, when the settings give the resources for tasks", () => {
    const env = { CDKTF_MESOS_AGENT_TYPE: "m1.large" };
    const resources = { CDKTF_MESOS_AGENT_CPUS: "2", CDKTF_MESOS_AGENT_MEMORY_MIB: "6000" };

    expect(() => appStacks(env)).toThrow("'agentResources' must be given for the instance type \"m1.large\"");
    expect(() => configurationOf(appStacks({ ...env, ...resources }).sockShop)).not.toThrow();
    expect(() =>
      configurationOf(appStacks({ ...env, ...resources, CDKTF_MESOS_AGENT_MEMORY_MIB: "500" }).sockShop),
    ).toThrow("'memoryMiB' must be at most 468, as an agent has 500");
  });

  it("contacts nothing once the cluster is set to be forgotten", () => {
    const { sockShop: forgetting } = appStacks({ CDKTF_MESOS_FORGET_CLUSTER: "true" });
    const data: Record<string, Block> = configurationOf(forgetting).resource.terraform_data;
    const destroyers = Object.entries(data).filter(([id]) => id.includes("Teardown"));

    expect(destroyers.map(([, { provisioner = [] }]) => provisioner)).toEqual([[], []]);
  });
});

describe.each<[string, TerraformStack]>([
  ["mesos", mesos],
  ["sock-shop", sockShop],
])("every resource of %s", (_, stack) => {
  const { terraform_data: data } = configurationOf(stack).resource;

  it("waits for the check of the key file", () => {
    const others = allResources(stack).filter(({ id }) => !["Preflight", "Settings"].includes(id));
    const hasty = others.filter(({ block }) => !block.depends_on?.includes("terraform_data.Preflight"));

    expect(hasty.map(({ type, id }) => `${type}.${id}`)).toEqual([]);
    expect(data.Preflight).toMatchObject({
      triggers_replace: { private_key_file: "${var.private_key_file}" },
      depends_on: ["terraform_data.Settings"],
      provisioner: [runsStep("check-private-key", { file: "${var.private_key_file}" })],
    });
  });

  it("lists its dependencies in a form that Terraform accepts", () => {
    const names = allResources(stack).flatMap(({ block }) => block.depends_on ?? []);

    expect(names.length).toBeGreaterThan(0);
    expect(names.filter((name: string) => !/^\w+\.[\w-]+$/.test(name))).toEqual([]);
  });

  it("keeps AWS credentials out of everything but the provider", () => {
    const { variable, provider, ...rest } = configurationOf(stack);

    expect([variable, provider]).not.toContain(undefined);
    expect(JSON.stringify(rest)).not.toMatch(/access_key|secret_key/);
  });
});
