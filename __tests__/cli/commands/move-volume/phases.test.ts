import { onEach } from "../../../../client/cluster/ssh/run";
import { makeSnapshot } from "../../../../client/cluster/volumes/snapshots";
import { VOLUMES } from "../../../../client/cluster/volumes/volume-states";
import { startUsers, stopUsers, usersOf } from "../../../../client/cluster/volumes/volume-users";
import { FolderCopy } from "../../../../cli/commands/move-volume/folder-copy";
import { type MoveOptions, moveVolumes } from "../../../../cli/commands/move-volume/move-volumes";
import { type Move, movesOf } from "../../../../cli/commands/move-volume/rules";
import { deployInPhases, type PhasedDeployer } from "../../../../cli/deploy/phased-deployer";
import { print, progress } from "../../../../client/terminal/print";
import { rule } from "../safety-rules";

jest.mock("../../../../client/cluster/ssh/run");
jest.mock("../../../../client/cluster/volumes/snapshots");
jest.mock("../../../../client/cluster/volumes/volume-lock", () =>
  jest.requireActual("../../../support/free-volumes"),
);
jest.mock("../../../../client/cluster/volumes/volume-users");
jest.mock("../../../../cli/commands/move-volume/folder-copy");
jest.mock("../../../../cli/commands/move-volume/rules");
jest.mock("../../../../cli/deploy/phased-deployer", () => ({ deployInPhases: jest.fn() }));
jest.mock("../../../../client/terminal/print");

const UNMOVED = { runsOn: "old", newData: "none", areOthersDeployed: false };
const MOVED = { runsOn: "new", newData: "complete", areOthersDeployed: true, error: "" };

/** Moves a volume, and returns the state of its service. The step `failing` fails after it has had its effect. */
async function play(way: Move["way"], failing = "", options: MoveOptions = {}) {
  const db = { ...UNMOVED, snapshots: [] as string[], error: "" };
  let [isConfirmed, copied] = [false, "none"];
  const oldData = () => (db.runsOn === "old" ? "partial" : "complete");
  const step = (name: string, effect: () => unknown) => async () => {
    rule("nothing changes before the user confirms", isConfirmed || name === "ask");
    effect();
    if (name === failing) throw new Error(name);
  };
  const from = {
    cluster: "a",
    name: "db",
    host: "old",
    disk: way === "copy" ? undefined : { address: "disk" },
  };
  const cluster = { masters: [], agents: ["old", "new"], volumes: [from] };
  const steps = {
    cluster,
    home: {},
    others: [],
    signal: new AbortController().signal,
    state: () => [],
    clusterAfter: () => ({ volumes: [{ ...from, host: "new" }] }),
    clusterNow: () => ({ volumes: [{ ...from, host: "new" }] }),
    approve: step("ask", () => (isConfirmed = failing !== "ask")),
    deployOthers: step("others", () => (db.areOthersDeployed = db.runsOn === "new")),
    plan: () => ({ source: JSON.parse(process.env.TF_VAR_mesos_volume_sources ?? "")["a/db"] }),
    apply: async ({ source }: { source: string }) => {
      rule("the service stops before its volume moves", db.runsOn !== "old" || failing === "login");
      await step("apply", () => (db.newData = way === "attach" ? oldData() : source || db.newData))();
      db.runsOn = "new";
    },
  };
  jest
    .mocked(deployInPhases)
    .mockImplementation((_name, _options, work) => work(steps as unknown as PhasedDeployer));
  jest.mocked(movesOf).mockReturnValue([{ from, to: "new", way } as Move]);
  const answer = { host: "old", stdout: "db ok 1 1 failed 1700000000\n", stderr: "" };
  jest.mocked(onEach).mockResolvedValue([{ ...answer, status: failing === "login" ? 255 : 0 }]);
  jest.mocked(usersOf).mockResolvedValue(["db"]);
  jest.mocked(stopUsers).mockImplementation(step("stop", () => (db.runsOn = "none")));
  jest.mocked(startUsers).mockImplementation(async () => {
    rule("the service returns to the old agent only if the new one has no data", db.newData === "none");
    db.runsOn = "old";
  });
  jest.mocked(makeSnapshot).mockImplementation(async () => {
    await step(`${oldData()} snapshot`, () => db.snapshots.push(oldData()))();
    return oldData();
  });
  const folder = jest.mocked(FolderCopy.prototype);
  folder.copy.mockImplementation(step("copy", () => ([copied, db.newData] = [oldData(), "partial"])));
  folder.switch.mockImplementation(step("switch", () => (db.newData = copied)));
  folder.undo.mockImplementation(step("undo", () => (db.newData = "none")));
  await moveVolumes(options).catch(({ message }: Error) => (db.error = message));
  return db;
}

describe("move-volume", () => {
  it.each([
    ["copy", []],
    ["attach", []],
    // The first snapshot, while the service runs, makes the second one fast.
    ["snapshot", ["partial", "complete"]],
  ] as const)("by %s runs the service on the new agent with all its data", async (way, snapshots) => {
    expect(await play(way)).toEqual({ ...MOVED, snapshots });
  });

  it.each([
    ["copy", "ask"],
    ["copy", "copy"],
    ["copy", "switch"],
    ["snapshot", "partial snapshot"],
    ["snapshot", "complete snapshot"],
  ] as const)("by %s leaves the service on the old agent after a failure in: %s", async (way, error) => {
    expect(await play(way, error)).toMatchObject({ ...UNMOVED, error });
  });

  it("keeps the copy after a failed apply, as a task may have written to it", async () => {
    expect(await play("copy", "apply")).toMatchObject({
      runsOn: "none",
      newData: "complete",
      error: "apply",
    });
  });

  it.each([
    ["", "delete it", "keep it"],
    ["apply", "keep it", "delete it"],
  ])("with a failure in '%s', says of the old folder: %s", async (failing, right, wrong) => {
    const lines: string[] = [];
    for (const say of [print, progress]) jest.mocked(say).mockImplementation((line) => void lines.push(line));
    jest.mocked(FolderCopy.prototype.retainAdvice).mockReturnValue("keep it");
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
    const refused = { ...UNMOVED, error: expect.stringContaining("agent-1 does not answer") };

    expect(await play("copy", "login", { startEmpty: true })).toMatchObject({ ...MOVED, newData: "none" });
    expect(await play("copy", "", { startEmpty: true })).toMatchObject(MOVED);
    expect(await play("copy", "login")).toMatchObject(refused);
    expect(await play("snapshot", "login", { startEmpty: true })).toMatchObject(refused);
  });
});
