import { DRILLS } from "../../drills/recovery";
import { APPLICATIONS } from "../../drills/images/part";
import { MISSED_FILES } from "../../drills/files/part";
import { VOLUME_DRILLS } from "../../drills/hosts/volume-drills";
import { type Outcome, outcomeLine, timed } from "../../drills/outcome";
import { chosen } from "../../drills/part";
import { REFUSED_MACHINES } from "../../drills/refusals/part";
import { withFigures } from "../../../development/drills/figures";
import { KEPT_DATA } from "../../drills/volumes/part";

describe("drills", () => {
  it("have unique names across all parts", () => {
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
  it("keeps the message of a failure", async () => {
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

  it("is formatted as one readable line", () => {
    expect(outcomeLine(good)).toBe("   32 s  all reboot");
    expect(outcomeLine(bad)).toBe("  150 s  FAILED: all reboot: 2 masters lead");
  });
});

describe("the figures for the manual", () => {
  const drills = [
    { name: "route-update", title: "an update" },
    { name: "route-crash", title: "a crash" },
  ];
  const passed = (title: string): Outcome => ({ title, seconds: 31.6, failure: undefined });
  const run = { name: "routes", drills, outcomes: [passed("a crash")], setup: { masters: 3, agents: 3 } };
  const [before, after] = [
    "| `routes` | what it does |\n",
    "| `jobs`, 1 core | a run | 3 |\n| | two | 4 |\n",
  ];
  const page = `${before}| \`routes --agents 1\`, 1 core | old | 1 |\n| | older | 2 |\n${after}`;

  it("replace the rows of their part with those of its recorded drills", () => {
    const outcomes = ["an update: 0 of 9 requests failed", "an update of the port", "a crash"].map(passed);

    expect(withFigures(page, { ...run, outcomes }).replace(/\d+ cores, \d+ GiB, load \d+/, "HOST")).toBe(
      `${before}| \`routes\`, HOST | an update: 0 of 9 requests failed | 32 |\n| | a crash | 32 |\n${after}`,
    );
  });

  it("name the options that differ from their defaults, but no folder", () => {
    const setup = { masters: 1, agents: 2, system: "debian-13", programs: "/home/me/programs" } as const;

    expect(withFigures(page, { ...run, setup })).toContain(
      "| `routes --masters 1 --agents 2 --system debian-13 --programs`, ",
    );
  });

  it("stay as they are after a part without recorded drills", () => {
    expect(withFigures(page, { ...run, name: "hosts" })).toBe(page);
  });

  it("need a row to replace", () => {
    expect(() => withFigures(before, run)).toThrow("must have a row for 'routes'");
  });
});
