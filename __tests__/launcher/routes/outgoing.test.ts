import { writeClaims } from "../../../machines/launcher/commands/owners";
import { markOutgoing, offerRoutes } from "../../../machines/launcher/commands/services/outgoing";
import { installRoutes, routeLines } from "../../../machines/launcher/routes/service-routes";
import { RoutedHost } from "./routed-host";

const [SHOP, ADMIN] = ["/", "/admin"].map((path) => ({ host: "shop.example", path }));
const PORT = { protocol: "tcp", port: 5432 };
const lineOf = (name: string, served: object): string => `${name} ${JSON.stringify(served)}`;
const OLD = lineOf("web", { routes: [SHOP, ADMIN], ports: [PORT] });

let host: RoutedHost;

beforeEach(async () => {
  host = new RoutedHost();
  await installRoutes(host, "web", OLD);
  markOutgoing(host, "web");
  writeClaims(host, "web", [{ id: "1", stack: "shop", kind: "service", hasLeft: true }]);
});

it.each([
  ["route", { routes: [SHOP] }, { routes: [ADMIN], ports: [PORT] }],
  ["published port", { routes: [], ports: [PORT] }, { routes: [SHOP, ADMIN], ports: [] }],
])("an outgoing service keeps its %s until the new one takes it, and then the rest", async (_, own, rest) => {
  await offerRoutes(host, "front", lineOf("front", own));
  expect(routeLines(host)).toEqual([OLD]);

  await host.request("take-routes", { name: "front" });

  expect(routeLines(host).sort()).toEqual([lineOf("front", own), lineOf("web", rest)]);
});

it("a service with other routes gets them at once", async () => {
  await offerRoutes(host, "blog", lineOf("blog", { routes: [{ host: "blog.example", path: "/" }] }));

  expect(routeLines(host)).toHaveLength(2);
});

describe("a service that waits for the routes", () => {
  const NEW = lineOf("front", { routes: [SHOP] });

  beforeEach(() => offerRoutes(host, "front", NEW));

  it("gets them when a deploy ends the outgoing one", async () => {
    await host.request("end-outgoing", {});

    expect(routeLines(host)).toEqual([NEW]);
  });

  it("gets them when the outgoing one is removed by hand", async () => {
    await host.request("release-service", { name: "web", owner: { id: "nobody", stack: "nobody" } });

    expect(routeLines(host)).toEqual([NEW]);
  });

  it("goes on waiting after the last step of another stack", async () => {
    await host.request("end-outgoing", { owner: { id: "2", stack: "blog" } });

    expect(routeLines(host)).toEqual([OLD]);
  });
});
