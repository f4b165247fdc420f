import { TerraformOutput, TerraformVariable } from "cdktf";
import { MesosTask, RouteCertificate, type TaskRoute } from "../../../../lib";
import type { ClusterOutput } from "../../../../client/cluster/outputs/cluster-outputs";
import { ownOutputNames } from "../../../../cli/deploy/progress/results";
import { declaredSite, servingClusters, urlLines } from "../../../../cli/deploy/progress/urls";
import { appStacks } from "../../../support/app";
import { testCluster, testStack } from "../../../support/stacks";
import { synthesized } from "./sample-stack";

function linesFor(routes: TaskRoute[], { agents = 1, uncertified = [] as string[] } = {}): string[] {
  const stack = testStack();
  const cluster = testCluster(stack, { router: { cidrs: ["0.0.0.0/0"] } });
  new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx", routes });
  const stacks = [{ name: "test", template: synthesized(stack) }];
  const hosts = Array.from({ length: agents }, (_, index) => ({ host: `192.0.2.${index + 1}` }));
  const outputs = {
    mesos_cluster_demo_0123abcd: { value: { path: "test/Cluster", masters: [], agents: hosts, urls: [] } },
  };
  return servingClusters(stacks, stacks).flatMap((one) => urlLines(one, outputs, new Set(uncertified)));
}

describe("the URLs after a deploy", () => {
  afterEach(() => Reflect.deleteProperty(process.env, "CDKTF_MESOS_URL"));

  it("are none if nothing is served", () => {
    expect(linesFor([])).toEqual([]);
  });

  it("have HTTPS for names that get a certificate", () => {
    const routes = [
      { port: 80, host: "www.example.com" },
      { port: 80, host: "new.example.com" },
      { port: 80, host: "plain.example.com", certificate: RouteCertificate.none() },
      { port: 80, host: "wiki.internal" },
      { port: 80, path: "/files" },
    ];

    expect(linesFor(routes, { uncertified: ["new.example.com"] })).toEqual([
      "host names must point to the cluster, which answers at http://192.0.2.1",
      "https://www.example.com",
      "http://new.example.com",
      "http://plain.example.com",
      "http://wiki.internal",
      "http://192.0.2.1/files",
    ]);
  });

  it("are few, also with many agents, and follow CDKTF_MESOS_URL", () => {
    const lines = linesFor([{ port: 80 }], { agents: 200 });
    expect([lines.length, lines[0]]).toEqual([11, "to list all URLs, run: npx cdktf-mesos open"]);

    process.env.CDKTF_MESOS_URL = "http://127.0.0.1:8080";
    expect(linesFor([{ port: 80 }])).toEqual(["http://127.0.0.1:8080"]);
  });
});

it.each([true, false])(
  "the check gets the deployed routes, and the cidrs if they are literal: %s",
  (isLiteral) => {
    const stack = testStack();
    const cidrs = isLiteral ? ["192.0.2.0/24"] : new TerraformVariable(stack, "cidrs", {}).listValue;
    const cluster = testCluster(stack, { router: { cidrs } });
    const own = ["192.0.2.1/32", "192.0.2.2/32"];
    for (const name of ["web", "pending"]) {
      const routes = [{ host: `${name}.lan` }, { path: `/${name}`, cidrs: own }];
      new MesosTask(stack, name, { cluster, taskName: name, image: "nginx", ports: [80], routes });
    }
    const stacks = [{ name: "test", template: synthesized(stack) }];
    const output = { masters: [], agents: [], urls: [] } as unknown as ClusterOutput;

    expect(servingClusters(stacks, stacks).map((one) => declaredSite(one, output, ["web"]))).toMatchObject([
      {
        cidrs: isLiteral ? cidrs : undefined,
        routes: [
          { route: "web.lan", cidrs: undefined },
          { route: "*/web", cidrs: own },
        ],
      },
    ]);
  },
);

describe("the demo shop", () => {
  const { mesos, sockShop } = appStacks();
  const stacks = [mesos, sockShop].map((stack) => ({
    name: stack.node.id,
    template: synthesized(stack),
  }));
  const only = (name: string) => stacks.filter((one) => one.name === name);

  it("has URLs once the shop is deployed, in the outputs of the cluster's stack", () => {
    expect(servingClusters(only("mesos"), stacks)).toEqual([]);
    expect(servingClusters(only("sock-shop"), stacks)).toMatchObject([{ stack: "mesos" }]);
  });

  it("has no outputs of the user's own", () => {
    expect(stacks.map(({ template }) => ownOutputNames(template))).toEqual([[], []]);
  });
});

describe("the user's own outputs", () => {
  it("are those that are neither sensitive nor the library's", () => {
    const stack = testStack();
    testCluster(stack).addVolume("data", { sizeGiB: 10 });
    new TerraformOutput(stack, "cluster", { value: "mine" });
    new TerraformOutput(stack, "password", {
      value: new TerraformVariable(stack, "secret", {}).value,
      sensitive: true,
    });

    expect(ownOutputNames(synthesized(stack))).toEqual(["cluster"]);
  });
});
