import { type Combination, combinationProblems } from "../../../../simulation/aws/provider/combination";
import { type Fields, UNKNOWN } from "../../../../simulation/aws/provider/value";

const NAMES: Combination = { kind: "conflicts", argument: "name", with: ["prefix"] };
const SOURCE: Combination = { kind: "exactly-one", of: ["cidr", "group"] };
const TEMPLATE: Combination = { kind: "exactly-one", of: ["template.id", "template.name"] };
const SIZE: Combination = { kind: "at-least-one", of: ["size", "snapshot"] };
const TTL: Combination = { kind: "requires", argument: "ttl", with: ["records"] };
const PORT: Combination = { kind: "at-least-one", of: ["port"], when: { target: ["instance", "ip"] } };
const FORWARD: Combination = {
  kind: "at-least-one",
  of: ["action.group", "action.forward"],
  when: { "action.type": ["forward"] },
};
const ADDRESS: Combination = { kind: "none", of: ["address"], when: { kind: ["private"] } };
const TAGS: Combination = { kind: "conflicts", argument: "disk.tags", with: ["volume_tags"] };

describe("combinations of arguments", () => {
  test.each<[string, Combination, Fields, string]>([
    ["two that conflict", NAMES, { name: "a", prefix: "b" }, '"name": conflicts with prefix'],
    ["none of a group", SOURCE, { cidr: null }, "one of `cidr,group` must be specified"],
    ["two of a group", SOURCE, { cidr: "a", group: "b" }, "only one of `cidr,group` can be specified, but"],
    ["none in a block", TEMPLATE, { template: [{ id: null }] }, "one of `template.id,template.name` must be"],
    ["neither of two", SIZE, { disk: [] }, "at least one of `size,snapshot` must be specified"],
    ["one without the other", TTL, { ttl: 60 }, '"ttl" needs records'],
    [
      "a missing one for a choice",
      PORT,
      { target: "ip" },
      'must be specified with {"target":["instance","ip"]}',
    ],
    ["a missing one for the default", PORT, {}, "at least one of `port` must be specified"],
    [
      "a missing one in the second block",
      FORWARD,
      { action: [{ type: "forward", group: "a" }, { type: "forward" }] },
      "at least one of `action.group,action.forward` must be specified",
    ],
    ["an unsupported one", ADDRESS, { kind: "private", address: "a" }, '"address" is not supported with'],
    [
      "one in a block",
      TAGS,
      { disk: [{ tags: { a: "b" } }], volume_tags: { a: "b" } },
      '"disk.tags": conflicts',
    ],
  ])("%s", (_, rule, config, detail) => {
    expect(combinationProblems(rule, config, { target: "instance" })).toEqual([
      expect.objectContaining({ detail: expect.stringContaining(detail) as unknown }),
    ]);
  });

  test.each<[string, Combination, Fields]>([
    ["one of two that conflict", NAMES, { name: "a", prefix: null }],
    ["a value that may turn out to be absent", NAMES, { name: "a", prefix: UNKNOWN }],
    ["a value that may turn out to be set", SOURCE, { cidr: UNKNOWN, group: null }],
    ["a block that is absent", TEMPLATE, { template: [] }],
    ["a block that is not known yet", TEMPLATE, { template: UNKNOWN }],
    ["another choice", PORT, { target: "lambda" }],
    ["a choice that is not known yet", PORT, { target: UNKNOWN }],
    ["a supported one", ADDRESS, { kind: "public", address: "a" }],
  ])("accepts %s", (_, rule, config) => {
    expect(combinationProblems(rule, config, { target: "instance" })).toEqual([]);
  });
});
