import { reachability, reachPage } from "../../../../cli/inspect/reach";
import { appStacks } from "../../../support/app";
import { configurationOf } from "../../../support/template";

describe("reachability.md", () => {
  const page = reachPage(reachability(configurationOf(appStacks().mesos)));

  it("has an arrow for every line of the table", () => {
    const arrows = [...page.matchAll(/-->\|"(.*)"\|/g)].flatMap(([, label = ""]) => label.split("<br/>"));
    const rows = [...page.matchAll(/^\| (?!from|---)/gm)];

    expect(arrows).toHaveLength(rows.length);
    expect(rows.length).toBeGreaterThan(PORTS_AT_LEAST);
  });
});

/** Fewer rows than the table of ports has would be no picture of it. */
const PORTS_AT_LEAST = 19;
