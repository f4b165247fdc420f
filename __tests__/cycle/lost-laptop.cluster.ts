/** A project on AWS with a local state, of which only the program is left. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { writeProject } from "../compose/projects";
import { KeptProject } from "../simulation/kept-project";
import { linkModules } from "../simulation/rehearsal/small-project";
import { describeTerraform } from "../support/terraform";

const PROGRAM = `
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, TerraformStack } from "cdktf";
import { MesosCluster, MesosTask } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "blog");
new AwsProvider(stack, "Aws", { region: "eu-west-1" });
const cluster = new MesosCluster(stack, "Mesos", {
  clusterName: "blog", ssh: { privateKeyFile: "~/.ssh/id_ed25519" }, keyName: "my-key-pair", adminCidrs: ["0.0.0.0/0"],
  router: { cidrs: ["0.0.0.0/0"] }, mastersRunTasks: true,
});
new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx:1.27", memoryMiB: 64, environment: { V: process.env.V ?? "1" } });
app.synth();
`;

describeTerraform("a laptop that is lost with the state of a cluster on AWS", () => {
  const settings = readFileSync(join(__dirname, "../../cli/new-project/template/common/cdktf.json"), "utf8");
  const project = writeProject({ "cdktf.json": settings, "main.ts": PROGRAM });
  let kept: KeptProject;
  beforeAll(async () => {
    linkModules(join(project, "node_modules"));
    kept = await KeptProject.start("rehearse", project);
  });
  afterAll(() => kept.end());

  async function run(commands: string): Promise<string> {
    const { code, output } = await kept.shell(commands);
    if (process.env.VERBOSE) process.stderr.write(`$ ${commands}\n${output}\n\n`);
    if (code !== 0) throw new Error(`${commands} must succeed, got:\n${output.slice(-6000)}`);
    return output;
  }

  /** Deletes all but the program, and returns the command that fetches the state. */
  async function loseLaptop(): Promise<string> {
    const address = await run(
      "jq -r 'first(.outputs[].value.masters?[0].host // empty)' terraform.blog.tfstate",
    );
    await run("rm -rf terraform.blog.tfstate* .cluster-secrets secrets.auto.tfvars");
    return `CDKTF_MESOS_MASTER=${address} npx cdktf-mesos status`;
  }

  it("gets the state from a master that has been replaced", async () => {
    expect(
      await run("npx cdktf-mesos deploy --auto-approve; npx cdktf-mesos replace --accept master-1"),
    ).not.toContain("only in this folder");
    const fetch = await loseLaptop();

    expect(await run("! npx cdktf-mesos status")).toContain("CDKTF_MESOS_MASTER=ADDRESS");
    expect(await run(fetch)).toMatch(/fetched the state[^]*1 of 1 replica is healthy/);
    expect(await run("npx cdktf-mesos diff")).toContain("no changes");
  });

  it("gets a newer state only on request, with the secret of changed passwords", async () => {
    await run(
      "mkdir .old; cp terraform.blog.tfstate* .old; npx cdktf-mesos change-passwords --auto-approve; cp .old/* .",
    );
    expect(await run("! npx cdktf-mesos deploy --auto-approve")).toMatch(
      /newer state[^]*CDKTF_MESOS_MASTER=\d/,
    );

    expect(await run(await loseLaptop())).toContain("fetched the secret");
    expect(await run("npx cdktf-mesos diff")).toContain("no changes");
  });

  it("gets the result of a plain apply, after the next command", async () => {
    await run("V=2 npx cdktf-mesos synth; cd cdktf.out/stacks/blog; terraform apply -auto-approve");
    expect(await run("npx cdktf-mesos status")).toContain("updated the masters' copy");

    await run(await loseLaptop());

    expect(await run("V=2 npx cdktf-mesos diff")).toContain("no changes");
    expect(await run("npx cdktf-mesos destroy --auto-approve")).not.toContain("only in this folder");
  });
});
