import { command } from "../../../cli/commands/traffic";
import { cluster } from "../../../client/cluster/chosen-cluster";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { print, warn } from "../../../client/terminal/print";
import type { TrafficRule } from "../../../lib/contracts/traffic-rules";
import { answerRequests } from "../../support/fake-launcher";

jest.mock("../../../client/cluster/chosen-cluster");
jest.mock("../../../client/cluster/launcher/sessions");
jest.mock("../../../client/terminal/print");

const NOW = 1_800_000_000;
const REPLICAS = [
  { service: "blog-web", application: "blog", routed: true },
  { service: "blog-db", application: "blog", routed: true },
  { service: "blog-worker", application: "blog" },
  { service: "staging-blog-web", application: "staging-blog", routed: true },
];
const tcp = (port: number) => ({ protocol: "tcp", port });
/** The routes, the published ports and the host ports of services. */
let ways: Record<string, { routes?: object[]; ports?: object[]; hostPorts?: number[]; upstreams?: string[] }>;
let proxiedPorts: number[];
let rules: TrafficRule[];
let late: string[];

async function traffic(line: string, chosen = "production"): Promise<string> {
  jest.clearAllMocks();
  const deployed = { masters: ["master"], agents: [], scope: { names: ["staging"], chosen } };
  jest.mocked(cluster).mockResolvedValue(deployed as unknown as DeployedCluster);
  answerRequests((request, params) => {
    if (request === "add-traffic-rules") rules.push(...(params.rules as TrafficRule[]));
    return {
      "traffic-rules": { now: NOW, rules, proxiedPorts },
      status: REPLICAS,
      declarations: REPLICAS.map(({ service: name, application }) => ({
        name,
        spec: { application, hostPorts: ways[name]?.hostPorts },
        routes: ways[name],
      })),
      "late-routers": late,
    }[request as string];
  });
  await command
    .exitOverride()
    .configureOutput({ writeErr: () => undefined })
    .parseAsync(line.split(" ").filter(Boolean), { from: "user" });
  return jest.mocked(print).mock.calls.join("\n");
}

const listed = async (chosen?: string) => JSON.parse(await traffic("--json", chosen)) as TrafficRule[];

const warnings = () => jest.mocked(warn).mock.calls.map(([text]) => text);

beforeEach(() => {
  [rules, late, proxiedPorts] = [[], [], []];
  ways = {
    "blog-web": { routes: [{ host: "blog.lan", path: "", port: 80 }] },
    "blog-db": { ports: [tcp(5432)] },
    "staging-blog-web": { routes: [{ host: "staging.lan", path: "", port: 80 }] },
  };
});
afterEach(() => (process.exitCode = undefined));

describe("the command traffic", () => {
  it("blocks networks for an hour, and ends a block under any spelling, even in the same second", async () => {
    expect(await traffic("block 203.0.113.7/24 2001:DB8:0::1")).toMatch(
      /^203.0.113.0\/24 is blocked until .*\n2001:db8::1 is/,
    );
    expect(await traffic("block 2001:db8::1/128 192.0.2.1 --end")).toBe(
      "the block of 2001:db8::1 has ended\nthere was no block of 192.0.2.1",
    );

    expect(await listed()).toMatchObject([{ kind: "block", target: "203.0.113.0/24", until: NOW + 3600 }]);
  });

  it("names the blocks that remain for an address whose block is ended", async () => {
    await traffic("block 203.0.113.0/24 203.0.113.7 198.51.100.7 192.0.2.1");
    await traffic("block 203.0.113.7 198.51.100.0/24 --end");

    expect(
      jest
        .mocked(warn)
        .mock.calls.map(([text]) => text.replace(/ until.*/, ""))
        .sort(),
    ).toEqual([
      "another block remains: 198.51.100.7 is blocked",
      "another block remains: 203.0.113.0/24 is blocked",
    ]);
  });

  it("turns maintenance on for the services of an application that have routes or ports, without an end", async () => {
    await traffic("maintenance blog --allow 192.0.2.1 --allow 2001:db8::/64");

    expect(await listed()).toEqual(
      ["blog-db", "blog-web"].map((target) => ({
        kind: "maintenance",
        target,
        allowed: ["192.0.2.1", "2001:db8::/64"],
        time: NOW,
        person: expect.any(String),
      })),
    );
  });

  it("names the ways that it leaves open", async () => {
    ways["blog-worker"] = { hostPorts: [8080] };
    ways["blog-db"] = { ports: [tcp(443), tcp(5432)] };
    proxiedPorts = [443];
    const [hostPort, hidden, proxy] = [
      "not covered: host port 8080 of blog-worker, and any load balancer",
      "not covered: clients that come through a proxy or a load balancer to tcp 443 of blog-db",
      "not covered: requests that the proxy blog-db passes on",
    ].map((text) => expect.stringContaining(text) as string);
    const gaps = (line: string, chosen?: string) => traffic(line, chosen).then(warnings);

    expect(await gaps("block 192.0.2.1")).toEqual([hostPort, hidden]);
    expect(await gaps("block 192.0.2.1", "staging")).toEqual([]);
    expect(await gaps("maintenance web")).toEqual([proxy]);
    ways["blog-db"] = { ports: [tcp(8080)], upstreams: ["blog-web"] };
    expect(await gaps("maintenance web")).toEqual([proxy]);
    expect(await gaps("maintenance blog")).toEqual([hostPort]);
    expect(await gaps("maintenance blog --end")).toEqual([]);
    await expect(traffic("maintenance worker")).rejects.toThrow("host port 8080");
  });

  describe("after the routes of a maintenance have gone to another service", () => {
    const SET = { kind: "maintenance", time: NOW - 60, entrances: ["blog.lan", "tcp 5432"] } as const;
    const RENAMED = { ...SET, target: "blog-old", entrances: ["blog.lan"], successors: ["blog-web"] };

    it.each(["web", "blog", "blog-old"])("ends that of a renamed service by the name %s", async (name) => {
      rules = [RENAMED];
      expect(await traffic("")).toMatch(/^blog-old \(now blog-web\) is in maintenance/);

      expect(await traffic(`maintenance ${name} --end`)).toMatch(
        /the maintenance of blog-(web|old) has ended/,
      );
      expect(await listed()).toEqual([]);
    });

    it("replaces it by the new name", async () => {
      rules = [RENAMED];
      await traffic("maintenance web --allow 192.0.2.1");

      expect(await listed()).toMatchObject([{ target: "blog-web", allowed: ["192.0.2.1"] }]);
    });

    it("keeps a moved port closed, and opens only that by the name of its new service", async () => {
      rules = [{ ...SET, target: "blog-web" }];
      await traffic("maintenance web --for 1h");
      expect(await traffic("")).toMatch(/\n {2}it also covers tcp 5432, now of blog-db$/);
      await traffic("maintenance db --end");

      expect(await listed()).toMatchObject([
        { target: "blog-web", entrances: ["blog.lan"], until: NOW + 3600 },
      ]);
    });
  });

  it("ends the maintenance of a service that was removed", async () => {
    rules = [{ kind: "maintenance", target: "gone", time: NOW + 50 }];
    await traffic("maintenance gone --end");

    expect(await traffic("")).toBe("nothing is blocked or in maintenance");
  });

  it("keeps staging away from production's routes and rules", async () => {
    await traffic("block 192.0.2.1");
    await traffic("maintenance web");
    await traffic("block 192.0.2.2", "staging");
    await traffic("maintenance web", "staging");
    await traffic("block 192.0.2.1 --end", "staging");
    const targets = async (chosen?: string) =>
      (await listed(chosen)).map(({ target, environment = "all" }) => `${target} ${environment}`).sort();

    expect(await targets()).toEqual(["192.0.2.1 all", "blog-web all"]);
    expect(await targets("staging")).toEqual(["192.0.2.1 all", "192.0.2.2 staging", "staging-blog-web all"]);
  });

  it("exits with 1 if a router has not confirmed", async () => {
    late = ["agent"];
    await traffic("block 192.0.2.1");

    expect(process.exitCode).toBe(1);
  });

  it.each([
    ["block", "needs an address"],
    ["unblock 192.0.2.1", "add --end to undo one"],
    ["block example.com", "block needs an address, or a network"],
    ["block 203.0.113.7/2", "at most a /8"],
    ["block ::ffff:0:0/96", "at most a /8"],
    ["block 192.0.2.1 --for 0s", "from 1s to 365d"],
    ["block 192.0.2.1 --allow 192.0.2.2", "--allow is for maintenance"],
    ["maintenance worker", "needs a service with routes or published ports"],
    ["maintenance staging-blog-web", "must be a deployed service"],
    ["--end", "need block or maintenance"],
  ])("refuses %s", async (line, message) => {
    await expect(traffic(line)).rejects.toThrow(message);
    expect(rules).toEqual([]);
  });
});
