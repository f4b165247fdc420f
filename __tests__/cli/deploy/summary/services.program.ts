import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { Resource } from "@cdktf/provider-null/lib/resource";
import { Fn, type TerraformStack, TerraformVariable } from "cdktf";

import { TaskImage } from "../../../../lib/task/images/task-image";
import { MesosJob } from "../../../../lib/workloads/jobs/mesos-job";
import { MesosTask } from "../../../../lib/workloads/mesos-task";
import type { MesosTaskProps } from "../../../../lib/task/properties/mesos-task-props";
import { UpdateStrategy } from "../../../../lib/task/properties/update-strategy";
import { testCluster, importedCluster } from "../../../support/stacks";
import { itemsOf, planOf, summaryOf, synthesized, textOf } from "./plans";

type Props = Partial<MesosTaskProps>;
type ClusterProps = Parameters<typeof importedCluster>[1];

/** A stack with the service `web` on an imported cluster. */
function web(props: Props | ((stack: TerraformStack) => Props) = {}, cluster: ClusterProps = {}, id = "Web") {
  return synthesized((stack) => {
    const own = typeof props === "function" ? props(stack) : props;
    new MesosTask(stack, id, {
      cluster: importedCluster(stack, cluster),
      taskName: "web",
      image: "nginx:1.27",
      ...own,
    });
  });
}

const WEB = web();
const EMPTY = synthesized(importedCluster);
const services = (...args: Parameters<typeof planOf>) => itemsOf(planOf(...args), "services");

test("a first deploy starts a service, and a destroy or its removal stops it", () => {
  expect(services(undefined, web({ replicas: 2 }))).toEqual(["start web: 2 replicas"]);
  expect(services(WEB, undefined)).toEqual(["stop web"]);
  expect(services(WEB, EMPTY)).toEqual(["stop web"]);
  expect(services(WEB, WEB)).toEqual([]);
});

test("a service is not said to stop if no master is contacted", () => {
  expect(services(web({}, { forget: true }), undefined)).toEqual([
    expect.stringMatching(/^forget web: no master/),
  ]);
});

test.each<[Props, string, boolean]>([
  [{}, "rolling", false],
  [{ updateStrategy: UpdateStrategy.STOP_FIRST }, "not rolling, so it is down meanwhile", true],
  [{ updateStrategy: UpdateStrategy.STOP_FIRST, replicas: 2 }, "rolling, each replica stops first", false],
])("a new image restarts a service with %j", (props, how, hasDowntime) => {
  expect(summaryOf(planOf(web(props), web({ ...props, image: "nginx:1.28" }))).services).toMatchObject([
    {
      name: "web",
      cluster: "demo",
      action: "restart",
      detail: `image from nginx:1.27 to nginx:1.28; ${how}`,
      hasDowntime,
    },
  ]);
});

test.each([
  [1, 3],
  [12, 2],
  [400, 2],
])("going from %i to %i replicas restarts none, and changes no routes", (from, to) => {
  const props = { routes: [{ port: 80 }], environment: { TEXT: 'a ${b} "é" $&' } };
  const plan = planOf(web({ ...props, replicas: from }), web({ ...props, replicas: to }));
  expect(itemsOf(plan, "services")).toEqual([
    `scale web: from ${from} to ${to} replicas; the others keep running`,
  ]);
  expect(itemsOf(plan, "routes")).toEqual([]);
});

test("replicas that begin to spread are restarted, and the plan names both changes", () => {
  expect(services(WEB, web({ replicas: 2, spread: true }))).toEqual([
    "restart web: adds spread, from 1 to 2 replicas; rolling",
  ]);
});

test("a new service names the folder that keeps its image's VOLUME", () => {
  const declared = synthesized((stack) => {
    new MesosTask(stack, "Web", { cluster: testCluster(stack), taskName: "web", image: "postgres:17" });
  });

  expect(itemsOf(planOf(undefined, declared), "services")).toEqual([
    "start web: 1 replica; keeps its image's VOLUME in image-volumes/services/web",
  ]);
});

test.each([
  ["debug", []],
  ["info", [expect.stringContaining("changes a variable")]],
])("a rename reports a variable only if it changes too: %s", (LOG, changes) => {
  const plan = planOf(web({ environment: { LOG: "debug" } }), web({ environment: { LOG }, taskName: "www" }));

  expect(textOf(plan).match(/changes .*/g) ?? []).toEqual(changes);
});

test("a rename may be an outage, and a database without a volume loses its data", () => {
  const plan = planOf(web({ image: "redis:7" }), web({ image: "redis:7", taskName: "cache" }));
  expect(summaryOf(plan).services).toMatchObject([
    { name: "cache", action: "start", hasDowntime: true },
    { name: "web", action: "stop" },
  ]);
  expect(textOf(plan).split("\n").slice(1)).toEqual([
    "  Services  remove    web    renamed to cache",
    "            start     cache  renamed from web, 1 replica; the old one serves meanwhile if it can",
    "  Data      may lose  web    has no volume, so its data is lost when its task stops",
    "  Other     1 updated, 3 replaced (only internal resources)",
  ]);
});

test("a repair, a new master or another construct id restarts nothing", () => {
  expect(services(WEB, web({}, { repair: "1" }))).toEqual(["check web: repair; running tasks continue"]);
  const masters = [
    { host: "198.51.100.1", instanceId: "i-1" },
    { host: "198.51.100.2", instanceId: "i-3" },
  ];
  expect(services(WEB, web({}, { masters }))).toEqual(["check web: new master; running tasks continue"]);
  expect(services(WEB, web({}, {}, "Other"))).toEqual(["check web: installed again; running tasks continue"]);
});

test("a service starts again after its only master", () => {
  const on = (instanceId: string) => web({}, { masters: [{ host: "198.51.100.1", instanceId }] });
  expect(services(on("i-1"), on("i-2"))).toEqual([
    expect.stringMatching(/^restart web: the only master is new/),
  ]);
  const both = web({ cpus: 1 }, { masters: [{ host: "198.51.100.1", instanceId: "i-2" }] });
  expect(summaryOf(planOf(on("i-1"), both)).services).toMatchObject([{ hasDowntime: true }]);
});

test("a service may restart if its state has no spec, as in an earlier format", () => {
  const old = structuredClone(WEB);
  for (const block of Object.values(old.resource?.null_resource ?? {})) {
    const { spec, ...others } = block.triggers as Record<string, string>;
    if (spec !== undefined) Object.assign(block, { triggers: { ...others, definition: "0123" } });
  }
  expect(summaryOf(planOf(old, WEB)).services).toMatchObject([{ name: "web", action: "may-restart" }]);
  expect(services(old, undefined)).toEqual(["stop web"]);
});

test("the state shows that a text has changed, but not which", () => {
  const login = (PASSWORD: string) => web({ environment: { PASSWORD } });
  expect(services(login("a"), login("b"))).toEqual([
    "restart web: changes a variable, a label, a command or a check; rolling",
  ]);
});

test("a service whose deploy has failed may restart", () => {
  expect(services(WEB, WEB, { tainted: /^null_resource\.Web/ })).toEqual([
    "may-restart web: its last deploy did not finish; rolling",
  ]);
});

describe("with Terraform values", () => {
  const withValues = (replicas: number) =>
    web((stack) => {
      const [tag, secret] = ["tag", "secret"].map(
        (name) => new TerraformVariable(stack, name, {}).stringValue,
      );
      const { id } = new Resource(stack, "Source");
      const environment = { A: `x-${secret}`, B: Fn.join("}", [id, "x"]), C: id };
      return { replicas, image: `nginx:${tag}`, environment };
    });
  const ONE = withValues(1);

  test("the reason names the part with the new value, but never a sensitive one", () => {
    expect(services(ONE, ONE, { variables: { tag: ["1", "2"] } })).toEqual([
      "restart web: image from nginx:1 to nginx:2; rolling",
    ]);
    const plan = planOf(ONE, ONE, { variables: { secret: ["secret-one", "secret-two"] } });
    expect(itemsOf(plan, "services")).toEqual(["restart web: changes environment.A; rolling"]);
    expect(JSON.stringify(summaryOf(plan))).not.toMatch(/secret-/);
  });

  test("a value that is not known yet may restart it", () => {
    expect(services(ONE, ONE, { replace: /\.Source/ })).toEqual([
      "may-restart web: environment.C may change in this deploy; rolling",
    ]);
  });

  test("more replicas restart none", () => {
    expect(services(ONE, withValues(2))).toEqual([
      "scale web: from 1 to 2 replicas; the others keep running",
    ]);
  });
});

test("routes are added, changed and removed", () => {
  const at = (host: string) => web({ routes: [{ port: 80, host }] });
  const first = at("a.example.com");
  expect(itemsOf(planOf(WEB, first), "routes")).toEqual(["add web: a.example.com"]);
  expect(itemsOf(planOf(first, WEB), "routes")).toEqual(["remove web: removes a.example.com"]);
  const plan = planOf(first, at("b.example.com"));
  expect(itemsOf(plan, "routes")).toEqual(["change web: adds b.example.com, removes a.example.com"]);
  expect(itemsOf(plan, "services")).toEqual(["check web: new routes; running tasks continue"]);
});

test("a published port shows its networks, and changing them restarts nothing", () => {
  const openTo = (cidr: string) =>
    synthesized((stack) => {
      const cluster = testCluster(stack, { agentCount: 1, router: { cidrs: [] } });
      const publishedPorts = [{ port: 1883, cidrs: [cidr] }];
      new MesosTask(stack, "Mqtt", { cluster, taskName: "mqtt", image: "mqtt:1", publishedPorts });
    });
  const plan = planOf(openTo("192.0.2.0/24"), openTo("0.0.0.0/0"));
  expect(itemsOf(plan, "routes")).toEqual(["change mqtt: tcp 1883 cidrs from 192.0.2.0/24 to 0.0.0.0/0"]);
  expect(itemsOf(plan, "services")).toEqual(["check mqtt: new routes; running tasks continue"]);
});

test("a database without a volume loses its data in a restart, and its followers restart too", () => {
  const shop = (image: string) =>
    synthesized((stack) => {
      const cluster = importedCluster(stack);
      new MesosTask(stack, "Db", { cluster, taskName: "db", image, ports: [27017], keepImageVolumes: false });
      const links = [{ taskName: "db", port: 27017, restartAfter: true }];
      new MesosTask(stack, "User", { cluster, taskName: "user", image: "user:1", links });
    });
  expect(textOf(planOf(shop("mongo:3"), shop("mongo:4")))).toBe(
    [
      "test:",
      "  Services  restart   db    image from mongo:3 to mongo:4; rolling",
      "            restart   user  restarts after db; down meanwhile",
      "  Data      may lose  db    has no volume, so its data is lost when its task stops",
    ].join("\n"),
  );
});

test("an image from a folder is built, and is the reason for the restart", () => {
  const folder = mkdtempSync(join(tmpdir(), "summary-"));
  const version = (text: string, props: Props = {}, cluster: ClusterProps = {}) => {
    writeFileSync(join(folder, "Dockerfile"), `FROM nginx:1.27\nLABEL version=${text}\n`);
    return web({ image: TaskImage.fromFolder(folder, { name: "site" }), ...props }, cluster);
  };
  try {
    const first = version("1");
    const plan = planOf(first, version("2", { replicas: 2 }));
    expect(itemsOf(plan, "services")).toEqual([
      expect.stringMatching(
        /^restart web: image from \S+site:\w+ to \S+site:\w+, from 1 to 2 replicas; rolling$/,
      ),
    ]);
    expect(services(first, version("1", {}, { repair: "1" }))).toEqual([
      "may-restart web: undoes a rollback, if there was one; rolling",
    ]);
    expect(itemsOf(plan, "images")).toEqual(["build site"]);
    const [{ cluster = "" } = {}] = summaryOf(plan).images;
    const [, image] = / to (\S+),/.exec(itemsOf(plan, "services").join()) ?? [];
    const returning = { ...plan, knownImages: [`${cluster} ${image}`] };
    expect(itemsOf(returning, "images")).toEqual([
      expect.stringMatching(/^check site: .* only if it is missing/),
    ]);
    expect(services(first, version("2", { cpus: 0.7 }))).toEqual([
      expect.stringMatching(/^restart web: image from .*, cpus from 0.2 to 0.7; rolling$/),
    ]);
    expect(itemsOf(planOf(first, version("1", {}, { repair: "1" })), "images")).toEqual([
      "check site: repair; built only if it is missing",
    ]);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test("jobs are added, updated, run, checked and removed", () => {
  const job = (props: object, cluster: ClusterProps = {}) =>
    synthesized(
      (stack) =>
        new MesosJob(stack, "Job", {
          cluster: importedCluster(stack, cluster),
          jobName: "job",
          image: "job:1",
          ...props,
        }),
    );
  const nightly = { schedule: "03:00", timeZone: "UTC" };
  const [first, once] = [job(nightly), job({ runOnDeploy: true })];
  const jobs = (...args: Parameters<typeof planOf>) => itemsOf(planOf(...args), "jobs");
  expect(jobs(EMPTY, first)).toEqual(["add job"]);
  expect(jobs(first, job({ ...nightly, image: "job:2" }))).toEqual([
    "update job: image from job:1 to job:2; applies to its next run",
  ]);
  expect(jobs(once, job({ runOnDeploy: true, image: "job:2" }))).toEqual([
    "run job: image from job:1 to job:2; in this deploy",
  ]);
  expect(jobs(once, job({ runOnDeploy: true }, { repair: "1" }))).toEqual(["check job: repair"]);
  expect(jobs(first, job({ ...nightly, jobName: "other" }))).toEqual(["remove job", "add other"]);
  expect([jobs(first, EMPTY), jobs(first, undefined), services(first, EMPTY)]).toEqual([
    ["remove job"],
    ["remove job"],
    [],
  ]);
});
