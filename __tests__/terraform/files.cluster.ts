import { createHash, randomBytes } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { TerraformStack } from "cdktf";

import { MesosJob, MesosTask, TaskFile } from "../../lib";
import { FILE_LIMITS } from "../../lib/task/properties/file-source";
import { type Rehearsal, startRehearsal } from "../../simulation/rehearsal";
import type { Machine } from "../../simulation/rehearsal/machine";
import { testCluster } from "../support/stacks";
import { describeTerraform, type TerraformProject, terraformProject } from "../support/terraform";
import { bash, startedTaskPid } from "./running-task";

describeTerraform("the files of tasks on a cluster", () => {
  const directory = mkdtempSync(join(tmpdir(), "cdktf-mesos-files-"));
  const large = randomBytes(FILE_LIMITS.compressedBytes - 4096);
  let rehearsal: Rehearsal;
  let project: TerraformProject;

  beforeAll(async () => {
    mkdirSync(join(directory, "site"));
    writeFileSync(join(directory, "site/large"), large);
    rehearsal = await startRehearsal({ directory: join(directory, "rehearsal") });
    project = await terraformProject(rehearsal.hooks);
  });
  afterAll(async () => {
    await project.close();
    await rehearsal.close();
    rmSync(directory, { recursive: true });
  });

  function deploy(text: string, more: Record<string, TaskFile> = {}) {
    project.synth((app) => {
      const stack = new TerraformStack(app, "files");
      new AwsProvider(stack, "Aws", { region: "eu-west-1" });
      new NullProvider(stack, "Null");
      const ssh = { privateKeyFile: rehearsal.privateKeyFile, port: rehearsal.sshPort };
      const cluster = testCluster(stack, { agentCount: 1, adminCidrs: ["127.0.0.0/8"], ssh });
      const files = {
        "/site": TaskFile.fromPath(join(directory, "site")),
        "/etc/text": TaskFile.fromText(text),
      };
      new MesosTask(stack, "Web", {
        cluster,
        taskName: "web",
        image: "nginx",
        ports: [80],
        startTimeoutSec: 30,
        files: { ...files, ...more },
        tmpfs: [{ path: "/cache" }],
        readOnlyRoot: true,
      });
      new MesosJob(stack, "Job", {
        cluster,
        jobName: "job",
        image: "weaveworksdemos/catalogue-db:0.3.0",
        files: { "/job": TaskFile.fromText("#!/bin/sh\nexit 0\n", { mode: "0755" }) },
        command: ["/job"],
      });
    });
    return project.stack("files").apply();
  }

  /** Runs a script in the root of the task, with the programs of its agent. */
  async function inTask(script: string): Promise<string> {
    const { id = "" } = rehearsal.machines().find(({ name }) => name === "demo-agent-1") ?? {};
    const agent = rehearsal.machine(id) as Machine;
    return bash(agent, `cd "/proc/$1/root"; ${script}`, await startedTaskPid(agent, "web-1"));
  }

  it("reach a service and a job, up to their limit", async () => {
    expect(await deploy("one")).toMatchObject({ code: 0 });

    expect(await inTask("sha256sum <site/large; cat etc/text; touch cache/a; ! touch a")).toBe(
      `${createHash("sha256").update(large).digest("hex")}  -\none`,
    );
  });

  it("update the service when they change", async () => {
    expect(await deploy("two")).toMatchObject({ code: 0 });

    expect(await inTask("cat etc/text")).toBe("two");
  });

  it("return to the old content if an update fails", async () => {
    const { code, output } = await deploy("three", { "/usr": TaskFile.fromText("") });

    expect(code).toBe(1);
    expect(output).toContain("/usr must be a file in the container");
    expect(output).toContain("the previous version runs on all replicas again");
    expect(await inTask("cat etc/text")).toBe("two");
  });
});
