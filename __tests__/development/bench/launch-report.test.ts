import { launchTables, launchGoals, type LaunchResults } from "../../../development/bench/launch-report";

describe("the report on launches", () => {
  it("compares every way with ours, and reports connections, the longest chain and each service", () => {
    expect(launchTables(results())).toBe(
      [
        "| way | first deploy | services alone | second deploy | destroy |",
        "| --- | ---: | ---: | ---: | ---: |",
        "| ours | 1.00 × | 0.75 × | 0.25 × | 0.31 × |",
        "| slow | 1.38 × | 1.13 × | 0.25 × | 0.31 × |",
        "| few | 1.00 × | 0.63 × | 0.25 × | 0.31 × |",
        "| many | 1.00 × | 1.56 × | 0.25 × | 0.31 × |",
        "| waves | 1.00 × | 5.94 × | 0.25 × | 0.31 × |",
        "",
        "SSH connections: 12 in the first deploy, 7 of them for the services and their launcher (3.5 a service); 0 in " +
          "the second; 3 in the destroy.",
        "",
        "A deploy that changes nothing takes 4.0 s: 0.5 s for the synth, 1.0 s and 0.8 s for Terraform in `mesos` and " +
          "`sock-shop`, and the rest for the CLI of cdktf.",
        "",
        "Longest chain of links: db, app. With a start of 2 s and 5 s of running it takes 16 s at the least.",
        "",
        "| service | ours | starts of 2 s |",
        "| --- | ---: | ---: |",
        "| app | 5.5 s | 8.5 s |",
        "| db | 6.0 s | 9.0 s |",
      ].join("\n"),
    );
  });

  it("finds all goals met", () => {
    expect(launchGoals(results()).map(({ reached, met }) => [reached, met])).toEqual([
      ["16.0", true],
      ["4.00", true],
      ["1.13", true],
      ["2.50", true],
      ["9.50", true],
    ]);
  });

  it.each([
    ["a slow first deploy", { firstDeploy: 30.1 }, "at most 30 s for the first deploy"],
    ["a slow second deploy", { secondDeploy: 10.1 }, "at most 10 s for the second deploy"],
    [
      "services that wait for more than their links",
      { slowPart: 21 },
      "at most 1.3 times the longest chain of links, with starts of 2 s",
    ],
    [
      "many tasks that are not started side by side",
      { manyPart: 31 },
      "at most 3 times the time of 10 tasks for 100, all at once",
    ],
    [
      "more waves than a tenth of the tasks",
      { wavesPart: 101 },
      "at most 10 times the time of 10 tasks for 100, 10 at once",
    ],
  ])("misses one goal for %s", (_, changed, goal) => {
    const missed = launchGoals(results(changed)).filter(({ met }) => !met);

    expect(missed.map((verdict) => verdict.goal)).toEqual([goal]);
  });
});

/** Results that meet all goals but for what is changed. */
function results({
  firstDeploy = 16,
  secondDeploy = 4,
  slowPart = 18,
  manyPart = 25,
  wavesPart = 95,
} = {}): LaunchResults {
  const ours = {
    figures: {
      firstDeploy,
      servicesPart: 12,
      secondDeploy,
      destroy: 5,
      connectionsOfFirst: 12,
      connectionsOfServices: 7,
      connectionsOfSecond: 0,
      connectionsOfDestroy: 3,
      unchangedSynth: 0.5,
      unchangedMesos: 1,
      unchangedSockShop: 0.8,
    },
    services: { db: 6, app: 5.5 },
  };
  const slow = {
    figures: { ...ours.figures, firstDeploy: 22, servicesPart: slowPart },
    services: { db: 9, app: 8.5 },
  };
  const few = { ...ours, figures: { ...ours.figures, firstDeploy: 16, servicesPart: 10 } };
  const many = { ...few, figures: { ...few.figures, servicesPart: manyPart } };
  const waves = { ...few, figures: { ...few.figures, servicesPart: wavesPart } };
  return {
    runs: new Map(Object.entries({ ours, slow, few, many, waves })),
    ours: "ours",
    slow: "slow",
    few: "few",
    many: "many",
    waves: "waves",
    chain: { services: ["db", "app"], fills: 1, startSec: 2, stableSec: 5 },
  };
}
