import { TerraformStack } from "cdktf";

import { type IMesosCluster, MesosCluster, Protection, SockShop, type SockShopProps } from "../../lib";
import { ImportedCluster } from "../../lib/cluster/imported/imported-cluster";
import { TaskRegistry } from "../../lib/deployment/task-registry";
import { serviceSpecs } from "../support/step-inputs";
import { DISPOSABLE, shopOn } from "../support/shop-volumes";
import { importedCluster, testCluster, testStack } from "../support/stacks";

type ShopProps = Omit<SockShopProps, "cluster">;

/** The routes of the front end, and whether the edge router runs. */
function entrance(props: ShopProps, cluster: IMesosCluster = importedCluster(testStack())) {
  const stack = TerraformStack.of(cluster);
  const { serviceNames } = new SockShop(stack, "Shop", {
    ...(cluster instanceof ImportedCluster && !TaskRegistry.of(cluster).isPlainMesos
      ? shopOn(cluster)
      : { cluster }),
    ...props,
  });
  const routed = serviceSpecs(stack).filter(({ routing }) => routing !== undefined);
  expect(routed.filter(({ name }) => name !== "front-end")).toEqual([]);
  const routes = routed.flatMap(({ routing }) => routing?.routes ?? []);
  return [
    ...routes.map(({ host, path, port }) => `${host ?? "*"}${path}:${port}`),
    ...serviceNames.filter((name) => name === "edge-router"),
  ];
}

describe("the entrance of the shop", () => {
  const routes = [{ host: "shop.example.com" }];

  it.each<[string, ShopProps, string[]]>([
    ["is a route for all names", {}, ["*:8079"]],
    ["has no route besides those that are given", { routes }, ["shop.example.com:8079"]],
    ["is missing with an empty list", { routes: [] }, []],
    ["ignores options of the edge router", { services: { "edge-router": { cpus: 1 } } }, ["*:8079"]],
    [
      "is the edge router if that is enabled",
      { services: { "edge-router": { enabled: true } } },
      ["edge-router"],
    ],
    ["stays closed if that is disabled", { services: { "edge-router": { enabled: false } } }, []],
    ["is missing without the front end", { services: { "front-end": { enabled: false } } }, []],
  ])("%s", (_, props, expected) => {
    expect(entrance(props)).toEqual(expected);
  });

  it("needs the front end for routes that are given", () => {
    expect(() => entrance({ routes, services: { "front-end": { enabled: false } } })).toThrow(
      `Shop: 'routes' must come with the service "front-end"`,
    );
  });

  it("is the edge router on a cluster without 'router', also from another stack", () => {
    const fromOtherStack = (cluster: MesosCluster) =>
      MesosCluster.fromCluster(new TerraformStack(cluster.node.root, "tasks"), "Cluster", cluster);

    expect(entrance({}, testCluster(testStack(), { router: { cidrs: [] } }))).toEqual(["*:8079"]);
    expect(entrance({}, testCluster(testStack()))).toEqual(["edge-router"]);
    expect(entrance({}, fromOtherStack(testCluster(testStack())))).toEqual(["edge-router"]);
  });

  it.each([{ plainMesos: true }, { protection: Protection.OFF }])(
    "is the edge router on a Mesos with %j",
    (attributes) => {
      expect(entrance({ services: DISPOSABLE }, importedCluster(testStack(), attributes))).toEqual([
        "edge-router",
      ]);
    },
  );
});
