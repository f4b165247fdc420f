import { readFileSync } from "node:fs";
import { join } from "node:path";
import { writeProject } from "../compose/projects";
import { KeptProject } from "../simulation/kept-project";
import { linkModules } from "../simulation/rehearsal/small-project";
import { describeTerraform } from "../support/terraform";

const PROGRAM = `
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { App, TerraformStack } from "cdktf";
import { Environment, MesosCluster, MesosTask, RouteCertificate, Volume } from "cdktf-mesos";

const app = new App();
const production = new TerraformStack(app, "blog");
new AwsProvider(production, "Aws", { region: "eu-west-1" });
const machines = new MesosCluster(production, "Mesos", {
  clusterName: "blog", ssh: { privateKeyFile: "~/.ssh/id_ed25519" }, keyName: "my-key-pair", adminCidrs: ["0.0.0.0/0"],
  router: { cidrs: ["0.0.0.0/0"] }, mastersRunTasks: true,
});
const environment = new Environment(production, "Environment", { names: ["pr-*"] });
const [stack, cluster] = [environment.stack, environment.use(machines)];
if (!environment.isProduction) new AwsProvider(stack, "Aws", { region: "eu-west-1" });
new MesosTask(stack, "Web", {
  cluster, taskName: "web", image: "nginx:1.27", memoryMiB: 64,
  volumes: [{ volume: new Volume(stack, "Data", { cluster, volumeName: "data", sizeGiB: 1 }), path: "/data" }],
  routes: [{ host: environment.name + ".example.com", port: 80, certificate: RouteCertificate.none() }],
});
app.synth();
`;

describeTerraform("a preview on AWS, which reads its machines from production's state", () => {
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
    if (code !== 0) throw new Error(`${commands} must succeed, got:\n${output.slice(-6000)}`);
    return output;
  }

  it("is deployed by plain Terraform, and leaves production's state as it is", async () => {
    const before = await run("cksum terraform.blog.tfstate");

    await run(
      "CDKTF_MESOS_ENVIRONMENT=pr-1 npx cdktf-mesos synth; cd cdktf.out/stacks/pr-1; terraform init; terraform apply -auto-approve",
    );

    expect(await run(`curl --silent --header 'Host: pr-1.example.com' ${kept.url}`)).toContain("pr-1-web");
    expect(await run("npx cdktf-mesos status --stack pr-1")).toMatch(/pr-1-data[^]*1 of 1/);
    expect(await run("npx cdktf-mesos exec --stack pr-1 web -- echo inside")).toContain("inside");
    expect(await run("! npx cdktf-mesos replace --stack pr-1 master-1")).toContain("for production");
    expect(await run("cksum terraform.blog.tfstate")).toBe(before);
  });

  it("loses its disk when it is destroyed", async () => {
    expect(await run("npx cdktf-mesos destroy --auto-approve pr-1")).toMatch(/DELETE +pr-1-data/);
    expect(await run("npx cdktf-mesos diff; npx cdktf-mesos ps --services")).toMatch(/no changes\nweb$/);
  });
});
