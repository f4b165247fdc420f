import { endsFlows, staleFlows } from "../../../machines/agent/addresses/flows";
import { allRules, changedRules } from "../../../machines/agent/addresses/rules";
import type { ServiceAddress } from "../../../machines/runtime/feed/network-tables";

const [A, B] = ["10.32.0.2", "10.32.0.3"];
const db = (row: Partial<ServiceAddress>) => new Map([["db", { address: "241.0.0.1", targets: [], ...row }]]);

describe("a change", () => {
  it("names only the elements that differ, however many services there are", () => {
    const others = Array.from(
      { length: 250 },
      (_, n) => [`s${n}`, { address: `240.0.0.${n}`, targets: [A] }] as const,
    );
    const withDb = (targets: string[]) => new Map<string, ServiceAddress>([...others, ...db({ targets })]);

    expect(changedRules(withDb([A, B]), withDb([B]))?.split("\n")).toEqual([
      "delete element ip cdktf_mesos_addresses target_1 { 241.0.0.1 }",
      "delete element ip cdktf_mesos_addresses target_2 { 241.0.0.1 }",
      `add element ip cdktf_mesos_addresses target_1 { 241.0.0.1 : ${B} }`,
      "",
    ]);
  });

  it("needs all rules for more targets than there are maps", () => {
    const five = db({ targets: [1, 2, 3, 4, 5].map((n) => `10.32.0.${n}`) });

    expect(changedRules(db({}), five)).toBeUndefined();
    expect(allRules(five, "container")).toContain("numgen random mod 5 0 dnat to ip daddr map @target_5");
  });

  it.each([
    [{ targets: [A] }, { targets: [B], draining: [A] }, []],
    [{ draining: [A] }, { stopping: [A] }, ["any"]],
    [{ stopping: [A] }, {}, ["open"]],
  ])("from %j to %j can end these flows: %j", (before, after, expected) => {
    expect((["any", "open"] as const).filter((kind) => endsFlows(db(before), db(after), kind))).toEqual(
      expected,
    );
  });
});

it("lets a connection that is not open yet try another replica, and leaves closing and foreign ones alone", () => {
  const flow = (state: string, to: string) =>
    `tcp      6 118 ${state} src=10.32.0.9 dst=${to} sport=40000 dport=80 [UNREPLIED] src=${A} dst=10.32.0.9 sport=80 dport=40000 mark=0 use=1\n`;
  const listing =
    flow("SYN_SENT", "241.0.0.1") + flow("CLOSE_WAIT", "241.0.0.1") + flow("ESTABLISHED", "241.9.9.9");

  expect(staleFlows(listing, db({ targets: [B] }))).toEqual({
    filters: [],
    lingers: false,
    deletions: [
      `conntrack --delete --proto tcp --orig-dst 241.0.0.1 --reply-src ${A} --state SYN_SENT`.split(" "),
    ],
  });
});
