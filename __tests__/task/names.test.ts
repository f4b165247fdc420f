import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { TerraformVariable } from "cdktf";
import { MesosJob, MesosTask, type MesosTaskProps } from "../../lib";
import { jobSpec } from "../../lib/workloads/jobs/job-spec";
import { provisionerInput } from "../../client/stacks/template";
import { importedCluster, testStack } from "../support/stacks";
import { taskInfo, jobInfo } from "../support/task-info";
import { testTask } from "../support/task-spec";
import { type Block, resourcesById } from "../support/template";

type Given = Partial<MesosTaskProps>;

function stackOf(...tasks: Given[]) {
  const stack = testStack();
  const cluster = importedCluster(stack);
  for (const { taskName = "web", ...given } of tasks)
    new MesosTask(stack, taskName, { cluster, taskName, image: "nginx", ...given });
  return { stack, cluster };
}

function resourceOf(tasks: Given[], id: string): Block {
  const resources = resourcesById(stackOf(...tasks).stack, NullResource);
  return Object.entries(resources).find(([name]) => name.includes(id))?.[1];
}

describe("the definition of a task with names", () => {
  const label = { key: "cdktf-mesos:names", value: "blog db my_db" };
  const names = { application: "blog", aliases: ["My_DB", "db", "DB"] };

  it("passes its aliases to the launchers and the network's plugin, and keeps its own name in DNS", () => {
    const spec = testTask({ ...names, localHostName: "Mail.example" });
    const info = taskInfo(spec, "web-1");

    expect(info.labels.labels).toContainEqual(label);
    expect(info.container.network_infos).toEqual([{ name: "weave-aliases", labels: { labels: [label] } }]);
    expect(info).toMatchObject({ container: { hostname: "Mail.example" }, discovery: { name: "web" } });
  });

  it("has the label for a job too", () => {
    const { stack, cluster } = stackOf();

    const info = jobInfo(jobSpec(stack, { cluster, jobName: "migrate", image: "nginx", ...names }));

    expect(info.labels.labels).toContainEqual(label);
  });

  it("has more hosts in a variable", () => {
    const spec = testTask({ extraHosts: { nas: "192.0.2.7", "six.example": "2001:db8::1" } });
    const info = taskInfo(spec, "web-1");

    expect(info.container_spec?.extraHosts).toEqual({ nas: "192.0.2.7", "six.example": "2001:db8::1" });
  });

  it("accepts a Terraform value as an address", () => {
    const { stack, cluster } = stackOf();
    const extraHosts = { nas: new TerraformVariable(stack, "nas", {}).stringValue, other: "::1" };
    new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx", extraHosts });

    expect(JSON.stringify(resourcesById(stack, NullResource))).toContain("jsonencode(var.nas)");
  });
});

describe("the aliases of applications", () => {
  const web = { application: "blog" };
  const db = { taskName: "blog-db", application: "blog", aliases: ["db"] };
  const other = { taskName: "wiki-db", application: "wiki", aliases: ["db", "Cache"] };

  it("are declared before any of their tasks and jobs starts", () => {
    const { stack, cluster } = stackOf(other, web, db, { taskName: "plain" });
    new MesosJob(stack, "migrate", { cluster, jobName: "migrate", image: "nginx", ...web, aliases: ["job"] });
    const all = Object.entries(resourcesById(stack, NullResource));

    const waiting = all.filter(([, { depends_on: needs }]) => /Applications/.test(String(needs)));
    expect(waiting.map(([id]) => id.split("_")[0]).sort()).toEqual(["blog-db", "migrate", "web", "wiki-db"]);
    const [, { provisioner }] = all.find(([id]) => id.includes("Applications")) ?? [];
    expect(provisionerInput({ provisioner }, "declare-aliases")?.aliases).toEqual({
      blog: ["db", "job"],
      wiki: ["cache", "db"],
    });
  });

  it("restart no other task when they change", () => {
    expect(resourceOf([web, db], "web_").triggers).toEqual(resourceOf([web], "web_").triggers);
    expect(resourceOf([web, db], "Applications").triggers).not.toEqual(
      resourceOf([web], "Applications").triggers,
    );
  });

  it("need no resource on a cluster without them", () => {
    expect(resourceOf([{ localHostName: "mail" }], "Applications")).toBeUndefined();
  });

  it("must not be hidden by the host name of another task", () => {
    expect(() => resourceOf([{ ...web, taskName: "db" }, db], "")).toThrow(
      /'localHostName' must differ.*"blog", got "db"/,
    );
    expect(resourceOf([{ ...web, taskName: "db", localHostName: "own" }, db], "Applications")).toBeDefined();
  });
});

it.each<[Given, string]>([
  [{ application: "My_App" }, "'application' must be a DNS label"],
  [{ aliases: ["db"] }, `'aliases' must come with an 'application', got ["db"] without one`],
  [{ application: "a", aliases: ["d b"] }, `'aliases' must use host names like "db"`],
  [{ application: "a", aliases: ["db."] }, `got "db."`],
  [{ application: "a", aliases: ["10.0.0.1"] }, `got "10.0.0.1"`],
  [
    { application: "a", aliases: ["LocalHost"] },
    "'aliases' must be outside the domains localhost and weave.local",
  ],
  [{ application: "a", aliases: ["leader.weave.local"] }, "'aliases' must be outside the domains"],
  [{ application: "a", aliases: Array(33).fill("db") }, "'aliases' must have at most 32 names, got 33"],
  [{ application: "a", hostPorts: [80] }, `'application' must be left out with 'hostPorts', got "a"`],
  [{ localHostName: "a", hostPorts: [80] }, "such a task has the host name of its agent"],
  [{ localHostName: `${"a".repeat(60)}.test` }, "'localHostName' must use host names like"],
  [{ extraHosts: { "a,b": "::1" } }, "'extraHosts' must use host names like"],
  [
    { extraHosts: { nas: "host-gateway" } },
    `'extraHosts' must have IP addresses like "192.0.2.7", got "host-gateway"`,
  ],
])("refuses %j", (given, message) => {
  expect(() => stackOf(given)).toThrow(message);
});
