import { readFileSync } from "node:fs";
import { join } from "node:path";
import { partNames, readCatalog } from "../../../development/drills/catalog";
import { RECORDED_DRILLS } from "../../../development/drills/figures";
import { chooseDrills, stillNeeded, worthStarting } from "../../../development/drills/selection";
import { FILE_CASES, NOT_TAKEN } from "../../drills/files/file-cases";
import { PLAYED_CASES } from "../../drills/files/played-cases";

const read = (path: string): string => readFileSync(join(__dirname, "../../..", path), "utf8");
const namesOf = (list: readonly { name: string }[]): string[] => list.map(({ name }) => name);

const PAGE = read("docs/contributing/lab.md");
const CLUSTERS = readCatalog(partNames());
const DRILLS = CLUSTERS.flatMap(({ drills }) => drills);

describe("the drills", () => {
  it("are each played by a stage, on a cluster with enough machines", () => {
    const played = CLUSTERS.flatMap((cluster) =>
      cluster.drills.filter(
        ({ playedElsewhere, masters = 1, agents = 1 }) =>
          !playedElsewhere && masters <= cluster.masters && agents <= cluster.agents,
      ),
    );
    const wanted = DRILLS.map(({ name, playedElsewhere }) =>
      typeof playedElsewhere === "string" ? playedElsewhere : name,
    );

    expect(wanted.filter((name) => !namesOf(played).includes(name))).toEqual([]);
  });

  it("have plain names, which are unique in their cluster, as is the cluster's own", () => {
    for (const names of [CLUSTERS, ...CLUSTERS.map(({ drills }) => drills)].map(namesOf)) {
      expect(names).toEqual([...new Set(names)]);
      for (const name of names) expect(name).toMatch(/^[a-z][a-z0-9]*(?:-[a-z0-9]+)*$/);
    }
  });

  it("build only on earlier ones", () => {
    for (const { drills } of CLUSTERS)
      for (const [index, { after = [] }] of drills.entries())
        expect(namesOf(drills.slice(0, index))).toEqual(expect.arrayContaining([...after]));
  });

  it("are chosen by name, or by their need for the real Mesos", () => {
    expect(chooseDrills(CLUSTERS, { only: ["route-update"] })).toMatchObject([
      { part: "routes", drills: [{ name: "route-update" }] },
    ]);
    expect(
      chooseDrills(CLUSTERS, { realMesos: true, only: ["route-update", "server-memory"] }),
    ).toMatchObject([{ drills: [{ name: "server-memory" }] }]);
  });

  it("start no second cluster if the kept one has them all", () => {
    const besideKept = (...only: string[]): string[] => {
      const chosen = chooseDrills(CLUSTERS, { only });
      return namesOf(
        stillNeeded(
          chosen,
          chosen.filter(({ name }) => name === "stay-up"),
          only,
        ),
      );
    };

    expect(besideKept("one-name-twice")).toEqual([]);
    expect(besideKept("one-name-twice", "route-update")).toEqual(["routes"]);
  });

  it("of other parts may be named too, unless nothing would be played", () => {
    const routes = CLUSTERS.filter(({ part }) => part === "routes");
    const choose = (...only: string[]) => chooseDrills(routes, { only }, () => CLUSTERS);

    expect(choose("route-update", "disks-crash")).toMatchObject([{ drills: [{ name: "route-update" }] }]);
    expect(() => choose("route-update", "disks-crsh")).toThrow('"disks-crsh"');
    expect(() => choose("disks-crash")).toThrow('of the chosen parts, got "disks-crash"');
  });

  it.each([
    [{ only: ["route-updat"] }, /must name drills.*"route-updat"/],
    [{ only: ["route-update"], write: true }, /whole parts/],
    [{ only: ["route-update"], realMesos: true }, /omit '--real-mesos'/],
    [{ only: ["disks-crash"], virtual: true }, /need no containers, got volumes/],
    [{ only: ["server-memory"] }, /need '--programs'/],
    [{ only: ["leader-killed"], masters: 1 }, /need 3 masters$/],
  ])("cannot be chosen by %j", (choice, message) => {
    expect(() => worthStarting(chooseDrills(CLUSTERS, choice), choice)).toThrow(message);
  });
});

describe("docs/contributing/lab.md", () => {
  it("describes each part, as the help does", () => {
    for (const part of partNames()) {
      expect(PAGE).toContain(`| \`${part}\` |`);
      expect(read("development/drills/main.ts")).toMatch(new RegExp(`^  ${part}\\s`, "m"));
    }
  });

  it("has a figure for each recorded drill", () => {
    for (const [cluster, names] of Object.entries(RECORDED_DRILLS)) {
      const drills = CLUSTERS.find(({ name }) => name === cluster)?.drills ?? [];
      for (const name of names)
        expect(PAGE).toContain(`| ${drills.find((drill) => drill.name === name)?.title}`);
    }
  });

  it("counts the files on a master and on an agent, and the cases", () => {
    const files = (role: "master" | "agent") => FILE_CASES[role].length + Object.keys(NOT_TAKEN[role]).length;
    const cases = PLAYED_CASES.master.length + PLAYED_CASES.agent.length;

    expect(PAGE).toContain(`${files("master")} files on a master and ${files("agent")} on an agent`);
    expect(PAGE).toContain(`make ${cases} cases`);
  });
});
