import { status } from "../../../machines/launcher/commands/reports/status";
import type { TaskInfo } from "../../../machines/runtime/model/definition";
import { writeScale } from "../../../machines/launcher/model/scale";
import { routesFile } from "../../../machines/launcher/routes/service-routes";
import { parseRequest } from "../../../cli/commands/scale/index";
import {
  agentJson,
  definitionOf,
  frameworkJson,
  masterState,
  taskJson,
  sharing,
} from "../support/mesos-state";
import { TestHost } from "../support/test-host";

const scalar = (name: string, value: number) => ({ name, type: "SCALAR", scalar: { value } }) as const;
const PORT = { name: "ports", type: "RANGES", ranges: { range: [{ begin: 80, end: 80 }] } } as const;
const VOLUME = scalar("volume-data@a", 1);
const TIME = 1800000000;

/** Two agents with three CPUs. The first has a volume, and runs one replica each of `web` and `api`, which take a CPU. */
function cluster(needs: TaskInfo["resources"] = [], spec = {}): TestHost {
  const host = new TestHost();
  const ids = ["web", "api"].map((name) => `${name}-1-20260101000000`);
  for (const id of ids)
    host.install(definitionOf(id, {}, { spec, resources: [scalar("cpus", 1), ...needs] }));
  const resources = { cpus: 3, ports: "[80-80]" };
  const first = {
    resources: { ...resources, [VOLUME.name]: 1, [`shared-${VOLUME.name}`]: 1 },
    used_resources: { cpus: 2, ports: "[80-80]", [VOLUME.name]: 1 },
  };
  host.state = masterState(
    ids.map((id) => frameworkJson(id, taskJson(id))),
    { slaves: [agentJson(1, first), agentJson(2, { resources })] },
  );
  return host;
}

async function obstacles(host: TestHost, words: string): Promise<string> {
  const numbers = Object.fromEntries(words.split(" ").map(parseRequest));
  return (await host.request("check-scale", { numbers })).result.obstacles.join("\n");
}

const SHARED = sharing(VOLUME.name);

test.each<[string, Parameters<typeof cluster>, RegExp]>([
  ["web=5", [], /^$/],
  ["web=6", [], /^web cannot have 6 replicas, as the agents have capacity for 5: each needs 1 CPUs/],
  ["web=6 api=0", [], /^$/],
  ["web=4 api=3", [], /^api cannot have 3 replicas, as the agents have capacity for 2/],
  ["web=2", [[PORT]], /^$/],
  ["web=3", [[PORT]], /capacity for 2: .* an agent of its own because of 'hostPorts'/],
  ["web=0", [[VOLUME]], /^$/],
  ["web=2", [[VOLUME]], /^only one replica of web may write to the volume data, got 2/],
  ["web=2", [[VOLUME], SHARED], /^$/],
  ["web=3", [[VOLUME], SHARED], /the agent with its volumes has capacity for 2/],
])("%s is checked against room, ports and volumes (%#)", async (words, setting, expected) => {
  expect(await obstacles(cluster(...setting), words)).toMatch(expected);
});

test("no replica is added during an update, or beyond the limits of autoscaling", async () => {
  const host = cluster();
  host.files.put(`${host.paths.tasks}/web.previous`, "{}\n");
  writeScale(host, "api", {
    replicas: 1,
    declared: 1,
    at: 0,
    policy: { minReplicas: 1, upSec: 10, downSec: 10 },
  });

  expect(await obstacles(host, "web=2 api=2")).toMatch(
    /^web is being updated.*\napi scales by load from 1 to 1/,
  );
});

test("status and the routers follow the number, and a service with none stays listed", async () => {
  const host = cluster();
  host.files.put(routesFile(host, "web"), 'web {"copies":1,"routes":[]}\n');
  await host.request("scale", { numbers: { web: 2, api: 0 }, time: TIME });

  expect(host.files.read(routesFile(host, "web"))).toBe('web {"copies":2,"routes":[]}\n');
  expect(JSON.parse((await host.run("status", status, [])).stdout)).toMatchObject([
    { service: "api", unit: "inactive", scale: { replicas: 0, declared: 1 } },
    { task: "web-1-20260101000000", unit: "active" },
    { task: "web-2-20260101000000", scale: { reason: "from 1 to 2 replicas: by hand" } },
  ]);
});

test("the request records its change, so a client that is interrupted cannot lose the record", async () => {
  const host = cluster();
  await host.request("scale", { numbers: { web: 2, api: 0 }, time: TIME, by: { id: "1", person: "me" } });

  expect((await host.request("releases", {})).result?.releases).toMatchObject([
    { action: "scale", person: "me", detail: "web=2 api=0" },
  ]);
});

test("a request that fails halfway records the services that it has scaled", async () => {
  const host = cluster();
  await host.failure("scale", { numbers: { web: 2, unknown: 1 }, time: TIME, by: { id: "1" } });

  expect((await host.request("releases", {})).result?.releases).toMatchObject([{ detail: "web=2" }]);
});

test("a change can be repeated, and an earlier one is refused", async () => {
  const host = cluster();
  const scale = (time: number, web: number) => host.failure("scale", { numbers: { web }, time });

  expect([await scale(TIME, 2), await scale(TIME, 2), await scale(TIME - 1, 3)]).toEqual([
    undefined,
    undefined,
    expect.stringContaining("meanwhile"),
  ]);
});

test.each([-1, 1.5, 1001, "2"])("%j replicas are refused before any service changes", async (api) => {
  const host = cluster();

  expect(await host.failure("scale", { numbers: { web: 2, api: api as number }, time: TIME })).toContain(
    "0 to 1000",
  );
  expect(host.reloaded).toEqual([]);
});
