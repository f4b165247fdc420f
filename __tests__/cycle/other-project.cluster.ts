import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { synthesize } from "../../client/stacks/synthesize";
import { writeProject } from "../compose/projects";
import { describeTerraform } from "../support/terraform";
import { KeptProject } from "../simulation/kept-project";
import { linkModules } from "../simulation/rehearsal/small-project";

const SETTINGS = readFileSync(join(__dirname, "../../cli/new-project/template/common/cdktf.json"), "utf8");

const program = (stack: string, body: string) => `
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, TerraformStack } from "cdktf";
import { MesosCluster, MesosTask, Protection } from "cdktf-mesos";

const app = new App();
const stack = new TerraformStack(app, "${stack}");
const common = { clusterName: "one", ssh: { privateKeyFile: "~/.ssh/id_ed25519" }, protection: Protection.REPORT };
${body}
app.synth();
`;

const INFRA = `
new AwsProvider(stack, "Aws", { region: "eu-west-1" });
new MesosCluster(stack, "Mesos", {
  ...common, keyName: "my-key-pair", adminCidrs: ["0.0.0.0/0"], router: { cidrs: ["0.0.0.0/0"] }, mastersRunTasks: true,
});`;

const withTask = (name: string, cluster: string) =>
  program(
    name,
    `new MesosTask(stack, "Task", {
      cluster: MesosCluster.${cluster}, taskName: "${name}", image: "nginx:1.27", memoryMiB: 64, routes: [{ port: 80, path: "/${name}" }],
    });`,
  );

const DEPLOY = "npx cdktf-mesos deploy --auto-approve";
const MACHINES = "cdktf.out/stacks/infra-machines";

/** `web` is rehearsed. `api` knows nothing of that: it uses the rehearsal's copy as a project uses a real one. */
describeTerraform("a project that uses the cluster of another", () => {
  const root = writeProject({
    "infra/cdktf.json": SETTINGS,
    "infra/main.ts": program("machines", INFRA),
    "web/cdktf.json": SETTINGS,
    "web/main.ts": withTask("web", 'fromProject(stack, "Mesos", "../infra")'),
    "web/api/cdktf.json": SETTINGS,
  });
  let kept: KeptProject;
  beforeAll(async () => {
    for (const project of ["infra", "web"]) linkModules(join(root, project, "node_modules"));
    synthesize(join(root, "infra"));
    kept = await KeptProject.start("rehearse", join(root, "web"));
  });
  afterAll(() => kept.end());

  /** The output of commands that must succeed. */
  async function run(commands: string): Promise<string> {
    const { code, output } = await kept.shell(commands);
    if (code !== 0) throw new Error(`${commands} must succeed, got:\n${output.slice(-6000)}`);
    return output;
  }

  const inApi = (commands: string) => run(`cd api; ${commands}`);
  const declareApi = async (cluster: string) =>
    writeFileSync(join(await inApi("pwd"), "main.ts"), withTask("api", cluster));
  const tasks = async () =>
    (await inApi("npx cdktf-mesos status --json")).match(/"task":"api-[^"]+","framework":"[^"]+"/g);
  const refusal = async () => (await inApi(`! ${DEPLOY}`)).replace(/\s+/g, " ");

  it("is rehearsed with a copy of that cluster", async () => {
    expect(await (await fetch(`${kept.url}/web`)).text()).toContain("This is the task web");
    expect(readdirSync(join(root, "infra")).filter((name) => name.includes("tfstate"))).toEqual([]);
  });

  it("restarts no task when it changes from copied attributes to the reference", async () => {
    const copied = await run(
      "jq -c '.outputs[].value | select(.shared?) | { masters: [.masters[] | { host, instanceId: .instance_id }], " +
        "masterUrl: .shared.master_url }' terraform.infra-machines.tfstate",
    );
    await declareApi(`fromAttributes(stack, "Mesos", { ...common, ...${copied} })`);
    await inApi(DEPLOY);
    const before = await tasks();

    await declareApi('fromProject(stack, "Mesos", "..")');
    await inApi(DEPLOY);

    expect(before).toHaveLength(1);
    expect(await tasks()).toEqual(before);
  });

  it("can use the commands on that cluster", async () => {
    expect(await inApi("npx cdktf-mesos open")).toContain(`${kept.url}/api`);
    expect(await inApi("npx cdktf-mesos logs api; npx cdktf-mesos exec api -- echo inside")).toContain(
      "inside",
    );
    expect(await inApi("! npx cdktf-mesos replace master-1")).toContain("run this command there");
  });

  it("follows a replaced master", async () => {
    await run("npx cdktf-mesos replace master-1 --accept");

    expect(await inApi("npx cdktf-mesos ssh master-1 -- echo reached")).toContain("reached");
    await inApi(DEPLOY);
    expect(await tasks()).toHaveLength(1);
  });

  it("removes its tasks at a destroy after its state was lost", async () => {
    await inApi("rm terraform.api.tfstate*");

    expect(await inApi("! npx cdktf-mesos destroy --auto-approve 2>&1")).toContain(
      "destroy api --force-state",
    );
    expect(await inApi("npx cdktf-mesos destroy --auto-approve --force-state")).toMatch(
      /remove +service api/,
    );
    expect(await run("npx cdktf-mesos ssh master-1 -- sudo ls /opt/cdktf-mesos/launcher/owners")).toBe("web");
    await inApi(DEPLOY);
  });

  it("refuses settings that are not the deployed ones", async () => {
    await run(`sed -i 's/"protection": 1/"protection": 2/' ${MACHINES}/cdk.tf.json`);

    expect(await refusal()).toContain("differs from that project's last synth in 'protection'.");
  });

  it("says that the cluster is gone, and can still be destroyed", async () => {
    await run("npx cdktf-mesos destroy --auto-approve");
    expect(await refusal()).toContain("is not deployed, or was destroyed");
    await run("rm terraform.infra-machines.tfstate");
    expect(await refusal()).toContain("is not deployed, or was destroyed");

    await declareApi('fromProject(stack, "Mesos", "..", { forget: true })');
    await inApi("npx cdktf-mesos destroy --auto-approve");

    expect(await kept.end()).toMatchObject({ code: 0, output: expect.stringContaining("nothing is left") });
  });
});
