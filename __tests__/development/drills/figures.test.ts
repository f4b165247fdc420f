import { withFigures } from "../../../development/drills/figures";
import type { Outcome } from "../../drills/harness/drill";

describe("the figures for the manual", () => {
  const passed = (name: string, title: string): Outcome => ({
    cluster: "routes",
    name,
    title,
    seconds: 31.6,
  });
  const crash = passed("route-crash", "a crash");
  const [before, after] = [
    "| `routes` | what it does |\n",
    "| `jobs`, 1 core | a run | 3 |\n| | two | 4 |\n",
  ];
  const page = `${before}| \`routes --agents 1\`, 1 core | old | 1 |\n| | older | 2 |\n${after}`;

  it("replace the rows of their part with those of its recorded drills", () => {
    const outcomes = [
      passed("route-update", "an update: 0 of 9 requests failed"),
      passed("route-port", "a new port"),
      crash,
    ];

    expect(withFigures(page, outcomes, {}).replace(/\d+ cores, \d+ GiB, load \d+/, "HOST")).toBe(
      `${before}| \`routes\`, HOST | an update: 0 of 9 requests failed | 32 |\n| | a crash | 32 |\n${after}`,
    );
  });

  it("name the options of the run, but no folder", () => {
    const setup = { masters: 1, agents: 2, system: "debian-13", programs: "/home/me/programs" } as const;

    expect(withFigures(page, [crash], setup)).toContain(
      "| `routes --masters 1 --agents 2 --system debian-13 --programs`, ",
    );
  });

  it("stay as they are after a part without recorded drills, or with a failure", () => {
    expect(withFigures(page, [{ ...crash, cluster: "hosts" }], {})).toBe(page);
    expect(withFigures(page, [crash, { ...passed("destroy", "it is destroyed"), failure: "no" }], {})).toBe(
      page,
    );
  });

  it("need a row to replace", () => {
    expect(() => withFigures(before, [crash], {})).toThrow("must have a row for 'routes'");
  });
});
