import {
  type Addresses,
  addressesOf,
  type Permissions,
  permissionsOf,
} from "../../../machines/agent/protection/permissions";
import { amendedNames } from "../../../machines/launcher/model/amendment";
import { membersOf } from "../../../machines/launcher/protection/members";
import {
  retainFormerLinks,
  type Policy,
  type PolicyLink,
  readPolicy,
} from "../../../machines/launcher/protection/policies";
import { forMesos } from "../../../machines/launcher/services/container-start";
import { isAddress, isAnyProtected, type Member } from "../../../machines/runtime/feed/network-tables";
import type { Task, View, Visitor } from "../../../machines/runtime/model/view";
import { TestHost } from "../support/test-host";
import { AGENT, member } from "./member";

const link = (port: number, to = "db"): PolicyLink => ({ to, protocol: "tcp", port });
type PolicyOf = Record<string, Policy>;

describe("the permissions of db", () => {
  const MEMBERS = [member("web", 4), member("db", 3), member("db", 2), member("other", 5)];
  const NOBODY = { ports: [], whole: [] };
  const visitor = (visits?: string[], more: Partial<Member> = {}): Member[] => [
    member("-", 9, { visits, ...more }),
  ];
  const from = (...whole: string[]): Partial<Permissions> => ({ from: { ports: [], whole } });
  const NEIGHBOURS = { ports: [], whole: ["10.32.0.2", "10.32.0.3", "10.32.0.4"] };

  // prettier-ignore
  it.each<[string, PolicyOf, Member[], Partial<Permissions>]>([
    ["open nothing without a policy", {}, [], {}],
    ["open nothing between its replicas", { db: { mode: "enforce" } }, [], {}],
    ["open nothing for a link between others", { web: { links: [link(80, "other")] } }, [], {}],
    ["let a task in at the port that it links to", { web: { links: [link(5432), link(5432)] } }, [], { from: { ports: ["10.32.0.4 . tcp . 5432"], whole: [] }, linked: [5432, 5432] }],
    ["let it out to the port that it links to", { db: { links: [{ to: "web", protocol: "udp", port: 53 }] } }, [], { to: { ports: ["10.32.0.4 . udp . 53"], whole: [] } }],
    ["open nothing for a link to a service that does not run", { db: { links: [link(80, "gone")] } }, [], {}],
    ["open all ports within its network only", { db: { networks: ["a/back"] }, web: { networks: ["a/front", "a/back"] }, other: { networks: ["a/front"] } }, [], { from: NEIGHBOURS, to: NEIGHBOURS }],
    ["let a visitor in that names it", {}, visitor(["web", "db"]), from("10.32.0.9")],
    ["let a visitor in that may reach all", {}, visitor(["*"]), from("10.32.0.9")],
    ["keep a visitor out that names another service", {}, visitor(["web"]), {}],
    ["keep a foreign task out", {}, visitor(), {}],
    ["keep a visitor out that has its agent's address", {}, visitor(["db"], { address: AGENT }), {}],
  ])("%s", (_, policies, more, expected) => {
    const permissions = permissionsOf([...MEMBERS, ...more], new Map(Object.entries(policies)))("db");

    expect(permissions).toStrictEqual({ policy: policies.db ?? {}, from: NOBODY, to: NOBODY, linked: [], ...expected });
  });
});

describe("the address of a task", () => {
  it.each<[string, Policy | undefined, Partial<Member>, (keyof Addresses)[]]>([
    ["is open without a policy", undefined, {}, ["open"]],
    ["is open without protection", {}, {}, ["open"]],
    ["reports if its task does", { mode: "report" }, {}, ["reporting"]],
    ["enforces if its task does", { mode: "enforce" }, {}, ["enforcing"]],
    ["is not open if its task belongs to the cluster", { isInternal: true }, {}, []],
    ["does not only report if its task belongs to the cluster", { mode: "report", isInternal: true }, {}, []],
    ["is in no list if it is that of its agent", {}, { address: AGENT }, []],
  ])("%s", (_, policy, more, lists) => {
    const addresses = addressesOf([member("db", 2, more)], new Map(policy && [["db", policy]]));

    expect(Object.entries(addresses).filter(([, list]) => Array.isArray(list) && list.length > 0)).toEqual(
      lists.map((name) => [name, ["10.32.0.2"]]),
    );
  });
});

it("host ports are closed on all agents, except where a task with less protection has them", () => {
  const policies = new Map<string, Policy>([
    ["edge", { mode: "enforce", hostPorts: [82, 81] }],
    ["trial", { mode: "report", hostPorts: [81, 83] }],
    ["db", { mode: "enforce" }],
    ["plain", { hostPorts: [84] }],
  ]);
  const members = [
    member("edge", 1, { agent: "10.0.0.1", hostPorts: [81, 82] }),
    member("trial", 2, { agent: "10.0.0.2", hostPorts: [81, 83] }),
    member("plain", 3, { agent: "10.0.0.3", hostPorts: [83, 84] }),
    member("web", 4),
  ];

  expect(addressesOf(members, policies)).toMatchObject({
    protectedPorts: { ports: ["81", "82", "83"], except: ["10.0.0.3 . 83"] },
    enforcedPorts: { ports: ["81", "82"], except: ["10.0.0.2 . 81"] },
  });
});

describe("the containers that get permissions", () => {
  const task = (last: number, more: Partial<Task> = {}): Partial<Task> => ({
    ...member("db", last),
    agent: "A-1",
    isLive: true,
    ...more,
  });
  const members = (tasks: Partial<Task>[], visitors?: Visitor[]): Member[] =>
    membersOf({ agents: [{ id: "A-1", endpoint: `${AGENT}:5051` }], tasks, visitors } as unknown as View);
  const [USED, ON_HOST] = [{ address: "10.32.0.2" }, { address: AGENT }];

  // prettier-ignore
  it.each<[string, Partial<Task>[], string[]]>([
    ["include one that runs", [task(2)], ["c2"]],
    ["leave out one that has ended", [task(2, { isLive: false })], []],
    ["leave out one on a lost agent", [task(2, { agent: "A-2" })], []],
    ["leave out one without an address", [task(2, { address: undefined })], []],
    ["leave out one without an id", [task(2, { container: undefined })], []],
    ["leave out ids that are no plain words", [task(2, { container: "../c" }), task(3, { container: "c; drop" })], []],
    ["include only the newer of two with one address", [task(2, { startedAt: 200 }), task(3, USED)], ["c2"]],
    ["include only the later listed of two that are as new", [task(2), task(3, USED)], ["c3"]],
    ["include all on their agent's network", [task(2, ON_HOST), task(3, ON_HOST)], ["c2", "c3"]],
  ])("%s", (_, tasks, expected) => {
    expect(members(tasks).map(({ container }) => container)).toStrictEqual(expected);
  });

  it("have the ports of their routes and on their agent", () => {
    const route = (ports: string): Partial<Task> => ({ route: { rank: 2, drainSec: 0, ports } });

    expect(members([task(2, { ...route("80,8080"), hostPorts: [81] }), task(3, route(""))])).toEqual([
      member("db", 2, { routed: [80, 8080], hostPorts: [81] }),
      member("db", 3),
    ]);
  });

  it("include a one-off task, under the name of its service", () => {
    expect(members([], [{ ...member("db", 9), agent: "A-1" }])).toEqual([member("db", 9)]);
  });

  it("include visitors, under a name that no service can have", () => {
    const visits = ["db"];

    expect(members([], [{ ...member("db", 9, { visits }), agent: "A-1", service: undefined }])).toEqual([
      member("-", 9, { visits }),
    ]);
  });

  it.each([
    ["192.168.100.200", true],
    ["10.32.0", false],
    ["} drop 10.32.0.2", false],
    ["10.32.0.2 } accept", false],
  ])("may have the address %j: %s", (text, expected) => {
    expect(isAddress(text)).toBe(expected);
  });
});

describe("the policy of web on a master", () => {
  let host: TestHost;
  beforeEach(() => void (host = new TestHost()));

  function amend(policy: Policy | undefined): void {
    retainFormerLinks(host, "web", policy);
    host.files.put(`${host.paths.tasks}/web.amendment`, JSON.stringify({ policy }));
  }
  const keeping = (...links: PolicyLink[]): Policy => ({ links, keepsFormer: true });

  // prettier-ignore
  it.each<[string, (Policy | undefined)[], Policy | undefined, boolean]>([
    ["is unknown without an amendment", [], undefined, false],
    ["is empty if the amendment has none", [undefined], {}, false],
    ["has the declared links", [keeping(link(1))], keeping(link(1)), false],
    ["keeps a lost link during a deploy", [keeping(link(1), link(2)), keeping(link(2))], keeping(link(2), link(1)), true],
    ["keeps its last link during a deploy", [keeping(link(1)), { keepsFormer: true }], keeping(link(1)), true],
    ["gains no link by a deploy that keeps them", [{}, keeping()], keeping(), false],
    ["drops lost links at once if the deploy does not keep them", [keeping(link(1)), keeping(link(2)), { mode: "enforce" }], { mode: "enforce" }, false],
  ])("%s", (_, deploys, expected, hasFormer) => {
    for (const policy of deploys) amend(policy);

    expect([readPolicy(host, "web"), host.files.exists(`${host.paths.root}/former-links/web`)]).toStrictEqual([expected, hasFormer]);
  });

  it("is found by its amendment", () => {
    amend({});
    host.files.put(`${host.paths.tasks}/db.routes`, "");

    expect(amendedNames(host)).toEqual(["web"]);
  });

  const TASK = JSON.stringify({ command: {}, container_spec: {} });

  it.each<[Policy | undefined, boolean]>([
    [undefined, false],
    [{}, false],
    [{ mode: "report" }, false],
    [{ mode: "enforce" }, true],
  ])("with the policy %j, a task waits for its rules: %s", (policy, waits) => {
    if (policy !== undefined) amend(policy);

    expect(forMesos(host, "web", TASK).json.includes("isProtected")).toBe(waits);
  });

  it.each(["{", '{"command":{}}'])(
    "leaves a damaged definition, or one for a plain Mesos, as it is: %s",
    (text) => {
      expect(forMesos(host, "web", text).json).toBe(text);
    },
  );
});

test("a cluster needs rules as soon as one task is protected", () => {
  const open: [string, Policy] = ["web", {}];

  expect(isAnyProtected(new Map([open]))).toBe(false);
  expect(isAnyProtected(new Map([open, ["db", { mode: "report" }]]))).toBe(true);
});

it("a task that shuts down stays a member, until another one has its address", () => {
  const old = { container: "old", agent: "A-1", address: "10.32.0.2", isLive: true, startedAt: 1 };
  const view = { agents: [{ id: "A-1", endpoint: `${AGENT}:5051` }], stopping: [old] };
  const beside = (address: string): string[] => {
    const tasks = [{ ...old, container: "new", address, startedAt: 2 }];
    return membersOf({ ...view, tasks } as unknown as View).map(({ container }) => container);
  };

  expect(beside("10.32.0.3")).toEqual(["old", "new"]);
  expect(beside(old.address)).toEqual(["new"]);
});
