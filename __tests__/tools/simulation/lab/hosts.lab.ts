import * as path from "node:path";
import { HOST_DRILLS, OWN_HOSTS } from "../../../drills/hosts/part";

const SOURCE = path.join(__dirname, "../../../..");

/** Those that `changes.lab.ts` does not play; the long ones are for `npm run drills -- hosts`. */
const ONLY = HOST_DRILLS.filter(({ masters, short }) => short && masters === 1).map(({ name }) => name);

describe("plain Debian 13 machines in two networks", () => {
  it("become a cluster with all of Sock Shop, and are as they were after a destroy", async () => {
    const { succeeded, outcomes } = await OWN_HOSTS.play({
      source: SOURCE,
      system: "debian-13",
      masters: 1,
      agents: 3,
      only: ONLY,
      print: (line) => void process.stderr.write(`${line}\n`),
    });

    expect(outcomes.flatMap(({ failure }) => failure ?? [])).toEqual([]);
    expect(outcomes).toHaveLength(ONLY.length + 7);
    expect(succeeded).toBe(true);
  }, 2_700_000);
});
