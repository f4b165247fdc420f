import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { reachability, reachPage } from "../../../../cli/inspect/reach";
import { appStacks } from "../../../support/app";
import { configurationOf } from "../../../support/template";

const FILE = join(__dirname, "../../../../docs/security.md");

const BETWEEN_MARKS = /(?<=<!-- reach-start -->\n)[\s\S]*(?=<!-- reach-end -->)/;

describe("docs/security.md", () => {
  const page = `\n${reachPage(reachability(configurationOf(appStacks().mesos)))}\n\n`;
  const diagram = page.slice(0, page.indexOf("| from |"));

  it("draws who reaches whom as it is computed", () => {
    const text = readFileSync(FILE, "utf8");
    if (process.env.UPDATE_GOLDEN === "1")
      writeFileSync(
        FILE,
        text.replace(BETWEEN_MARKS, () => diagram),
      );

    expect(BETWEEN_MARKS.exec(readFileSync(FILE, "utf8"))?.[0]).toBe(diagram);
  });

  it("has an arrow for every line of the table", () => {
    const arrows = [...page.matchAll(/-->\|"(.*)"\|/g)].flatMap(([, label = ""]) => label.split("<br/>"));
    const rows = [...page.matchAll(/^\| (?!from|---)/gm)];

    expect(arrows).toHaveLength(rows.length);
    expect(rows.length).toBeGreaterThan(PORTS_AT_LEAST);
  });
});

/** Fewer rows than the table of ports has would be no picture of it. */
const PORTS_AT_LEAST = 19;
