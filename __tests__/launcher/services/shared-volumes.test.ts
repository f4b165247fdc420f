import { startIn } from "../../../lib/contracts/container-spec";
import type { Mount, TaskInfo } from "../../../machines/runtime/model/definition";
import type { Amounts, Executor } from "../../../machines/runtime/model/mesos-json";
import { volumeRefusal } from "../../../machines/launcher/services/volume-mounts";
import { RunningLauncher } from "../daemon/running-launcher";
import { agentJson, definitionOf, taskJson, sharing } from "../support/mesos-state";

const id = (replica: string): string => `${replica}-20261224020000`;
const [WHOLE, SHARES] = ["volume-site@a", "shared-volume-site@a"];
const MOUNT: Mount = { container_path: "/data", host_path: "/volumes/site/data", mode: "RW" };

let host: RunningLauncher;
let executors: Executor[];
beforeEach(() => {
  host = new RunningLauncher();
  executors = [];
  host.mesos.agentState = async () => ({ id: "A-1", frameworks: [{ id: "F", executors }] });
  offer({ [SHARES]: 1 });
});

function offer(more: Amounts, used: Amounts = {}): void {
  host.leadBy({
    slaves: [agentJson(1, { resources: { [WHOLE]: 1, [SHARES]: 1, ...more }, used_resources: used })],
  });
}

function definition(name: string, volumes: readonly Mount[], spec = {}): TaskInfo {
  const plain = definitionOf(id(`${name}-1`), {}, { spec });
  return {
    ...plain,
    resources: [{ name: WHOLE, type: "SCALAR", scalar: { value: 1 } }],
    container_spec: {},
    container: { ...plain.container, volumes },
  };
}

function install(name: string, sharers: string[], volumes = [MOUNT], spec = {}): void {
  host.install(definition(name, volumes, spec));
  host.files.put(`${host.paths.tasks}/${name}.amendment`, JSON.stringify({ sharers: { [WHOLE]: sharers } }));
}

function runs(replica: string, resource: string): void {
  executors.push({ id: id(replica), tasks: [taskJson(id(replica), { resources: { [resource]: 1 } })] });
}

/** The definition of the task that follows the one that fills its volumes. */
async function started(): Promise<TaskInfo | undefined> {
  await host.start(3);
  host.update(host.last, "TASK_FINISHED");
  await host.pass(1);
  return host.executes[1]?.definition;
}

describe("a task with a shared volume", () => {
  it("takes a share beside a sharer that has all of the volume", async () => {
    install("web", ["db"]);
    runs("db-1", WHOLE);
    offer({ [SHARES]: 1 }, { [WHOLE]: 1 });

    expect((await started())?.resources).toEqual([
      { name: SHARES, type: "SCALAR", scalar: { value: 0.001 } },
    ]);
  });

  it.each([
    ["a task that it replaces, or one of another stack", ["db"], "old-1"],
    ["another replica", ["db"], "web-2"],
    ["a task that shares it with others", [], "db-1"],
  ])("waits for %s", async (_, sharers, replica) => {
    install("web", sharers);
    runs(replica, SHARES);
    await host.start(30);

    expect([host.started, host.record(id("web-1")).decision]).toEqual([
      [],
      { wait: `${id(replica)} has not ended, and may still use its volumes` },
    ]);
  });

  it.each<[string, Mount, object]>([
    ["it only reads", { ...MOUNT, mode: "RO" }, {}],
    ["they may write at once", MOUNT, sharing(WHOLE)],
  ])("runs beside its other replicas if %s", async (_, mount, spec) => {
    install("web", [], [mount], spec);
    runs("web-2", SHARES);

    expect((await started())?.task_id.value).toBe(id("web-1"));
  });

  it("does not start at the same moment as the one that it replaces", async () => {
    for (const name of ["new", "old"]) install(name, ["db"]);
    await host.start(10);

    expect(host.started).toHaveLength(1);
  });
});

describe("the agent's wrapper", () => {
  const inner = { ...MOUNT, container_path: "/data/in", sub_path: "in" };
  const linked = { ...MOUNT, container_path: "/var/run/app" };

  it.each<[string, Mount[], boolean, string[] | undefined]>([
    [
      "mounts outer volumes first",
      [inner, MOUNT],
      true,
      ["/volumes/site/data/ at /data", "/volumes/site/data/in at /data/in"],
    ],
    ["mounts behind a well-known link", [linked], true, ["/volumes/site/data/ at /var/run/app"]],
    ["is not asked for that on a plain Mesos", [linked], false, undefined],
    ["leaves other mounts to Mesos", [MOUNT], true, undefined],
  ])("%s", async (_, volumes, isOurs, expected) => {
    const own = definition("web", volumes);
    const format = { name: "format-7", type: "SCALAR", scalar: { value: 0.001 } } as const;
    install("web", [], volumes);
    if (isOurs) host.install({ ...own, resources: [...own.resources, format] });
    offer(isOurs ? { "format-7": 1 } : {});

    const task = await started();

    const { name = "", value } = task?.command.environment?.variables[0] ?? {};
    const mounts = startIn({ [name]: value })?.volumes;
    expect(mounts?.map(({ folder, subPath, path }) => `${folder}${subPath} at ${path}`)).toEqual(expected);
    expect(task?.container.volumes).toEqual(expected === undefined ? volumes : undefined);
  });

  it.each([
    [34, `the volume at "/data/in" has a file or a symbolic link where its 'subPath' "in" needs a folder`],
  ])("is not reached if the fill exits with %i", (code, words) => {
    expect(volumeRefusal(definition("web", [inner, MOUNT]), `Command exited with status ${code}`)).toContain(
      words,
    );
  });
});
