import * as fs from "node:fs";
import { join } from "node:path";
import { Testing } from "cdktf";
import { printAdvice } from "../../../cli/new-project/new-project";
import { writeTemplate } from "../../../cli/new-project/template-files";
import { commandsBelow } from "../../../development/package/documented";
import { readmeProgram, readPage } from "../../../development/package/project";
import { CostReport } from "../../../lib";
import { writeProject } from "../../compose/projects";
import { testCluster, testStack } from "../../support/stacks";
import { optionsOf, planFor } from "./support";

const [create = "", ...others] = commandsBelow("In your own stack", readPage("README.md"))
  .replace(/ *#.*/g, "")
  .trim()
  .split("\n");
const [folder = "", ...options] = create.split(" ").slice(3);

async function written(...more: string[]) {
  const project = join(writeProject({}), "clone", folder);
  const plan = await planFor([...options, ...more]);
  writeTemplate(project, plan);
  return { project, plan, program: fs.readFileSync(join(project, "main.ts"), "utf8") };
}

it("the README's command writes the README's program, and names its placeholders", async () => {
  const { project, plan, program } = await written();

  expect(program).toBe(readmeProgram());
  expect(fs.readdirSync(project)).toEqual([
    ".gitignore",
    "README.md",
    "cdktf.json",
    "main.ts",
    "package.json",
    "tsconfig.json",
  ]);
  expect(plan.todos).toEqual([
    "In main.ts, put in your own values for: keyName, privateKeyFile, adminCidrs.",
  ]);
});

it("puts in the region, the key and the address that it looks up", async () => {
  const { program } = await written("--region", "us-east-1", "--key-pair", "ours", "--key", "/keys/ours");

  expect(program).toContain('{ region: "us-east-1" }');
  expect(program).toContain(
    'keyName: "ours", ssh: { privateKeyFile: "/keys/ours" }, adminCidrs: ["198.51.100.4/32"],\n',
  );
});

it("prints the price of the cost report, and the README's next commands", async () => {
  const [stack, lines] = [testStack(), [] as string[]];
  testCluster(stack, { agentType: "t3.small" });
  const report = new CostReport(stack, "Costs", { region: "eu-west-1" });
  Testing.synth(stack, true);

  printAdvice((await written()).plan, { folder, print: (line) => lines.push(line) });

  const [price = "no price"] = /\$\d+ a month/.exec(lines.join()) ?? [];
  expect(JSON.stringify(report.node.metadata)).toContain(price);
  expect(lines.map((line) => line.replace(/#.*/, "").trim())).toEqual(expect.arrayContaining(others));
});

it.each([
  "--compose=compose.yaml",
  "--host=server",
  "--domain=example.com",
  "--public",
  "--backup=s3:bucket",
])("refuses %s, which it would ignore", (option) => {
  expect(() => optionsOf(["--minimal", option])).toThrow(/cannot be used with/);
});
