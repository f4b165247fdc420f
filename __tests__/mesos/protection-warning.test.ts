import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { App, TerraformStack } from "cdktf";

import {
  DefaultsVersion,
  type LauncherOptions,
  MesosJob,
  MesosTask,
  type MesosTaskProps,
  Protection,
} from "../../lib";
import { NOT_ISOLATED } from "../../lib/mesos/workloads/deployment/protection-warning";
import { appStacks } from "../support/app";
import { allWarningsOf, importedCluster, testCluster, testStack } from "../support/stacks";

const { V7, V8 } = DefaultsVersion;
const WARNING = expect.stringContaining("\n  protection: Protection.ENFORCE,\n");

function warnings(stack: TerraformStack): string[] {
  return allWarningsOf(stack).filter((text) => text.startsWith(NOT_ISOLATED));
}

function withTasks(options: LauncherOptions, task: Partial<MesosTaskProps> = {}): TerraformStack {
  const stack = testStack();
  const cluster = importedCluster(stack, options);
  for (const taskName of ["web", "db"])
    new MesosTask(stack, taskName, { cluster, taskName, image: "a:1", ...task });
  return stack;
}

describe("the warning that tasks are not isolated", () => {
  it("comes once for a cluster without a version of the defaults, with the line to add", () => {
    const stack = testStack();
    new MesosJob(stack, "Job", { cluster: testCluster(stack), jobName: "job", image: "a:1" });

    expect(warnings(stack)).toEqual([WARNING]);
    expect(warnings(withTasks({}))).toEqual([WARNING]);
  });

  it.each<[LauncherOptions, Partial<MesosTaskProps>]>([
    [{ defaultsVersion: V8 }, {}],
    [{ defaultsVersion: V7 }, {}],
    [{ protection: Protection.OFF }, {}],
    [{ protection: Protection.REPORT }, {}],
    [{}, { protection: Protection.OFF }],
    [{}, { defaultsVersion: V8 }],
  ])("is silent for a cluster with %j and tasks with %j", (options, task) => {
    expect(warnings(withTasks(options, task))).toEqual([]);
  });

  it.each<[LauncherOptions, number]>([
    [{}, 1],
    [{ defaultsVersion: V7, protection: Protection.ENFORCE }, 1],
    [{ defaultsVersion: V7 }, 0],
    [{ defaultsVersion: V8 }, 0],
  ])("for an import that gets only the version of a cluster with %j, comes %i times", (options, count) => {
    const machines = testStack();
    const { masters, defaultsVersion } = testCluster(machines, options);
    const stack = new TerraformStack(App.of(machines), "services");
    new NullProvider(stack, "Null");
    const cluster = importedCluster(stack, { masters, defaultsVersion });
    new MesosTask(stack, "Web", { cluster, taskName: "web", image: "a:1" });

    expect([...warnings(machines), ...warnings(stack)]).toHaveLength(count);
  });
});

describe("in the demo shop, that warning", () => {
  const S3 = { backend: "s3", bucket: "states", region: "eu-west-1" };

  it("comes once with the state in S3, with the line for cdktf.json", () => {
    const { mesos, sockShop } = appStacks({}, S3);

    expect([mesos, sockShop].flatMap(warnings)).toEqual([
      expect.stringContaining('\n  "protection": "enforce"\n'),
    ]);
  });

  it.each<[Record<string, string>, object | undefined]>([
    [{}, undefined],
    [{ CDKTF_MESOS_PROTECTION: "off" }, S3],
    [{ CDKTF_MESOS_DEFAULTS_VERSION: "7" }, S3],
  ])("is silent with %j and the state %j", (env, state) => {
    expect(warnings(appStacks(env, state).sockShop)).toEqual([]);
  });
});
