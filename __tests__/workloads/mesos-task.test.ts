import { TerraformVariable, Token } from "cdktf";

import type { IMesosCluster } from "../../lib";
import type { DeclaredAccess } from "../../lib/contracts/provisioner-access";
import { exactSecret } from "../../lib/contracts/terraform-names";
import type { MesosClusterAttributes } from "../../lib/cluster/imported/imported-cluster";
import { MesosTask } from "../../lib/workloads/mesos-task";
import type { MesosTaskProps } from "../../lib/task/properties/mesos-task-props";
import { TaskSecret } from "../../lib/task/properties/task-secret";
import { UpdateStrategy } from "../../lib/task/properties/update-strategy";
import { provisionerInput } from "../../client/stacks/template";
import { connectingById, definitionsOf } from "../support/connecting";
import { importedCluster, testCluster, testStack, warningsOf } from "../support/stacks";
import { type Block } from "../support/template";
import { readTemplate } from "../support/terraform-template";

type TaskProps = Partial<MesosTaskProps>;

function reconcile(props: TaskProps = {}, attributes: Partial<MesosClusterAttributes> = {}): Block {
  const stack = testStack();
  const cluster = importedCluster(stack, attributes);
  new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx:1.27", ...props });
  return connectingById(stack).Web_3C8945DB;
}

function info(props: TaskProps): Block {
  return JSON.parse(readTemplate(definitionsOf(reconcile(props))));
}

function refusal(props: TaskProps): unknown {
  try {
    reconcile(props);
  } catch (error) {
    return (error as Error).message;
  }
  return undefined;
}

function token(): string {
  return new TerraformVariable(testStack(), "value", { type: "string" }).stringValue;
}

const GENERATION = '${formatdate("YYYYMMDDhhmmss", plantimestamp())}';

const startOf = (resource: Block) => provisionerInput(resource, "install-service");

describe("MesosTask", () => {
  it("has one step that starts it on all masters", () => {
    const resource = reconcile();
    expect(resource).toEqual({
      triggers: {
        spec: expect.any(String),
        master_1: "i-1",
        master_2: "i-2",
        repair: "",
        generation: GENERATION,
      },
      lifecycle: { ignore_changes: ['triggers["generation"]', 'triggers["fingerprints"]'] },
      depends_on: [
        expect.stringContaining("terraform_data.Cluster_Launcher_Teardown_Services_"),
        expect.stringContaining("null_resource.Cluster_Launcher_Master1_"),
        expect.stringContaining("null_resource.Cluster_Launcher_Master2_"),
        expect.stringContaining("null_resource.Cluster_Launcher_AgentCheck_"),
      ],
      provisioner: [{ "local-exec": expect.anything() }],
    });
    expect(startOf(resource)).toMatchObject({
      access: { machines: [1, 2].map((at) => ({ host: `198.51.100.${at}`, record: `i-${at}` })) },
      root: "/opt/cdktf-mesos/launcher",
      name: "web",
      owner: { id: expect.stringMatching(/_Teardown_Launcher_\w+\.id\}$/), stack: "test" },
      limitSec: 600,
    });
  });

  it("passes a Terraform value so that a sensitive one does not hide the output of the step", () => {
    const spec = startOf(reconcile({ environment: { A: token() } }))?.spec;

    expect(spec).toContain("${nonsensitive(sensitive(jsonencode(var.value)))}");
  });

  it("spreads a large definition over variables that Linux allows", () => {
    const [A, B] = ["a", "b"].map((letter) => letter.repeat(70_000)) as [string, string];
    const resource = reconcile({ environment: { A, B } });
    const sizes = Object.values<string>(resource.provisioner[0]["local-exec"].environment).map(
      ({ length }) => length,
    );

    expect(Math.max(...sizes)).toBeLessThan(2 ** 17);
    expect(definitionsOf(resource)).toContain(B);
  });

  it("is uploaded to every master of a cluster that the library creates", () => {
    const stack = testStack();
    const cluster = testCluster(stack, { masterCount: 3 });
    new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx" });
    const { triggers, ...resource } = connectingById(stack).Web_3C8945DB;

    expect((startOf(resource)?.access as DeclaredAccess).machines.map(({ host }) => host)).toEqual(
      [1, 2, 3].map((number) =>
        expect.stringMatching(
          new RegExp(`^\\$\\{aws_eip\\.Cluster_Masters_Master${number}_Address_.*\\.public_ip\\}$`),
        ),
      ),
    );
    expect(triggers).toMatchObject({
      master_1: "${aws_instance.Cluster_Masters_Master1_Machine_F7169687.id}",
      master_3: "${aws_instance.Cluster_Masters_Master3_Machine_7EA3AA29.id}",
    });
  });

  it("has defaults", () => {
    expect(info({})).toMatchObject({
      name: "web",
      resources: [
        { name: "cpus", scalar: { value: 0.2 } },
        { name: "mem", scalar: { value: 768 } },
        { name: "format-7", scalar: { value: 0.001 } },
      ],
      kill_policy: { grace_period: { nanoseconds: 10e9 } },
      command: {
        shell: false,
        environment: {
          variables: [],
        },
      },
      container: { hostname: "web", network_infos: [{ name: "weave" }] },
      discovery: { ports: { ports: [] } },
    });
  });

  it("matches its props", () => {
    const props = {
      command: ["/app", "${x}"],
      environment: { A: 'a "b"' },
      cpus: 1.5,
      memoryMiB: 32,
      ports: [80, 65535],
      startTimeoutSec: 1,
    };

    expect(info(props)).toMatchObject({
      resources: [{ scalar: { value: 1.5 } }, { scalar: { value: 32 } }, { name: "format-7" }],
      command: {
        value: "/app",
        arguments: ["/app", "${x}"],
        environment: {
          variables: [{ name: "A", value: 'a "b"' }],
        },
      },
      discovery: { ports: { ports: [{ number: 80 }, { number: 65535 }] } },
    });
    expect(startOf(reconcile(props))?.limitSec).toBe(1);
  });

  it("accepts a token as its start timeout", () => {
    const resource = reconcile({ startTimeoutSec: Token.asNumber(token()) });

    expect(startOf(resource)?.limitSec).toEqual({ $json: "${jsonencode(var.value)}" });
    expect(resource.triggers).toEqual(reconcile().triggers);
  });

  it("takes the launcher's directory from its cluster", () => {
    expect(startOf(reconcile({}, { directory: "/srv/m" }))?.root).toBe("/srv/m/launcher");
  });

  it("has a definition for each replica, one a line, which differ in their ids", () => {
    const resource = reconcile({ replicas: 3 });
    const copies = definitionsOf(resource)
      .split("\n")
      .map((line) => JSON.parse(readTemplate(line)));

    expect(copies.map(({ name, task_id }) => [name, task_id.value])).toEqual([
      ["web", "web-1"],
      ["web", "web-2"],
      ["web", "web-3"],
    ]);
    expect(copies.map((copy) => ({ ...copy, task_id: "" }))).toEqual(
      copies.map(() => ({ ...copies[0], task_id: "" })),
    );
    expect(JSON.parse(resource.triggers.spec).replicas).toBe(copies.length);
  });

  it("starts after its dependencies, in any order of declaration", () => {
    const stack = testStack();
    const cluster = importedCluster(stack);
    const db = new MesosTask(stack, "Db", { cluster, taskName: "db", image: "db:1", ports: [3306] });
    const links = [
      { taskName: db.taskName, port: 3306, startAfter: true },
      { taskName: "queue", port: 5672, startAfter: true },
      { taskName: "cache", port: 6379 },
    ];
    new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx", links });
    new MesosTask(stack, "Queue", { cluster, taskName: "queue", image: "queue:1", ports: [5672] });
    new MesosTask(stack, "Cache", { cluster, taskName: "cache", image: "redis", ports: [6379] });

    expect(connectingById(stack).Web_3C8945DB.depends_on.slice(4)).toEqual([
      expect.stringMatching(/^null_resource\.Db_/),
      expect.stringMatching(/^null_resource\.Queue_/),
    ]);
  });

  describe("triggers", () => {
    const before = reconcile({ environment: { A: "1" } }).triggers;

    test.each<[string, TaskProps]>([
      ["a variable", { environment: { A: "2" } }],
      ["the image", { environment: { A: "1" }, image: "nginx:1.28" }],
      ["a port", { environment: { A: "1" }, ports: [80] }],
      ["the memory", { environment: { A: "1" }, memoryMiB: 257 }],
    ])("differ when %s does", (_, props) => {
      expect(reconcile(props).triggers.spec).not.toBe(before.spec);
    });

    it("are the same when nothing that runs differs", () => {
      const same = { environment: { A: "1" }, cpus: 0.2, ports: [], startTimeoutSec: 5 };

      expect(reconcile(same).triggers).toEqual(before);
    });

    it("do not depend on where the masters are, how they are reached, nor where our files are", () => {
      const elsewhere = {
        directory: "/srv/m",
        ssh: { privateKeyFile: "/other", user: "core", port: 2222, bastionHost: "bastion.example" },
        masters: [
          { host: "192.0.2.1", instanceId: "i-1" },
          { host: "192.0.2.2", instanceId: "i-2" },
        ],
      };

      expect(reconcile({}, elsewhere).triggers).toEqual(reconcile().triggers);
    });

    it("hold no address of a host that has no other identity", () => {
      expect(reconcile({}, { masters: [{ host: "192.0.2.1" }] }).triggers).toEqual({
        spec: expect.any(String),
        repair: "",
        generation: GENERATION,
      });
    });

    it("differ when a master was replaced", () => {
      const masters = [{ host: "198.51.100.1", instanceId: "i-3" }];

      expect(reconcile({}, { masters }).triggers.master_1).toBe("i-3");
    });

    it("differ for any new value of repair", () => {
      expect(reconcile({}, { repair: "${today}" }).triggers.repair).toBe("$${today}");
    });

    it("hold each value of Terraform's own, and a spec that does not depend on it", () => {
      const stack = testStack();
      const [a, b] = ["a", "b"].map((name) => new TerraformVariable(stack, name, {}).stringValue);
      const cluster = importedCluster(stack);
      const common = { cluster, image: "nginx", environment: { A: `http://${a}/`, B: b as string } };
      new MesosTask(stack, "Web", { ...common, taskName: "web" });
      const { triggers } = connectingById(stack).Web_3C8945DB;

      expect(triggers).toEqual({
        spec: expect.not.stringContaining("${"),
        "spec.environment.A-part-1": "${var.a}",
        "spec.environment.B": "${var.b}",
        master_1: "i-1",
        master_2: "i-2",
        repair: "",
        generation: GENERATION,
      });
    });

    it("have the same spec however many tokens were made before", () => {
      const [first, second] = [token(), token()].map(
        (value) => reconcile({ environment: { A: value } }).triggers,
      );

      expect(first.spec).toBe(second.spec);
    });
  });

  describe("validateTaskName", () => {
    const rule =
      "'taskName' must be a DNS label, at most 63 lower-case letters, digits and hyphens that begin with a letter " +
      "and do not end in a hyphen";

    test.each(["a", "a1", "catalogue-db", "a".repeat(63)])("accepts %j", (taskName) => {
      expect(refusal({ taskName })).toBeUndefined();
    });

    test.each(["", "Web", "1web", "web-", "-web", "web_1", "a.b", "a".repeat(64), "web\n", "wéb", "${x}"])(
      "fails when taskName is %j",
      (taskName) => {
        expect(refusal({ taskName })).toBe(`test/Web: ${rule}, got ${JSON.stringify(taskName)}`);
      },
    );

    it("fails when taskName is a token", () => {
      expect(refusal({ taskName: token() })).toBe(
        `test/Web: ${rule}, got a token; give a value that is known at synth`,
      );
    });

    it("fails when the name is taken", () => {
      const stack = testStack();
      const common = { cluster: importedCluster(stack), taskName: "web", image: "nginx" };
      new MesosTask(stack, "First", common);

      expect(() => new MesosTask(stack, "Web2", { ...common, replicas: 2 })).toThrow(
        new Error(`test/Web2: 'taskName' must be unique on the cluster, got "web" again`),
      );
    });

    it("accepts the name of another task's replica, because their ids differ", () => {
      const stack = testStack();
      const common = { cluster: importedCluster(stack), image: "nginx" };
      new MesosTask(stack, "First", { ...common, taskName: "web", replicas: 2 });

      expect(() => new MesosTask(stack, "Web2", { ...common, taskName: "web-1" })).not.toThrow();
    });
  });

  describe("updateStrategy", () => {
    const strategy = (props: TaskProps) => info(props).labels.labels.at(-1).value;

    test.each<[TaskProps, string]>([
      [{}, "START_FIRST"],
      [{ hostPorts: [80] }, "STOP_FIRST"],
      [{ updateStrategy: UpdateStrategy.STOP_FIRST }, "STOP_FIRST"],
      [{ hostPorts: [80], updateStrategy: UpdateStrategy.START_FIRST }, "START_FIRST"],
    ])("of %j is %s", (props, expected) => {
      expect(strategy(props)).toBe(expected);
    });
  });

  describe("validateImage", () => {
    test.each([
      "nginx",
      "nginx:1.27",
      "localhost:5000/a/b_c:1.0-rc.1@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef",
      "weaveworksdemos/catalogue:0.3.5",
      "registry.example:5000/team/app@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef",
    ])("accepts %j", (image) => {
      expect(refusal({ image })).toBeUndefined();
    });

    it("accepts a token", () => {
      expect(refusal({ image: token() })).toBeUndefined();
    });

    test.each([
      "",
      " nginx",
      "nginx latest",
      "-nginx",
      "nginx\n",
      "${x}",
      "nginx:",
      "a:b/c",
      "nginx@",
      "nginx@sha256:",
      "nginx:1:2",
    ])("fails when image is %j", (image) => {
      expect(refusal({ image })).toBe(
        `test/Web: 'image' must be a Docker image like "weaveworksdemos/catalogue:0.3.5", got ${JSON.stringify(image)}`,
      );
    });
  });

  describe("validateCommand", () => {
    test.each<[TaskProps, string]>([
      [{ shellCommand: "a", command: ["b"] }, "'shellCommand' and 'command'"],
      [{ command: ["b"], args: ["c"] }, "'command' and 'args'"],
      [{ shellCommand: "", command: ["b"], args: [] }, "'shellCommand' and 'command' and 'args'"],
    ])("fails when more than one of them is given: %j", (props, got) => {
      expect(refusal(props)).toBe(
        `test/Web: at most one of 'shellCommand', 'command' and 'args' may be given, got ${got}`,
      );
    });

    it("fails when command names no program", () => {
      expect(refusal({ command: [] })).toContain("test/Web: 'command' must name a program, got []");
    });
  });

  test.each([
    ["mysql:8.4", 256, 512],
    [
      "registry.example:5000/library/mysql@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef",
      511,
      512,
    ],
    ["mysql:8.4", 512, undefined],
    ["mysql:5.7", 256, undefined],
    ["me/mysql-backup:1", 256, undefined],
    ["quay.io/keycloak/keycloak:26.4", 256, 750],
    ["mcr.microsoft.com/mssql/server", 768, 2048],
    ["docker.elastic.co/elasticsearch/elasticsearch:9.1.0", 768, 2048],
  ])("warns if a well-known image needs more memory: %s with %i MiB", (image, memoryMiB, needed) => {
    const stack = testStack();
    const cluster = importedCluster(stack);
    const props = { cluster, taskName: "web", image, memoryMiB, keepImageVolumes: false };
    const { metadata } = new MesosTask(stack, "Web", props).node;
    const warning =
      `test/Web: 'memoryMiB' should be at least ${needed} for the image "${image}", got ${memoryMiB}; ` +
      `set memoryMiB: ${needed}`;

    expect(metadata.filter(({ type }) => type === "@cdktf/warn").map(({ data }) => data as string)).toEqual(
      needed === undefined ? [] : [warning],
    );
  });

  describe("validateEnvironment", () => {
    test.each(["", "A B", "A=B", "A\n", "é"])("fails when a variable is called %j", (name) => {
      expect(refusal({ environment: { [name]: "1" } })).toBe(
        `test/Web: 'environment' must have names of ASCII characters without blanks and "=", got ${JSON.stringify(name)}`,
      );
    });

    test.each(["", "a b", "app:", ":web", "-u", "é"])("fails when the user is called %j", (user) => {
      expect(refusal({ user })).toBe(
        `test/Web: 'user' must be a user like "app", "1000" or "app:web", got ${JSON.stringify(user)}`,
      );
    });
  });

  describe("validateTexts", () => {
    test.each<[string, TaskProps, string]>([
      ["shellCommand", { shellCommand: "a\0b" }, '"a\\u0000b"'],
      ["command", { command: ["/app", "\ud83e"] }, '"\\ud83e"'],
      ["args", { args: ["\udde6\ud83e"] }, '"\\udde6\\ud83e"'],
      ["environment", { environment: { A: "1", B: "\0" } }, '"\\u0000"'],
      ["labels", { labels: { "\0": "1" } }, '"\\u0000"'],
    ])("fails when %s has characters that cannot be passed to a process", (property, props, got) => {
      expect(refusal(props)).toBe(
        `test/Web: '${property}' must not contain NUL characters or unpaired surrogates, got ${got}`,
      );
    });

    it("fails when a text is longer than a process can be given", () => {
      expect(refusal({ args: ["x".repeat(130_000)] })).toBeUndefined();
      expect(refusal({ args: ["é".repeat(65_001)] })).toMatch(
        new RegExp(`test/Web: 'args' must.*130000 bytes, got 130002,.*"${"é".repeat(40)}"`),
      );
    });

    it("accepts complete surrogate pairs and all other control characters", () => {
      expect(refusal({ args: ["🧦", "\u0001\t\n\u007f\u0085\u2028"] })).toBeUndefined();
    });
  });

  describe("validateNumber", () => {
    it("refuses 100 cpus, and warns of them on an imported cluster", () => {
      const problem = "'cpus' must be at most 99.9, the most that version 2 of control groups takes, got 100";
      const stack = testStack();
      const declare = (cluster: IMesosCluster) =>
        new MesosTask(cluster, "Web", { cluster, taskName: "web", image: "nginx:1.27", cpus: 100 });
      declare(importedCluster(stack));

      expect(warningsOf(stack)).toEqual([expect.stringContaining(problem)]);
      expect(() => declare(testCluster(testStack()))).toThrow(problem);
    });

    test.each<[TaskProps, string]>([
      [{ cpus: 0 }, "'cpus' must be from 0.01 to 1024, got 0"],
      [{ cpus: NaN }, "'cpus' must be from 0.01 to 1024, got NaN"],
      [{ memoryMiB: 31 }, "'memoryMiB' must be from 32, the least Mesos takes, to 16777216, got 31"],
      [{ startTimeoutSec: 0 }, "'startTimeoutSec' must be a whole number from 1 to 86400, got 0"],
      [{ startTimeoutSec: 1.5 }, "'startTimeoutSec' must be a whole number from 1 to 86400, got 1.5"],
      [{ ports: [80, 0] }, "'ports' must be a whole number from 1 to 65535, got 0"],
      [{ ports: [65536] }, "'ports' must be a whole number from 1 to 65535, got 65536"],
      [{ hostPorts: [0] }, "'hostPorts' must be a whole number from 1 to 65535, got 0"],
      [
        { links: [{ taskName: "web", port: 70000 }] },
        "'links.port' must be a whole number from 1 to 65535, got 70000",
      ],
      [{ replicas: 0 }, "'replicas' must be a whole number from 1 to 1000, got 0"],
      [{ ports: [80.5] }, "'ports' must be a whole number from 1 to 65535, got 80.5"],
    ])("fails for %j", (props, message) => {
      expect(refusal(props)).toBe(`test/Web: ${message}`);
    });

    test.each(["cpus", "memoryMiB"])("fails when %s is a token", (property) => {
      expect(refusal({ [property]: Token.asNumber(token()) })).toContain(
        `test/Web: '${property}' must be known at synth`,
      );
    });

    it("fails when a port is a token", () => {
      expect(refusal({ ports: [Token.asNumber(token())] })).toContain(
        "test/Web: 'ports' must be known at synth",
      );
    });
  });
});

describe("MesosTask with secrets", () => {
  const PASSWORD = TaskSecret.fromTerraform(token());

  function secret(props: TaskProps = {}, attributes: Partial<MesosClusterAttributes> = {}): Block {
    const stack = testStack();
    const variable = new TerraformVariable(stack, "password", { type: "string", sensitive: true });
    new MesosTask(stack, "Web", {
      cluster: importedCluster(stack, attributes),
      taskName: "web",
      image: "nginx",
      secrets: { PASSWORD: TaskSecret.fromTerraform(variable.stringValue) },
      ...props,
    });
    return connectingById(stack).Web_3C8945DB;
  }

  it("sends them in a step of their own, before the definition", () => {
    expect(provisionerInput(secret(), "stage-secrets")?.secrets).toEqual({
      PASSWORD: `\${sensitive(${exactSecret("var.password")})}`,
    });
    expect(startOf(secret())?.hasHeldSecrets).toBe(true);
    expect(definitionsOf(secret())).toContain('{"name":"PASSWORD","type":"SECRET"}');
    expect(JSON.stringify(secret().provisioner.at(-1))).not.toContain("var.password");
  });

  it("has triggers for their version and their hash, but not for their values", () => {
    const triggers = (version?: string) => secret({ secretsVersion: version }).triggers;

    expect(JSON.stringify(triggers())).not.toContain("password");
    expect(Object.keys(triggers())).toEqual([
      ...Object.keys(reconcile().triggers),
      "spec.terraformSecretsHash",
    ]);
    expect(triggers("2").spec).not.toBe(triggers("1").spec);
    expect(definitionsOf(secret({ secretsVersion: "7" }))).toContain(
      '{"key":"cdktf-mesos:secrets","value":"7"}',
    );
  });

  it("refuses a literal, and does not print it", () => {
    expect(refusal({ secrets: { PASSWORD: TaskSecret.fromTerraform("hunter2") } })).toBe(
      "test/Web: 'secrets.PASSWORD' must be a Terraform value, got a literal string, which would end up in the configuration; use a variable",
    );
  });

  it("refuses an invalid or duplicate name", () => {
    expect(refusal({ secrets: { "A B": PASSWORD } })).toMatch(
      /test\/Web: 'secrets' must have names.*got "A B"/,
    );
    expect(refusal({ secrets: { PASSWORD }, environment: { PASSWORD: "1" } })).toBe(
      "test/Web: 'secrets' must have other names than 'environment', got \"PASSWORD\" in both",
    );
  });
});
