import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { KeptProject, writeHostsProject } from "../kept-project";
import { temporaryDirectory } from "../rehearsal/support";

/** The smallest cluster, with what a lab does not have by itself: the address of a router, names, ports, users and a jump host. */
const PROGRAM = `
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { App, TerraformStack } from "cdktf";
import { HostCluster, MesosTask } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "own");
new NullProvider(stack, "Null");
const cluster = new HostCluster(stack, "Mesos", {
  clusterName: "own",
  masters: [{ host: "one.example.com", address: "192.168.0.1", user: "root", port: 22 }],
  agents: [{ host: "two.example.com" }],
  ssh: { privateKeyFile: "~/.ssh/no-such-key", user: "j.doe", port: 2222, bastionHost: "gate.example.com" },
  router: { cidrs: ["203.0.113.0/24"] },
});
new MesosTask(stack, "Web", { cluster, taskName: "web", image: "example.com/web:1", routes: [{ port: 3000 }] });
app.synth();
`;

describe("the lab, with a project for hosts of your own", () => {
  const { directory, remove } = temporaryDirectory();
  let kept: KeptProject;
  beforeAll(async () => {
    writeHostsProject(directory);
    writeFileSync(join(directory, "main.ts"), PROGRAM);
    kept = await KeptProject.start("lab", directory);
  }, 1_800_000);
  afterAll(async () => {
    await kept.end();
    remove();
  });

  it("makes nodes of machines that boot, and its URL answers", async () => {
    expect(kept.output).toMatch(/^one\.example\.com-master-1 +192\.168\.0\.1 +done +ok$/m);
    expect(kept.output).toMatch(/^two\.example\.com-agent-2 +\S+ +done +ok$/m);
    expect(await (await fetch(kept.url)).text()).toContain("This is the task web-");
  });

  it("lets the commands work in a second shell", async () => {
    const { code, output } = await kept.shell("for c in status open 'logs web'; do npx cdktf-mesos $c; done");

    expect(output).toContain(kept.url);
    expect(output).toContain("TASK_RUNNING for task 'web-");
    expect(code).toBe(0);
  });

  it("removes the nodes, and leaves nothing", async () => {
    const { code, output } = await kept.end();

    expect(output).toContain("this host is as it was before");
    expect(output).toContain("nothing is left");
    expect(code).toBe(0);
  });
});
