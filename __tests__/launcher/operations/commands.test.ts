/** Two people's commands on three masters, in simulated time. The commands and the launchers are real, and the agent is not. */
import { restore } from "../../../cli/commands/restore";
import { change } from "../../../cli/commands/scale";
import type { DeployedCluster, DeployedProject } from "../../../client/cluster/deployed-cluster";
import { forgetSessions, mastersOf } from "../../../client/cluster/launcher";
import type { SendRequest } from "../../../client/cluster/launcher/masters";
import { overSsh } from "../../../client/cluster/launcher/over-ssh";
import { LauncherError, Session } from "../../../client/cluster/launcher/session";
import { overSessions } from "../../../client/cluster/launcher/sessions";
import { type Intent, operating } from "../../../client/cluster/operations";
import { declaredReplicas, isStopped } from "../../../client/cluster/replicas";
import { becomesHealthy } from "../../../client/cluster/service-control";
import { chooseBackup, repositoriesOf } from "../../../client/cluster/volumes/backups";
import { startLockSession, switchData } from "../../../client/cluster/volumes/volume-data";
import { print, progress, warn } from "../../../client/terminal/print";
import { terraformToStart } from "../../../client/terraform/provide-terraform";
import { runTerraform, type TerraformRun } from "../../../client/terraform/run-terraform";
import { PERSON_VARIABLE } from "../../../lib/contracts/release-format";
import { OPERATION_VARIABLE } from "../../../machines/protocol/requests/operations";
import { offersLock } from "../../../machines/runtime/model/paths";
import { withoutLauncher } from "../../../machines/launcher/system/control-socket";
import { channelTo } from "../support/in-process";
import { definitionOf } from "../support/mesos-state";
import { TestHost } from "../support/test-host";

jest.mock("../../../client/cluster/launcher/over-ssh");
jest.mock("../../../client/cluster/launcher/sessions");
jest.mock("../../../client/cluster/service-control");
jest.mock("../../../client/cluster/ssh/stream", () => ({
  Interrupted: class extends Error {},
  firstLine: async () => '{"isHeld":true}',
}));
jest.mock("../../../client/cluster/volumes/backup-lines");
jest.mock("../../../client/cluster/volumes/backups");
jest.mock("../../../client/cluster/volumes/missing-folders", () => ({ missingFolders: async () => [] }));
jest.mock("../../../client/cluster/volumes/uploads");
jest.mock("../../../client/cluster/volumes/volume-data");
jest.mock("../../../client/terminal/interrupt", () => ({
  ...jest.createMockFromModule<object>("../../../client/terminal/interrupt"),
  onEndSignals: () => () => undefined,
}));
jest.mock("../../../client/terminal/print");
jest.mock("../../../client/terraform/provide-terraform");
jest.mock("node:timers/promises", () => ({
  setTimeout: async (ms: number, _: unknown, options?: { signal?: AbortSignal }) => {
    await hosts.m1.clock.sleep(ms / 1000);
    options?.signal?.throwIfAborted();
  },
}));

const cluster = {
  masters: ["m1", "m2", "m3"],
  agents: [],
  volumes: [{ name: "data" }],
} as unknown as DeployedCluster;
const masters = () => mastersOf(cluster);
const by = { id: "1", person: "bob" };
const RESTORE = "a restore of data by alice";

let hosts: Record<"m1" | "m2" | "m3", TestHost>;
let sessions: Session[];
let down: Set<string>;
/** Called with each answer. It may throw, as if the connection had broken. */
let afterAnswer: (request: string) => void;

const ask: SendRequest = async (name, request, params, listeners) => {
  if (down.has(name)) throw new LauncherError(name, "unreachable", "Connection refused");
  const host = hosts[name as "m1"];
  const session = new Session(name, (_, to) => channelTo(host, withoutLauncher(host), to));
  sessions.push(session);
  const result = await session.request(request, params, listeners);
  afterAnswer(request);
  return result;
};

async function pass(seconds: number, isOver = () => false): Promise<void> {
  for (let tenths = 0; tenths < seconds * 10 && !isOver(); tenths++)
    await Promise.all(Object.values(hosts).map(({ clock }) => clock.pass(0.1)));
}

async function until<T>(promise: Promise<T>): Promise<T> {
  let isOver = false;
  promise.finally(() => (isOver = true)).catch(() => undefined);
  await pass(120, () => isOver);
  if (!isOver) throw new Error("it has not ended");
  return promise;
}

const restoreData = () =>
  restore({ cluster: async () => cluster } as DeployedProject, "data", undefined, { from: "backups" });

/** Starts a restore that stays in its switch, and returns the function that lets it end. */
async function pausedRestore(): Promise<() => Promise<void>> {
  const [reached, go] = [Promise.withResolvers<undefined>(), Promise.withResolvers<boolean>()];
  jest.mocked(switchData).mockImplementationOnce(() => (reached.resolve(undefined), go.promise));
  const ended = restoreData();
  await until(Promise.race([reached.promise, ended]));
  return () => (go.resolve(false), until(ended));
}

const attempt = (intent: Intent) =>
  operating(cluster, intent, async () => "done").catch(({ message }: Error) => message);

/** The stopped services of each master, which must agree. */
async function stopped(): Promise<string[]> {
  const lists = await Promise.all(
    cluster.masters.map((host) => until(declaredReplicas({ ...cluster, masters: [host] }))),
  );
  const names = lists.map((list) => list.filter(isStopped).map(({ service }) => service));
  expect(names).toEqual([names[0], names[0], names[0]]);
  return names[0] ?? [];
}

const said = (how: typeof print | typeof warn) => jest.mocked(how).mock.calls.map(([line]) => line);

beforeEach(() => {
  jest.clearAllMocks();
  forgetSessions();
  hosts = { m1: new TestHost(), m2: new TestHost(), m3: new TestHost() };
  [sessions, down, afterAnswer] = [[], new Set(), () => undefined];
  const volumes = [{ host_path: "/volumes/data/data", container_path: "/data", mode: "RW" }];
  const container = { ...definitionOf("x").container, volumes } as never;
  for (const host of Object.values(hosts)) {
    for (const name of ["db", "worker"])
      host.install(definitionOf(`${name}-1-20260101000000`, {}, { container }));
    host.install(definitionOf("web-1-20260101000000"));
  }
  process.env[PERSON_VARIABLE] = "alice";
  jest.mocked(overSessions).mockReturnValue(ask);
  jest.mocked(becomesHealthy).mockResolvedValue(true);
  jest.mocked(repositoriesOf).mockResolvedValue([{}] as never);
  jest.mocked(chooseBackup).mockResolvedValue({ short_id: "4f2a9c1e" } as never);
  const input = { write: () => undefined, end: () => undefined };
  jest.mocked(startLockSession).mockReturnValue({ input, ended: Promise.resolve() } as never);
});

afterEach(() => {
  for (const session of sessions) session.close();
  process.exitCode = undefined;
  for (const name of [PERSON_VARIABLE, OPERATION_VARIABLE]) Reflect.deleteProperty(process.env, name);
});

describe("restore", () => {
  it("is refused before any stop while a colleague's one-off container runs", async () => {
    // The run waits in the queue for offers.
    hosts.m2.files.makeFolder(hosts.m2.paths.run, 0o755);
    await hosts.m2.files.lock(offersLock(hosts.m2.paths), 0);
    const end = new AbortController();
    const service = { service: "db", command: ["sh"], isHeld: true };
    const run = ask("m2", "run-once", { service, person: "bob" }, { signal: end.signal });
    await pass(30);

    await expect(until(restoreData())).rejects.toThrow(/^a run of db by bob is running; wait until/);
    expect(said(progress)).not.toContain("stopping db");

    end.abort();
    await until(run);
    await until(restoreData());
    expect(said(print)).toContain("data is restored");
  });

  it("makes a deploy of its services wait, and say for whom", async () => {
    const finish = await pausedRestore();
    const lines: string[] = [];
    let hasBegun = false;
    const begin = (name: string) =>
      masters().all("begin-provisioner", { name, by }, { onLog: (line) => lines.push(line) });
    const step = begin("db").then(() => (hasBegun = true));

    await until(begin("web"));
    await pass(30);
    expect([hasBegun, new Set(lines)]).toEqual([false, new Set([`waiting for ${RESTORE}`])]);

    await finish();
    await until(step);
  });

  it("is refused while a deploy waits for one of its services", async () => {
    const wait = ask("m1", "await-update", { name: "db", limitSec: 60 }).catch(() => undefined);
    await pass(1);

    await expect(until(restoreData())).rejects.toThrow("a deploy of db is running");

    for (const session of sessions) session.close();
    await wait;
    await pass(2);
    await until(restoreData());
  });

  it("refuses a start, a scale and a run, and shows in the status", async () => {
    const finish = await pausedRestore();
    const service = { service: "db", command: [], isHeld: true };

    await expect(until(masters().all("start", { name: "db" }))).rejects.toThrow(RESTORE);
    await expect(until(ask("m1", "run-once", { service }))).rejects.toThrow(RESTORE);
    expect(await until(attempt({ kind: "scale", names: ["web", "db"] }))).toContain(RESTORE);
    expect(await until(attempt({ kind: "scale", names: ["web"] }))).toBe("done");
    expect((await until(declaredReplicas(cluster)))[0]?.stopped_for).toEqual({
      kind: "restore",
      person: "alice",
    });

    await finish();
    expect(await stopped()).toEqual([]);
  });

  it.each(["before", "meanwhile"])("leaves a service stopped that was stopped by hand %s", async (when) => {
    const stop = () => until(masters().all("stop", { name: "worker" }));
    if (when === "before") await stop();
    const finish = await pausedRestore();
    if (when === "meanwhile") await stop();
    await finish();

    expect(await stopped()).toEqual(["worker"]);
    expect(jest.mocked(becomesHealthy).mock.calls.map(([, name]) => name)).toEqual(["db"]);
    expect(said(print)).toEqual([
      "data is restored",
      expect.stringMatching(/^worker is stopped; .* start worker$/),
    ]);
  });

  it("leaves a service at 0 replicas", async () => {
    await until(change(cluster, { worker: 0 }));
    await until(restoreData());

    expect(await stopped()).toEqual(["worker"]);
  });

  it("can be repeated at once after a kill, and then starts what ran before the first", async () => {
    await until(masters().all("stop", { name: "worker" }));
    await until(
      operating(cluster, { kind: "restore", volumes: ["data"] }, async () => {
        for (const name of ["db", "worker"])
          await masters().all("stop", { name, cause: { kind: "restore" } });
      }),
    );
    void ask("m1", "acquire-lease", { kind: "restore", volumes: ["data"] }).catch(() => undefined);
    await pass(1);
    for (const session of sessions) session.close();
    await pass(0.2);
    expect(await stopped()).toEqual(["db", "worker"]);

    await until(restoreData());

    expect(await stopped()).toEqual(["worker"]);
  });
});

describe("a lease", () => {
  const RESTART: Intent = { kind: "restart", names: ["web"] };

  /** Begins an operation, and returns the function that ends it. */
  async function hold(intent: Intent): Promise<() => Promise<unknown>> {
    const [begun, end] = [Promise.withResolvers<undefined>(), Promise.withResolvers<undefined>()];
    const ended = operating(cluster, intent, () => (begun.resolve(undefined), end.promise));
    await until(Promise.race([begun.promise, ended]));
    return () => (end.resolve(undefined), until(ended));
  }

  it("goes to exactly one of two commands that begin at once", async () => {
    const work = () => operating(cluster, RESTART, () => hosts.m1.clock.sleep(5));
    const results = await until(Promise.allSettled([work(), work()]));

    expect(results.map(({ status }) => status)).toEqual(["fulfilled", "rejected"]);
  });

  it("reaches a master that was down, and one that has lost its connection", async () => {
    down = new Set(["m1"]);
    const end = await hold(RESTART);
    for (const session of sessions) session.close();
    down.clear();
    await pass(6);

    for (const reached of cluster.masters) {
      down = new Set(cluster.masters.filter((host) => host !== reached));
      expect(await until(attempt(RESTART))).toContain("a restart of web by alice is running");
    }
    await end();
  });

  it("outlasts Ctrl-C, until its command has cleaned up", async () => {
    const inTerminal: Session[] = [];
    jest.mocked(overSessions).mockImplementation(() => {
      const isDetached = jest.mocked(overSsh).mock.lastCall?.[1]?.isDetached;
      return (...request) => {
        const response = ask(...request);
        if (!isDetached) inTerminal.push(...sessions.slice(-1));
        return response;
      };
    });
    const end = await hold(RESTART);

    for (const session of inTerminal) session.close();
    await pass(1);

    expect(await until(attempt(RESTART))).toContain("is running");
    await end();
  });

  it("lapses after the process of its request is killed", async () => {
    const end = await hold(RESTART);
    const { files, paths } = hosts.m1;
    const [name] = files.list(`${paths.run}/operations`);
    const lease = files.read(`${paths.run}/operations/${name}`) ?? "";
    await end();
    files.put(`${paths.run}/operations/${name}`, lease);

    expect(await until(attempt(RESTART))).toContain("is running");
    await pass(10);
    expect(await until(attempt(RESTART))).toBe("done");
  });

  it("lapses if its command is silent", async () => {
    void ask("m1", "acquire-lease", RESTART, { silenceSec: 90 });
    await pass(60);
    expect(await until(attempt(RESTART))).toContain("is running");
    await pass(31);
    expect(await until(attempt(RESTART))).toBe("done");
  });

  it("does not hold up its own nested operations, or its own requests", async () => {
    const move: Intent = { kind: "move", volumes: ["data"] };
    const work = async () => {
      await masters().all("begin-provisioner", { name: "db", by });
      return attempt(move);
    };

    expect(await until(operating(cluster, move, work))).toBe("done");
  });

  it("does not hold up the provisioners of its own run of Terraform", async () => {
    jest.mocked(terraformToStart).mockReturnValue("printenv");
    const [begun, end] = [Promise.withResolvers<TerraformRun>(), Promise.withResolvers<undefined>()];
    const ended = operating(cluster, { kind: "move", volumes: ["data"] }, () => {
      begun.resolve(
        runTerraform([OPERATION_VARIABLE], { folder: ".", signal: new AbortController().signal }),
      );
      return end.promise;
    });
    await pass(1);

    process.env[OPERATION_VARIABLE] = (await begun.promise).output.join();

    await expect(until(masters().all("begin-provisioner", { name: "db", by }))).resolves.toMatchObject({
      missed: [],
    });
    end.resolve(undefined);
    await until(ended);
  });

  it("is waited for by a backup, until Ctrl-C", async () => {
    const end = await hold({ kind: "restore", volumes: ["data"] });
    const interrupt = new AbortController();
    const backup = attempt({ kind: "backup", volumes: ["data"], signal: interrupt.signal });
    await pass(5);
    interrupt.abort(new Error("interrupted"));

    expect([await until(backup), said(progress)]).toEqual(["interrupted", [`waiting for ${RESTORE}`]]);
    await end();
  });

  it("is not needed with a launcher that does not know leases", async () => {
    jest
      .mocked(overSessions)
      .mockReturnValue((host) => Promise.reject(new LauncherError(host, "bad-request", "")));

    expect(await until(attempt(RESTART))).toBe("done");
  });
});

describe("scale", () => {
  it("exits with 1 and names a colleague who has scaled meanwhile", async () => {
    jest.mocked(becomesHealthy).mockImplementationOnce(async () => {
      process.env[PERSON_VARIABLE] = "bob";
      await operating(cluster, { kind: "scale", names: ["web"] }, () => change(cluster, { web: 1 }));
      return true;
    });

    await until(change(cluster, { web: 3 }));

    expect([said(print), process.exitCode]).toEqual([["web has 1 replica"], 1]);
    expect(said(warn)).toEqual(["web has 1 replica, not 3, because bob ran scale web=1 meanwhile"]);
  });

  /** Loses the answers to so many requests `scale`. */
  function loseAnswers(count: number): void {
    afterAnswer = (request) => {
      if (request === "scale" && count-- > 0) throw new LauncherError("m1", "lost", "Connection closed");
    };
  }

  it("asks again if the connection breaks", async () => {
    loseAnswers(3);

    await until(change(cluster, { web: 3 }));

    expect([said(print), process.exitCode]).toEqual([
      [expect.stringMatching(/^web has 3 replicas/)],
      undefined,
    ]);
  });

  it("says that it does not know the outcome if the connection stays broken", async () => {
    loseAnswers(Infinity);

    await expect(until(change(cluster, { web: 3 }))).rejects.toThrow(
      "it is not known whether the change was made",
    );
  });
});
