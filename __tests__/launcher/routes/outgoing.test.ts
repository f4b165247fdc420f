import { amendServices } from "../../../machines/launcher/commands/services/amend-services";
import { unstartedFile } from "../../../machines/launcher/commands/services/service-files";
import { handOverFile } from "../../../machines/launcher/hand-over/files";
import { amendmentFile } from "../../../machines/launcher/model/amendment";
import { widenRoutes } from "../../../machines/launcher/scaling/apply";
import { definitionOf, masterState, specOf } from "../support/mesos-state";
import { writeClaims } from "../../../machines/launcher/commands/owners";
import { markOutgoing, outgoingServices } from "../../../machines/launcher/commands/services/outgoing";
import { installRoutes, routeLines } from "../../../machines/launcher/routes/service-routes";
import { offerRoutes, returnRoutes, takeRoutes } from "../../../machines/launcher/routes/versions";
import { routed, RoutedHost } from "./routed-host";

const SHOP = { host: "shop.example", path: "/" };
const ADMIN = { ...SHOP, path: "/admin" };
const PORT = { protocol: "tcp", port: 5432, cidrs: ["0.0.0.0/0"] };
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

  await takeRoutes(host, "front");

  expect(routeLines(host).sort()).toEqual([lineOf("front", own), lineOf("web", rest)]);
});

it("a route that returns with its service gets the guards of another service that has taken it", async () => {
  await installRoutes(host, "web", lineOf("web", { routes: [] }));
  await installRoutes(host, "front", lineOf("front", { routes: [{ ...SHOP, login: "hash" }] }));

  await returnRoutes(host, "web", { routes: [{ host: "shop.example", path: "/", certificate: "none" }] });

  expect(routeLines(host).map((line) => line.includes("hash"))).toEqual([true, true]);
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
    await host.request("remove-task", { name: "web", owner: { id: "nobody", stack: "nobody" } });

    expect(routeLines(host)).toEqual([NEW]);
  });

  it("gets them when a program without a last step is deployed", async () => {
    const amend = (policy: object) => {
      host.files.put("/upload", `front ${JSON.stringify({ policy })}\n`);
      return host.run("amend-services", amendServices, ["/upload", "--owner=1/shop"]);
    };

    await amend({ mode: "enforce", keepsFormer: true });
    expect(routeLines(host)).toEqual([OLD]);

    await amend({});
    expect([routeLines(host), outgoingServices(host)]).toEqual([[NEW], []]);
  });

  it("has places in them for the replicas that it has gained meanwhile", async () => {
    await widenRoutes(host, "front", 7);
    await takeRoutes(host, "front");

    expect(routeLines(host)).toContain(lineOf("front", { routes: [SHOP], copies: 7 }));
  });

  it("goes on waiting after the last step of another stack", async () => {
    await host.request("end-outgoing", { owner: { id: "2", stack: "blog" } });

    expect(routeLines(host)).toEqual([OLD]);
  });
});

it("a service that was only created does not take the routes at its start", async () => {
  host.install(definitionOf("front-1-20260101000000"));
  host.files.put(unstartedFile(host, "front"), lineOf("front", { routes: [SHOP] }));

  await host.request("start", { name: "front" });
  expect(routeLines(host)).toEqual([OLD]);

  await host.request("end-outgoing", {});
  expect(routeLines(host)).toEqual([lineOf("front", { routes: [SHOP] })]);
});

describe("a new master with the records of the old one", () => {
  const owner = { id: "1", stack: "shop" };
  let fresh: RoutedHost;

  beforeEach(async () => {
    host.install(definitionOf("web-1-20260101000000"));
    fresh = new RoutedHost();
    fresh.state = masterState([routed("F-1", "web-1")]);
    for (const record of (await host.request("hand-over", {})).result)
      fresh.files.put(handOverFile(fresh, record.name), JSON.stringify(record));
  });

  it("ends the outgoing service in the last step of its own stack", async () => {
    await fresh.request("end-outgoing", { owner: { id: "2", stack: "blog" } });
    expect(fresh.tornDown).toEqual([]);

    await fresh.request("end-outgoing", { owner });
    expect([fresh.tornDown, outgoingServices(fresh)]).toEqual([["F-1"], []]);
  });

  it("leaves the routes to the outgoing service, until the new one takes them", async () => {
    const line = lineOf("front", { routes: [SHOP] });
    fresh.processes.run = async () => ({ code: 0, stdout: line, stderr: "" });
    fresh.files.put(amendmentFile(fresh, "front"), "{}");
    const spec = specOf({
      name: "front",
      replicas: 1,
      routing: { routes: [{ path: "/", certificate: "none", isPublic: true }] },
    });
    const params = { name: "front", generation: 20260102000000, owner, upload: { spec } };

    await fresh.request("install-service", params);
    expect(routeLines(fresh)).toEqual([OLD]);
    expect(fresh.files.read(handOverFile(fresh, "web"))).not.toContain("shop.example");

    await fresh.request("end-outgoing", { owner });
    expect(routeLines(fresh)).toEqual([line]);
  });

  it("passes them on to its own successor", async () => {
    expect((await fresh.request("hand-over", {})).result).toMatchObject([
      { name: "web", outgoingFrom: owner },
    ]);
  });

  it("keeps it if the stack declares it again", async () => {
    writeClaims(fresh, "web", [{ ...owner, kind: "service" }]);

    await fresh.request("end-outgoing", { owner });

    expect(fresh.tornDown).toEqual([]);
  });
});
