import { Resource } from "@cdktf/provider-null/lib/resource";
import { type TerraformStack, Testing } from "cdktf";
import { Construct } from "constructs";

import * as library from "../lib";
import { MesosTask, type MesosTaskProps, TaskSecret } from "../lib";
import { writeProject } from "./compose/projects";
import { shopOn } from "./support/shop-volumes";
import { importedCluster, testCluster, testStack } from "./support/stacks";

type Base = new (scope: Construct, id: string, props: object) => Construct;

const ssh = { privateKeyFile: "/keys/demo", user: "admin" };
const hosts = { clusterName: "demo", ssh, masters: [{ host: "192.0.2.1" }], agents: [{ host: "192.0.2.2" }] };
const files = [writeProject({ "compose.yaml": "services: { web: { image: app:1 } }" })];

const imported = (stack: TerraformStack) => ({ cluster: importedCluster(stack) });
const onHosts = (stack: TerraformStack) => new library.HostCluster(stack, "Hosts", hosts);
const onAws = (stack: TerraformStack) => ({ cluster: testCluster(stack, { router: { cidrs: [] } }) });

/** Valid props of each public construct. */
const PROPS: Record<string, (stack: TerraformStack) => object> = {
  ComposeApplication: (stack) => ({ ...imported(stack), files }),
  CostReport: () => ({ region: "eu-west-1", monthlyBudget: 100 }),
  DataCopyPolicy: imported,
  Environment: () => ({ names: ["staging"] }),
  HostCluster: () => hosts,
  LoadBalancer: (stack) => ({ ...onAws(stack), port: 80, cidrs: ["203.0.113.7/32"] }),
  MesosCluster: () => ({ clusterName: "demo", ssh, keyName: "key", adminCidrs: ["203.0.113.7/32"] }),
  MesosJob: (stack) => ({ ...imported(stack), jobName: "job", image: "app:1" }),
  MesosTask: (stack) => ({ ...imported(stack), taskName: "web", image: "app:1" }),
  Monitoring: (stack) => ({ ...imported(stack), keepHistory: false }),
  Network: () => ({ networkName: "demo" }),
  NetworkLoadBalancer: (stack) => ({ cluster: testCluster(stack, { router: { cidrs: ["0.0.0.0/0"] } }) }),
  ServiceCheck: imported,
  SockShop: (stack) => shopOn(importedCluster(stack)),
  TaskRole: (stack) => ({
    cluster: importedCluster(stack, { masterRoleArn: "arn:aws:iam::123456789012:role/m" }),
  }),
  Volume: (stack) => ({ cluster: onHosts(stack), volumeName: "data" }),
  VolumeBackup: (stack) => ({
    volume: onHosts(stack).addVolume("data"),
    schedule: "03:00",
    timeZone: "UTC",
    keep: 1,
    repository: "s3:s3.amazonaws.com/files",
    password: TaskSecret.fromVariable(stack, "password"),
  }),
  WeaveNetwork: () => ({}),
};

const CONSTRUCTS = Object.entries(library).filter(([, one]) =>
  Object.prototype.isPrototypeOf.call(Construct, one),
);

describe("a subclass", () => {
  it.each(CONSTRUCTS)("of %s may pass its own property to super", (name, base) => {
    class Own extends (base as unknown as Base) {}
    const stack = testStack();
    const props = { ...(PROPS[name] as (stack: TerraformStack) => object)(stack), team: "payments" };

    expect(() => new Own(stack, "Own", props)).not.toThrow();
    expect(() => new (base as unknown as Base)(stack, "Base", props)).toThrow("'team' is not a property");
  });

  describe("of a task", () => {
    class Service extends MesosTask {}
    const service = (more: object, stack = testStack()) =>
      new Service(stack, "Web", { ...imported(stack), taskName: "web", image: "app:1", ...more });

    it.each([
      ["replica", "replicas"],
      ["enviroment", "environment"],
      ["imgae", "image"],
      ["cpu", "cpus"],
      ["memory", "memoryMiB"],
      ["health_check", "healthCheck"],
    ])("is refused the misspelling %s", (name, meant) => {
      expect(() => service({ [name]: "secret" })).toThrow(
        `'${name}' is not a property of MesosTaskProps; did you mean '${meant}'? If it belongs to your subclass`,
      );
    });

    it("may have names that only resemble ours, and they change nothing", () => {
      const [plain, own] = [testStack(), testStack()];
      service({}, plain);
      service({ tags: { a: undefined }, tier: 1, env: "test", host: "a", jobName: "other" }, own);

      expect(Testing.synth(own)).toBe(Testing.synth(plain));
    });

    it("is refused an unknown name within a property", () => {
      expect(() => service({ autoscaling: { maxReplicas: 2, team: "payments" } })).toThrow(
        "'autoscaling.team' is not a property",
      );
    });

    it("may have fields, children and overridden methods", () => {
      class Logged extends MesosTask {
        public readonly added: string[] = [];
        public readonly task = "mine";

        constructor(
          scope: Construct,
          public readonly props: MesosTaskProps,
        ) {
          super(scope, "Web", props);
          this.addEnvironment("OWN", new Resource(this, "Own").id);
        }

        public override addEnvironment(name: string, value: string): void {
          this.added.push(name);
          super.addEnvironment(`APP_${name}`, value);
        }
      }
      const stack = testStack();
      const { added } = new Logged(stack, { ...imported(stack), taskName: "web", image: "app:1" });

      expect(added).toEqual(["OWN"]);
      expect(Testing.synth(stack, true)).toMatch(/"spec.environment.APP_OWN": "\$\{null_resource.Web_Own_/);
    });
  });

  it("may have fields with the names of our private ones", () => {
    class Blog extends library.ComposeApplication {
      public readonly services = ["mine"];
      public readonly registry = "registry.example.com";
    }
    class Report extends library.CostReport {
      public readonly props = "mine";
      public readonly stack = "mine";
    }
    const stack = testStack();
    const blog = new Blog(stack, "Blog", { ...imported(stack), files });
    new Report(stack, "Costs", { region: "eu-west-1" });

    expect(blog.task("web").taskName).toBe("blog-web");
    expect(() => Testing.synth(stack, true)).not.toThrow();
  });
});
