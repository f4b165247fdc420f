import { readPage } from "../../../development/package/project";
import { COMMANDS } from "../../../machines/launcher/commands";
import type { Command } from "../../../machines/launcher/commands/command";
import type { Scalar } from "../../../machines/runtime/model/definition";
import {
  agentJson,
  definitionOf,
  frameworkJson,
  masterState,
  taskJson,
  jobSettings,
  specOf,
  volumeOf,
} from "../support/mesos-state";
import { TestHost } from "../support/test-host";
import { asDeploy } from "../support/as-deploy";

type Amounts = Record<string, number>;

const GENERATION = "20261224030000";

let host: TestHost;

const run = (name: string, ...args: string[]) =>
  host.run(name, COMMANDS[name] as Command, asDeploy(name, args));
const report = async () => (await run("job-capacity")).stdout;
const scalars = (amounts: Amounts): Scalar[] =>
  Object.entries({ cpus: 0.1, ...amounts }).map(([name, value]) => ({
    name,
    type: "SCALAR",
    scalar: { value },
  }));

/** Nothing is free on them at the moment, as if other runs had taken the rest. */
function withAgents(...offers: Amounts[]): void {
  const all = offers.map((offer) => ({ cpus: 1, mem: 1200, ...offer }));
  host = new TestHost();
  host.state = masterState([], {
    slaves: all.map((resources, index) => agentJson(index + 1, { resources, used_resources: resources })),
  });
}

function service(
  name: string,
  amounts: Amounts,
  { agent = 1, generation = GENERATION, state = "TASK_RUNNING" } = {},
): void {
  const id = `${name}-1-${generation}`;
  host.install(definitionOf(id, {}, { resources: scalars(amounts) }));
  const framework = frameworkJson(`F-${id}`, taskJson(id, { slave_id: `A-${agent}`, state }));
  host.state = masterState([...(host.state?.frameworks ?? []), framework], { slaves: host.state?.slaves });
}

function job({ cpus = 0.01, mem = 32, ...others }: Amounts) {
  const [resource] = Object.keys(others);
  const place = resource?.startsWith("volume-")
    ? { volumes: [volumeOf(resource)] }
    : { agentResource: resource };
  const size = { cpus: Number(cpus), memoryMiB: Number(mem) };
  const definition = specOf({ name: "report", ...size, ...place, job: jobSettings("1 100 60 UTC") });
  host.files.put("/up/report.json", JSON.stringify(definition));
  return run("install-job", "report", "/up/report.json", GENERATION);
}

beforeEach(() => withAgents({}));

it("installs a job without capacity, with the warning of the manual", async () => {
  for (const [name, mem] of Object.entries({ "agent-metrics": 64, db: 128, monitoring: 512, web: 128 }))
    service(name, { mem });
  // Commands put the name in place of the address.
  const warning = /^warning: .*\n/m.exec(readPage("docs/jobs.md"))?.[0].replace("agent-1", "10.0.1.1");

  expect(await job({ mem: 768 })).toMatchObject({
    code: 0,
    stderr: expect.stringContaining(`install-job: ${warning}`),
  });
  expect(`warning: ${await report()}`).toBe(warning);
  expect((await run("wait-run", "report", GENERATION)).stderr).toContain(`wait-run: ${warning}`);
});

it("warns when a service takes the room of an installed job, on the only agent where that may run", async () => {
  withAgents({ "backups@one": 1 }, {});
  expect((await job({ mem: 512, "backups@one": 0.001 })).stderr).not.toContain("no capacity");
  service("big", { mem: 700 });
  service("far", { mem: 64 }, { agent: 2 });

  const { code, stderr } = await run("wait-service", "big", "60");

  const [line = ""] = /^.*no capacity.*$/m.exec(stderr) ?? [];
  expect([code, line]).toEqual([
    0,
    expect.stringContaining("10.0.1.1 has 500 of 1200 MiB left (big reserves 700). "),
  ]);
  expect((await run("wait-service", "far", "60")).stderr).not.toContain("no capacity");
});

it("accepts an exact fit, and counts neither the old task of an update nor a service that has completed", async () => {
  service("web", { mem: 600 }, { generation: "20260101000000" });
  service("web", { mem: 500, cpus: 0.9 });
  service("setup", { mem: 64 }, { state: "TASK_FINISHED" });

  await job({ mem: 700 });
  expect(await report()).toBe("");
  await job({ mem: 700, cpus: 0.101 });
  expect(await report()).toContain(
    "0.101 CPUs, but 10.0.1.1 has 0.1 of 1 CPUs left (web reserves 0.9). Lower 'cpus' of",
  );
});

it("needs CPUs and memory on the same agent", async () => {
  withAgents({ cpus: 4 }, { mem: 4000 });

  await job({ mem: 2000 });
  expect(await report()).toBe("");
  await job({ mem: 2000, cpus: 2 });
  expect(await report()).toContain(
    "it needs 2000 MiB and 2 CPUs, but 10.0.1.2 has 4000 of 4000 MiB left and 1 of 1 CPUs left, 10.0.1.1",
  );
});

it("names the roomiest of many agents", async () => {
  withAgents({}, {}, {}, {}, { mem: 1500 });
  await job({ mem: 2000 });

  expect(await report()).toMatch(/but 10.0.1.5 has 1500 .*, and 2 more\. /);
});

it("names a group without agents", async () => {
  await job({ mem: 64, "group-Big": 0.001 });

  expect(await report()).toContain('the group "Big" has no agent');
});

it("does not guess while an agent or the leader is away", async () => {
  await job({ mem: 2000, "volume-data@two": 1 });
  expect(await report()).toBe("");
  await job({ mem: 2000 });
  host.state = masterState([], { slaves: host.state?.slaves, recovered_slaves: [agentJson(2)] });
  expect(await report()).toBe("");
  host.state = undefined;
  expect(await run("job-capacity")).toEqual({ code: 0, stdout: "", stderr: "" });
});
