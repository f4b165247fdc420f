import { eventLine } from "../../../cli/commands/events/cluster-event";
import { MergedEvents } from "../../../cli/commands/events/merged-events";
import { command } from "../../../cli/commands/releases";
import { commitLines } from "../../../cli/commands/status/commits";
import { replicaTable } from "../../../client/cluster/replica-table";
import { cluster } from "../../../client/cluster/chosen-cluster";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { LauncherError } from "../../../client/cluster/launcher/session";
import type { ReplicaStatus } from "../../../client/cluster/replicas";
import { localTime } from "../../../client/terminal/past-time";
import { print, warn } from "../../../client/terminal/print";
import type { History, Release } from "../../../lib/contracts/release-format";
import { NO_HISTORY } from "../../../machines/protocol/release-history";
import { commitOf, deployOf } from "../../support/commits";
import { answerRequests } from "../../support/fake-launcher";

jest.mock("../../../client/cluster/chosen-cluster");
jest.mock("../../../client/cluster/launcher/sessions");
jest.mock("../../../client/terminal/print");

const START = 1_800_000_000;
const at = (minute: number): string => localTime(START + 60 * minute);

function release(minute: number, digit: number, names: string[], more: Partial<Release> = {}): Release {
  const [time, commit] = [START + 60 * minute + 0.5, more.commit ?? commitOf(digit)];
  const tasks = names.map((name) => ({
    name,
    application: "blog",
    time,
    commit,
    image: `local/app:v${digit}`,
  }));
  return { ...deployOf(digit), id: `${minute}`, action: "deploy", time, tasks, ...more };
}

const RELEASES = [
  release(0, 1, ["blog-web", "blog-worker"]),
  release(10, 2, ["blog-web"], {
    person: "b@example.com",
    commit: commitOf(2, { isDirty: true, subject: "\u001b[2JOops" }),
  }),
  release(15, 1, ["blog-worker"], { action: "stop" }),
  release(20, 1, ["blog-web"], { action: "rollback", person: undefined, detail: "it does not start" }),
];

/** One master is new, and one does not answer. */
async function releases(args: string[], history: Partial<History> = {}): Promise<string[]> {
  jest.clearAllMocks();
  jest
    .mocked(cluster)
    .mockResolvedValue({ masters: ["new", "old", "away"], agents: [] } as unknown as DeployedCluster);
  answerRequests((_, __, host) => {
    if (host === "away") throw new LauncherError(host, "unreachable", "timed out");
    return {
      ...NO_HISTORY,
      ...(host === "old" ? { releases: RELEASES, ...history } : { releases: RELEASES.slice(3) }),
    };
  });
  await command.parseAsync(args, { from: "user" });
  return jest.mocked(print).mock.calls.map(([line]) => line.replace(/ +/g, " "));
}

describe("the command releases", () => {
  it("lists the releases of all masters once, as plain text", async () => {
    expect((await releases([])).slice(1)).toEqual([
      `${at(0)} deploy a@example.com 1111111 blog-web, blog-worker Change 1`,
      `${at(10)} deploy b@example.com 2222222-dirty blog-web Oops`,
      `${at(15)} stop a@example.com 1111111 blog-worker`,
      `${at(20)} rollback the masters 1111111 blog-web it does not start`,
    ]);
    expect(warn).toHaveBeenCalledWith(expect.stringContaining("master-3: timed out"));
  });

  it.each([
    [["worker"], ["0", "15"]],
    [
      ["--since", at(10), "--until", at(15)],
      ["10", "15"],
    ],
    [["blog", "--tail", "1"], ["20"]],
  ])("chooses them by %j", async (args, ids) => {
    const [json = ""] = await releases([...args, "--json"]);
    expect((JSON.parse(json) as Release[]).map(({ id }) => id)).toEqual(ids);
  });

  it("shows what ran at a time, who has deployed it, and what was stopped", async () => {
    const lines = await releases(["--at", at(16)]);

    expect(lines.slice(1, 3)).toEqual([
      `blog-web 2222222-dirty ${at(10)} deploy b@example.com app:v2 -`,
      `blog-worker 1111111 ${at(0)} deploy a@example.com app:v1 -`,
    ]);
    expect(lines.at(-1)).toContain(`${at(15)} stop`);
  });

  it.each([
    [null, 16, "1111111"],
    [START + 720, 11, "1111111"],
    [START + 720, 12, "2222222"],
  ])("counts an update from its first healthy replica (%s, minute %d)", async (servedAt, minute, commit) => {
    const update = release(10, 2, ["blog-web"]);
    const tasks = update.tasks.map((task) => ({ ...task, servedAt }));

    const lines = await releases(["web", "--at", at(minute)], {
      releases: [release(0, 1, ["blog-web"]), { ...update, tasks }],
    });

    const note = `blog-web: 2222222 was installed at ${at(10)}, but had no healthy replica yet`;
    expect(lines[1]).toContain(`blog-web ${commit}`);
    expect(jest.mocked(warn).mock.calls.flat().includes(note)).toBe(commit === "1111111");
  });

  it("refuses a time before its history, and an unknown service", async () => {
    await expect(releases(["--at", at(5)], { since: START + 600 })).rejects.toThrow(at(10));
    await expect(releases(["wbe"])).rejects.toThrow("blog-web");
  });
});

describe("the commits of replicas", () => {
  const replica = (service: string, digit?: number, action = "deploy"): ReplicaStatus => ({
    task: `${service}-1-20260101000000`,
    service,
    image: "app:1",
    unit: "active",
    restarts: 0,
    state: "",
    mesos: [],
    release:
      digit === undefined
        ? undefined
        : { time: START + digit, action, person: "a@example.com", commit: commitOf(digit) },
  });

  it("take one line in status, or one for each if they differ", () => {
    expect(commitLines([replica("web", 2), replica("worker", 2)])).toEqual([
      expect.stringMatching(/^commit 2222222 .*a@example/),
    ]);
    expect(commitLines([replica("web", 1, "rollback"), replica("worker", 2), replica("db")])).toEqual([
      expect.stringMatching(/^worker: commit 2222222 .* deployed/),
      expect.stringMatching(/^web: commit 1111111 .* rolled back/),
    ]);
  });

  it("are the last column of ps, if there are any", () => {
    const lastCells = (...all: ReplicaStatus[]) =>
      replicaTable(all, 80, { withCommits: true }).map((line) => line.split(" ").at(-1));

    expect(lastCells(replica("web", 2), replica("db"))).toEqual(["commit", "2222222", "-"]);
    expect(lastCells(replica("db"))).toEqual(["image", "app:1"]);
  });
});

it("events has each task of a release once, however far the clocks of masters differ", () => {
  const merged = new MergedEvents();
  const event = { kind: "rolled-back", task: "web", commit: "1111111", person: "a@example.com" } as const;
  merged.add("one", { ...event, release: "x", time: START });
  merged.add("two", { ...event, release: "x", time: START + 500 });
  merged.add("two", { ...event, release: "y", time: START + 1, kind: "deployed" });

  expect(merged.take().map((one) => eventLine(one, { masters: [], agents: [] }))).toEqual([
    expect.stringMatching(/web was rolled back to commit 1111111 by a@/),
    expect.stringMatching(/web was deployed from commit 1111111 by a@/),
  ]);
});
