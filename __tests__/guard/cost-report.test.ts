import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { Instance, type InstanceConfig } from "@cdktf/provider-aws/lib/instance";
import { Lb } from "@cdktf/provider-aws/lib/lb";
import { App, type TerraformStack, TerraformVariable, Testing } from "cdktf";

import { CostReport, type CostReportProps, NatGateways } from "../../lib";
import { MesosStack, StateLocation } from "../../lib/app/index";
import { readHosts } from "../../lib/app/settings/host-settings";
import { readKey, readSettings } from "../../lib/app/settings/read-settings";
import { appStacks } from "../support/app";
import { testApp, testCluster, testNetwork, testStack } from "../support/stacks";
import type { Block } from "../support/template";
import { describeTerraform, StackFolder } from "../support/terraform";

/** The messages that a synth adds to a report. */
function messages(report: CostReport): string[] {
  Testing.synth(report.node.scope as TerraformStack, true);
  return report.node.metadata.map(({ data }) => data as string);
}

function reportOn(build: (stack: TerraformStack) => unknown, props: Partial<CostReportProps> = {}) {
  const stack = testStack();
  build(stack);
  return new CostReport(stack, "Costs", { region: "eu-west-1", ...props });
}

const WEB: InstanceConfig = {
  instanceType: "t3.large",
  rootBlockDevice: { encrypted: true, volumeType: "gp3", volumeSize: 100 },
  metadataOptions: { httpTokens: "required" },
};

const web = (config: Partial<InstanceConfig> = {}) => {
  return (stack: TerraformStack) => new Instance(stack, "Web", { ...WEB, ...config });
};

describe("CostReport", () => {
  it("finds one machine with a router and a volume below $30 a month", () => {
    const props = { mastersRunTasks: true, router: { cidrs: ["0.0.0.0/0"] } };
    const report = reportOn((stack) => testCluster(stack, props).addVolume("blog", { sizeGiB: 20 }));

    expect(messages(report)[0]).toContain("$0.04 an hour and $26 a month");
  });

  it("prints the costs of the demo shop by part, and says for which region", () => {
    const { mesos } = appStacks();

    const [text] = messages(mesos.node.findChild("Costs") as CostReport);

    expect(text?.split("\n")).toEqual([
      "$0.34 an hour and $246 a month in eu-west-1, the default of aws_region, without traffic and logs",
      "  1 t3.small               $0.02 an hour and $17 a month",
      "  3 t3.large               $0.27 an hour and $200 a month",
      "  4 public IPv4 addresses  $0.02 an hour and $15 a month",
      "  170 GB of gp3 volumes    $0.02 an hour and $15 a month",
      expect.stringMatching(/^busy T3 machines add \$0\.05 /),
      expect.stringMatching(/^AWS's list prices of .*; for other regions, see .*costs\.md$/),
    ]);
  });

  it("follows the overrides of its stack, which add, change and remove resources", () => {
    const stack = testStack();
    const region = new TerraformVariable(stack, "region", { default: "eu-west-1" }).stringValue;
    web()(stack);
    new Lb(stack, "Lb", {});
    stack.addOverride("resource.aws_nat_gateway.Out", { subnet_id: "subnet-1" });
    stack.addOverride("resource.aws_instance.Web.instance_type", "t3.small");
    stack.addOverride("resource.aws_lb.Lb", null);
    stack.addOverride("variable.region.default", "us-east-1");

    const [text] = messages(new CostReport(stack, "Costs", { region }));

    expect(text).toMatch(/ in us-east-1, [^]* 1 t3\.small [^]* 1 NAT gateway /);
    expect(text).not.toContain("load balancer");
  });

  it("writes the costs in all regions beside the configuration", () => {
    const report = reportOn(web());
    messages(report);

    const page = readFileSync(join(App.of(report).outdir, "stacks/test/costs.md"), "utf8");

    expect(page).toContain("| region | an hour | a month | 1 t3.large | 100 GB of gp3 volumes | prices of |");
    expect(page).toMatch(/^\| us-east-1 \| \$0\.09 \| \$69 \| \$61 \| \$8 \| .* \|$/m);
    expect(page).toMatch(
      /^\| mx-central-1 \| at least \$0\.09 \| at least \$64 \| \$64 \| not known \| .* \|$/m,
    );
  });

  it("counts load balancers, NAT gateways and the greatest size of groups", () => {
    const report = reportOn((stack) => {
      const network = testNetwork(stack, { natGateways: NatGateways.ONE });
      const cluster = testCluster(stack, { network, masterType: "t3.small", agentCount: 1 });
      cluster.addScalingGroup("Spare", { agentType: "m7i.large", maxCount: 7 });
      new Lb(stack, "Lb", { subnets: ["subnet-1", "subnet-2"] });
      new Lb(stack, "Nlb", { loadBalancerType: "network", subnets: ["subnet-1"] });
    });

    const text = messages(report)[0] as string;

    expect(text).toContain("  7 m7i.large ");
    expect(text).toContain("  1 application load balancer ");
    expect(text).toContain("  1 network load balancer ");
    expect(text).toContain("  1 NAT gateway ");
  });

  it.each<[string, Partial<InstanceConfig>]>([
    ["1 x9.huge", { instanceType: "x9.huge" }],
    ["1 volume without a given type and size", { rootBlockDevice: { encrypted: true } }],
    ["1 t3.large in a number that only Terraform knows", { count: "${length(var.names)}" as never }],
  ])("names a part without a known price: %s", (name, config) => {
    const [text] = messages(reportOn(web(config)));

    expect(text).toMatch(/^at least /);
    expect(text).toMatch(new RegExp(`^ {2}${name} +price not known$`, "m"));
  });

  it("reports it if no price of a region is known", () => {
    expect(messages(reportOn(web(), { region: "eu-west-9" }))).toEqual([
      expect.stringMatching(/^AWS's prices in eu-west-9 are not known; for other regions, see .*costs\.md$/),
    ]);
  });

  it("prints nothing for a stack without costs", () => {
    expect(messages(reportOn(() => undefined, { monthlyBudget: 1 }))).toEqual([]);
  });

  it("says that Terraform will refuse a stack above the budget", () => {
    expect(messages(reportOn(web(), { monthlyBudget: 60 }))[1]).toMatch(
      /refuse.*\$75 a month in eu-west-1.*monthlyBudget is \$60.*1 t3\.large \$67, 100 GB of gp3 volumes \$9/,
    );
    expect(messages(reportOn(web(), { monthlyBudget: 80 }))).toHaveLength(1);
  });

  it("fails the synth on request, unless another region is cheap enough", () => {
    const variable = (monthlyBudget: number) => {
      const stack = testStack();
      web()(stack);
      const region = new TerraformVariable(stack, "place", { type: "string", default: "eu-west-1" });
      return new CostReport(stack, "Costs", { region: region.stringValue, monthlyBudget, failSynth: true });
    };

    expect(() => messages(reportOn(web(), { monthlyBudget: 70, failSynth: true }))).toThrow(
      "[test/Costs] this costs $75 a month in eu-west-1, and monthlyBudget is $70",
    );
    expect(() => messages(variable(50))).toThrow("this costs $75 a month in eu-west-1");
    expect(messages(variable(70))[1]).toContain("Terraform will refuse to deploy this");
  });

  it.each<[Partial<CostReportProps>, string | RegExp]>([
    [{ region: "Ireland" }, `test/Costs: 'region' must be a region of AWS like "eu-west-1", got "Ireland"`],
    [{ monthlyBudget: 0 }, /test\/Costs: 'monthlyBudget' must.*above 0, got 0\b/],
  ])("refuses %j", (props, message) => {
    expect(() => reportOn(web(), props)).toThrow(message);
  });
});

describe("monthlyBudget in cdktf.json", () => {
  const readBudget = (json: unknown, variable?: string) => readKey("monthlyBudget", json, variable);

  it("is a number of dollars", () => {
    expect([readBudget(undefined), readBudget(99.5)]).toEqual([undefined, 99.5]);
    expect([readBudget(99.5, ""), readBudget(99.5, "200")]).toEqual([99.5, 200]);
    expect(() => readBudget(99.5, "$200")).toThrow(
      'CDKTF_MESOS_MONTHLY_BUDGET must be a number of US dollars above 0, got "$200"',
    );
    expect(() => readBudget("300")).toThrow(
      'context.monthlyBudget in cdktf.json must be a number of US dollars above 0, got "300"',
    );
  });

  it("fails the synth only while nothing is deployed, because a destroy needs it", () => {
    const states = mkdtempSync(join(tmpdir(), "cdktf-mesos-states-"));
    const synth = () => {
      const state = StateLocation.from(states, undefined);
      const mesos = new MesosStack(testApp(), "mesos", readSettings({}), state, {}, { monthlyBudget: 99 });
      return messages(mesos.node.findChild("Costs") as CostReport);
    };

    expect(synth).toThrow("this costs $246 a month in eu-west-1, and monthlyBudget is $99");
    writeFileSync(join(states, "terraform.mesos.tfstate"), "{}");
    expect(synth()[1]).toContain("Terraform will refuse to deploy this");
    rmSync(states, { recursive: true });
  });

  it("is refused with hosts of your own, which cost nothing at AWS", () => {
    const context = { monthlyBudget: 9, hosts: { user: "a", masters: ["10.0.0.1"], agents: ["10.0.0.2"] } };

    expect(() => readHosts(context, readSettings({}, context))).toThrow(
      /monthlyBudget .*not go together with context\.hosts/,
    );
  });
});

describeTerraform("a budget in Terraform", () => {
  const directory = mkdtempSync(join(tmpdir(), "cdktf-mesos-budget-"));

  afterAll(() => rmSync(directory, { recursive: true }));

  /** Writes the parts of a stack about its budget, which need no provider. */
  function write(monthlyBudget: number): StackFolder {
    const stack = testStack();
    web()(stack);
    const region = new TerraformVariable(stack, "place", { type: "string", default: "eu-west-1" });
    new CostReport(stack, "Costs", { region: region.stringValue, monthlyBudget });
    const { locals, resource, variable } = JSON.parse(Testing.synth(stack, true)) as Record<string, Block>;
    const budget = { locals, variable, resource: { terraform_data: resource?.terraform_data } };
    writeFileSync(join(directory, "cdk.tf.json"), JSON.stringify(budget, undefined, 2));
    return new StackFolder(directory, process.env);
  }

  it("stops a plan in a region where the stack costs more, and never a destroy", async () => {
    const stack = write(70);

    const [dear, cheap, unknown] = [
      await stack.plan("-no-color"),
      await stack.apply("-var=place=us-east-1"),
      await stack.plan("-no-color", "-var=place=eu-west-9"),
    ];
    expect(dear.code).toBe(1);
    expect(dear.output.replace(/\s+│?\s*/g, " ")).toContain("this costs $75 a month in eu-west-1");
    expect(cheap.code).toBe(0);
    expect(unknown.output.replace(/\s+│?\s*/g, " ")).toContain("prices in this region are not known");
    expect((await write(10).destroy()).code).toBe(0);
  }, 60_000);
});
