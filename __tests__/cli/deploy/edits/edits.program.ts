/**
 * Makes random edits to a program, and checks that each plan says what then happens. `SEEDS="100 200"` plays the seeds from 100 to 200.
 *
 * The stacks, the summaries and the launcher are the real ones. Terraform, the scripts that call the launcher, and Mesos are models.
 */
import type { Summary } from "../../../../cli/deploy/summary";
import type { Item, ServiceItem } from "../../../../cli/deploy/summary/summary";
import { seedsFrom } from "../../../launcher/simulation/seeds";
import { EDITS } from "./edits";
import { falseClaims, fateOf, serviceNames, wasDown } from "./judge";
import { play, type Step } from "./play";

const [FIRST = 1, LAST = FIRST] = (process.env.SEEDS ?? "1 12").split(" ").map(Number);
const DEPLOYS = 10;

const steps: Step[] = [];

test.each(seedsFrom(FIRST, LAST - FIRST + 1))(
  "the plans of seed %i match the results of their deploys",
  async (seed) => {
    const own = await play(seed, DEPLOYS);
    steps.push(...own);
    expect(own.flatMap(falseClaims)).toEqual([]);
  },
  300_000,
);

/** Changes the items of one section in each plan. */
function lie<Key extends "services" | "jobs" | "data" | "access">(
  section: Key,
  change: (item: Summary[Key][number]) => Partial<Item & ServiceItem> | Partial<Item> | undefined,
): (summary: Summary) => Summary {
  return (summary) => ({
    ...summary,
    [section]: summary[section].flatMap((item) => {
      const values = change(item);
      return values === undefined ? [] : { ...item, ...values };
    }),
  });
}

// Other seeds need not have all kinds of edits.
(process.env.SEEDS === undefined ? describe : describe.skip)("these seeds", () => {
  test("cover each kind of edit and each outcome", () => {
    const edits = new Set(steps.flatMap((step) => step.edits));
    expect(
      [...Object.keys(EDITS), "rollback by hand", "stop by hand"].filter((one) => !edits.has(one)),
    ).toEqual([]);
    const fates = steps.flatMap((step) =>
      serviceNames(step).map((name) => `${fateOf(step, name)} ${wasDown(step, name)}`),
    );
    expect([...new Set(fates)].sort()).toEqual([
      "nothing false",
      "restart false",
      "restart true",
      "scale false",
      "start false",
      "start true",
      "stop false",
    ]);
    expect(steps.some(({ hasSucceeded }) => !hasSucceeded)).toBe(true);
  });

  test.each<[string, string, (summary: Summary) => Summary]>([
    [
      "a rolling rename",
      "downtime",
      lie("services", ({ detail }) =>
        detail.startsWith("renamed from") ? { action: "restart", hasDowntime: false } : {},
      ),
    ],
    [
      "no downtime in a restart",
      "downtime",
      lie("services", ({ action }) => (action === "restart" ? { hasDowntime: false } : {})),
    ],
    [
      "downtime in each restart",
      "downtime",
      lie("services", ({ action }) => (action === "restart" ? { hasDowntime: true } : {})),
    ],
    [
      "a restart for other replicas",
      "action",
      lie("services", ({ action }) => (action === "scale" ? { action: "restart" } : {})),
    ],
    [
      "a stop for a move",
      "action",
      lie("services", ({ action }) => ({ action: action === "forget" ? "stop" : action })),
    ],
    [
      "no restart of a follower",
      "action",
      lie("services", ({ detail }) => (detail.startsWith("restarts after") ? undefined : {})),
    ],
    ["only a new definition", "detail", lie("services", () => ({ detail: "new definition" }))],
    [
      "nothing of a rollback",
      "detail",
      lie("services", ({ detail }) => ({ detail: detail.replace("rollback", "") })),
    ],
    [
      "a sensitive value",
      "secret",
      lie("services", ({ detail }) => ({ detail: detail.replace("PLACE", "covert-1") })),
    ],
    ["no run of a job", "job", lie("jobs", ({ action }) => (action === "run" ? { action: "update" } : {}))],
    [
      "a protection that was off",
      "protection",
      lie("access", ({ detail }) => ({ detail: detail.replace(/from \w+/, "from off") })),
    ],
    [
      "that a deleted volume is kept",
      "data",
      lie("data", ({ action }) => (action === "delete" ? { action: "keep" } : {})),
    ],
    [
      "no loss of a database's data",
      "data",
      lie("data", ({ action }) => (action === "may-lose" ? undefined : {})),
    ],
  ])("catch a plan that claims %s", (_, kind, change) => {
    const faults = steps.flatMap((step) =>
      falseClaims({ ...step, plans: { diff: [], deploy: step.plans.deploy.map(change) } }),
    );
    expect(faults.filter((fault) => fault.includes(`in deploy: ${kind}: `))).not.toEqual([]);
  });
});
