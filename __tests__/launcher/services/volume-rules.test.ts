import type { TaskVersion } from "../../../lib/contracts/task-spec";
import { VolumeClaims } from "../../../machines/launcher/daemon/volume-claims";
import {
  isRival,
  listedMounts,
  readVolumeUse,
  type VolumeUse,
  withShares,
} from "../../../machines/launcher/model/volume-use";
import { volumesBlocker } from "../../../machines/launcher/services/volumes";
import { IMAGE_VOLUMES_PATH, type Mount, type TaskInfo } from "../../../machines/runtime/model/definition";
import { parseTaskId, type TaskId } from "../../../machines/runtime/model/ids";
import type { AgentJson, AgentState, Executor, TaskJson } from "../../../machines/runtime/model/mesos-json";
import { usedVolumes, viewOf } from "../../../machines/runtime/model/view";
import {
  agentJson,
  definitionOf,
  frameworkJson,
  jobSettings,
  masterState,
  sharing,
  taskJson,
} from "../support/mesos-state";
import { TestHost } from "../support/test-host";

const [SITE, LOGS] = ["volume-site@a", "volume-logs@a"];
const SHARES = `shared-${SITE}`;
const id = (replica: string): string => `${replica}-20261224020000`;
const task = (replica: string): TaskId => parseTaskId(id(replica)) as TaskId;
const scalar = (name: string, value = 1) => ({ name, type: "SCALAR", scalar: { value } }) as const;
const mount = (mode: Mount["mode"], name = "site"): Mount => ({
  mode,
  container_path: "/data",
  host_path: `/var/volumes/${name}/data`,
});

/** The use of the volume "site" beside these services. */
const beside = (...sharers: string[]): VolumeUse => new Map([[SITE, sharers]]);

function definition(volumes: Mount[] | undefined, spec: Partial<TaskVersion> = {}): TaskInfo {
  const container = { type: "MESOS", volumes } as const;
  return definitionOf(id("web-1"), {}, { spec, resources: [scalar("cpus"), scalar(SITE)], container });
}

describe("a volume of the service web is shared", () => {
  const WITH_DB = JSON.stringify({ sharers: { [SITE]: ["db"] } });

  // prettier-ignore
  it.each<[string, Mount[] | undefined, Partial<TaskVersion>, string | undefined, string[]]>([
    ["with nobody if it writes", [mount("RW")], {}, undefined, []],
    ["with nobody if its amendment is damaged", [mount("RW")], {}, "{", []],
    ["with nobody if its amendment has no sharers", [mount("RW")], {}, "{}", []],
    ["with those that its amendment names", [mount("RW")], {}, WITH_DB, ["db"]],
    ["with its replicas too if it only reads", [mount("RO")], {}, WITH_DB, ["db", "web"]],
    ["with its replicas if it writes only to another volume", [mount("RO"), mount("RW", "logs")], {}, undefined, ["web"]],
    ["with its replicas if they may write at once", [mount("RW")], sharing(LOGS, SITE), undefined, ["web"]],
    ["not with its replicas if they may write at once to another volume", [mount("RW")], sharing(LOGS), undefined, []],
    ["not with its replicas if one of two mounts writes", [mount("RO"), mount("RW")], {}, undefined, []],
    ["not with its replicas if it reads only another volume", [mount("RO", "logs")], {}, undefined, []],
    ["not with its replicas if it has no mounts", undefined, {}, undefined, []],
    ["not with its other runs if it is a job", [mount("RO")], { job: jobSettings() }, undefined, []],
  ])("%s", (_, volumes, spec, amendment, sharers) => {
    const host = new TestHost();
    if (amendment !== undefined) host.files.put(`${host.paths.tasks}/web.amendment`, amendment);

    expect(readVolumeUse(host, "web", definition(volumes, spec))).toEqual(beside(...sharers));
  });

  it.each<[Mount["mode"], string[]]>([
    ["RO", ["web"]],
    ["RW", []],
  ])("as its mount (%s) allows if its definition has no spec", (mode, sharers) => {
    const withoutSpec = { ...definition([mount(mode)]), spec: undefined };

    expect(readVolumeUse(new TestHost(), "web", withoutSpec)).toEqual(beside(...sharers));
  });
});

describe("a task that shares its volume with db", () => {
  it.each<[string, string | undefined, string[], boolean]>([
    ["may run beside db", "db", [SITE], false],
    ["may run beside a task with another volume", "old", [LOGS], false],
    ["must not run beside another service with that volume", "old", [LOGS, SITE], true],
    ["must not run beside a foreign task with that volume", undefined, [SITE], true],
  ])("%s", (_, service, volumes, expected) => {
    expect(isRival(beside("db"), service, volumes)).toBe(expected);
  });
});

describe("a task asks Mesos for", () => {
  it.each<[string, VolumeUse, object]>([
    ["a share of a volume that it shares", beside("db"), scalar(SHARES, 0.001)],
    ["all of a volume that it does not share", beside(), scalar(SITE)],
    ["all of a volume whose use is unknown", new Map(), scalar(SITE)],
  ])("%s", (_, use, expected) => {
    expect(withShares([scalar("cpus"), scalar(SITE)], use)).toEqual([scalar("cpus"), expected]);
  });
});

it("a task holds the volumes of which it has all or a share", () => {
  expect(usedVolumes({ cpus: 1, [LOGS]: 1, [SHARES]: 0.001, "group-volume-a": 1 })).toEqual([LOGS, SITE]);
});

describe("the listed mounts", () => {
  it("have the name of their volume, if they have one", () => {
    const mounts: Mount[] = [
      { ...mount("RW"), sub_path: "in" },
      { container_path: "image", mode: "RO" },
    ];

    expect(listedMounts(definition(mounts))).toEqual([
      { name: "site", path: "/data", subPath: "in" },
      { name: "", path: "image" },
    ]);
  });

  it.each([
    ["is missing", undefined],
    ["is damaged", {} as TaskInfo],
    ["has none", definition(undefined)],
  ])("are absent if the definition %s", (_, info) => {
    expect(listedMounts(info)).toBeUndefined();
  });
});

describe("the replica web-1", () => {
  interface Scene {
    readonly use?: VolumeUse;
    /** The agent `A-2`, which has the volumes. */
    readonly agent?: Partial<AgentJson>;
    /** Its answer. */
    readonly state?: AgentState;
    /** A task that only the leader lists. */
    readonly listed?: TaskJson;
  }

  const holding = (name: string, volume = SITE, state = "TASK_RUNNING"): TaskJson =>
    taskJson(name, { state, resources: { [volume]: 1 } });
  const running = (...executors: Executor[]): Scene => ({
    state: { id: "A-2", frameworks: [{ id: "F1" }, { id: "F2", executors }] },
  });
  const [OLD, OWN, SECOND, DB] = [id("old-1"), "web-1-20261201000000", id("web-2"), id("db-1")];
  const inUse = (name: string): string => `${name} has not ended, and may still use its volumes`;
  const SILENT = "the agent with its volumes, 10.0.1.2, does not say what runs there";
  const TWO = new Map([
    [SITE, ["db"]],
    [LOGS, ["db"]],
  ]);
  const TAKEN = { used_resources: { [SITE]: 1, [LOGS]: 1 } };

  function obstacle(scene: Scene): Promise<string | undefined> {
    const { use = beside(), agent, listed } = scene;
    const host = new TestHost();
    const { state }: Scene = { state: { id: "A-2" }, ...scene };
    host.mesos.agentState = async (endpoint) => (endpoint === "10.0.1.2:5051" ? state : undefined);
    const slaves = [agentJson(1), agentJson(2, { resources: { [SITE]: 1, [LOGS]: 1 }, ...agent })];
    return volumesBlocker(
      host,
      viewOf(masterState([frameworkJson("F", listed)], { slaves }), 0),
      task("web-1"),
      use,
    ).then((found) => found?.why);
  }

  // prettier-ignore
  it.each<[string, Scene]>([
    ["nothing runs on its agent", {}],
    ["a task has another volume", running({ id: OLD, tasks: [holding(OLD, LOGS)] })],
    ["another replica has no volume", running({ id: SECOND })],
    ["a foreign task has no volume", running({ id: "foreign" })],
    ["a sharer has the volume", { ...running({ id: DB, tasks: [holding(DB)] }), use: beside("db") }],
    ["its earlier task is left, and replicas share the volume", { ...running({ id: OWN }), use: beside("web") }],
    ["a sharer is on its way to the agent", { listed: holding(DB, SITE, "TASK_STAGING"), use: beside("db") }],
    ["a task without volumes is on its way", { listed: holding(OLD, "cpus", "TASK_STAGING") }],
    ["only the leader still lists a task that has ended", { listed: holding(OLD, SITE, "TASK_KILLED") }],
    ["a sharer has all of the volume, and the agent offers shares", { use: beside("db"), agent: { ...TAKEN, resources: { [SITE]: 1, [SHARES]: 1 } } }],
    ["only the leader still counts its own volume as used", { agent: TAKEN }],
  ])("may start if %s", async (_, scene) => {
    expect(await obstacle(scene)).toBeUndefined();
  });

  it.each([
    ["web.alone.1", true],
    ["web.beside.1", false],
    ["db.alone.1", false],
    ["old.beside.1", true],
  ])("waits for the one-off task %s: %s", async (name, waits) => {
    const scene = { ...running({ id: name, tasks: [holding(name, SHARES)] }), use: beside("db") };

    expect(await obstacle(scene)).toBe(waits ? inUse(name) : undefined);
  });

  // prettier-ignore
  it.each<[string, Scene, string]>([
    ["another service runs with the volume", running({ id: OLD, tasks: [holding(OLD)] }), inUse(OLD)],
    ["another service has a share of it", running({ id: OLD, tasks: [holding(OLD, SHARES)] }), inUse(OLD)],
    ["a task with the volume is in the agent's queue", running({ id: OLD, queued_tasks: [holding(OLD)] }), inUse(OLD)],
    ["a task with the volume has ended, but not its executor", running({ id: OLD, completed_tasks: [holding(OLD)] }), inUse(OLD)],
    ["a foreign task has the volume", running({ id: "foreign", tasks: [holding("foreign")] }), inUse("foreign")],
    ["an executor of the same replica is left, even without a task", running({ id: OWN }), inUse(OWN)],
    ["a task with the volume is on its way to the agent", { listed: holding(OLD, SITE, "TASK_STAGING") }, inUse(OLD)],
    ["its agent does not answer", { state: undefined }, SILENT],
    ["another agent answers at that address", { state: { id: "A-9" } }, SILENT],
    ["its agent is not active", { agent: { active: false } }, `no active agent offers its volumes: ${SITE}`],
    ["no agent has both its volumes", { use: TWO, agent: { resources: { [SITE]: 1 } } }, `no active agent offers its volumes: ${SITE},${LOGS}`],
  ])("waits if %s", async (_, scene, why) => {
    expect(await obstacle(scene)).toBe(why);
  });
});

describe("the start of old-1 claims its volume", () => {
  const SUBMITTED = { kind: "submitted", framework: "F1" };
  let launcher: { host: TestHost; view: ReturnType<typeof viewOf> };
  let claims: VolumeClaims;
  const rival = (): string | undefined => claims.rivalOf(task("web-1"), beside());
  const start = (outcome: { kind: string }): Promise<object> =>
    claims.during(task("old-1"), beside(), async () => outcome);
  const list = (...frameworks: string[]): void => {
    launcher.view = viewOf(
      masterState(frameworks.map((one) => frameworkJson(one, taskJson(id("old-1"))))),
      0,
    );
  };

  beforeEach(() => {
    launcher = { host: new TestHost(), view: viewOf(masterState(), 0) };
    claims = new VolumeClaims(launcher);
  });

  it.each<[string, string, VolumeUse, string | undefined]>([
    ["against another service", "web-1", beside(), id("old-1")],
    ["against its other replicas", "old-2", beside(), id("old-1")],
    ["not against a sharer", "web-1", beside("old"), undefined],
    ["not against a task with another volume", "web-1", new Map([[LOGS, []]]), undefined],
    ["not against its own next try", "old-1", beside(), undefined],
  ])("%s", (_, replica, use, expected) => {
    void claims.during(task("old-1"), beside(), () => new Promise<never>(() => undefined));

    expect(claims.rivalOf(task(replica), use)).toBe(expected);
  });

  it("until the leader lists the task", async () => {
    expect(await start(SUBMITTED)).toBe(SUBMITTED);
    list("F0");
    expect(rival()).toBe(id("old-1"));
    list("F0", "F1");
    expect(rival()).toBeUndefined();
  });

  it("for 30 seconds if the leader never lists the task", async () => {
    await launcher.host.clock.pass(100);
    await start(SUBMITTED);
    await launcher.host.clock.pass(29);
    expect(rival()).toBe(id("old-1"));
    await launcher.host.clock.pass(1);
    expect(rival()).toBeUndefined();
  });

  it("no longer once it has ended without a task", async () => {
    await start({ kind: "cancelled" });

    expect(rival()).toBeUndefined();
  });

  it("no longer once it has failed", async () => {
    await expect(
      claims.during(task("old-1"), beside(), () => Promise.reject(new Error("disk full"))),
    ).rejects.toThrow("disk full");

    expect(rival()).toBeUndefined();
  });
});

test.each<[number | undefined, string[], string[]]>([
  [2, [IMAGE_VOLUMES_PATH], ["web"]],
  [1, [IMAGE_VOLUMES_PATH], []],
  [undefined, [IMAGE_VOLUMES_PATH], []],
  [2, [IMAGE_VOLUMES_PATH, "/data"], []],
])("scaled to %p, a service that writes to %j shares its volume with %j", (replicas, paths, sharers) => {
  const host = new TestHost();
  if (replicas !== undefined) host.files.put(`${host.paths.tasks}/web.scale`, JSON.stringify({ replicas }));
  const mounts = paths.map((path) => ({ ...mount("RW"), container_path: path }));

  expect(readVolumeUse(host, "web", definition(mounts))).toEqual(beside(...sharers));
});
