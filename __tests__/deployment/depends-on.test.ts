import { DataAwsRegion } from "@cdktf/provider-aws/lib/data-aws-region";
import { Resource } from "@cdktf/provider-null/lib/resource";
import {
  type ITerraformDependable,
  TerraformHclModule,
  TerraformOutput,
  type TerraformResource,
  TerraformStack,
  Testing,
} from "cdktf";
import type { Construct } from "constructs";
import {
  ComposeApplication,
  HostCluster,
  type IVolume,
  MesosJob,
  MesosTask,
  Monitoring,
  SockShop,
  TaskImage,
  TaskSecret,
  VolumeBackup,
} from "../../lib";
import { dependenciesOf, withDependents, withNeeds } from "../../cli/deploy/part/dependencies";
import { allResourcesOf, type Template } from "../../client/stacks/template";
import { writeProject } from "../compose/projects";
import { shopOn } from "../support/shop-volumes";
import { importedCluster, testCluster, testStack } from "../support/stacks";

type Declare = (stack: TerraformStack, dependsOn?: ITerraformDependable[]) => unknown;

const [image, ssh, hosts] = [
  "app:1",
  { privateKeyFile: "/keys/demo", user: "admin" },
  [{ host: "192.0.2.1" }],
];
const files = [writeProject({ "compose.yaml": "services: { web: { image: app:1 }, db: { image: db:1 } }" })];

const task: Declare = (stack, dependsOn) =>
  new MesosTask(stack, "Web", { cluster: importedCluster(stack), taskName: "web", image, dependsOn });

/** Each construct, with a pattern for the resources that must wait. */
const CASES: [string, RegExp, Declare][] = [
  [
    "a cluster on AWS",
    /^aws_instance\./,
    (stack, dependsOn) => testCluster(stack, { dependsOn, agentCount: 1 }),
  ],
  [
    "a cluster of hosts",
    /^null_resource\.Hosts|_Claim_/,
    (stack, dependsOn) =>
      new HostCluster(stack, "Hosts", { clusterName: "demo", masters: hosts, agents: hosts, ssh, dependsOn }),
  ],
  ["an imported cluster", /_Launcher_/, (stack, dependsOn) => importedCluster(stack, { dependsOn })],
  ["a task", /\.Web_/, task],
  [
    "a job",
    /\.Job_(?!Version)/,
    (stack, dependsOn) =>
      new MesosJob(stack, "Job", { cluster: importedCluster(stack), jobName: "job", image, dependsOn }),
  ],
  [
    "a backup",
    /\.Backup_[0-9A-F]{8}$/,
    (stack, dependsOn) =>
      new VolumeBackup(stack, "Backup", {
        volume: testCluster(stack, { agentCount: 1 }).addVolume("data", { sizeGiB: 1 }),
        schedule: "03:00",
        timeZone: "UTC",
        keep: 1,
        repository: "s3:s3.amazonaws.com/files",
        password: TaskSecret.fromParameter("password"),
        dependsOn,
      }),
  ],
  [
    "an application",
    /\.Blog_(?:web|db)_/,
    (stack, dependsOn) =>
      new ComposeApplication(stack, "Blog", { cluster: importedCluster(stack), files, dependsOn }),
  ],
  [
    "the shop",
    /^null_resource\.Shop_/,
    (stack, dependsOn) =>
      new SockShop(stack, "Shop", {
        ...shopOn(importedCluster(stack)),
        monitoringOptions: { keepHistory: false },
        dependsOn,
      }),
  ],
];

function synthesize(declare: Declare, waits: boolean): Template {
  const stack = testStack();
  const own = [
    new Resource(stack, "Own"),
    new DataAwsRegion(stack, "Read"),
    new TerraformHclModule(stack, "Module", { source: "example/module/aws" }),
  ];
  declare(stack, waits ? own : undefined);
  return JSON.parse(Testing.synth(stack)) as Template;
}

function withoutOrder(template: Template): string {
  return JSON.stringify(template, (key, value: unknown) => (key === "depends_on" ? undefined : value), 1);
}

describe("dependsOn", () => {
  it.each(CASES)("has %s wait, and changes nothing else", (_, pattern, declare) => {
    const [before, after] = [synthesize(declare, false), synthesize(declare, true)];
    const waiting = withDependents(dependenciesOf(after), ["null_resource.Own"]);
    const resources = allResourcesOf(after);
    const expected = resources.filter(({ address }) => pattern.test(address));

    expect(new Set(expected.map(({ address }) => waiting.has(address)))).toEqual(new Set([true]));
    expect(JSON.stringify(after)).toContain('"null_resource.Own","data.aws_region.Read","module.Module"');
    expect(withoutOrder(after)).toBe(withoutOrder(before));
    // Terraform would read such a data source only in the apply, and pass this lifecycle on to the user's resources.
    expect(after.data).toEqual(before.data);
    expect(JSON.stringify(resources.filter(({ address }) => waiting.has(address)))).not.toContain(
      "create_before_destroy",
    );
  });

  describe("makes no cycle through what tasks share", () => {
    const resourceOf = ({ node }: Construct) => node.defaultChild as TerraformResource;

    /** Whether one resource waits for another, by the beginnings of their ids. It expects that nothing waits for itself. */
    function order(declare: (stack: TerraformStack, cluster: HostCluster) => void) {
      const stack = testStack();
      declare(
        stack,
        new HostCluster(stack, "Hosts", { clusterName: "demo", masters: hosts, agents: hosts, ssh }),
      );
      const all = dependenciesOf(JSON.parse(Testing.synth(stack)) as Template);
      const needs = (address: string) => withNeeds(all, all.get(address) ?? []);
      const find = (id: string) =>
        [...all.keys()].find((one) => new RegExp(`\\.${id}(?:_[0-9A-F]{8})?$`).test(one)) as string;
      expect([...all.keys()].filter((address) => needs(address).has(address))).toEqual([]);
      return (later: string, earlier: string) => needs(find(later)).has(find(earlier));
    }

    it("such as an upload, which still waits for the other entries", () => {
      const compose = "services: { web: { image: app:1, volumes: [./site:/site] } }";
      const waits = order((stack, cluster) => {
        const blog = new ComposeApplication(stack, "Blog", {
          cluster,
          files: [writeProject({ "compose.yaml": compose, "site/a": "1" })],
        });
        const web = resourceOf(blog.task("web"));
        const shared = { cluster, image, volumes: [{ volume: blog.volume as IVolume, path: "/all" }] };
        const [own, after] = [new Resource(stack, "Own"), new Resource(stack, "After", { dependsOn: [web] })];
        new MesosTask(stack, "Task", { ...shared, taskName: "task", dependsOn: [web, own] });
        new MesosJob(stack, "Job", { ...shared, jobName: "job", dependsOn: [after] });
      });

      expect([
        waits("Task", "Blog_web"),
        waits("Job", "After"),
        waits("Blog_Upload[0-9a-f]+", "Own"),
      ]).toEqual([true, true, true]);
    });

    it("such as an image, whose scheduled jobs otherwise follow its services", () => {
      const built = TaskImage.fromFolder(writeProject({ Dockerfile: "FROM scratch" }));
      const waits = order((stack, cluster) => {
        const nightly = (id: string) =>
          new MesosJob(stack, id, {
            cluster,
            image: built,
            jobName: id.toLowerCase(),
            schedule: "03:00",
            timeZone: "UTC",
          });
        new MesosTask(stack, "Web", {
          cluster,
          image: built,
          taskName: "web",
          dependsOn: [resourceOf(nightly("First"))],
        });
        nightly("Second");
      });

      expect([waits("Web", "First"), waits("Second", "Web")]).toEqual([true, true]);
    });
  });

  it("waits for the whole stack of a resource elsewhere", () => {
    const stack = testStack();
    const other = new TerraformStack(stack.node.root, "other");
    task(stack, [new Resource(other, "Elsewhere")]);

    expect(stack.dependsOn(other)).toBe(true);
    expect(Testing.synth(stack)).not.toContain("Elsewhere");
  });

  it("takes a list as an entry, such as a cluster's 'ready'", () => {
    const stack = testStack();
    task(stack, [[new Resource(stack, "Own")]] as never);

    expect(Testing.synth(stack)).toContain('"null_resource.Own"');
  });

  it("refuses other entries, which nothing would wait for", () => {
    const stack = testStack();

    expect(() => task(testStack(), ["db"] as never)).toThrow(/'dependsOn' must.*got a value of type string/);
    expect(() => task(stack, [stack] as never)).toThrow("got test; list the resources in it");
  });
});

describe("one of our constructs in dependsOn", () => {
  const job = (stack: TerraformStack, more: object = {}) =>
    new MesosJob(stack, "Job", { cluster: importedCluster(stack), jobName: "job", image, ...more });
  const declared = (name: string) => CASES.find(([one]) => one === name)?.[2] as Declare;

  /** Each construct, with a pattern for the resources that must come first. */
  const AWAITED: [string, RegExp, Declare][] = [
    ["a task", /\.Web_\w{8}$/, task],
    ["a job", /\.Job_Run_/, (stack) => job(stack)],
    ["a scheduled job", /\.Job_\w{8}$/, (stack) => job(stack, { schedule: "03:00", timeZone: "UTC" })],
    ["a backup", /\.Backup_\w{8}$/, declared("a backup")],
    ["an application", /\.Blog_(?:web|db|Wholeupdate)_/, declared("an application")],
    ["the shop", /^null_resource\.Shop_/, declared("the shop")],
    [
      "the monitoring",
      /^null_resource\.Monitoring_/,
      (stack) => new Monitoring(stack, "Monitoring", { cluster: importedCluster(stack), keepHistory: false }),
    ],
    ["a cluster on AWS", /_Join_Ready_/, declared("a cluster on AWS")],
    ["a cluster of hosts", /_Ready_/, declared("a cluster of hosts")],
  ];

  /** Declares one element of each kind, and returns a function for their `depends_on`. */
  function dependents(stack: TerraformStack, awaited: unknown) {
    const dependsOn = [awaited as ITerraformDependable];
    new Resource(stack, "Own", { dependsOn });
    new DataAwsRegion(stack, "Read", { dependsOn });
    new TerraformHclModule(stack, "Module", { source: "example/module/aws", dependsOn });
    new TerraformOutput(stack, "Out", { value: "1", dependsOn });
    const template = JSON.parse(Testing.synth(stack));
    const { resource, data, module, output } = template;
    const blocks = [resource.null_resource.Own, data.aws_region.Read, module.Module, output.Out];
    return { template: template as Template, lists: blocks.map((block) => block.depends_on as string[]) };
  }

  it.each(AWAITED)(
    "makes resources, data sources, modules and outputs wait for %s",
    (_, pattern, declare) => {
      const stack = testStack();
      const { template, lists } = dependents(stack, declare(stack));
      const expected = allResourcesOf(template).flatMap(({ address }) =>
        pattern.test(address) ? address : [],
      );

      expect(expected).not.toEqual([]);
      for (const list of lists)
        expect([...withNeeds(dependenciesOf(template), list)]).toEqual(expect.arrayContaining(expected));
    },
  );

  it("makes our own tasks wait", () => {
    const stack = testStack();
    const cluster = importedCluster(stack);
    const migration = new MesosJob(stack, "Job", { cluster, jobName: "job", image });
    new MesosTask(stack, "Web", { cluster, taskName: "web", image, dependsOn: [migration] });
    const all = dependenciesOf(JSON.parse(Testing.synth(stack)) as Template);

    expect(all.get("null_resource.Web_3C8945DB")?.join()).toContain("null_resource.Job_Run_");
  });

  it("waits until a service is healthy, although its application needs only its start", () => {
    const compose = `services:
      web: { image: app:1, depends_on: [db] }
      db: { image: db:1, healthcheck: { test: [CMD, "true"] } }`;
    const endsAtStart = (waits: boolean) => {
      const stack = testStack();
      const files = [writeProject({ "compose.yaml": compose })];
      const blog = new ComposeApplication(stack, "Blog", { cluster: importedCluster(stack), files });
      new Resource(stack, "Own", { dependsOn: waits ? [blog.task("db")] : [] });
      stack.prepareStack();
      const db = allResourcesOf(JSON.parse(Testing.synth(stack)) as Template).find(({ address }) =>
        /\.Blog_db_\w{8}$/.test(address),
      );
      return /started\W+blog-db/.test(JSON.stringify(db));
    };

    expect([endsAtStart(false), endsAtStart(true)]).toEqual([true, false]);
  });

  it("makes another stack wait for its whole stack, and refuses a circle of stacks", () => {
    const stack = testStack();
    const other = new TerraformStack(stack.node.root, "other");
    const { lists } = dependents(other, task(stack));

    expect(lists).toEqual([[], [], [], []]);
    expect(other.dependsOn(stack)).toBe(true);
    expect(() => dependents(stack, job(other))).toThrow(/circular|loop/i);
  });
});
