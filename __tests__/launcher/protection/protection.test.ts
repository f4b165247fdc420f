import type { Member } from "../../../machines/runtime/feed/network-tables";
import { containerRules } from "../../../machines/agent/protection/container-rules";
import { addressesOf, permissionsOf } from "../../../machines/agent/protection/permissions";
import { membersOf } from "../../../machines/launcher/protection/members";
import { retainFormerLinks, type Policy, readPolicy } from "../../../machines/launcher/protection/policies";
import { isDeclared, refusalsIn, refusalText } from "../../../machines/launcher/protection/refusals";
import { pathsOf } from "../../../machines/runtime/model/paths";
import type { View } from "../../../machines/runtime/model/view";
import type { Files } from "../../../machines/runtime/system/ports";
import { AGENT, member } from "./member";

const link = (port: number) => ({ to: "db", protocol: "tcp", port }) as const;
const MEMBERS = [member("db", 2), member("db", 3), member("web", 4), member("other", 5)];
const POLICIES = new Map<string, Policy>([
  ["db", { mode: "enforce" }],
  ["web", { mode: "enforce", links: [link(5432)] }],
]);

describe("permissions", () => {
  it("open a linked port at both ends, and none between replicas", () => {
    const of = permissionsOf(MEMBERS, POLICIES);

    expect(of("db").from).toEqual({ ports: ["10.32.0.4 . tcp . 5432"], whole: [] });
    expect(of("web").to.ports).toEqual(["10.32.0.2 . tcp . 5432", "10.32.0.3 . tcp . 5432"]);
    expect([of("db").to, of("web").from]).toEqual(Array(2).fill({ ports: [], whole: [] }));
  });

  it("keep networks of the same name apart in two applications", () => {
    const networks = { db: "blog/back", web: "blog/back", other: "wiki/back" };
    const policies = new Map(Object.entries(networks).map(([name, one]) => [name, { networks: [one] }]));

    expect(permissionsOf(MEMBERS, policies)("db").from.whole).toEqual([
      "10.32.0.2",
      "10.32.0.3",
      "10.32.0.4",
    ]);
  });

  it("let a task of a command reach those that it names", () => {
    const of = permissionsOf([...MEMBERS, member("-", 9, { visits: ["web"] })], POLICIES);

    expect([of("web").from.whole, of("db").from.whole]).toEqual([["10.32.0.9"], []]);
  });

  it("give a used address to the newer task only, and ignore one that is no address", () => {
    const tasks = [
      member("new", 2, { startedAt: 200 }),
      member("old", 2),
      member("odd", 3, { address: "} drop" }),
    ];
    const view = {
      agents: [{ id: AGENT, endpoint: `${AGENT}:5051` }],
      tasks: tasks.map((one) => ({ ...one, isLive: true })),
    } as unknown as View;

    expect(membersOf(view).map(({ service }) => service)).toEqual(["new"]);
  });
});

describe("the rules of containers", () => {
  it("change only for those that a new task concerns", () => {
    const policies = new Map<string, Policy>([...POLICIES, ["other", { mode: "enforce" }]]);
    const members = [member("db", 2), member("other", 5)];
    const before = containerRules(members, policies);

    const after = containerRules([...members, member("web", 4)], policies);

    expect(members.map((one) => before(one).rules === after(one).rules)).toEqual([false, true]);
  });
});

describe("a task without protection", () => {
  function rulesOfOther(policies: ReadonlyMap<string, Policy>, more: Partial<Member> = {}): string {
    const other = member("other", 5, more);
    return containerRules([member("db", 2), other], policies)(other).rules;
  }

  it("checks its own connections, because others may still know its address as that of a linked task", () => {
    expect(rulesOfOther(POLICIES)).toContain("ip daddr { 10.32.0.2 } drop");
  });

  it("gets no rules while nothing is enforced, or if a command has started it as a visitor", () => {
    expect(rulesOfOther(new Map([["db", { mode: "report" }]]))).toBe("");
    expect(rulesOfOther(POLICIES, { visits: ["db"] })).toBe("");
  });

  it("stays reachable at a host port that a protected task has on another agent", () => {
    const policies = new Map<string, Policy>([["edge", { mode: "enforce", hostPorts: [31000] }]]);
    const plain = member("plain", 6, { address: AGENT, hostPorts: [31000, 31001] });

    expect(addressesOf([plain], policies).enforcedPorts).toEqual({
      ports: ["31000"],
      except: [`${AGENT} . 31000`],
    });
  });
});

describe("refusals", () => {
  const texts = (...lines: string[]) =>
    refusalsIn(lines.join("\n"), MEMBERS)
      .filter((one) => !isDeclared(one, POLICIES))
      .map((one) => refusalText(one, POLICIES));

  it("name both tasks and the line to add", () => {
    expect(
      texts("refused:db from_task 10.32.0.5 tcp 5432 200", "refused:web to_machine 10.0.0.5 tcp 443 200"),
    ).toEqual([
      'other tried db:5432, which it does not link to; add to its links: { taskName: "db", port: 5432 }',
      "web tried 10.0.0.5:443, a port of the cluster itself; if it needs that, add to its clusterAccess: ClusterAccess.ROUTES",
    ]);
  });

  it("omit those caused by a late rule or a reused address", () => {
    const late = "refused:db from_task 10.32.0.4 tcp 5432 200";

    expect(
      texts(late, "refused:web to_task 10.32.0.2 tcp 80 101", "refused:db from_task 10.32.0.5 tcp 1 50"),
    ).toEqual([]);
  });
});

describe("the policy on a master", () => {
  const stored = new Map<string, string>();
  const files = {
    read: (path: string) => stored.get(path),
    write: (path: string, text: string) => void stored.set(path, text),
    remove: (path: string) => void stored.delete(path),
    makeFolder: () => undefined,
  } as unknown as Files;
  const host = { files, paths: pathsOf("/launcher") };
  const amend = (policy: Policy) => {
    retainFormerLinks(host, "web", policy);
    files.write("/launcher/tasks/web.amendment", JSON.stringify({ policy }));
  };

  it("keeps the links of earlier versions through deploys that do not finish", () => {
    for (const port of [1, 2, 3]) amend({ links: [link(port)], keepsFormer: true });

    expect(readPolicy(host, "web")?.links?.map(({ port }) => port)).toEqual([3, 2, 1]);
  });
});
