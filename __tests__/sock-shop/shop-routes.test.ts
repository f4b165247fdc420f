import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";

import { DefaultsVersion, SockShop, type SockShopProps } from "../../lib";
import { importedCluster, testCluster, testStack } from "../support/stacks";
import { type Block, resourcesOf } from "../support/template";
import { readTemplate } from "../support/terraform-template";

const { V1, V3, V4 } = DefaultsVersion;

type ShopProps = Omit<SockShopProps, "cluster">;

/** The routes of the front end, and whether the edge router runs. */
function entrance(defaultsVersion: DefaultsVersion, props: ShopProps = {}) {
  const stack = testStack();
  const cluster = importedCluster(stack, { defaultsVersion });
  const { serviceNames } = new SockShop(stack, "Shop", { cluster, ...props });
  const scripts: Block[] = resourcesOf(stack, NullResource)
    .map(({ provisioner }) => provisioner.at(-1)["local-exec"])
    .filter((script) => script?.environment.ROUTES);
  expect(scripts.filter(({ command }) => !command.includes(" front-end "))).toEqual([]);
  const routes: Block[] = scripts.flatMap(
    ({ environment }) => JSON.parse(readTemplate(environment.ROUTES)).routes,
  );
  return [
    ...routes.map(({ host, path, port }) => `${host ?? "*"}${path}:${port}`),
    ...serviceNames.filter((name) => name === "edge-router"),
  ];
}

describe("the entrance of the shop", () => {
  const routes = [{ host: "shop.example.com" }];

  it.each<[string, DefaultsVersion, ShopProps, string[]]>([
    ["is the edge router before version 4", V3, {}, ["edge-router"]],
    ["is a route for all names from version 4 on", V4, {}, ["*:8079"]],
    ["is the routes that are given, with any version", V1, { routes }, ["shop.example.com:8079"]],
    ["has no route besides those that are given", V4, { routes }, ["shop.example.com:8079"]],
    ["is missing with an empty list", V3, { routes: [] }, []],
    ["ignores options of the edge router", V4, { services: { "edge-router": { cpus: 1 } } }, ["*:8079"]],
    [
      "stays the edge router if that is enabled",
      V4,
      { services: { "edge-router": { enabled: true } } },
      ["edge-router"],
    ],
    ["stays closed if that is disabled", V4, { services: { "edge-router": { enabled: false } } }, []],
    ["is missing without the front end", V4, { services: { "front-end": { enabled: false } } }, []],
  ])("%s", (_, version, props, expected) => {
    expect(entrance(version, props)).toEqual(expected);
  });

  it("needs the front end for routes that are given", () => {
    expect(() => entrance(V4, { routes, services: { "front-end": { enabled: false } } })).toThrow(
      `Shop: 'routes' must come with the service "front-end", got it disabled; enable it, or leave 'routes' out`,
    );
  });

  it("needs routers with version 4", () => {
    const stack = testStack();

    expect(
      () => new SockShop(stack, "Shop", { cluster: testCluster(stack, { defaultsVersion: V4 }) }),
    ).toThrow(
      "Shop: 'cluster' must have 'router' from DefaultsVersion.V4 on, as the shop has routes instead of its edge router, got one " +
        'without; name the networks that may use the shop there, like router: { cidrs: ["0.0.0.0/0"] }',
    );
  });
});
