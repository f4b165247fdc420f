import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { type TerraformResource, TerraformStack, TerraformVariable, Token } from "cdktf";
import { summarize } from "../../cli/deploy/summary";
import { readStack } from "../../client/stacks/stack-files";
import { HostCluster, MesosTask, RouteCertificate } from "../../lib";
import { TerraformData } from "../../lib/private/terraform-data";
import { setVariables, synthApp } from "./app-project";
import { describeTerraform, type TerraformProject, terraformProject } from "../support/terraform";

const OFFICE = "192.0.2.0/24";

describeTerraform("Terraform's own plan", () => {
  let project: TerraformProject;
  let target: string;
  const folder = () => project.stack("one");
  const variables = (open: string[], hidden = OFFICE) => [
    target,
    `-var=open=${JSON.stringify(open)}`,
    `-var=hidden=${hidden}`,
  ];
  const sentences = (output: string) => output.replace(/ +/g, " ").match(/[+~-] "[\w ]+: .*/g);

  /** The tests plan and apply only the record, which contacts no host. */
  beforeAll(async () => {
    project = await terraformProject();
    project.synth((app) => {
      const stack = new TerraformStack(app, "one");
      const variable = (id: string, config: object) => new TerraformVariable(stack, id, config);
      const open = variable("open", { type: "list(string)" }).listValue;
      const hidden = variable("hidden", { type: "string", sensitive: true }).stringValue;
      const later = Token.asString(
        new TerraformData(stack, "Later", { input: "10.0.0.0/8" }).interpolationForAttribute("output"),
      );
      const [hosts, ssh] = [[{ host: "127.0.0.11" }], { privateKeyFile: "/no/key" }];
      const router = { cidrs: ["0.0.0.0/0"], routeCidrs: [hidden] };
      const cluster = new HostCluster(stack, "Mesos", {
        clusterName: "demo",
        masters: hosts,
        agents: hosts,
        ssh,
        router,
      });
      cluster.allowToAgents("Own", 9000, open, "a test");
      new MesosTask(stack, "Web", {
        cluster,
        taskName: "web",
        image: "any:1",
        routes: [{ port: 80, path: "/covert", certificate: RouteCertificate.none() }],
        publishedPorts: [{ port: 25, cidrs: [later] }],
      });
      const record = cluster.node.findChild("Launcher").node.findChild("Exposure") as TerraformResource;
      record.dependsOn = [];
      target = `-target=terraform_data.${record.friendlyUniqueId}`;
    });
  });
  afterAll(() => project.close());

  it("says who reaches what at a first deploy, also with unknown and sensitive values", async () => {
    const { code, output } = await folder().apply(...variables([OFFICE, "10.0.0.0/8"]));

    expect([code, sentences(output)]).toEqual([
      0,
      [
        '+ "all stacks: default for routes without cidrs" = "open to sensitive networks"',
        `+ "all stacks: host port tcp 9000" = "open to 10.0.0.0/8, ${OFFICE}"`,
        '+ "all stacks: ports 80 and 443 of the routers" = "open to EVERYONE (0.0.0.0/0)"',
        '+ "web: published port tcp 25" = (known after apply)',
        '+ "web: route */(hidden 3d) to its port 80" = "open to sensitive networks"',
      ],
    ]);
    expect(JSON.stringify(await folder().resources())).not.toContain("covert");
  });

  it("has no changes if the same networks have another order", async () => {
    expect(await folder().plan("-detailed-exitcode", ...variables(["10.0.0.0/8", OFFICE]))).toMatchObject({
      code: 0,
    });
  });

  it("shows only the ways that change, and says EVERYONE if a variable does", async () => {
    const { output } = await folder().plan(...variables([OFFICE, "0.0.0.0/0"], "0.0.0.0/0"));

    expect(sentences(output)).toEqual([
      '~ "all stacks: default for routes without cidrs" = "open to sensitive networks" -> "open to EVERYONE (sensitive networks)"',
      `~ "all stacks: host port tcp 9000" = "open to 10.0.0.0/8, ${OFFICE}" -> "open to EVERYONE (0.0.0.0/0, ${OFFICE})"`,
      '~ "web: route */(hidden 3d) to its port 80" = "open to sensitive networks" -> "open to EVERYONE (sensitive networks)"',
    ]);
  });

  it("gives our plan the same words, also for an empty list", async () => {
    const plan = await folder().planJson(...variables([], "0.0.0.0/0"));
    const template = readStack(folder().directory);
    const { exposure } = summarize({ name: "one", folder: ".", lines: [], plan, template });

    expect(exposure.map(({ name, detail }) => `${name}: ${detail}`)).toContain(
      `all stacks: host port tcp 9000: open to nobody; was open to 10.0.0.0/8, ${OFFICE}`,
    );
  });

  it("is destroyed without an error", async () => {
    expect(await folder().destroy(...variables([]))).toMatchObject({ code: 0 });
  });
});

describeTerraform("the plan of the demo shop", () => {
  it("says EVERYONE if shop_cidrs does", async () => {
    const project = await terraformProject();
    try {
      const key = join(project.directory, "key");
      execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", key]);
      synthApp(project);
      setVariables(project, {
        private_key_file: key,
        aws_key_name: "demo",
        admin_cidrs: [OFFICE],
        shop_cidrs: ["0.0.0.0/0"],
      });
      const { output } = await project.stack("mesos").plan();

      expect(output).toMatch(/default for routes without cidrs" += "open to EVERYONE \(0.0.0.0\/0\)"/);
    } finally {
      await project.close();
    }
  });
});
