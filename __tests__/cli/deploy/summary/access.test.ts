import { MesosJob } from "../../../../lib/workloads/jobs/mesos-job";
import { MesosTask } from "../../../../lib/workloads/mesos-task";
import type { MesosTaskProps } from "../../../../lib/task/properties/mesos-task-props";
import { ClusterAccess, Protection } from "../../../../lib/task/properties/protection-options";
import { PortProtocol } from "../../../../lib/task/properties/published-port";
import { importedCluster } from "../../../support/stacks";
import { itemsOf, planFrom, planOf, synthesized, textOf, valuesOf } from "./plans";
import { TestMaster } from "./test-master";

const LINKS = [{ taskName: "db", port: 5432 }];

function application(protection: Protection, web: Partial<MesosTaskProps> = {}) {
  return synthesized((stack) => {
    const shared = { cluster: importedCluster(stack, { protection, plainMesos: false }), image: "example:1" };
    new MesosTask(stack, "Db", { ...shared, taskName: "db", ports: [5432] });
    new MesosTask(stack, "Web", { ...shared, taskName: "web", application: "blog", ...web });
    new MesosJob(stack, "Report", { ...shared, jobName: "report", links: LINKS });
  });
}

const ENFORCED = application(Protection.ENFORCE);
const access = (...args: Parameters<typeof planOf>) => itemsOf(planOf(...args), "access");

test("a new link is all that its plan shows", () => {
  expect(textOf(planOf(ENFORCED, application(Protection.ENFORCE, { links: LINKS })))).toMatch(
    /^test:\n {2}Access +change +web +adds link db:5432$/,
  );
});

test("a plan names the access that a task gains and loses", () => {
  const before = application(Protection.ENFORCE, { links: LINKS, networks: ["back"] });
  const after = application(Protection.ENFORCE, {
    links: [{ taskName: "db", port: 5432, protocol: PortProtocol.UDP }],
    clusterAccess: [ClusterAccess.MACHINES],
  });
  expect(access(before, after)).toEqual([
    "change web: adds link db:5432/udp, ClusterAccess.MACHINES; removes link db:5432, network blog/back",
  ]);
});

test.each([
  [Protection.OFF, Protection.REPORT, "off to report"],
  [Protection.REPORT, Protection.ENFORCE, "report to enforce"],
  [Protection.ENFORCE, Protection.OFF, "enforce to off"],
])("a plan from %s to %s names each service and job, and restarts none", (from, to, text) => {
  const plan = planOf(application(from), application(to));
  expect(itemsOf(plan, "access")).toEqual(
    ["db", "report", "web"].map((name) => `change ${name}: protection from ${text}`),
  );
  expect(itemsOf(plan, "services")).toEqual([]);
});

test("a task that loses its protection is not said to lose access", () => {
  const web = { networks: ["back"], clusterAccess: [ClusterAccess.METRICS] };
  const off = application(Protection.ENFORCE, { ...web, protection: Protection.OFF });
  expect(access(application(Protection.ENFORCE, web), off)).toEqual([
    "change web: protection from enforce to off",
  ]);
});

test("tasks that start, stop or only get a new image are not listed", () => {
  expect(access(undefined, ENFORCED)).toEqual([]);
  expect(access(ENFORCED, undefined)).toEqual([]);
  expect(access(ENFORCED, application(Protection.ENFORCE, { image: "example:2" }))).toEqual([]);
});

describe("after a failed deploy, which has removed the record of the policies", () => {
  const linked = application(Protection.ENFORCE, { links: LINKS });
  const left = new Map(
    [...valuesOf(linked, 0, {})].filter(([address]) => !address.includes("Launcher_Links")),
  );
  const retry = (declared: typeof linked) => planFrom(left, declared, { tainted: /^null_resource\.Web/ });

  test("the protection is not said to have been off", () => {
    expect(itemsOf(retry(linked), "access")).toEqual([]);
    expect(itemsOf(retry(application(Protection.REPORT)), "access")).toContain(
      "change web: protection report afterwards; the current mode is not known",
    );
  });

  test("the masters know the old protection and the old links", async () => {
    const answers = await (await TestMaster.with(linked)).answers();
    const items = (declared: typeof linked) => itemsOf({ ...retry(declared), answers }, "access");
    expect(items(linked)).toEqual([]);
    expect(items(ENFORCED)).toEqual(["change web: removes link db:5432"]);
    expect(items(application(Protection.OFF))).toContain("change web: protection from enforce to off");
  });
});

test.each([
  [true, "gets a fixed address"],
  [false, "loses its fixed address, so restart its clients afterwards"],
])("a plan with fixedAddress %s says that the service %s, and restarts none", async (fixedAddress, text) => {
  const before = application(Protection.ENFORCE, { fixedAddress: !fixedAddress });
  const answers = await (await TestMaster.with(before)).answers();
  const plan = { ...planOf(before, application(Protection.ENFORCE, { fixedAddress })), answers };
  expect(itemsOf(plan, "access")).toEqual([`change web: ${text}`]);
  expect(itemsOf(plan, "services")).toEqual([]);
});
