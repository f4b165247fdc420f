import { requestCounts } from "../../../machines/agent/routes/requests";
import { readService } from "../../../machines/launcher/model/declared";
import { viewOf } from "../../../machines/runtime/model/view";
import { loadOf, type Reading } from "../../../machines/launcher/scaling/load";
import type { LoadPolicy } from "../../../lib/contracts/task-spec";
import { definitionOf, frameworkJson, masterState, taskJson } from "../support/mesos-state";
import { TestHost } from "../support/test-host";

type Counts = (number | undefined)[];

/** The same counters for two tasks, and for two routers. */
const reading = (at: number, counts: Counts): Reading => ({
  at,
  cpu: new Map(counts.map((value, index) => [`F${index + 1}`, { value, at }])),
  requests: new Map(
    counts.map((value, index) => [`R${index + 1}`, value === undefined ? value : new Map([["web", value]])]),
  ),
});

function load(target: Partial<LoadPolicy>, counts: Counts, { warm = 2, healthy = true } = {}) {
  const host = new TestHost();
  host.install(definitionOf("web-1-20260101000000"));
  const scale = {
    replicas: 2,
    declared: 4,
    at: 0,
    policy: { minReplicas: 1, upSec: 10, downSec: 10, ...target },
  };
  const frameworks = [1, 2].map((one) =>
    frameworkJson(`F${one}`, taskJson(`web-${one}-20260101000000`, { healthy })),
  );
  const { tasks } = viewOf(masterState(frameworks), 0);
  const readings = [reading(0, [100, 100]), reading(10, counts)] as const;
  return loadOf({ ...readService(host, "web"), scale }, tasks, ({ number }) => number <= warm, readings);
}

const [CPU, REQUESTS] = [{ cpuPercent: 50 }, { requestsPerSec: 5 }];

test.each<[string, Parameters<typeof load>, object]>([
  [
    "processor time counts against the reservation",
    [CPU, [105, 110]],
    { cpuPercent: 1500, isComplete: true },
  ],
  [
    "a replica that starts does not count",
    [CPU, [105, 110], { warm: 1 }],
    { cpuPercent: 500, isComplete: false, lack: undefined },
  ],
  ["an agent may not answer", [CPU, [105, undefined]], { cpuPercent: 500, isComplete: false }],
  [
    "the requests of all routers count",
    [REQUESTS, [110, 130], { warm: 0 }],
    { requestsPerSec: 4, isComplete: true },
  ],
  ["a router may have reloaded", [REQUESTS, [110, 3]], { requestsPerSec: 1, isComplete: false }],
  [
    "a silent router is named",
    [REQUESTS, [110, undefined]],
    { lack: expect.stringContaining("on R2") as string },
  ],
  ["a service that is down is not idle", [REQUESTS, [100, 100], { healthy: false }], { isComplete: false }],
])("%s", (_, args, expected) => {
  expect(load(...args)).toMatchObject(expected);
});

test("a router adds up the answers of all routes that lead to a service", () => {
  const rows = [
    "web:80:0,BACKEND,9,3,1",
    "web:80:0,copy1,9,3,1",
    "web:81:1,BACKEND,9,2,",
    "web:0:2,BACKEND,0,7,0",
    "api:80:3,BACKEND,1,5,5",
  ];

  expect(requestCounts(["# pxname,svname,act,hrsp_2xx,hrsp_5xx", ...rows, ""].join("\n"), ["web"])).toEqual([
    ["web", 6],
  ]);
});
