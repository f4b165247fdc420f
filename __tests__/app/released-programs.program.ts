import { spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import {
  extractCommit,
  FIRST_RELEASE,
  THIRD_RELEASE,
  SECOND_RELEASE,
} from "../../development/package/extract-commit";
import { MesosStack, SockShopStack, StateLocation } from "../../lib/app";
import { readSettings } from "../../lib/app/settings/read-settings";
import type { Settings } from "../../lib/app/settings/settings";
import { testApp } from "../support/stacks";
import { configurationOf } from "../support/template";

const REPOSITORY = join(__dirname, "../..");

/** Both stacks that a `main.ts` makes with today's library, where neither Terraform nor any other program is installed. */
function stacksOf(project: string): string[] {
  symlinkSync(join(REPOSITORY, "lib"), join(project, "lib"));
  symlinkSync(join(REPOSITORY, "node_modules"), join(project, "node_modules"));
  const programs = join(project, "no-programs");
  mkdirSync(programs);
  const env = {
    HOME: process.env.HOME,
    PATH: programs,
    CDKTF_OUTDIR: join(project, "cdktf.out"),
    CDKTF_CONTEXT_JSON: "{}",
    // newer versions of Node warn of what cdktf itself uses
    NODE_NO_WARNINGS: "1",
  };
  const { stderr } = spawnSync(process.execPath, ["--require", "tsx/cjs", "main.ts"], {
    cwd: project,
    env,
    encoding: "utf8",
  });
  expect(stderr).toBe("");
  return ["mesos", "sock-shop"].map((stack) =>
    readFileSync(join(project, "cdktf.out/stacks", stack, "cdk.tf.json"), "utf8"),
  );
}

it("a literal object of settings of the second release makes the stacks of the defaults", () => {
  const literal: Settings = {
    clusterName: "sock-shop",
    masterCount: 1,
    masterType: "t3.small",
    agentCount: 3,
    agentType: "t3.large",
    agentCpus: 0,
    agentMemoryMiB: 0,
    copies: 1,
    monitoring: false,
    clusterMetrics: false,
    machineImage: "",
    tls: false,
    loadBalancer: false,
    domainName: "",
    hostedZoneId: "",
    certificateArn: "",
    accessLogBucket: "",
    flowLogDays: 0,
    taskLogDays: 0,
    weaveRange: "10.32.0.0/12",
    forgetCluster: false,
  };
  const stacks = (settings: Settings) => {
    const [app, state] = [testApp(), StateLocation.from("/project", undefined)];
    return [
      new MesosStack(app, "mesos", settings, state),
      new SockShopStack(app, "sock-shop", settings, state),
    ].map(configurationOf);
  };

  expect(stacks(literal)).toEqual(stacks(readSettings({})));
});

describe("the main.ts of a release", () => {
  const directory = mkdtempSync(join(tmpdir(), "cdktf-mesos-programs-"));
  afterAll(() => rmSync(directory, { recursive: true }));

  it("makes the same stacks as today's", () => {
    const newProject = () => mkdtempSync(join(directory, "project-"));
    const today = newProject();
    copyFileSync(join(REPOSITORY, "main.ts"), join(today, "main.ts"));
    const stacks = stacksOf(today);

    for (const commit of [FIRST_RELEASE, SECOND_RELEASE, THIRD_RELEASE]) {
      const released = newProject();
      extractCommit(REPOSITORY, commit, ["main.ts"], released);
      expect(stacksOf(released)).toEqual(stacks);
    }
  });
});
