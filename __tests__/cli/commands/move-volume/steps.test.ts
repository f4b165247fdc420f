import { onEach } from "../../../../client/cluster/ssh/run";
import { makeSnapshot } from "../../../../client/cluster/volumes/snapshots";
import { VOLUMES } from "../../../../client/cluster/volumes/volume-states";
import { startUsers, stopUsers, usersOf } from "../../../../client/cluster/volumes/volume-users";
import { FolderCopy } from "../../../../cli/commands/move-volume/folder-copy";
import { type MoveOptions, moveVolumes } from "../../../../cli/commands/move-volume/move-volumes";
import { type Move, movesOf } from "../../../../cli/commands/move-volume/rules";
import { inSteps, type Steps } from "../../../../cli/deploy/steps";
import { print, progress } from "../../../../client/terminal/print";

jest.mock("../../../../client/cluster/ssh/run");
jest.mock("../../../../client/cluster/volumes/snapshots");
jest.mock("../../../../client/cluster/volumes/volume-lock", () =>
  jest.requireActual("../../../support/free-volumes"),
);
jest.mock("../../../../client/cluster/volumes/volume-users");
jest.mock("../../../../cli/commands/move-volume/folder-copy");
jest.mock("../../../../cli/commands/move-volume/rules");
jest.mock("../../../../cli/deploy/steps", () => ({ inSteps: jest.fn() }));
jest.mock("../../../../client/terminal/print");

/** Moves a volume, and returns the steps in their order. `failing` is the step that fails. */
async function play(way: Move["way"], failing = "", options: MoveOptions = {}): Promise<string> {
  const done: string[] = [];
  const step = (name: string) => async () => {
    done.push(name);
    if (name === failing) throw new Error(name);
  };
  const from = {
    cluster: "a",
    name: "db",
    host: "old",
    disk: way === "copy" ? undefined : { address: "disk" },
  };
  const cluster = { agents: ["old", "new"], volumes: [from] };
  const steps = {
    cluster,
    home: {},
    others: [],
    signal: new AbortController().signal,
    state: () => [],
    clusterAfter: () => ({ volumes: [{ ...from, host: "new" }] }),
    clusterNow: () => ({ volumes: [{ ...from, host: "new" }] }),
    ask: step("ask"),
    deployOthers: step("others"),
    plan: () => ({ source: JSON.parse(process.env.TF_VAR_mesos_volume_sources ?? "")["a/db"] }),
    apply: ({ source }: { source: string }) => step(`apply${source && `:${source}`}`)(),
  };
  jest.mocked(inSteps).mockImplementation((_name, _options, work) => work(steps as unknown as Steps));
  jest.mocked(movesOf).mockReturnValue([{ from, to: "new", way } as Move]);
  const answer = { host: "old", stdout: "db ok 1 1 failed 1700000000\n", stderr: "" };
  jest.mocked(onEach).mockResolvedValue([{ ...answer, status: failing === "login" ? 255 : 0 }]);
  jest.mocked(usersOf).mockResolvedValue(["db"]);
  jest.mocked(stopUsers).mockImplementation(step("stop"));
  jest.mocked(startUsers).mockImplementation(step("start"));
  jest.mocked(makeSnapshot).mockImplementation(() => {
    const name = done.includes("stop") ? "last" : "early";
    return step(name)().then(() => name);
  });
  for (const name of ["copy", "switch", "undo"] as const)
    jest.mocked(FolderCopy.prototype[name]).mockImplementation(step(name));
  await moveVolumes(options).catch(() => done.push("FAILS"));
  return done.join(" ");
}

describe("move-volume", () => {
  it.each([
    ["copy", "", "ask stop copy switch apply others"],
    ["copy", "login", "FAILS"],
    ["copy", "ask", "ask FAILS"],
    ["copy", "copy", "ask stop copy undo start FAILS"],
    ["copy", "switch", "ask stop copy switch undo start FAILS"],
    // A task may have written to the copy by then.
    ["copy", "apply", "ask stop copy switch apply FAILS"],
    ["attach", "", "ask stop apply others"],
    ["snapshot", "", "ask early stop last apply:last others"],
    ["snapshot", "early", "ask early FAILS"],
    ["snapshot", "last", "ask early stop last start FAILS"],
  ] as const)("by %s, with a failure in '%s', takes the steps: %s", async (way, failing, steps) => {
    expect(await play(way, failing)).toBe(steps);
  });

  it.each([
    ["", "delete it", "keep it"],
    ["apply", "keep it", "delete it"],
  ])("with a failure in '%s', says of the old folder: %s", async (failing, right, wrong) => {
    const lines: string[] = [];
    for (const say of [print, progress]) jest.mocked(say).mockImplementation((line) => void lines.push(line));
    jest.mocked(FolderCopy.prototype.keepAdvice).mockReturnValue("keep it");
    jest.mocked(FolderCopy.prototype.deleteAdvice).mockReturnValue("delete it");

    await play("copy", failing);

    expect(lines).toContain(right);
    expect(lines).not.toContain(wrong);
  });

  it("copies from the old agent to the new one", async () => {
    await play("copy");

    const [, source, target] = jest.mocked(FolderCopy).mock.lastCall ?? [];
    expect([source?.[1], target?.[1]]).toEqual(["old", "new"]);
  });

  it("gives the new agent the result and the time of the last backup", async () => {
    await play("copy");

    const [, hosts, command] = jest.mocked(onEach).mock.lastCall ?? [];
    expect([hosts, command]).toEqual([["new"], `${VOLUMES} note-backup db failed 1700000000`]);
  });

  it("lets only a folder start empty, and only if its agent does not answer", async () => {
    expect(await play("copy", "login", { startEmpty: true })).toBe("ask apply others");
    expect(await play("copy", "", { startEmpty: true })).toContain("copy");
    expect(await play("snapshot", "login", { startEmpty: true })).toBe("FAILS");
  });
});
