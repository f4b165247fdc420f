import type { Launcher, Controller } from "../../machines/launcher/daemon/controller";
import type { TopicWriter } from "../../machines/launcher/feed/broadcast";
import { readServices } from "../../machines/launcher/model/declared";
import { applicationsFolder, namesController } from "../../machines/launcher/names/publisher";
import { APPLICATIONS, NAMED_PROCESSES, NAMED_TASKS } from "../../machines/runtime/feed/network-tables";
import type { Rows } from "../../machines/runtime/feed/table";
import { LABELS } from "../../machines/runtime/model/definition";
import { viewOf } from "../../machines/runtime/model/view";
import { definitionOf, frameworkJson, masterState, taskJson } from "./support/mesos-state";
import { TestHost } from "./support/test-host";

const TIME = "20260101000000";

function task(replica: string, address: string, names?: string, state = "TASK_RUNNING") {
  const labels = names === undefined ? undefined : { [LABELS.names]: names };
  return frameworkJson(`F-${replica}`, taskJson(`${replica}-${TIME}`, { address, labels, state }));
}

describe("the tables of names", () => {
  let host: TestHost;
  let controller: Controller;
  let fed: Map<string, Rows<unknown> | undefined>;

  beforeEach(() => {
    host = new TestHost();
    host.files.makeFolder(host.paths.run, 0o755);
    const launcher = {
      host,
      get view() {
        return viewOf(host.state, 100.5);
      },
      get state() {
        return host.state;
      },
      get services() {
        return readServices(host);
      },
    };
    fed = new Map();
    const writer: Partial<TopicWriter> = { isWanted: true, set: (table, rows) => void fed.set(table, rows) };
    controller = namesController(launcher as Partial<Launcher> as Launcher, writer as TopicWriter);
  });

  function declare(application: string, aliases: string): void {
    host.files.put(`${applicationsFolder(host.paths)}/${application}`, `${aliases}\n`);
    controller.reload?.();
  }

  it("have an alias as soon as it is declared, before its task starts", () => {
    declare("blog", "db");
    declare("empty", "");

    expect(Object.fromEntries(fed.get(APPLICATIONS) ?? [])).toEqual({
      blog: { aliases: ["db"], services: [] },
      empty: { aliases: [], services: [] },
    });
  });

  it("have the aliases of all running tasks", () => {
    declare("blog", "db");
    host.state = masterState([
      task("blog-db-1", "10.32.0.2", "blog db"),
      task("blog-db-2", "10.32.0.3", "blog db", "TASK_KILLING"),
      task("wiki-db-1", "10.32.0.5", "wiki db"),
    ]);
    controller.reconcile();

    expect([...(fed.get(NAMED_TASKS)?.values() ?? [])]).toMatchObject([
      { addresses: ["10.32.0.2"], names: ["blog", "db"] },
      { addresses: ["10.32.0.5"], names: ["wiki", "db"] },
    ]);
    expect([...(fed.get(APPLICATIONS)?.keys() ?? [])]).toEqual(["blog", "wiki"]);
  });

  it("keep the alias of another stack's service that is down", () => {
    host.install(definitionOf(`blog-cache-1-${TIME}`, { [LABELS.names]: "blog cache" }));
    declare("blog", "db");

    expect(fed.get(APPLICATIONS)?.get("blog")).toEqual({
      aliases: ["cache", "db"],
      services: [["blog-cache", "cache"]],
    });
  });

  it("are not sent while no master leads", () => {
    host.state = masterState([task("blog-db-1", "10.32.0.2", "blog db")]);
    declare("blog", "db");
    host.state = undefined;
    controller.reconcile();

    expect([...fed.values()]).toEqual([undefined, undefined, undefined]);
  });

  it("are fed to agents without any application too, and computed once for each view", () => {
    host.state = masterState([task("web-1", "10.32.0.2")]);
    controller.reconcile();
    const rows = fed.get(NAMED_TASKS);
    controller.reconcile();

    expect([...(rows?.values() ?? [])]).toMatchObject([{ service: "web", addresses: ["10.32.0.2"] }]);
    expect(fed.get(NAMED_TASKS)).toBe(rows);
  });

  it.each([
    [0, true],
    [90, false],
  ])("reports %s s after an election that the leader still waits for agents: %s", (seconds, lacksAgents) => {
    const awaited = [{ id: "S9", hostname: "10.0.1.9" }];
    host.state = { ...masterState(), elected_time: host.clock.now() - seconds, recovered_slaves: awaited };
    controller.reconcile();

    expect(fed.get(NAMED_PROCESSES)?.get("leader")).toMatchObject({ lacksAgents });
  });

  it("stop reporting that after the wait, although Mesos gives the same answer", async () => {
    const awaited = [{ id: "S9", hostname: "10.0.1.9" }];
    host.state = { ...masterState(), elected_time: host.clock.now(), recovered_slaves: awaited };
    controller.reconcile();
    await host.clock.pass(host.periods.SETTLE_SEC);
    controller.reconcile();

    expect(fed.get(NAMED_PROCESSES)?.get("leader")).toMatchObject({ lacksAgents: false });
  });
});

describe("declare-aliases", () => {
  let host: TestHost;

  beforeEach(() => {
    host = new TestHost();
  });

  it("replaces the aliases of its applications only", async () => {
    await host.request("declare-aliases", { aliases: { blog: ["cache"], wiki: ["db"] } });
    await host.request("declare-aliases", { aliases: { blog: ["db", "my_db"] } });

    const read = (name: string) => host.files.read(`${applicationsFolder(host.paths)}/${name}`);
    expect([read("blog"), read("wiki"), host.reloaded.length]).toEqual(["db my_db\n", "db\n", 2]);
  });
});
