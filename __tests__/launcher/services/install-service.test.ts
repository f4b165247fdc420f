import { serviceLock } from "../../../machines/runtime/model/paths";
import type { TaskSpec } from "../../../lib/contracts/task-spec";
import { sha256 } from "../../../lib/contracts/hash";
import { agentJson, frameworkJson, masterState, taskJson } from "../support/mesos-state";
import { FIRST, Master, SECOND, SILENT, THIRD, uploaded, UPLOADS, withReplicas } from "./master";

const [OLD, NEW] = [`web-1-${FIRST}`, `web-1-${SECOND}`];
const [V1, V2, V3] = [uploaded(), uploaded("2"), uploaded("3")];

let master: Master;
beforeEach(() => void (master = new Master()));

describe("install-service", () => {
  it("installs a new service without a wait", async () => {
    const asked = jest.spyOn(master.mesos, "state");

    expect(await master.deploy(FIRST, V1, 2)).toEqual(SILENT);

    expect(master.read("web-1.wanted")).toBe(`${OLD} ${sha256(V1)} ${FIRST}\n`);
    expect(master.reloaded).toEqual(["web"]);
    // These are views, which a running launcher has at hand.
    expect([asked.mock.calls.length, master.clock.elapsed()]).toEqual([1, 0]);
  });

  it("keeps an unchanged service, and starts it at once if it was stopped or has failed", async () => {
    await master.deploy(FIRST, V1);
    const before = master.read(`${OLD}.json`);
    master.noteFailures(OLD);
    master.put("web.paused", "");

    expect(await master.deploy(SECOND, V1)).toEqual(SILENT);

    expect(master.names()).toEqual([`${OLD}.json`, "web-1.wanted"]);
    expect([master.read(`${OLD}.json`), master.hasFailures(OLD)]).toEqual([before, false]);
  });

  it("adds only the new replicas", async () => {
    await master.deploy(FIRST, V1);
    await master.deploy(SECOND, V1, 3);

    expect(master.names().filter((file) => file.endsWith(".json"))).toEqual(
      [OLD, `web-2-${SECOND}`, `web-3-${SECOND}`].map((task) => `${task}.json`),
    );
  });

  it.each([
    ["ends", true, ["F-2", "F-3"]],
    ["leaves to the leading host", false, []],
  ])("%s the removed replicas, whatever their health", async (_, isLeading, ended) => {
    await master.deploy(FIRST, V1, 3);
    master.runs(OLD, `web-2-${FIRST}`, `web-3-${FIRST}`);
    if (!isLeading) master.follow();

    expect((await master.deploy(SECOND, V1)).stderr).toBe(
      `install-service: web-2-${FIRST} is stopped\ninstall-service: web-3-${FIRST} is stopped\n`,
    );
    expect([master.names(), master.tornDown]).toEqual([[`${OLD}.json`, "web-1.wanted"], ended]);
  });

  it("ends a replica that an interrupted deploy has left running, but none of a later deploy", async () => {
    await master.deploy(FIRST, V1);
    master.runs(OLD, `web-2-${FIRST}`, `web-3-${THIRD}`);
    await master.deploy(SECOND, V1);

    expect(master.tornDown).toEqual(["F-2"]);
  });

  it("touches no other service whose name looks like a replica's", async () => {
    const others = [`web-1-1-${FIRST}.json`, "web-1-1.wanted", `web-db-1-${FIRST}.json`, "web-db-1.wanted"];
    for (const other of others) master.put(other, "{}");
    await master.deploy(SECOND, V1);

    expect(master.names()).toEqual([...others, `web-1-${SECOND}.json`, "web-1.wanted"].sort());
  });

  it("waits for another change of the service, and has claimed its upload by then", async () => {
    const lock = serviceLock(master.paths, "web");
    let seen: string[][] | undefined;
    master.files.locked.add(lock);
    master.clock.after(5, () => {
      seen = [master.names(), master.files.list(UPLOADS)];
      master.files.locked.delete(lock);
    });

    expect([await master.deploy(FIRST, V1), seen]).toEqual([SILENT, [[], []]]);
  });

  it.each([0, 1, 2, 3, 4])("can be repeated if it is killed after %i writes", async (writes) => {
    await master.deploy(FIRST, V1, 2);
    const hashes = [sha256(V1), sha256(V1)];
    master.runs({ id: OLD, hash: hashes[0] }, { id: `web-2-${FIRST}`, hash: hashes[1] });
    const before = master.read(`${OLD}.json`) + master.read(`web-2-${FIRST}.json`);
    const write = master.files.write.bind(master.files);
    let left = writes;
    const killed = jest.spyOn(master.files, "write").mockImplementation((path, text) => {
      if (path.startsWith(master.paths.tasks) && left-- <= 0) throw new Error("killed");
      write(path, text);
    });
    const wanted = () => ["web-1", "web-2"].map((one) => master.read(`${one}.wanted`).split(" ")[0]);

    expect((await master.deploy(SECOND, V2, 2)).code).toBe(1);
    expect(wanted().filter((task) => master.read(`${task}.json`) === "")).toEqual([]);

    killed.mockRestore();
    expect(await master.deploy(SECOND, V2, 2)).toEqual(SILENT);
    expect(wanted()).toEqual([NEW, `web-2-${SECOND}`]);
    expect([master.read("web.previous"), master.tornDown]).toEqual([before, []]);
  });

  it.each([
    ["another service", uploaded("2", { name: "db" }), 1],
    ["no replica", V2, 0],
    ["too many replicas", V2, 1001],
  ])("refuses the spec of %s, and changes nothing", async (_, version, replicas) => {
    await master.deploy(FIRST, V1);
    const before = new Map(master.files.texts);

    expect(await master.deploy(FIRST, version, replicas)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("not the spec of this service"),
    });
    expect(master.files.texts).toEqual(before);
  });

  it("changes nothing when it is repeated, as after a broken connection", async () => {
    await master.deploy(FIRST, V1);
    const before = new Map(master.files.texts);

    expect(await master.deploy(FIRST, V1)).toEqual(SILENT);
    expect(master.files.texts).toEqual(before);
  });

  it("refuses an older generation, and the name of a job", async () => {
    await master.deploy(FIRST, V1);
    expect((await master.deploy("20251231235959", V2)).stderr).toContain("another deploy has changed it");
    master.files.put(`${master.paths.jobs}/web.job`, "");
    expect((await master.deploy(SECOND, V2)).stderr).toContain("web is a job on this cluster");
    expect(master.names()).toEqual([`${OLD}.json`, "web-1.wanted"]);
  });
});

describe("the secrets of a service", () => {
  const line = uploaded("1", {
    secrets: { B: { from: "upload" } },
  });
  const deploy = (generation: string, values: object) => {
    master.files.put(`${UPLOADS}/web.secrets`, JSON.stringify(values));
    return master.deploy(generation, line);
  };

  it("are only in its definition, which nobody else may read, and are not compared", async () => {
    await deploy(FIRST, { B: "b25l" });
    await deploy(SECOND, { B: "dHdv" });

    const file = `${master.paths.tasks}/${OLD}.json`;
    expect([master.filesWith("b25l"), master.filesWith("dHdv")]).toEqual([[file], []]);
    expect(master.files.modes.get(file)).toBe(0o600);
  });

  it("may come before the definition, are then used once, and only by their own stack", async () => {
    const secrets = { B: "b25l", C: "dHdv" };
    const install = (id: string, generation: string) => {
      const owner = { id, stack: "shop" };
      return master.request("install-service", {
        name: "web",
        owner,
        generation: Number(generation),
        upload: { spec: JSON.parse(withReplicas(line)) as TaskSpec },
        hasHeldSecrets: true,
      });
    };
    await master.request("stage-secrets", { name: "web", owner: { id: "1", stack: "shop" }, secrets });
    await expect(install("2", FIRST)).rejects.toThrow("lost its secrets");

    await install("1", FIRST);
    expect(master.filesWith(secrets.B)).toEqual([`${master.paths.tasks}/${OLD}.json`]);
    await install("1", FIRST);
    await expect(install("1", SECOND)).rejects.toThrow("lost its secrets");
  });

  it("may come in pieces, of which none may be missing", async () => {
    const send = (offset: number, text: string) =>
      master.request("stage-secrets", { name: "web", secrets: { C: "dHdv" }, piece: { offset, text } });
    const upload = { spec: JSON.parse(withReplicas(line)) as TaskSpec };
    const install = () =>
      master.request("install-service", {
        name: "web",
        generation: Number(FIRST),
        upload,
        hasHeldSecrets: true,
      });
    await send(8, '5l"}');
    await expect(install()).rejects.toThrow("lost its secrets");

    await send(0, '{"B":"b2');
    // A step repeats its request after a lost connection.
    for (let count = 0; count < 2; count++) await send(8, '5l"}');
    await install();

    expect(master.filesWith("b25l")).toEqual([`${master.paths.tasks}/${OLD}.json`]);
  });

  it("must all be uploaded", async () => {
    expect(await deploy(FIRST, { C: "b25l" })).toMatchObject({
      code: 1,
      stderr: "install-service: the deploy uploaded no value for the secret B; deploy again\n",
    });
    expect([master.names(), master.filesWith("b25l")]).toEqual([[], []]);
  });
});

describe("an installed definition", () => {
  async function installed(more: Partial<TaskSpec>) {
    await master.deploy(FIRST, uploaded("1", more));
    return JSON.parse(master.read(`${OLD}.json`));
  }

  it.each([
    [undefined, "image"],
    ["app", "app"],
  ])("with the user %j has the label %j", async (user, label) => {
    const { labels } = await installed({ container: { user } });

    expect(labels.labels).toContainEqual({ key: "cdktf-mesos:user", value: label });
  });

  it.each([
    ["web", false],
    ["registry:5000/web:latest", false],
    ["web:1", true],
  ])("has agents take %s from their cache: %s", async (name, cached) => {
    const { container } = await installed({ image: name });

    expect(container.mesos.image.cached).toBe(cached);
  });

  it("waits a little before its first health check", async () => {
    const healthCheck = { kind: "tcp", port: 80, intervalSec: 5, timeoutSec: 5, graceSec: 60 } as const;

    expect((await installed({ healthCheck })).health_check.delay_seconds).toBe(2);
  });
});

describe("an update", () => {
  const old = { id: OLD, hash: sha256(V1) };
  const previous = async (generation: string) =>
    (await master.command("previous-version", ["web", generation])).stdout;
  let before: string;

  beforeEach(async () => {
    await master.deploy(FIRST, V1);
    before = master.read(`${OLD}.json`);
    master.runs(old);
  });

  it.each<[string, () => unknown, boolean, boolean, string[]]>([
    // the old task …, how, whether its definition stays, whether it is the previous version, what ends
    ["runs", () => undefined, true, true, []],
    ["is healthy", () => master.runs({ ...old, healthy: true }), true, true, []],
    ["runs under another id", () => master.runs({ ...old, id: "web-1-20250101000000" }), true, true, []],
    ["has only just started", () => master.runs({ ...old, since: master.clock.now() }), true, false, []],
    ["is unhealthy", () => master.runs({ ...old, healthy: false }), false, false, ["F-1"]],
    ["is still starting", () => master.runs({ ...old, state: "TASK_STARTING" }), false, false, ["F-1"]],
    [
      "is on an agent that does not answer",
      () =>
        void (master.state = masterState([frameworkJson("F-1", taskJson(OLD, old))], {
          slaves: [agentJson(1, { active: false })],
        })),
      true,
      false,
      [],
    ],
    ["does not run", () => master.runs(), false, false, []],
    ["was stopped by hand", () => (master.runs(), master.put("web.paused", "")), false, true, []],
    ["may run on an agent that the leader lacks", () => (master.runs(), master.lackAgent()), true, true, []],
    ["may run, as no leader answers", () => (master.state = undefined), true, true, []],
  ])("when the old task %s", async (_, arrange, stays, isPrevious, ended) => {
    arrange();
    expect((await master.deploy(SECOND, V2)).code).toBe(0);

    expect(master.read("web-1.wanted")).toBe(`${NEW} ${sha256(V2)} ${SECOND}\n`);
    expect(master.read(`${OLD}.json`)).toBe(stays ? before : "");
    expect(master.read("web.previous")).toBe(isPrevious ? before : "");
    expect(master.tornDown).toEqual(ended);
  });

  it.each([
    ["a host that does not lead keeps", false, true],
    ["the leading host stops", true, false],
  ])("%s an unhealthy task of the previous version", async (_, isLeading, stays) => {
    await master.deploy(SECOND, V2);
    master.runs({ ...old, healthy: false });
    if (!isLeading) master.follow();
    await master.deploy(THIRD, V3);

    expect([`${OLD}.json`, `${NEW}.json`].map((file) => master.names().includes(file))).toEqual([
      stays,
      false,
    ]);
  });

  it.each<[string, () => unknown]>([
    ["made the old task unhealthy", () => master.runs({ ...old, healthy: false })],
    ["ended the old task", () => master.runs()],
  ])("can be undone if its uploaded files have already %s", async (_, arrange) => {
    arrange();
    await master.deploy(SECOND, uploaded("1", { uploads: "abcdef" }));

    expect(await previous(SECOND)).toBe(before);
  });

  it.each([
    ["cannot be undone if a task of a missed deploy", V2, false],
    ["can be undone if its own task", V3, true],
  ])("%s is unhealthy", async (_, version, isKept) => {
    master.runs({ id: NEW, hash: sha256(version), healthy: false });
    master.lackAgent();
    await master.deploy(THIRD, V3);

    expect(await previous(THIRD)).toBe(isKept ? before : "");
  });

  it("that fails twice can be undone only by the last deploy, to the version that served", async () => {
    await master.deploy(SECOND, V2);
    await master.deploy(THIRD, V3);

    expect([await previous(SECOND), await previous(THIRD)]).toEqual(["", before]);
    expect(master.files.modes.get(`${master.paths.tasks}/web.previous`)).toBe(0o600);
  });

  it("replaces the previous version if the update before it is complete", async () => {
    await master.deploy(SECOND, V2);
    master.runs({ id: NEW, hash: sha256(V2) });
    await master.deploy(THIRD, V3);

    expect(await previous(THIRD)).toBe(master.read(`${NEW}.json`));
  });

  it("back to the version that still serves keeps that version, and ends the attempted one", async () => {
    await master.deploy(SECOND, V2);
    master.runs(old, { id: NEW, hash: sha256(V2), healthy: false });
    await master.deploy(THIRD, V1);

    expect(master.names()).toEqual([`${OLD}.json`, "web-1.wanted", "web.previous"]);
    expect(master.read("web-1.wanted")).toBe(`${OLD} ${old.hash} ${THIRD}\n`);
    expect([master.tornDown, await previous(THIRD)]).toEqual([["F-2"], ""]);
  });

  describe("that is rolled back", () => {
    const rollBack = (input = before) => master.command("roll-back", ["web", SECOND], input);

    beforeEach(() => master.deploy(SECOND, V2));

    it("keeps the task that still runs, and ends the new one", async () => {
      master.runs(old, { id: NEW, hash: sha256(V2), healthy: false });
      master.noteFailures(OLD);

      expect(await rollBack()).toEqual(SILENT);
      expect([master.names(), master.tornDown]).toEqual([[`${OLD}.json`, "web-1.wanted"], ["F-2"]]);
      expect(master.read("web-1.wanted")).toBe(`${OLD} ${old.hash} 20260201000001\n`);
      expect(master.hasFailures(OLD)).toBe(false);
    });

    it("installs a definition that is gone under the next generation, and lets a healthy task serve meanwhile", async () => {
      master.files.remove(`${master.paths.tasks}/${OLD}.json`);
      master.runs({ id: NEW, hash: sha256(V2) });

      expect(await rollBack()).toEqual(SILENT);
      expect(master.read("web-1-20260201000001.json")).toBe(before.replace(OLD, "web-1-20260201000001"));
      expect([master.names().includes(`${NEW}.json`), master.tornDown]).toEqual([true, []]);
    });

    it.each<[string, () => Promise<unknown>, string]>([
      ["stopped", () => master.request("stop", { name: "web" }), "web-1-20260101000000"],
      ["deployed again", () => master.deploy(THIRD, V3), `web-1-${THIRD}`],
      ["removed", () => master.command("stop-service", ["web"]), ""],
    ])("exits with 3 if the service was %s", async (how, change, wanted) => {
      await change();

      expect(await rollBack()).toEqual({ ...SILENT, code: 3 });
      expect(master.read("web-1.wanted").split(" ")[0]).toBe(wanted);
      expect(master.names().includes("web.paused")).toBe(how === "stopped");
    });

    it.each<[string, () => string]>([
      ["no version was given", () => ""],
      ["the previous version is damaged; deploy a good one", () => before.replace(OLD, `db-1-${FIRST}`)],
    ])("fails if %s", async (message, input) => {
      expect(await rollBack(input())).toMatchObject({ code: 1, stderr: `roll-back: web: ${message}\n` });
      expect(master.read("web.previous")).toBe(before);
    });
  });
});

describe("amend-services", () => {
  const amend = (text: string) => {
    master.files.put(`${UPLOADS}/amendments`, text);
    return master.command("amend-services", [`${UPLOADS}/amendments`]);
  };

  it("has Mesos serve the file with the removals to other masters", async () => {
    jest.spyOn(master.mesos, "read").mockResolvedValue('{"flags":{"webui_dir":"/ui"}}');
    const run = jest.spyOn(master.processes, "run").mockResolvedValue(SILENT);

    expect(await amend("")).toEqual(SILENT);
    expect(run).toHaveBeenCalledWith("ln", expect.arrayContaining(["/ui/assets/cdktf-mesos-completions"]));
  });

  it("has the launcher read all policies, and only the services whose amendment is new", async () => {
    master.serveSharedFile();
    await master.deploy(FIRST, V1);
    master.reloaded.length = 0;
    for (let times = 0; times < 2; times++)
      expect(await amend('db {}\nweb {"restarts":["a","b"]}\n')).toEqual(SILENT);

    expect(master.reloaded).toEqual(["web", "*", "*"]);
    expect(master.names()).toEqual([`${OLD}.json`, "web-1.wanted", "web.amendment"]);
  });

  it("leaves the definitions as they are", async () => {
    master.serveSharedFile();
    master.put(`${OLD}.json`, "{");

    expect(await amend('web {"restarts":["a"]}\n')).toEqual(SILENT);
    expect(master.read(`${OLD}.json`)).toBe("{");
  });
});

describe("two deploys at once", () => {
  const REFUSED =
    "install-service: web: another deploy has changed it meanwhile, and its version stays; to replace that, deploy again\n";
  type Deploy = [generation: string, version: string, replicas?: number];

  it.each<[string, Deploy, Deploy]>([
    ["two generations", [SECOND, V2], [THIRD, uploaded("3")]],
    ["the same generation", [SECOND, V2], [SECOND, uploaded("3")]],
    ["the running version in the earlier one", [SECOND, V1], [THIRD, V2]],
    ["the running version in the later one", [SECOND, V2], [THIRD, V1]],
    ["different numbers of replicas", [SECOND, V1], [SECOND, V1, 2]],
  ])("with %s leave the same version in either order", async (_, one, other) => {
    const errors: string[] = [];
    async function wantedAfter(...deploys: Deploy[]) {
      const host = new Master();
      await host.deploy(FIRST, V1);
      host.lackAgent();
      for (const deploy of deploys) errors.push((await host.deploy(...deploy)).stderr);
      const lines = host
        .names()
        .filter((file) => file.endsWith(".wanted"))
        .map(host.read);
      return lines.map((line) => [line, host.read(`${line.split(" ")[0]}.json`)]);
    }

    expect(await wantedAfter(one, other)).toEqual(await wantedAfter(other, one));
    expect(errors.filter((text) => text !== "")).toEqual([REFUSED]);
  });
});
