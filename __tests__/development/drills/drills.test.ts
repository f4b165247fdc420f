import { DRILLS } from "../../../development/drills/cluster";
import { APPLICATIONS } from "../../../development/drills/images/part";
import { MISSED_FILES } from "../../../development/drills/files/part";
import { VOLUME_DRILLS } from "../../../development/drills/hosts/volume-drills";
import { type Outcome, outcomeLine, timed } from "../../../development/drills/outcome";
import { chosen } from "../../../development/drills/part";
import { REFUSED_MACHINES } from "../../../development/drills/refusals/part";
import { resultsTable } from "../../../development/drills/results-table";
import { KEPT_DATA } from "../../../development/drills/volumes/part";

describe("drills", () => {
  it("have each a name of its own, in all parts", () => {
    const all = [
      ...DRILLS,
      ...VOLUME_DRILLS,
      ...REFUSED_MACHINES.drills,
      ...MISSED_FILES.drills,
      ...APPLICATIONS.drills,
      ...KEPT_DATA.drills,
    ];
    const names = all.map(({ name }) => name);

    expect(new Set(names).size).toBe(names.length);
    for (const name of names) expect(name).toMatch(/^[a-z][a-z0-9]*(?:-[a-z0-9]+)*$/);
  });

  it("need one master, or three", () => {
    expect(new Set(DRILLS.map(({ masters }) => masters))).toEqual(new Set([1, 3]));
  });
});

describe("chosen", () => {
  it("are all, unless some are named", () => {
    expect(chosen(DRILLS, {})).toEqual(DRILLS);
    expect(chosen(DRILLS, { only: ["all-reboot", "wrong-checksum"] })).toMatchObject([
      { name: "all-reboot" },
    ]);
  });
});

describe("timed", () => {
  it("keeps what a failure said", async () => {
    expect(await timed("a", () => Promise.reject(new Error("no leader")))).toMatchObject({
      title: "a",
      failure: "no leader",
    });
    expect(await timed("b", () => Promise.resolve())).toMatchObject({ failure: undefined });
  });
});

describe("an outcome", () => {
  const good = { title: "all reboot", seconds: 31.6, failure: undefined };
  const bad = { title: "all reboot", seconds: 150, failure: "2 masters lead" };

  it("is a line for people", () => {
    expect(outcomeLine(good)).toBe("   32 s  all reboot");
    expect(outcomeLine(bad)).toBe("  150 s  FAILED: all reboot: 2 masters lead");
  });
});

describe("the results for the manual", () => {
  const drills = [{ name: "route-update", title: "an update" }];
  const passed = (title: string): Outcome => ({ title, seconds: 31.6, failure: undefined });

  it("count all steps, and have rows only for recorded drills and failures", () => {
    const outcomes = [
      passed("an update: 0 of 9 requests failed"),
      passed("an update of the port"),
      { title: "all reboot", seconds: 150, failure: "2 masters lead" },
    ];
    const [summary, ...table] = resultsTable(outcomes, drills, { masters: 3, agents: 3 }).split("\n");

    expect(summary).toMatch(/^Last run \(\d+ cores, \d+ GiB, load [\d.]+\): 2 of 3 steps passed\.$/);
    expect(table.slice(3)).toEqual(["| an update: 0 of 9 requests failed | 32 |", "| all reboot | FAILED |"]);
  });

  it("name the options that differ from their defaults, but no folder", () => {
    const setup = { masters: 1, agents: 2, system: "debian-13", programs: "/home/me/programs" } as const;

    expect(resultsTable([passed("a deploy")], drills, setup)).toMatch(
      /^Last run \(`--masters 1 --agents 2 --system debian-13 --programs`, [^/]+ 1 of 1 steps passed\.$/,
    );
  });
});
