import { DRILLS } from "../../../development/lab/drills";
import { APPLICATIONS } from "../../../development/lab/images/applications";
import { MISSED_FILES } from "../../../development/lab/files/missed-files";
import { VOLUME_DRILLS } from "../../../development/lab/hosts/volume-drills";
import { outcomeLine, timed } from "../../../development/lab/outcome";
import { chosen } from "../../../development/lab/part";
import { REFUSED_MACHINES } from "../../../development/lab/refusals/refused-machines";
import { resultsTable } from "../../../development/lab/results-table";
import { KEPT_DATA } from "../../../development/lab/volumes/kept-data";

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
  const well = { title: "all reboot", seconds: 31.6, failure: undefined };
  const bad = { title: "all reboot", seconds: 150, failure: "2 masters lead" };

  it("is a line for people", () => {
    expect(outcomeLine(well)).toBe("   32 s  all reboot");
    expect(outcomeLine(bad)).toBe("  150 s  FAILED: all reboot: 2 masters lead");
  });

  it("is a row of the docs", () => {
    expect(resultsTable([well, bad]).split("\n").slice(-2)).toEqual([
      "| all reboot | 32 |",
      "| all reboot | FAILED |",
    ]);
  });
});
