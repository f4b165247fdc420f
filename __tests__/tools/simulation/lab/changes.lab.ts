import * as path from "node:path";
import { DRILLS } from "../../../drills/recovery";
import { CHANGED_MACHINES, playChanges } from "../../../drills/changes/part";
import { declareOnly } from "../../../../development/package/declare-services";

const SOURCE = path.join(__dirname, "../../../..");

/** Those that the cluster of `hosts.lab.ts` cannot play; the long ones are for `npm run drills`. */
const BEFORE = DRILLS.filter(({ masters, onlyOnAws, short }) => short && (masters > 1 || onlyOnAws));

/** Each takes a quarter of an hour with six machines: `npm run drills -- changes` plays them, and `shop.cycle.ts` renews in a rehearsal. */
const LONG = ["all-renewed", "rebooted-at-night"];

const MADE = CHANGED_MACHINES.drills.map(({ name }) => name).filter((name) => !LONG.includes(name));

/** Customers request a page of `payment`; two others wait for their databases. `hosts.lab.ts` has the whole shop. */
const SERVICES = ["payment", "catalogue", "catalogue-db", "user", "user-db"];

describe("machines that change while customers use a service with two replicas", () => {
  it("are added, removed, replaced and rebooted without a failed request", async () => {
    const { succeeded, outcomes } = await playChanges(
      {
        source: SOURCE,
        masters: 3,
        agents: 3,
        only: MADE,
        print: (line) => void process.stderr.write(`${line}\n`),
      },
      { before: BEFORE, prepare: (folder) => declareOnly(folder, SERVICES) },
    );

    expect(outcomes.flatMap(({ failure }) => failure ?? [])).toEqual([]);
    expect(outcomes).toHaveLength(BEFORE.length + MADE.length + 2);
    expect(succeeded).toBe(true);
  }, 2_300_000);
});
