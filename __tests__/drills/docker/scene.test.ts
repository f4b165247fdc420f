import { mismatches, type Observation, play, type Result } from "./scene";
import type { Side } from "./sides/side";

const SAME: Observation = { what: "sudo", look: () => "works" };
const DELIBERATE: Observation = { ...SAME, deliberate: ["no-new-privileges", "fails"] };

it.each<[string, Observation, Result, Result, string[]]>([
  ["equal values", SAME, { value: [1] }, { value: [1] }, []],
  ["other values", SAME, { value: 1 }, { value: 2 }, ["sudo: differs"]],
  ["equal errors", SAME, { error: "no" }, { error: "no" }, ["sudo: has failed"]],
  ["empty values", SAME, { value: "" }, { value: "" }, ["sudo: shows nothing"]],
  ["a deliberate difference", DELIBERATE, { value: "works" }, { value: "fails" }, []],
  [
    "one that is gone",
    DELIBERATE,
    { value: "fails" },
    { value: "fails" },
    ["sudo: no longer has the difference no-new-privileges"],
  ],
  [
    "another one in its place",
    DELIBERATE,
    { value: "works" },
    { value: "hangs" },
    ['sudo: must be "fails", because of no-new-privileges'],
  ],
])("judges %s", (_, observation, docker, ours, wanted) => {
  expect(mismatches([observation], [docker], [ours]).map((text) => text.split("\n")[0])).toEqual(wanted);
});

it("goes on after a failed observation, and ends at a failed action", async () => {
  const fail = (): Promise<never> => Promise.reject(new Error("no"));
  const scene = [{ what: "first", look: fail }, SAME, fail, SAME];

  const results = await play(scene, {} as Side);

  expect(results).toEqual([{ error: "no" }, { value: "works" }, { error: "no" }]);
  expect(mismatches(scene, results, results).map((text) => text.split(":")[0])).toEqual(["first", "step 3"]);
});
