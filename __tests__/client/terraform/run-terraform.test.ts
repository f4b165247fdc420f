import { hasChanges, type Plan } from "../../../client/terraform/plan";
import { jsonIn } from "../../../client/terraform/run-terraform";

describe("the JSON in Terraform's output", () => {
  it.each([
    [['{"a":{"b":1}}']],
    [["[command]terraform-bin show -json", '{"a":{"b":1}}', "::debug::exitcode: 0"]],
    [["{", '  "a": {', '    "b": 1', "  }", "}", "", "::set-output name=stdout::{}"]],
  ])("is found in %j", (output) => {
    expect(jsonIn(output)).toEqual({ a: { b: 1 } });
  });

  it.each([[[]], [['{"password":"hunter2" …']]])("is not quoted in the error for %j", (output) => {
    expect(() => jsonIn(output)).toThrow(/^\S+ must print JSON, got other text; if it is a wrapper/);
  });
});

it.each<[Plan, boolean]>([
  [{}, false],
  [{ resource_changes: [{ address: "a.b", change: { actions: ["no-op"] } }] }, false],
  [{ output_changes: { url: { actions: ["no-op"] } } }, false],
  [{ resource_changes: [{ address: "a.b", change: { actions: ["delete"] } }] }, true],
  [{ resource_changes: [{ address: "a.b", previous_address: "a.c", change: { actions: ["no-op"] } }] }, true],
  [{ resource_changes: [{ address: "a.b", change: { actions: ["no-op"], importing: {} } }] }, true],
  [{ output_changes: { url: { actions: ["update"] } } }, true],
])("the plan %j has changes: %s", (plan, expected) => {
  expect(hasChanges(plan)).toBe(expected);
});
