import { stateMove } from "../../../cli/deploy/move-states";
import type { State } from "../../../client/stacks/backend";

const state = (lineage: string, serial: number, ...ids: string[]): State => ({
  lineage,
  serial,
  resources: ids.map((id) => ({
    mode: "managed",
    type: "aws_instance",
    instances: [{ attributes: { id } }],
  })),
});

it.each([
  ["nothing", undefined, "copy"],
  ["the empty state that Terraform makes for a workspace", state("b", 1), "copy"],
  ["an older version", state("a", 4, "i-0"), "copy"],
  ["a copy", state("a", 5, "i-1"), "keep"],
  ["a copy to which Terraform has given a new lineage", state("b", 1, "i-1"), "keep"],
  ["a newer version", state("a", 6, "i-2"), "keep"],
  ["a newer version after a destroy", state("a", 6), "keep"],
  ["other resources with the same serial", state("a", 5, "i-2"), "conflict"],
  ["another lineage with a lower serial", state("b", 1, "i-2"), "conflict"],
  ["another lineage with a higher serial", state("b", 9, "i-2"), "conflict"],
  ["another lineage with only outputs", { ...state("b", 1), outputs: { url: {} } }, "conflict"],
])("decides whether a state may move to a place with %s", (_, there, expected) => {
  expect(stateMove(state("a", 5, "i-1"), there)).toBe(expected);
});

it("an empty state replaces only an older version of itself", () => {
  const places = [undefined, state("b", 1, "i-1"), state("a", 4, "i-1")];

  expect(places.map((there) => stateMove(state("a", 5), there))).toEqual(["keep", "keep", "copy"]);
});
