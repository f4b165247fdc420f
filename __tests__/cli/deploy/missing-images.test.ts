import { join } from "node:path";
import { EcrRepository } from "@cdktf/provider-aws/lib/ecr-repository";
import { Resource } from "@cdktf/provider-null/lib/resource";
import { TerraformStack, TerraformVariable } from "cdktf";
import { checkImages } from "../../../cli/deploy/missing-images";
import type { Existence, Source } from "../../../client/cluster/artifacts/existence";
import { allResourcesOf, type Template } from "../../../client/stacks/template";
import {
  HostCluster,
  type IMesosCluster,
  MesosCluster,
  MesosTask,
  type MesosTaskProps,
  TaskImage,
} from "../../../lib";
import { testCluster, testStack } from "../../support/stacks";

const FOLDER = join(__dirname, "../../../cli/new-project/template/example/web");

function addTask(
  stack: TerraformStack,
  cluster: IMesosCluster,
  name: string,
  props: Partial<MesosTaskProps>,
): void {
  new MesosTask(stack, name, { cluster, taskName: name, image: "", ...props });
}

function templateOf(stack: TerraformStack): Template {
  stack.prepareStack();
  return JSON.parse(JSON.stringify(stack.toTerraform())) as Template;
}

/** Checks a plan that does the same to all resources of the first template. Registries give the answer that a tag names. */
function check(templates: readonly Template[], actions = ["create"], only?: string[]) {
  const [template = {}] = templates;
  const changes = allResourcesOf(template).map(({ address, type }) => ({
    address,
    type,
    change: { actions },
  }));
  const asked: string[] = [];
  const lookUp = (sources: readonly Source[]) =>
    sources.map(({ route }) => {
      const image = route.kind === "image" ? route.image : "";
      asked.push(image);
      return (/:(missing|hidden)$/.exec(image)?.[1] ?? "possible") as Existence;
    });
  const stacks = templates.map((one) => ({ template: one, only }));
  return { notes: checkImages({ plan: { resource_changes: changes }, template }, stacks, lookUp), asked };
}

describe.each([
  ["AWS", testCluster],
  [
    "hosts",
    (stack: TerraformStack) => {
      const hosts = [{ host: "192.0.2.1" }];
      return new HostCluster(stack, "Hosts", {
        clusterName: "demo",
        masters: hosts,
        agents: hosts,
        ssh: { privateKeyFile: "/key" },
      });
    },
  ],
])("on %s", (_, create) => {
  let template: Template;
  beforeAll(() => {
    const stack = testStack();
    const cluster = create(stack);
    const images = {
      web: "shop/web:missing",
      worker: "shop/web:missing",
      db: "postgres:hidden",
      cache: "redis:8",
    };
    for (const [name, image] of Object.entries(images)) addTask(stack, cluster, name, { image });
    template = templateOf(stack);
  });

  it("a first deploy is refused with each missing image and its tasks", () => {
    expect(() => check([template])).toThrow(
      "these images do not exist in their registries, so this stack was not changed:\n  web, worker: shop/web:missing\n" +
        "Correct their names, or push them. To deploy without this lookup, set CDKTF_MESOS_IMAGE_LOOKUP=off",
    );
  });

  it("a 404 without a login is only a note, and services that are not named do not count", () => {
    expect(check([template], ["create"], ["db", "cache"])).toEqual({
      asked: ["redis:8", "postgres:hidden"],
      notes: ["db: postgres:hidden is private, or does not exist; check its name and tag"],
    });
  });

  it.each([[["no-op"]], [["delete", "create"]], [["delete"]]])("a plan with %j asks nobody", (actions) => {
    expect(check([template], actions)).toEqual({ asked: [], notes: [] });
  });
});

it("skips images that the deploy may create, and those that only machines can reach", () => {
  const stack = testStack();
  const cluster = testCluster(stack);
  const repository = new EcrRepository(stack, "Repository", { name: "shop/api" });
  const tasks: Record<string, Partial<MesosTaskProps>> = {
    built: { image: TaskImage.fromFolder(FOLDER) },
    variable: { image: `shop/web:${new TerraformVariable(stack, "tag", {}).stringValue}` },
    token: { image: `${repository.repositoryUrl}:missing` },
    literal: { image: "123456789012.dkr.ecr.eu-west-1.amazonaws.com/shop/api:missing" },
    pushed: { image: "shop/worker:missing", dependsOn: [new Resource(stack, "Push")] },
    local: { image: "localhost:5000/shop:missing" },
    plain: { image: "redis:8" },
  };
  for (const [name, props] of Object.entries(tasks))
    addTask(stack, cluster, name, { memoryMiB: 64, cpus: 0.1, ...props });

  expect(check([templateOf(stack)]).asked).toEqual(["redis:8"]);
});

it("looks up the images of a later stack before the cluster's is deployed", () => {
  const first = testStack();
  const cluster = testCluster(first);
  const second = new TerraformStack(first.node.root, "application");
  addTask(second, MesosCluster.fromCluster(second, "Cluster", cluster), "web", { image: "shop/web:1" });
  const [later, earlier] = [templateOf(second), templateOf(first)];

  expect(check([earlier, later]).asked).toEqual(["shop/web:1"]);
  expect(check([later]).asked).toEqual([]);
});
