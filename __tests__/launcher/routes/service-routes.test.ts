import type { Uncertified } from "../../../lib/contracts/router";
import { callLeader } from "../../../machines/launcher/feed/call-leader";
import { installRoutes, prepareRoutes } from "../../../machines/launcher/routes/service-routes";
import { agentJson, definitionOf, masterState, specOf } from "../support/mesos-state";
import { takenRoutes } from "../../../machines/launcher/routes/versions";
import { AWAIT_ROUTES } from "./awaited-routes";
import { RoutedHost } from "./routed-host";

jest.mock("../../../machines/launcher/feed/call-leader");

const printed = (stdout: string) => ({ code: 0, stdout, stderr: "" });

let host: RoutedHost;

beforeEach(() => (host = new RoutedHost()));

describe("the routes of an upload", () => {
  const spec = specOf({ replicas: 2, routing: { routes: [], secretsHash: "12345" } });
  const taken = () => takenRoutes(host, ["web"]);
  const prepare = () => prepareRoutes(host, "web", { spec, secrets: { KEY: "SECRET" } }, taken);
  const port80 = { name: "ports", type: "RANGES", ranges: { range: [{ begin: 80, end: 80 }] } } as const;

  it("are none if its spec has none", async () => {
    expect(await prepareRoutes(host, "web", { spec: specOf() }, taken)).toBeUndefined();
  });

  it("go to the router in private files, with the routes of the other services", async () => {
    for (const name of ["api", "web"]) await installRoutes(host, name, `${name} {}`);
    host.install(definitionOf("web-1-20260101000000", {}, { resources: [port80] }));
    let seen: unknown[] = [];
    host.processes.run = async (_, [name, ...files], options) => {
      seen = [
        name,
        ...files.flatMap((file) => [host.files.read(file), host.files.modes.get(file)]),
        options?.input,
      ];
      return printed("web NEW\n");
    };

    expect(await prepare()).toBe("web NEW");
    expect(seen).toEqual([
      "web",
      '{"copies":2,"routes":[]}',
      0o600,
      '{"KEY":"SECRET"}',
      0o600,
      'api {"routes":[]}\n',
    ]);
    expect([...host.files.texts.values()]).not.toContain('{"KEY":"SECRET"}');
  });

  it.each<[string, () => void]>([
    ["web has routes, but this cluster has no router; set 'router'", () => host.removeRouter()],
    [
      "web has routes, but the task edge has port 80 in 'hostPorts'",
      () => host.install(definitionOf("edge-1-20260101000000", {}, { resources: [port80] })),
    ],
    [
      "web: the route * belongs to the task api already",
      () => {
        const stderr = "web: the route * belongs to the task api already\n";
        host.processes.run = async () => ({ code: 1, stdout: "", stderr });
      },
    ],
  ])("are refused: %s", async (message, arrange) => {
    arrange();

    await expect(prepare()).rejects.toThrow(message);
    expect([...host.files.texts.values()]).not.toContain('{"KEY":"SECRET"}');
  });

  it("leave no trace for a service that never had any", async () => {
    const before = [...host.files.texts.keys()];

    await installRoutes(host, "db");

    expect([...host.files.texts.keys()]).toEqual(before);
  });
});

describe("await-routes", () => {
  const SERVED = "await-routes: the routers serve web at web.org/api, web.org\n";
  const run = () => host.run("await-routes", AWAIT_ROUTES, ["web"]);

  /** Only the router of the first agent confirms, after three seconds. */
  function answer(
    stateAt: (seconds: number) => Omit<Uncertified, "host"> | undefined = () => undefined,
  ): void {
    jest
      .mocked(callLeader)
      .mockImplementation(async () => ({ confirmed: host.clock.elapsed() < 3 ? [] : ["10.0.1.1"] }));
    host.processes.run = async () => {
      const state = stateAt(host.clock.elapsed());
      const uncertified: Uncertified[] = [{ host: "other.org", reason: "soon", awaits: "order" }];
      if (state !== undefined) uncertified.push({ host: "web.org", ...state });
      return printed(JSON.stringify({ uncertified }));
    };
    const routes = ["", "/api"].map((path) => ({ host: "web.org", path, certificate: "automatic" }));
    host.files.put(`${host.paths.tasks}/web.routes`, `web ${JSON.stringify({ routes })}\n`);
  }

  it("waits for the routers, but not for lost agents, old ones or those that AWS scales", async () => {
    host.files.put(`${host.paths.routerSettings}/settings.json`, '{"scaledGroups":["group-spot"]}');
    const slaves = [
      agentJson(1),
      agentJson(2, { active: false }),
      agentJson(3, { resources: { "group-spot": 1, "format-7": 1 } }),
      agentJson(4, { resources: { "level-6": 1 } }),
    ];
    host.state = masterState([], { slaves });
    answer();

    expect([await run(), host.clock.elapsed()]).toEqual([{ code: 0, stdout: "", stderr: SERVED }, 3]);
  });

  it.each([
    ["10.0.1.2", masterState([], { slaves: [agentJson(1), agentJson(2)] })],
    ["any agent", undefined],
  ])("fails if the router of %s does not serve", async (late, state) => {
    host.state = state;
    answer();

    const { code, stderr } = await run();

    expect([code, stderr.split("\n")[0]]).toEqual([
      1,
      `await-routes: it runs, but after 150s the routers of these agents do not serve it: ${late}`,
    ]);
  });

  it.each([
    ["it is being ordered", "order", 49],
    ["the routers do not answer at this name yet", "routers", 19],
    ["the authority refuses", undefined, 3],
  ] as const)("reports a missing certificate, and succeeds: %s", async (reason, awaits, seconds) => {
    host.putShared("names", "web.org\n");
    answer(() => ({ reason, awaits }));

    const { code, stderr } = await run();

    expect([code, host.clock.elapsed()]).toEqual([0, seconds]);
    expect(stderr).toContain(
      `${SERVED}await-routes: web.org has no certificate yet: ${reason}\nawait-routes: the masters keep`,
    );
  });

  it("says nothing of a certificate that comes in time", async () => {
    host.putShared("names", "web.org\n");
    answer((seconds) => (seconds < 10 ? { reason: "soon", awaits: "order" } : undefined));

    expect((await run()).stderr).toBe(SERVED);
  });
});
