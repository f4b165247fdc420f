import { isMissed, type Own, runsRemoved } from "../../../machines/launcher/removals/rules";

const SERVICE = { version: 10, owners: ["shop"] };
const JOB = { version: "10", owners: [] };

it.each<[string, Partial<Own>, boolean]>([
  ["the same version", {}, true],
  ["an earlier one", { version: 5 }, true],
  ["its roll-back", { version: 11 }, true],
  ["a later deploy", { version: 12 }, false],
  ["a job of that name", { version: "10" }, false],
  ["nothing", { version: undefined }, false],
  ["the same version again after its own removal", { removed: SERVICE }, false],
  ["it after an earlier removal", { removed: { ...SERVICE, version: 5 } }, true],
  ["the claim of another stack", { claims: [{ id: "shop" }, { id: "blog" }] }, false],
  ["the claim of a stack that has left it", { claims: [{ id: "blog", hasLeft: true }] }, true],
])("the removal of a service, on a master that has %s", (_, own, applies) => {
  expect(isMissed(SERVICE, { version: 10, claims: [{ id: "shop" }], ...own })).toBe(applies);
});

it("the removal of a job applies only to the same job", () => {
  expect(["10", "9", 10].map((version) => isMissed(JOB, { version, claims: [] }))).toEqual([
    true,
    false,
    false,
  ]);
});

it("a removal ends only the tasks of its kind and version", () => {
  const task = { hash: "10", generation: 10 };
  const tasks = [task, { ...task, generation: 12 }, { ...task, isRun: true as const }];

  expect(tasks.map((one) => runsRemoved(one, SERVICE))).toEqual([true, false, false]);
  expect(tasks.map((one) => runsRemoved(one, JOB))).toEqual([false, false, true]);
});
