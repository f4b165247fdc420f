import { MesosJob } from "../../../lib/workloads/jobs/mesos-job";
import { MesosTask } from "../../../lib/workloads/mesos-task";
import { TaskRole } from "../../../lib/workloads/roles/task-role";
import { Protection } from "../../../lib/task/properties/protection-options";
import { choiceOf } from "../../../cli/deploy/chosen-services";
import { planPart } from "../../../cli/deploy/part";
import { blockOf, dependenciesOf, withNeeds } from "../../../cli/deploy/part/dependencies";
import { withAwaited } from "../../../cli/deploy/part/stack-part";
import { repairedResources } from "../../../cli/deploy/plan-stack";
import { summarize } from "../../../cli/deploy/summary";
import { changesOf } from "../../../cli/deploy/summary/changes";
import { tasksOf } from "../../../cli/deploy/summary/tasks";
import type { Template } from "../../../client/stacks/template";
import type { PlanScope, StackRunner } from "../../../client/terraform/stack-runner";
import { importedCluster } from "../../support/stacks";
import { planOf, synthesized } from "./summary/plans";
import { uploadOf } from "./summary/test-master";

function shop({
  web = 1,
  db = 1,
  migrate = 1,
  other = "other",
  follows = false,
  isLinked = false,
  repair = "",
  master = "i-1",
} = {}): Template {
  return synthesized((stack) => {
    const masters = [{ host: "192.0.2.1", instanceId: master }];
    const cluster = importedCluster(stack, { protection: Protection.ENFORCE, repair, masters });
    const database = new MesosTask(stack, "Db", { cluster, taskName: "db", image: `db:${db}`, ports: [1] });
    const links = isLinked ? [database.link()] : [];
    new MesosJob(stack, "Migrate", {
      cluster,
      jobName: "migrate",
      image: `web:${migrate}`,
      runOnDeploy: true,
    });
    new MesosTask(stack, other, { cluster, taskName: other, image: "other:1", links });
    new MesosTask(stack, "Web", {
      cluster,
      taskName: "shop-web",
      image: `web:${web}`,
      links,
      startAfterTasks: ["db"],
      startAfterJobs: ["migrate"],
      restartWith: follows ? ["db"] : [],
    });
  });
}

const SHOP = shop();

async function deployWeb(before: Template | undefined, after: Template) {
  const planned = { name: "test", folder: ".", lines: [], ...planOf(before, after) };
  const changes = changesOf(planned.plan, after);
  const tasks = tasksOf(changes);
  const included = withAwaited(
    tasks,
    tasks.services.filter(({ name }) => name === "shop-web"),
  );
  const planVariant = async (template: Template, { targets = [] }: PlanScope) => {
    const taken = withNeeds(dependenciesOf(template), targets);
    const all = planOf(before, template).plan.resource_changes;
    return {
      ...planned,
      template,
      plan: { resource_changes: all?.filter(({ address }) => taken.has(blockOf(address))) },
    };
  };
  const runner = { planVariant } as unknown as StackRunner;
  const part = await planPart(
    runner,
    { planned, changes, tasks, included },
    [],
    new AbortController().signal,
  );
  const { services, jobs, access, pending } = summarize(part);
  const items = [...services, ...jobs, ...access].map(({ action, name }) => `${action} ${name}`);
  return { ...part, items, pending, changes: changesOf(part.plan ?? {}, part.template) };
}

// prettier-ignore
it.each<[string, Parameters<typeof shop>[0], string[], string[]]>([
  ["leaves a service that it starts after", { web: 2, db: 2 }, ["restart shop-web"], ["db"]],
  ["neither stops nor starts others", { web: 2, other: "new" }, ["restart shop-web"], ["new", "other"]],
  ["takes the job that it waits for", { web: 2, migrate: 2 }, ["restart shop-web", "run migrate"], []],
  ["takes the service that it restarts with", { db: 2, follows: true }, ["restart db", "restart shop-web"], []],
])("a deploy of one service %s", async (_, props, items, pending) => {
  expect(await deployWeb(SHOP, shop(props))).toMatchObject({ items, pending });
});

it("a deploy of one service shows and records only its own ways from outside", async () => {
  const routed = (cidrs?: string[]) =>
    synthesized((stack) => {
      const cluster = importedCluster(stack, { plainMesos: false });
      for (const taskName of ["shop-web", "other"])
        new MesosTask(stack, taskName, {
          cluster,
          taskName,
          image: "any:1",
          routes: [{ port: 80, host: `${taskName}.test`, cidrs }],
        });
    });
  const { exposure, changes } = await deployWeb(routed(["192.0.2.0/24"]), routed());

  expect(exposure).toMatchObject([{ name: "shop-web", detail: expect.stringContaining("maybe EVERYONE") }]);
  expect(changes.find(({ metadata }) => metadata.exposes)?.after?.triggers_replace).toEqual({
    "other: route other.test to its port 80": expect.stringContaining("open to 192.0.2.0/24"),
    "shop-web: route shop-web.test to its port 80": expect.stringContaining("maybe EVERYONE"),
  });
});

it("a deploy of one service shows and changes only the rights of its own role, and restarts nothing", async () => {
  const withRoles = (...actions: string[]) =>
    synthesized((stack) => {
      const cluster = importedCluster(stack, { masterRoleArn: "arn:aws:iam::123456789012:role/masters" });
      for (const taskName of ["shop-web", "other"]) {
        const role = new TaskRole(stack, `${taskName}-role`, {
          cluster,
          statements: [{ actions, resources: ["*"] }],
        });
        new MesosTask(stack, taskName, { cluster, taskName, image: "web:1", role });
      }
    });

  const { items, access, changes } = await deployWeb(
    withRoles("s3:A", "s3:B"),
    withRoles("s3:B", "s3:C", "s3:D"),
  );

  expect(items).toEqual(["change shop-web"]);
  expect(access?.[0]?.detail).toBe("its role gains s3:C, s3:D on *; loses s3:A on *");
  const changed = changes.filter(({ action, metadata }) => action !== undefined && !metadata.isGuard);
  expect(changed.map(({ name }) => name)).toEqual(["shop-web-role/Policy"]);
});

it("the first deploy of one service starts those that it needs", async () => {
  expect(await deployWeb(undefined, SHOP)).toMatchObject({
    items: ["start db", "start shop-web", "run migrate"],
    pending: ["other"],
  });
});

it("a deploy of one service uploads only its own links, and the next one the rest", async () => {
  const linked = shop({ isLinked: true });
  const { items, pending, changes, template } = await deployWeb(SHOP, linked);
  const next = changesOf(planOf(template, linked).plan, linked).filter(({ action }) => action);

  expect([items, pending]).toEqual([["change shop-web"], ["other"]]);
  const amended = (all: typeof next) =>
    all
      .map((one) => uploadOf(one, "/amendments"))
      .find(Boolean)
      ?.match(/^\S+/gm);
  expect(amended(changes)).toEqual(["shop-web", "migrate"]);
  expect(amended(next)).toContain("other");
});

it("a deploy of one service writes the output by which commands find the cluster", async () => {
  const { template } = await deployWeb(undefined, SHOP);

  expect(Object.values(template.output ?? {})).toMatchObject([
    { depends_on: [expect.stringContaining("Launcher_Master1")] },
  ]);
});

it("a new master cannot get only one service", async () => {
  await expect(deployWeb(SHOP, shop({ master: "i-2" }))).rejects.toThrow("a new master needs all services");
});

it("--repair replaces the same resources as a new value of 'repair'", () => {
  const { plan, template } = planOf(SHOP, shop({ repair: "now" }));
  const replaced = changesOf(plan, template).flatMap(({ action, address }) => (action ? address : []));

  expect(repairedResources(SHOP)).toEqual(replaced);
});

describe("the names on a command line", () => {
  const choose = (line: string, having = ["app"]) =>
    choiceOf(line.split(" "), ["db", "app"], (stack) => (having.includes(stack) ? SHOP : {}));

  it.each([
    ["web migrate", ["app"], { app: ["shop-web", "migrate"] }],
    ["db", ["db"], {}],
    ["app/db", ["app"], { app: ["db"] }],
    ["a* web", ["a*"], {}],
  ])("%s", (line, stacks, services) => {
    expect(choose(line)).toEqual({ stacks, services: new Map(Object.entries(services)) });
  });

  it("must mean exactly one thing", () => {
    expect(() => choose("wep")).toThrow(/no stack or service "wep".*db, migrate, other, shop-web$/);
    expect(() => choose("web", ["db", "app"])).toThrow("name db/web or app/web");
  });
});
