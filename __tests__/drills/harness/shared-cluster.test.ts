import type { Drill, Machines, Outcome } from "./drill";
import { SharedCluster } from "./shared-cluster";

interface Subject {
  isBroken: boolean;
}

let log: string[];
let outcomes: Outcome[];

beforeEach(() => {
  [log, outcomes] = [[], []];
});
afterEach(() => jest.useRealTimers());

const note = (text: string) => async (): Promise<void> => void log.push(text);
const fail = (): Promise<never> => Promise.reject(new Error("no leader"));
const drill = (name: string, options?: Partial<Drill<Subject>>): Drill<Subject> => ({
  name,
  title: name,
  play: note(name),
  ...options,
});

const machines: Machines<undefined> = {
  open: async () => {
    log.push("boot");
    return {
      place: undefined,
      slowdown: 1,
      switchOn: note("on"),
      saveLogs: note("logs"),
      howToReach: async () => [],
      close: note("close"),
    };
  },
};

type Cluster = SharedCluster<undefined, Subject>;

function clusterOf(
  drills: Drill<Subject>[],
  { deploy = note("deploy"), kept }: { deploy?: () => Promise<void>; kept?: Cluster } = {},
): Cluster {
  const size = { masters: 1, agents: 1 };
  return new SharedCluster<undefined, Subject>(
    {
      ...size,
      name: "test",
      machines,
      start: async () => ({ isBroken: false }),
      deploy: { title: "deploy", play: deploy },
      check: async ({ isBroken }) => isBroken && fail(),
      stop: note("stop"),
    },
    drills,
    { ...size, source: "/project", print: () => undefined, onOutcome: (outcome) => outcomes.push(outcome) },
    kept,
  );
}

/** Plays drills in turn, and returns their errors. */
async function play(drills: Drill<Subject>[], cluster = clusterOf(drills)): Promise<string[]> {
  const results: string[] = [];
  for (const one of drills)
    results.push(
      await cluster.play(one).then(
        () => "passed",
        ({ message }: Error) => message,
      ),
    );
  return results;
}

describe("drills on a shared cluster", () => {
  it("go on after a failure, on the same cluster if that is healthy", async () => {
    expect(await play([drill("a", { play: fail }), drill("b")])).toEqual(["no leader", "passed"]);
    expect(log.join(" ")).toBe("boot deploy logs on b");
  });

  it("fail if they break the cluster, and the next gets another", async () => {
    const breaking = drill("a", { play: async (subject) => (subject.isBroken = true) });

    expect(await play([breaking, drill("b")])).toEqual(["no leader", "passed"]);
    expect(log.join(" ")).toBe("boot deploy logs on stop close boot deploy b");
  });

  it("never run beside one that hangs", async () => {
    jest.useFakeTimers();
    const results = play([
      drill("a", { play: () => new Promise(() => undefined), limitMinutes: 2 }),
      drill("b"),
    ]);
    await jest.advanceTimersByTimeAsync(120_000);

    expect(await results).toEqual(["still running after 2 minutes", "passed"]);
    expect(log.join(" ")).toBe("boot deploy logs stop close boot deploy b");
  });

  it("all fail after one failed deploy, which the next run on a kept cluster repeats", async () => {
    const drills = [drill("a"), drill("b")];
    const kept = clusterOf(drills, { deploy: fail });

    expect(await play(drills, kept)).toEqual([
      "no leader",
      "not played, because the set-up has failed: no leader",
    ]);
    await play(drills, clusterOf(drills, { kept }));
    expect(log.join(" ")).toBe("boot logs deploy a b");
  });

  it("begin with those that they build on, once", async () => {
    const last = drill("d", { after: ["c"] });
    await play([last, last], clusterOf([drill("a"), drill("b"), drill("c", { after: ["a"] }), last]));

    expect(log.join(" ")).toBe("boot deploy a c d d");
  });

  it("fail if one that they build on has failed", async () => {
    expect(await play([drill("a", { play: fail }), drill("b", { after: ["a"] }), drill("c")])).toEqual([
      "no leader",
      "not played, because it builds on a, which has failed",
      "passed",
    ]);
  });

  it.each([
    ["empty", "stop close boot empty"],
    ["early", "stop close boot deploy early"],
    ["lasting", "stop close boot deploy lasting"],
    ["late", "late"],
  ])("reuse a kept cluster only if it still suits them: %s", async (name, wanted) => {
    const drills = [
      drill("empty", { beforeDeploy: true }),
      drill("early"),
      drill("lasting", { lasting: true }),
      drill("late"),
    ];
    const kept = clusterOf(drills);
    await play(drills, kept);
    await play(
      drills.filter((one) => one.name === name),
      clusterOf(drills, { kept }),
    );

    expect(log.join(" ")).toBe(`boot empty deploy early lasting late ${wanted}`);
  });

  it("wait only for those in their own lane", async () => {
    const slow = (): Promise<void> => new Promise(setImmediate).then(note("a1")).then(fail);
    const drills = [
      drill("a1", { lane: "a", play: slow }),
      drill("a2", { lane: "a" }),
      drill("b", { lane: "b" }),
    ];
    const cluster = clusterOf(drills);
    await Promise.allSettled(drills.map((one) => cluster.play(one)));

    expect(log.join(" ")).toBe("boot deploy b a1 logs a2");
  });

  it("report their figures", async () => {
    await play([drill("a", { play: async (_, report) => report("0 of 9 failed") })]);

    expect(outcomes.map(({ title }) => title)).toEqual(["deploy", "a: 0 of 9 failed"]);
  });

  it("leave logs if they are interrupted", async () => {
    const cluster = clusterOf([]);
    await play([drill("a", { play: () => cluster.close() })], cluster);

    expect(log.join(" ")).toBe("boot deploy logs stop close");
  });

  it("start nothing once the cluster is closed, even during its boot", async () => {
    const cluster = clusterOf([]);
    const results = play([drill("a")], cluster);
    await Promise.all([cluster.close(), cluster.close()]);

    expect(await results).toEqual(["the cluster is closed"]);
    expect(log.join(" ")).toBe("boot stop close");
  });
});
