import { DataAwsRegion } from "@cdktf/provider-aws/lib/data-aws-region";
import { Resource } from "@cdktf/provider-null/lib/resource";
import {
  type ITerraformDependable,
  TerraformHclModule,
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
    expect(() => task(stack, [stack] as never)).toThrow(
      "got test; for a task or a job, use 'startAfterTasks'",
    );
  });
});
