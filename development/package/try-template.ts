import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { command } from "./command";
import { commandsBelow } from "./documented";
import { readmeProgram, readPage, runCommands } from "./project";
import { checkInstalled } from "./shipped-files";
import { planStack, QUIET } from "./simulated-cloud";
import { REPOSITORY } from "../repository";

/** Answers to the questions of `cdktf init`. */
export const ANSWERS = "--project-name=payments --project-description=trial --enable-crash-reporting=false";

/** A unit test for the template's Jest. */
export const TEST = `import { TerraformStack, Testing } from "cdktf";
import { HostCluster } from "cdktf-mesos";

it("synthesizes a cluster", () => {
  const [stack, hosts] = [new TerraformStack(Testing.app(), "test"), [{ host: "192.0.2.1" }]];
  new HostCluster(stack, "Hosts", { clusterName: "test", masters: hosts, agents: hosts, ssh: { privateKeyFile: "~/key" } });
  expect(Testing.synth(stack)).toContain("192.0.2.1");
});
`;

/** Puts the README's program into cdktf's own template, with the tarball of `npm pack`. Then it uses the template's tools. */
export function tryTemplate(project: string): void {
  const page = readPage("docs/install.md");
  const run = (commands: string) => runCommands(project, `export ${QUIET.join(" ")}\n${commands}`);
  run(commandsBelow("From cdktf's own template", page).replace("--local", `$& ${ANSWERS}`));
  command(REPOSITORY, "npm", "pack", "--pack-destination", project);
  run("npm install ./cdktf-mesos-*.tgz");
  checkInstalled(REPOSITORY, project);
  run(commandsBelow("The cdktf command", page));

  writeFileSync(join(project, "main.ts"), readmeProgram());
  writeFileSync(join(project, "__tests__/main-test.ts"), TEST);
  run("npx --no-install cdktf synth && npm test");
  process.stdout.write(`cdktf's template: ${planStack(project, "payments")} resources planned\n`);
}
