import { readFileSync } from "node:fs";
import { join } from "node:path";
import { CHANGED_MACHINES } from "../../drills/changes/part";
import { DEPLOYED_CLUSTER } from "../../drills/recovery/part";
import { RECORDED_DRILLS } from "../../../development/drills/figures";
import { FILE_CASES, NOT_TAKEN } from "../../drills/files/file-cases";
import { PLAYED_CASES } from "../../drills/files/played-cases";
import { COUNTED_RUNS } from "../../drills/jobs/part";
import { SERVED_ROUTES } from "../../drills/routes/part";
import { KEPT_DATA } from "../../drills/volumes/part";

const read = (path: string): string => readFileSync(join(__dirname, "../../..", path), "utf8");

const PAGE = read("docs/contributing/lab.md");

describe("docs/contributing/lab.md", () => {
  it("describes each part", () => {
    const [, list = ""] = /^const PARTS.*\n([^}]+)/m.exec(read("development/drills/main.ts")) ?? [];
    const parts = [...list.matchAll(/(\w+):/g)].map(([, name = ""]) => name);

    expect(parts).toContain("drills");
    for (const part of parts) expect(PAGE).toContain(`| \`${part}\` |`);
  });

  it.each(Object.values(RECORDED_DRILLS).flat())("has a figure for the drill %s", (name) => {
    const drills = [DEPLOYED_CLUSTER, CHANGED_MACHINES, KEPT_DATA, SERVED_ROUTES, COUNTED_RUNS].flatMap(
      (part) => part.drills,
    );

    expect(PAGE).toContain(`| ${drills.find((drill) => drill.name === name)?.title}`);
  });

  it("counts the files on a master and on an agent, and the cases", () => {
    const files = (role: "master" | "agent") => FILE_CASES[role].length + Object.keys(NOT_TAKEN[role]).length;
    const cases = PLAYED_CASES.master.length + PLAYED_CASES.agent.length;

    expect(PAGE).toContain(`${files("master")} files on a master and ${files("agent")} on an agent`);
    expect(PAGE).toContain(`make ${cases} cases`);
  });
});
