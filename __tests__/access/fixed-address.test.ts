import { Testing } from "cdktf";
import { ADDRESS_RANGE } from "../../lib/contracts/address-format";
import { MesosJob } from "../../lib/workloads/jobs/mesos-job";
import { TaskRegistry } from "../../lib/deployment/task-registry";
import { MesosTask } from "../../lib/workloads/mesos-task";
import type { MesosTaskProps } from "../../lib/task/properties/mesos-task-props";
import { Monitoring } from "../../lib/monitoring/monitoring";
import { WeaveNetwork } from "../../lib/network/weave-network";
import { serviceSpecs } from "../support/step-inputs";
import { importedCluster, testStack } from "../support/stacks";
import { taskInfo } from "../support/task-info";
import { testTask } from "../support/task-spec";

function declare(web: Partial<MesosTaskProps>, options: Parameters<typeof importedCluster>[1]) {
  const stack = testStack();
  const cluster = importedCluster(stack, options);
  new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx", ...web });
  new MesosJob(stack, "Job", { cluster, jobName: "job", image: "nginx" });
  return { stack, cluster, synth: () => Testing.synth(stack).replace(/\\/g, "") };
}

describe("a fixed address", () => {
  it.each([
    [{}, {}, ['"graceSec":10']],
    [{ killGraceSec: 60 }, { fixedAddresses: true }, ['"graceSec":60']],
    [{ fixedAddress: true }, { fixedAddresses: false }, ['"graceSec":10']],
    [{}, { fixedAddresses: false }, null],
    [{ fixedAddress: false }, {}, null],
  ])("of a task with %j on a cluster with %j is %j", (web, options, expected) => {
    const { amendments } = TaskRegistry.of(declare(web, options).cluster);

    expect(amendments.text().match(/"graceSec":\d+/g)).toEqual(expected);
  });

  it("is not turned on by a text", () => {
    const no = "no" as unknown as boolean;

    expect(() => declare({ fixedAddress: no }, {})).toThrow(`'fixedAddress' must be true or false, got "no"`);
    expect(() => declare({}, { fixedAddresses: no })).toThrow(
      `'fixedAddresses' must be true or false, got "no"`,
    );
  });

  it("must not be in Weave's range", () => {
    const { node } = new WeaveNetwork(testStack(), "Weave", { ipRange: "240.0.0.0/12" });

    expect(node.metadata.map(({ data }) => data)).toEqual([
      expect.stringContaining(`overlaps ${ADDRESS_RANGE}`),
    ]);
  });

  it("is no part of a definition", () => {
    expect(taskInfo(testTask({ fixedAddress: false }), "web-1")).toEqual(taskInfo(testTask(), "web-1"));
  });

  it.each([
    [false, ["web", "marked"]],
    [true, ["web", "marked", "foreign", "monitoring"]],
  ])("has Prometheus look up the replicas, with fixedAddresses %s", (fixedAddresses, names) => {
    const { stack, cluster } = declare({ fixedAddress: true }, { fixedAddresses, agentCount: 3 });
    const tasks = [{ taskName: "web" }, { taskName: "marked", fixedAddress: true }, { taskName: "foreign" }];
    new Monitoring(stack, "Monitoring", { cluster, tasks, keepHistory: false });

    expect(JSON.stringify(serviceSpecs(stack)).match(/(?<=tasks\.)[\w-]+(?=\.mesos)/g)).toEqual(names);
  });
});
