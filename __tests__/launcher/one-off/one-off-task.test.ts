import { startIn } from "../../../lib/contracts/container-spec";
import type { CopyRequest, OneOffRequest } from "../../../machines/protocol/one-off-format";
import type { TaskVersion } from "../../../lib/contracts/task-spec";
import { permissionsOf } from "../../../machines/agent/protection/permissions";
import type { Context } from "../../../machines/launcher/commands/command";
import { taskOnCopy } from "../../../machines/launcher/commands/one-off/on-copy";
import { oneOffTask } from "../../../machines/launcher/commands/one-off/one-off-task";
import { membersOf } from "../../../machines/launcher/protection/members";
import type { Policy } from "../../../machines/launcher/protection/policies";
import { servicesWithOneOffs, withOwnNetworks } from "../../../machines/launcher/protection/publisher";
import { scalar } from "../../../machines/protocol/task-info";
import {
  type CommandInfo,
  IMAGE_VOLUMES_PATH,
  LABELS,
  parseJson,
  type TaskInfo,
} from "../../../machines/runtime/model/definition";
import { viewOf } from "../../../machines/runtime/model/view";
import {
  agentJson,
  definitionOf,
  frameworkJson,
  jobRecord,
  masterState,
  sharing,
  taskJson,
} from "../support/mesos-state";
import { TestHost } from "../support/test-host";

const ID = "web-1-20261224030000";
const [VOLUME, SHARE] = ["volume-data", "shared-volume-data"];
const OLD_AGENT = { cpus: 1, mem: 1024, "level-6": 1, [VOLUME]: 1, [SHARE]: 1 };
const SECRET = { name: "KEY", type: "SECRET", secret: { type: "VALUE", value: { data: "YQ==" } } } as const;

let host: TestHost;

function install(
  command: Partial<CommandInfo> = {},
  spec: Partial<TaskVersion> = {},
  more: Partial<TaskInfo> = {},
): void {
  const base = definitionOf(ID, { [LABELS.names]: "blog web", [LABELS.routes]: "5 80" }, { spec });
  const mount = { host_path: "/volumes/data/data", mode: "RW" } as const;
  host.install({
    ...base,
    resources: [scalar("cpus", 1), scalar("mem", 512), scalar(VOLUME, 1), scalar("format-7", 0.001)],
    command: { ...base.command, environment: { variables: [SECRET] }, ...command },
    container: {
      ...base.container,
      volumes: [
        { ...mount, container_path: "/data" },
        { ...mount, container_path: IMAGE_VOLUMES_PATH, sub_path: "web" },
      ],
    },
    health_check: {},
    ...more,
  });
}

function runOnAgent(...ids: string[]): void {
  const executors = ids.map((id) => ({ id, tasks: [taskJson(id, { resources: { [VOLUME]: 1 } })] }));
  host.mesos.agentState = async () => ({ id: "A-1", frameworks: [{ id: "F", executors }] });
}

const stop = () => host.files.put(`${host.paths.tasks}/web.paused`, "1");

async function ask(request: Partial<OneOffRequest> = {}, isPatient = true) {
  let answer: Awaited<ReturnType<typeof oneOffTask>> | undefined;
  const all = { service: "web", command: ["php", "-v"], isHeld: true, ...request };
  const run = async (context: Context) => void (answer = await oneOffTask(context, all, isPatient));
  const { code, stderr } = await host.run("run", { usage: "", accepts: () => true, run }, []);
  const task = typeof answer === "object" ? parseJson<TaskInfo>(answer.json) : undefined;
  const modes = task?.container.volumes?.map(({ mode }) => mode).join();
  return {
    code,
    answer,
    stderr,
    task,
    modes,
    claim: task?.resources.find(({ name }) => name.endsWith(VOLUME))?.name,
  };
}

beforeEach(() => {
  host = new TestHost();
  host.state = masterState([], { slaves: [agentJson(1, { resources: { ...OLD_AGENT, "format-7": 1 } })] });
  install();
  runOnAgent();
});

describe("a one-off task", () => {
  it("has the service's secrets, application and memory limit, but nothing that routes requests to it", async () => {
    const { task } = await ask();

    expect(task?.command.environment?.variables).toContainEqual(SECRET);
    expect(task).toMatchObject({
      limits: { mem: { value: 512 } },
      labels: { labels: [] },
      discovery: { name: "cdktf-mesos-run" },
      container: { network_infos: [{ labels: { labels: [{ value: "blog" }] } }] },
    });
    expect(task?.health_check).toBeUndefined();
  });

  it.each<[Partial<CommandInfo>, Partial<OneOffRequest>, string | undefined, string]>([
    [{ arguments: ["serve"] }, {}, undefined, "php -v"],
    [{ arguments: ["serve"] }, { command: [] }, undefined, "serve"],
    [{ value: "start", arguments: ["start", "serve"] }, {}, "start", "start php -v"],
    [{ shell: true, value: "serve" }, {}, "php", "php -v"],
    [{}, { entrypoint: [] }, "php", "php -v"],
    [{ arguments: ["serve"] }, { entrypoint: ["sh"], command: [] }, "sh", "sh"],
  ])("of %j with %j runs %s with the words %s", async (own, request, program, words) => {
    install(own);
    host.files.put(`${host.paths.tasks}/web.amendment`, '{"entrypointWords": 1}');

    const command = (await ask(request)).task?.command;

    expect([command?.shell, command?.value, command?.arguments?.join(" ")]).toEqual([false, program, words]);
  });

  it("only reads a volume whose service may start, even while that does not run", async () => {
    expect(await ask()).toMatchObject({
      modes: "RO",
      claim: SHARE,
      stderr: expect.stringMatching(/\/data is read-only.*--write-volumes/),
    });
  });

  it("writes beside the service if the user or the program allows it", async () => {
    expect(await ask({ writeVolumes: true })).toMatchObject({ modes: "RW", claim: SHARE, stderr: "" });
    install({}, sharing(VOLUME));
    expect(await ask()).toMatchObject({ modes: "RW", claim: SHARE, stderr: "" });
  });

  it("takes the whole volume of a stopped service", async () => {
    stop();
    expect(await ask()).toMatchObject({ modes: "RW", claim: VOLUME, stderr: "" });
  });

  it.each([ID, "web.alone.1"])("does not write until %s has ended", async (other) => {
    stop();
    runOnAgent(other);
    expect(await ask()).toMatchObject({ answer: "busy" });
    expect(await ask({}, false)).toMatchObject({ modes: "RO", stderr: expect.stringContaining(other) });
  });

  it("runs only on an agent with the format", async () => {
    expect((await ask()).task?.resources).toContainEqual(scalar("format-7", 0.001));

    host.state = masterState([], { slaves: [agentJson(1, { resources: OLD_AGENT })] });
    expect(await ask()).toMatchObject({ code: 1, stderr: expect.stringMatching(/10\.0\.1\.1; renew them/) });
  });

  it("is refused on a plain Mesos", async () => {
    host.install(definitionOf(ID));

    expect(await ask()).toMatchObject({ code: 1, stderr: expect.stringContaining("run its image by name") });
  });

  it("lists the free resources if it has no room", async () => {
    expect((await ask({ cpus: 2 })).stderr).toContain(
      "capacity for 2 CPUs and 32 MiB: 10.0.1.1 has 1 CPUs and 1024 MiB left",
    );
  });

  it("reaches its service and the links of that, and no other protected task", () => {
    const ids = [ID, "web.beside.1", "db-1-20261224030000", "other-1-20261224030000"];
    const listed = viewOf(
      masterState(ids.map((id, at) => frameworkJson(id, taskJson(id, { address: `10.32.0.${at}` })))),
      1,
    );
    const view = {
      ...listed,
      tasks: listed.tasks.map((one) => ({ ...one, container: one.id })),
      visitors: listed.visitors?.map((one) => ({ ...one, container: "c" })),
    };
    const policies = new Map<string, Policy>([
      ["web", { mode: "enforce", links: [{ to: "db", protocol: "tcp", port: 5432 }] }],
      ["other", { mode: "enforce" }],
    ]);

    const of = permissionsOf(membersOf(view), withOwnNetworks(policies, servicesWithOneOffs(view)));

    expect(of("web").to).toEqual({ ports: ["10.32.0.2 . tcp . 5432"], whole: ["10.32.0.0", "10.32.0.1"] });
    expect(of("db").from.ports).toContain("10.32.0.1 . tcp . 5432");
    expect(of("other").from).toEqual({ ports: [], whole: [] });
  });
});

describe("the volumes of a one-off task", () => {
  it("are filled first only if its service has not started yet", async () => {
    stop();
    expect(await ask({ fill: "check" })).toMatchObject({ task: expect.anything() });
    host.files.put(`${host.paths.tasks}/web.unstarted`, "");
    expect(await ask({ fill: "check" })).toMatchObject({ answer: "unfilled", stderr: "" });

    const { task, claim } = await ask({ fill: "now", isHeld: false });

    expect([claim, task?.command.arguments?.at(-1)]).toEqual([
      VOLUME,
      expect.stringContaining('"path":"/data"'),
    ]);
    runOnAgent(task?.task_id.value ?? "");
    expect(await ask({}, false)).toMatchObject({ answer: "busy" });
    runOnAgent();
    expect(await ask()).toMatchObject({ code: 0, modes: "RW" });
  });

  it("are writable for a job, unless that is running", async () => {
    host.files.put(`${host.paths.jobs}/setup.json`, host.files.read(`${host.paths.tasks}/${ID}.json`) ?? "");
    host.files.put(`${host.paths.jobs}/setup.job`, jobRecord("hash", 1));

    expect(await ask({ service: "setup", fill: "check" })).toMatchObject({ answer: "unfilled" });
    expect(await ask({ service: "setup" })).toMatchObject({ code: 0, modes: "RW" });
    runOnAgent("setup-1-20261224030000");
    expect(await ask({ service: "setup", fill: "check" }, false)).toMatchObject({ modes: "RO" });
  });
});

describe("a container on a copy", () => {
  async function onCopy(request: Partial<CopyRequest>) {
    let json = "";
    const all = { service: "web", command: ["scrub"], volumes: [VOLUME], localNames: ["db"], ...request };
    const run = async (context: Context) => void ({ json } = await taskOnCopy(context, all));
    await host.run("run", { usage: "", accepts: () => true, run }, []);
    const task = parseJson<TaskInfo>(json) as TaskInfo;
    const variables = task.command.environment?.variables ?? [];
    const start = startIn(
      Object.fromEntries(variables.map((one) => [one.name, "value" in one ? one.value : ""])),
    );
    return { task, start, mounts: start?.volumes?.map((one) => [one.folder, one.isReadOnly]) };
  }

  beforeEach(() => install({}, {}, { container_spec: {} }));

  it("mounts the unpacked data, with the folders of its image's VOLUME, and has the source's image", async () => {
    const { task, start, mounts } = await onCopy({ image: "app@sha256:1" });

    expect(mounts).toEqual([0, 1].map(() => ["/volumes/data/incoming", undefined]));
    expect(start).toMatchObject({ isHeld: true, extraHosts: { db: "127.0.0.1" } });
    expect(task.container.mesos?.image.docker.name).toBe("app@sha256:1");
    expect(task.resources.map(({ name }) => name)).toContain(SHARE);
  });

  it("cannot write to a volume that has no copy", async () => {
    expect((await onCopy({ volumes: [] })).mounts).toEqual([0, 1].map(() => ["/volumes/data/data", true]));
  });

  it("leaves the folders of its image's VOLUME to the server if it is a client", async () => {
    const { task } = await onCopy({ isClient: true });

    expect(task.container.volumes).toMatchObject([
      { host_path: "/volumes/data/incoming", container_path: "/data" },
    ]);
  });
});
