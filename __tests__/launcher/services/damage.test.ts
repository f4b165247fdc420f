import type { Command } from "../../../machines/launcher/commands/command";
import { COMMANDS } from "../../../machines/launcher/commands";
import { EventReader } from "../../../machines/launcher/events/event-files";
import { Broadcast } from "../../../machines/launcher/feed/broadcast";
import { damagedFiles } from "../../../machines/launcher/model/damage";
import { readService } from "../../../machines/launcher/model/declared";
import { routeLines } from "../../../machines/launcher/routes/service-routes";
import { POLICIES } from "../../../machines/runtime/feed/network-tables";
import { RunningLauncher } from "../daemon/running-launcher";
import { definitionOf, jobRecord } from "../support/mesos-state";
import type { TestHost } from "../support/test-host";
import { FIRST, Master, SECOND, uploaded } from "./master";

const ROOT = "/opt/cdktf-mesos/launcher";
const TASK = `web-1-${FIRST}`;

async function report(host: TestHost, name: string): Promise<string> {
  return (await host.run(name, COMMANDS[name] as Command, [])).stdout;
}

describe.each<[string, (text: string) => string]>([
  ["empty", () => ""],
  ["cut short", (text) => text.slice(0, -3)],
  ["full of zeros", (text) => "\0".repeat(text.length)],
])("a file that is %s", (_, damage) => {
  it.each([
    [`tasks/${TASK}.json`, '{"name":"web"}\n'],
    ["tasks/web-1.wanted", `${TASK} h1 ${FIRST}\n`],
    ["tasks/web.amendment", '{"user":"a"}\n'],
    ["tasks/web.sharers", '{"volume-a":["db"]}'],
    ["tasks/web.previous", '{"name":"web"}\n{"name":"web"}\n'],
    ["tasks/web.routes", 'web {"routes":[]}\n'],
    ["jobs/backup.json", '{"name":"backup"}\n'],
    ["jobs/backup.job", jobRecord()],
    ["jobs/backup.asked", `${FIRST}\n`],
    ["jobs/backup.runs", `backup-1-${FIRST}\tTASK_FINISHED\t1\t2\n`],
  ])("is reported: %s", async (file, text) => {
    const master = new Master();
    master.files.put(`${ROOT}/${file}`, text);
    expect(damagedFiles(master)).toEqual([]);
    master.files.put(`${ROOT}/${file}`, damage(text));

    expect((await master.request("faults", {})).result.damaged).toEqual([`${ROOT}/${file}`]);
  });
});

it("empty settings and archives are reported, but not marks or drafts", () => {
  const master = new Master();
  const damaged = ["etc/master", "etc/launchers", "applications/blog", "files/web/abc"];
  for (const file of [...damaged, "tasks/web.paused", "files/web/abc.12.new"])
    master.files.put(`${ROOT}/${file}`, "");

  expect(damagedFiles(master)).toEqual(damaged.map((file) => `${ROOT}/${file}`));
});

it("damaged routes do not spoil those of other services", () => {
  const master = new Master();
  master.put("db.routes", 'db {"ports');
  master.put("web.routes", "web {}\n");

  expect(routeLines(master)).toEqual(["web {}"]);
});

describe("the launcher's process", () => {
  async function startWith(file: string): Promise<RunningLauncher> {
    const host = new RunningLauncher();
    host.install(definitionOf(TASK));
    host.files.put(`${ROOT}/tasks/${file}`, "");
    await host.start(30);
    return host;
  }

  it.each([`${TASK}.json`, "web.amendment"])("starts no task without %s, and reports that", async (file) => {
    const host = await startWith(file);
    await host.client?.reload();
    const path = `${ROOT}/tasks/${file}`;

    expect(host.started).toEqual([]);
    expect(JSON.parse(await report(host, "status"))).toMatchObject([
      { damaged: [path], why: `${path} is damaged on this master; run cdktf-mesos deploy --repair` },
    ]);
    expect(await report(host, "tell-status")).toContain(`${path} is damaged`);
    expect(new EventReader(host).next().filter(({ kind }) => kind === "damaged")).toMatchObject([
      { machine: host.address, reason: expect.stringContaining(path) },
    ]);
  });

  it("starts the only definition of a replica whose .wanted file is damaged", async () => {
    expect((await startWith("web-1.wanted")).started).toEqual([TASK]);
  });

  it.each([
    ["publishes rules", "{}", true],
    ["leaves agents their rules while a policy is damaged", "", false],
  ])("%s", async (_, text, isPublished) => {
    const host = new RunningLauncher();
    host.files.put(`${ROOT}/tasks/db.amendment`, '{"policy":{"mode":"enforce"}}');
    host.files.put(`${ROOT}/tasks/web.amendment`, text);
    const set = jest.spyOn(Broadcast.prototype, "set");
    await host.start(5);
    const policies = set.mock.calls.filter(([table]) => table === POLICIES).pop();
    set.mockRestore();

    expect([policies?.[0], policies?.[1] !== undefined]).toEqual([POLICIES, isPublished]);
  });
});

describe.each([`${TASK}.json`, "web-1.wanted"])("with a damaged %s", (file) => {
  let master: Master;
  beforeEach(async () => {
    master = new Master();
    await master.deploy(FIRST, uploaded());
    master.runs({ id: TASK, hash: readService(master, "web").wanted[0]?.hash, state: "TASK_STARTING" });
    master.put(file, "");
  });

  it.each([true, false])(
    "a deploy repairs it, and ends no task (all agents are back: %s)",
    async (isSettled) => {
      if (!isSettled) master.lackAgent();

      expect((await master.deploy(SECOND, uploaded())).code).toBe(0);
      expect([damagedFiles(master), master.tornDown]).toEqual([[], []]);
    },
  );

  it.each([
    ["restart-replica", { replica: "web-1" }],
    ["set-image", { name: "web", image: "web:0123456789abcdef", generation: Number(SECOND) }],
  ] as const)("%s ends no task, and advises a repair", async (request, params) => {
    expect(await master.failure(request, params)).toContain("--repair");
    expect(master.tornDown).toEqual([]);
  });
});

it("a master with a damaged previous version leaves the rollback to the others", async () => {
  const master = new Master();
  await master.deploy(FIRST, uploaded());
  master.put("web.previous", '{"name":"web"}\n{"na');

  expect((await master.command("previous-version", ["web", FIRST])).stdout).toBe("");
});

it("no stack stops a service whose owner is unknown because of a damaged file", async () => {
  const master = new Master();
  await master.deploy(FIRST, uploaded());
  master.runs(TASK);
  master.files.put(`${ROOT}/owners/web`, "");

  expect(damagedFiles(master)).toEqual([`${ROOT}/owners/web`]);
  expect([(await master.command("remove-task", ["web", "1/shop"])).code, master.tornDown]).toEqual([1, []]);
  await master.command("stop-service", ["web"]);
  expect((await master.command("remove-task", ["web", "1/shop"])).code).toBe(0);
});
