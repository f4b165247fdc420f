import { type ChildProcess, spawn } from "node:child_process";
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { OWN_KEYS } from "../../simulation/terraform/prepare-connections";
import { describeTerraform } from "../support/terraform";
import { KeptProject } from "../simulation/kept-project";
import { linkModules } from "../simulation/rehearsal/small-project";
import { temporaryDirectory } from "../simulation/rehearsal/support";
import { describeClones } from "./describe-clones";
import { describeReleases } from "./describe-releases";

const PROGRAM = `
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { App, TerraformStack } from "cdktf";
import { HostCluster, MesosTask } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "one");
new NullProvider(stack, "Null");
const server = { host: "192.0.2.11" };
const cluster = new HostCluster(stack, "Mesos", {
  clusterName: "one", masters: [server], agents: [server],
  ssh: { privateKeyFile: process.env.KEY ?? "~/.ssh/id_ed25519.pub", user: "me", connectTimeoutSec: 60 },
});
new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx:1.27", cpus: 0.1, memoryMiB: Number(process.env.MEMORY ?? 64) });
app.synth();
`;

describeTerraform("a project that names only a public key", () => {
  const { directory, remove } = temporaryDirectory();
  const [socket, key] = [join(directory, ".agent"), `$HOME/${OWN_KEYS}/user.pub`];
  const withAgent = `export SSH_AUTH_SOCK=${socket} CDKTF_MESOS_TEST_AGENT=true KEY=${key} TF_VAR_private_key_file=${key}`;
  let kept: KeptProject;
  let agent: ChildProcess;

  beforeAll(async () => {
    agent = spawn("ssh-agent", ["-D", "-a", socket]);
    cpSync(join(__dirname, "../../cli/new-project/template/common"), directory, { recursive: true });
    writeFileSync(join(directory, "main.ts"), PROGRAM);
    linkModules(join(directory, "node_modules"));
    kept = await KeptProject.start("rehearse", directory);
  });
  afterAll(async () => {
    agent.kill();
    await kept.end();
    remove();
  });

  /** The output of commands that must succeed. */
  async function run(...commands: string[]): Promise<string> {
    const { code, output } = await kept.shell(commands.join(" && "));
    if (code !== 0) throw new Error(`${commands.at(-1)} must succeed, got:\n${output.slice(-6000)}`);
    return output;
  }

  it("is rehearsed with the rehearsal's own key", async () => {
    expect(await run("test ! -e .cluster-secrets", "npx cdktf-mesos status")).toMatch(/^web-1 +running/m);
  });

  describeReleases(run);
  describeClones(run);

  it("keeps its passwords, and can change them, once that key has moved into an agent", async () => {
    await run(
      `export SSH_AUTH_SOCK=${socket}`,
      'ssh-add "$TF_VAR_private_key_file"',
      `mkdir -p ~/${OWN_KEYS}`,
      `ssh-add -L >${key}`,
    );

    expect(await run(withAgent, "npx cdktf-mesos deploy --auto-approve")).toContain("fetched the secret");
    expect(await run(withAgent, "npx cdktf-mesos change-passwords --auto-approve")).toContain(
      "The passwords are changed",
    );
    await run(
      withAgent,
      "rm secrets.auto.tfvars",
      "npx cdktf-mesos deploy --auto-approve",
      "npx cdktf-mesos destroy --auto-approve",
    );
  });

  it("gets a generated secret from the first cdktf deploy, which is in no other file", async () => {
    const output = await run(
      withAgent,
      "rm -r .cluster-secrets",
      "npx cdktf deploy --auto-approve --skip-provider-lock",
      "npx cdktf-mesos status",
    );
    const secret = await run("cat .cluster-secrets/one-*");

    expect(output).toContain("keep a copy elsewhere");
    expect(output).not.toContain(secret);
    expect(await run(`grep -rl ${secret} .`)).toMatch(/^\.\/\.cluster-secrets\/one-\w{8}$/);
  });
});
