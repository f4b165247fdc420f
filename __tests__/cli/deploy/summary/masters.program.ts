import { TerraformStack, TerraformVariable } from "cdktf";

import { Protection, ComposeApplication } from "../../../../lib";
import { takeOver } from "../../../../machines/launcher/commands/owners";
import { MesosJob } from "../../../../lib/workloads/jobs/mesos-job";
import type { MesosJobProps } from "../../../../lib/workloads/jobs/mesos-job-props";
import { Volume } from "../../../../lib/cluster/volume";
import { MesosTask } from "../../../../lib/workloads/mesos-task";
import { HealthCheck } from "../../../../lib/task/properties/health-check";
import type { MesosTaskProps } from "../../../../lib/task/properties/mesos-task-props";
import { TaskFile } from "../../../../lib/task/properties/task-file";
import { TaskSecret } from "../../../../lib/task/properties/task-secret";
import { UpdateStrategy } from "../../../../lib/task/properties/update-strategy";
import { agreed } from "../../../../cli/deploy/summary/declarations";
import { clustersToQuery } from "../../../../cli/deploy/summary/masters";
import type { Template } from "../../../../client/stacks/template";
import type { OutputChange } from "../../../../client/terraform/plan";
import { withKnownImages } from "../../../compose/known-images";
import { writeProject } from "../../../compose/projects";
import { importedCluster } from "../../../support/stacks";
import { itemsOf, planOf, type PlanOptions, summaryOf, synthesized, textOf } from "./plans";
import { TestMaster } from "./test-master";

type Cluster = MesosTaskProps["cluster"];
type Props = Partial<MesosTaskProps> | ((stack: TerraformStack, cluster: Cluster) => Partial<MesosTaskProps>);
type ClusterProps = Parameters<typeof importedCluster>[1];

function web(props: Props = {}, clusterProps: ClusterProps = {}): Template {
  return synthesized((stack) => {
    const cluster = importedCluster(stack, clusterProps);
    const own = typeof props === "function" ? props(stack, cluster) : props;
    new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx:1.27", ...own });
  });
}

function job(props: Partial<MesosJobProps> = {}, clusterProps: ClusterProps = {}): Template {
  const own = { jobName: "job", image: "job:1", runOnDeploy: false, ...props };
  return synthesized(
    (stack) => new MesosJob(stack, "Job", { cluster: importedCluster(stack, clusterProps), ...own }),
  );
}

/** The plan from one stack to another, with a master that has the first. */
async function planned(before: Template, after: Template, options: PlanOptions = {}, master?: TestMaster) {
  const answers = await (master ?? (await TestMaster.with(before, options))).answers();
  return { ...planOf(before, after, options), answers };
}

const services = async (...args: Parameters<typeof planned>) => itemsOf(await planned(...args), "services");
const variable = (stack: TerraformStack, name: string) => new TerraformVariable(stack, name, {}).stringValue;
const mounted =
  (name: string, path: string): Props =>
  (_, cluster) => ({
    volumes: [{ volume: Volume.fromId(cluster, `${name}@agent-1`), path }],
  });
const [WEB, EMPTY] = [web(), synthesized(importedCluster)];
const [GOOD, BAD] = ["a", "b"].map((digit) => `cdktf-mesos.local/web:${digit.repeat(16)}`) as [
  string,
  string,
];

test.each<[Props, Props, string]>([
  [{}, { image: "nginx:1.28", replicas: 3 }, "image from nginx:1.27 to nginx:1.28, from 1 to 3 replicas"],
  [{ replicas: 2, spread: true }, {}, "removes spread, from 2 to 1 replica"],
  [{ memoryMiB: 64 }, { cpus: 1, memoryMiB: 99 }, "cpus from 0.2 to 1, memoryMiB from 64 to 99"],
  [
    { environment: { LEVEL: "info", OLD: "x" } },
    { environment: { LEVEL: "debug", NEW: "y" } },
    'environment.LEVEL from "info" to "debug", adds environment.NEW "y", removes environment.OLD',
  ],
  [{ args: ["-v"] }, { args: ["-q"], user: "www" }, 'args from "-v" to "-q", adds user www'],
  [
    { shellCommand: `${"a; ".repeat(40)}b` },
    { shellCommand: `${"a; ".repeat(40)}c` },
    'shellCommand from "…; a; a; a; a; a; a; b" to "…; a; a; a; a; a; a; c"',
  ],
  [{}, { healthCheck: HealthCheck.http(80, "/up") }, "adds healthCheck http 80 /up"],
  [
    { healthCheck: HealthCheck.tcp(80) },
    { healthCheck: HealthCheck.tcp(80, { graceSec: 9 }) },
    "healthCheck graceSec from 60 to 9",
  ],
  [
    { ulimits: { nofile: { soft: 1, hard: 9 } } },
    { ulimits: { nofile: { soft: 2, hard: 9 } } },
    "ulimits.nofile.soft from 1 to 2",
  ],
  [{}, { tmpfs: [{ path: "/tmp" }] }, "adds tmpfs /tmp (mode=1777)"],
  [
    { healthCheck: HealthCheck.exec(["a", "b"]) },
    { healthCheck: HealthCheck.exec(["a b"]) },
    "only the order or format of its properties changes",
  ],
])("a restart names the changed property: %#", async (before, after, detail) => {
  expect(await services(web(before), web(after))).toEqual([`restart web: ${detail}; rolling`]);
});

test("another mount is named", async () => {
  expect(await services(web(mounted("a", "/old")), web(mounted("b", "/new")))).toEqual([
    "restart web: adds volume b at /new, removes volume a at /old; not rolling, so it is down meanwhile",
  ]);
});

test("a database loses the data in its container when it gets a volume, has fewer replicas, or is removed", async () => {
  const plain = web({ image: "redis:7", replicas: 2 });
  const kept = web((...args) => ({
    image: "redis:7",
    ...(mounted("a", "/data") as (..._: typeof args) => object)(...args),
  }));
  for (const after of [kept, web({ image: "redis:7" }), EMPTY])
    expect(summaryOf(await planned(plain, after)).data).toMatchObject([{ name: "web", action: "may-lose" }]);
  expect(summaryOf(await planned(kept, plain)).data).toEqual([]);
});

describe("no plan shows", () => {
  const text = async (...args: Parameters<typeof planned>) => (await services(...args)).join();

  test("a secret, which does not leave the masters either", async () => {
    const secret = (secretsVersion: string) =>
      web((stack) => ({ secrets: { A: TaskSecret.fromVariable(stack, "a") }, secretsVersion }));
    const master = await TestMaster.with(secret("1"), { variables: { a: ["hunter2", ""] } });
    expect([...master.files.texts.values()].join()).toContain(btoa("hunter2"));
    master.serve("web", { routes: [{ login: "of-hunter2", pem: "PRIVATE hunter2" }] });
    expect(JSON.stringify((await master.request("declarations", {})).result)).not.toMatch(
      new RegExp(`hunter2|${btoa("hunter2")}`),
    );
    expect(await text(secret("1"), secret("2"), {}, master)).toBe(
      "restart web: changes secretsVersion; rolling",
    );
  });

  test.each<[Props, Props, string]>([
    [
      { environment: { DB_PASSWORD: "a" } },
      { environment: { DB_PASSWORD: "b" } },
      "changes environment.DB_PASSWORD",
    ],
    [
      { environment: { URL: "db://me:a@db" } },
      { environment: { URL: "db://db" } },
      "changes environment.URL",
    ],
    [{}, { args: ["--requirepass", "a"] }, "adds args"],
    [
      { environment: { A: "sesame" } },
      (stack) => ({ environment: { A: "/run/a" }, secrets: { B: TaskSecret.fromVariable(stack, "b") } }),
      'changes environment.A to "/run/a", adds secrets.B',
    ],
  ])("a text that looks like a password, or has become a secret: %#", async (before, after, detail) => {
    expect(await text(web(before), web(after))).toBe(`restart web: ${detail}; rolling`);
  });

  test("the content of a file", async () => {
    const file = web((stack) => ({ files: { "/etc/a": TaskFile.fromText(variable(stack, "a")) } }));
    const options = { variables: { a: ["hunter2", "hunter3"] } } as const;
    const plan = planOf(file, file, options);
    expect(itemsOf(plan, "services")).toEqual(["restart web: changes files (number 1); rolling"]);
  });

  test("a sensitive value, even one that only the masters still have after a failed deploy", async () => {
    const options = { variables: { a: ["covert-1", "covert-2"] } } as const;
    const hidden = web((stack) => ({ environment: { A: variable(stack, "a") } }));
    const [one, two] = ["one", "two"].map((A) => web({ environment: { A } })) as [Template, Template];
    const master = await TestMaster.with(hidden, options);
    expect(await text(hidden, hidden, options, master)).toBe("restart web: changes environment.A; rolling");
    expect(await text(hidden, one, options, master)).toBe("restart web: changes environment.A; rolling");
    expect(await text(one, two, { tainted: /^null_resource\.Web/ }, master)).toBe(
      'restart web: changes environment.A to "two"; rolling',
    );
  });
});

test("after a failed update, the plan compares with the version to which the masters have returned", async () => {
  const [master, failed] = [await TestMaster.with(WEB), web({ image: "nginx:typo" })];
  const retry = (after: Template) => services(failed, after, { tainted: /^null_resource\.Web/ }, master);
  expect(await retry(WEB)).toEqual(["check web: its last deploy did not finish; running tasks continue"]);
  expect(await retry(web({ replicas: 2 }))).toEqual([
    "scale web: from 1 to 2 replicas; the others keep running",
  ]);
  expect(await retry(failed)).toEqual(["restart web: image from nginx:1.27 to nginx:typo; rolling"]);
});

test("a plan says that it undoes the rollback of a service or a job", async () => {
  const rolledBack = async (template: Template, name: string) => {
    const master = await TestMaster.with(template);
    await master.request("set-image", { name, image: GOOD, generation: 20260201000000 });
    return master;
  };
  const [service, nightly] = [web({ image: BAD }), job({ image: BAD })];
  const undoes = `undoes a rollback, image from ${GOOD} to ${BAD}`;
  const master = await rolledBack(service, "web");
  expect(await services(service, web({ image: BAD, replicas: 2 }), {}, master)).toEqual([
    `restart web: ${undoes}, from 1 to 2 replicas; rolling`,
  ]);
  expect(await services(service, web({ image: GOOD }), {}, master)).toEqual([
    "restart web: ends a rollback; rolling",
  ]);
  expect(await services(service, service, {}, master)).toEqual([]);
  const repair = await planned(
    nightly,
    job({ image: BAD }, { repair: "1" }),
    {},
    await rolledBack(nightly, "job"),
  );
  expect(itemsOf(repair, "jobs")).toEqual([`update job: ${undoes}; applies to its next run`]);
});

test("a plan says that it starts a service that was stopped by hand, or that the masters have lost", async () => {
  const [master, repair] = [await TestMaster.with(WEB), web({}, { repair: "1" })];
  await master.request("stop", { name: "web" });
  expect(await services(WEB, repair, {}, master)).toEqual([
    "start web: it is stopped, and this deploy starts it again",
  ]);
  expect(await services(WEB, repair, {}, new TestMaster())).toEqual([
    "start web: 1 replica; it is missing on the cluster",
  ]);
});

test("a plan names a service whose update the masters repeat, although its resource stays", async () => {
  const [master, next] = [await TestMaster.with(WEB), web({ image: "nginx:2" })];
  master.files.put(`${master.paths.tasks}/web.update`, '{"undone":[]}');
  expect(await services(next, next, {}, master)).toEqual([
    "restart web: the last deploy rolled it back, image from nginx:1.27 to nginx:2; rolling",
  ]);
});

test("a job's changes are named, and a removed job is no service", async () => {
  const changed = await planned(job(), job({ image: "job:2", schedule: "03:00", timeZone: "UTC" }));
  expect(itemsOf(changed, "jobs")).toEqual([
    "update job: image from job:1 to job:2, adds schedule 03:00; applies to its next run",
  ]);
  const both = synthesized((stack) => {
    const shared = { cluster: importedCluster(stack), image: "a:1" };
    new MesosTask(stack, "Web", { ...shared, taskName: "web" });
    new MesosJob(stack, "Job", { ...shared, jobName: "job" });
  });
  const removal = await planned(both, EMPTY);
  expect([itemsOf(removal, "services"), itemsOf(removal, "jobs")]).toEqual([["stop web"], ["remove job"]]);
});

test("a task that another stack declares keeps running, unless its old stack is destroyed before that one is deployed", async () => {
  const left = synthesized((stack) => {
    const cluster = importedCluster(new TerraformStack(stack.node.root, "other"));
    new MesosTask(cluster, "Web", { cluster, taskName: "web", image: "nginx:1.27" });
    new MesosJob(stack, "Job", { cluster: importedCluster(stack), jobName: "job", image: "job:1" });
  });
  const moves = "forget web: moves to the stack other; keeps running";
  expect(itemsOf(planOf(WEB, left), "services")).toEqual([moves]);
  const destroy = { ...planOf(WEB, undefined), template: left };
  expect(itemsOf(destroy, "services")).toEqual(["stop web"]);

  const master = await TestMaster.with(WEB);
  takeOver(master, "web", "service", { id: "2", stack: "other" });
  expect(itemsOf({ ...destroy, answers: await master.answers() }, "services")).toEqual([moves]);
  expect(await services(EMPTY, WEB, {}, master)).toEqual([
    "check web: moves here from the stack other; running tasks continue",
  ]);
});

test("routes are named, old and new", async () => {
  const at = (host: string, cidrs?: string[]) => web({ routes: [{ port: 80, host, cidrs }] });
  const master = await TestMaster.with(WEB);
  master.serve("web", { routes: [{ host: "a.example.com", path: "", port: 80, certificate: "automatic" }] });
  const routes = async (after: Template) =>
    itemsOf(await planned(at("a.example.com"), after, {}, master), "routes");
  expect(await routes(at("b.example.com"))).toEqual([
    "change web: adds b.example.com, removes a.example.com",
  ]);
  expect(await routes(at("a.example.com", ["192.0.2.0/24"]))).toEqual([
    "change web: adds a.example.com cidrs 192.0.2.0/24",
  ]);
  expect(await routes(WEB)).toEqual(["remove web: removes a.example.com"]);
});

test.each([
  ["/a", Protection.OFF, true],
  ["/b", Protection.OFF, false],
  ["/a", Protection.ENFORCE, false],
])(
  "a route %s is reported as down only if a service that stops first has it (%s)",
  async (path, protection, isDown) => {
    const master = await TestMaster.with(WEB);
    master.serve("web", { routes: [{ path: "/a", port: 80 }] });
    const renamed = web({ taskName: "front", routes: [{ port: 80, path }], protection });

    const [item] = itemsOf(await planned(WEB, renamed, {}, master), "routes");

    expect(item?.endsWith("; down until front is healthy, because web stops first")).toBe(isDown);
  },
);

test("the only replica of a site has its requests held, if it keeps a route", async () => {
  const updateStrategy = UpdateStrategy.STOP_FIRST;
  const site = (image: string) => web({ image, updateStrategy, routes: [{ port: 80 }] });
  const master = await TestMaster.with(web({ updateStrategy }));
  const text = async (after: Template) => textOf(await planned(site("a:1"), after, {}, master));

  expect(await text(site("a:2"))).toContain("down meanwhile");
  master.serve("web", { routes: [{ path: "", port: 80 }] });
  expect(await text(site("a:2"))).toContain(
    "not rolling, but the routers hold its web requests for up to 30 s",
  );
  expect(await text(web({ image: "a:2", updateStrategy }))).toContain("down meanwhile");
});

test("a site is down while its volume moves", async () => {
  const on = (agent: string, routes = [{ port: 80 }]) =>
    web((_, cluster) => ({
      routes,
      volumes: [{ volume: Volume.fromId(cluster, `data@${agent}`), path: "/data" }],
    }));
  const master = await TestMaster.with(on("agent-1", []));
  master.serve("web", { routes: [{ path: "", port: 80 }] });

  expect(await services(on("agent-1"), on("agent-2"), {}, master)).toEqual([
    expect.stringContaining("not rolling, so it is down meanwhile"),
  ]);
});

test("a change of a Compose service's container names no internal variable", async () => {
  const withInit = (init: boolean) => {
    const compose = `services: {db: {image: "app:1", restart: always, init: ${init}}}`;
    const files = [writeProject({ "compose.yaml": compose })];
    return synthesized((stack) =>
      withKnownImages(
        () => new ComposeApplication(stack, "blog", { cluster: importedCluster(stack), files }),
      ),
    );
  };

  expect(await services(withInit(false), withInit(true))).toEqual([
    expect.stringMatching(/^restart blog-db: Docker-like container init from false to true;/),
  ]);
});

test("--no-start names the changes of a stopped service", async () => {
  const after = web({ image: "nginx:1.28" });
  for (const { triggers = {} } of Object.values(after.resource?.null_resource ?? {}))
    if ("spec" in (triggers as object)) Object.assign(triggers as object, { unstarted: "yes" });

  expect(textOf(await planned(WEB, after))).toMatch(
    /install +web +image from nginx:1.27 to nginx:1.28; stays stopped/,
  );
});

test("the newest declaration counts, if at least half of the masters answer", () => {
  const answer = (generation: number) => [{ name: "web", generation, isStopped: false }];
  expect(agreed([answer(2), answer(1), []])?.get("web")?.generation).toBe(2);
  expect(agreed([answer(1), undefined, []])?.size).toBe(1);
  expect([agreed([[], undefined, undefined]), agreed([])]).toEqual([undefined, undefined]);
});

test("a plan says which information is missing if no master answers", () => {
  const plan = { ...planOf(WEB, web({ cpus: 1 })), answers: new Map([["demo", undefined]]) };
  expect(textOf(plan)).toMatch(
    /cpus from 0.2 to 1.*\n {2}Note +the masters of demo did not answer.*rollback/,
  );
});

test("masters are asked only if tasks change, and never with forget", () => {
  const asked = (
    before?: Template,
    after?: Template,
    output: Partial<OutputChange> = { before: { name: "demo" } },
  ) => {
    const { plan, template } = planOf(before, after);
    const outputs = { mesos_cluster_demo_01234567: { actions: ["update"], ...output } };
    const planned = {
      name: "test",
      folder: ".",
      lines: [],
      template,
      plan: { ...plan, output_changes: outputs },
    };
    return clustersToQuery(planned).length;
  };
  const first = { before: null, after: { name: "demo" } };
  expect([asked(WEB, web({ cpus: 1 })), asked(WEB, EMPTY), asked(undefined, WEB, first)]).toEqual([1, 1, 1]);
  expect(asked(WEB, WEB)).toBe(0);
  expect(asked(web({}, { forget: true }), undefined)).toBe(0);
  expect(asked(undefined, WEB, { ...first, after_unknown: { masters: [{ host: true }] } })).toBe(0);
});

test("a plan asks other masters than those in the state only if they have their launchers", () => {
  const outputOf = (id: string) => ({ name: "demo", masters: [{ host: "198.51.100.1", instance_id: id }] });
  const stackOf = (instanceId: string, cpus: number) =>
    web({ cpus }, { masters: [{ host: "198.51.100.1", instanceId }] });
  const [before, after] = ["old", "new"].map(outputOf);
  const asked = (installed: string) => {
    const { plan, template } = planOf(stackOf(installed, 1), stackOf("new", 2));
    const outputs = { mesos_cluster_demo_01234567: { actions: ["update"], before, after } };
    return clustersToQuery({
      name: "test",
      folder: ".",
      lines: [],
      template,
      plan: { ...plan, output_changes: outputs },
    });
  };

  expect(asked("old")).toEqual([before]);
  expect(asked("new")).toEqual([after]);
});
