/** Interrupts `cdktf-mesos` and `cdktf` while the real Terraform runs a script. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../../simulation/aws/account/eventually";
import { isRunning } from "../../../simulation/aws/account/process-family";
import { outputOf } from "../../../simulation/project/command-run";
import { onTerminal } from "../../support/on-terminal";
import { describeTerraform } from "../../support/terraform";
import { writeSmallProject } from "../../simulation/rehearsal/small-project";
import { temporaryDirectory } from "../../simulation/rehearsal/support";

/** Three resources, one after another. The script of the second starts a child, which records its process id and waits. */
const APP = `
const { App, TerraformResource, TerraformStack } = require("cdktf");
const app = new App();
const stack = new TerraformStack(app, "small");
const [, slow] = ["first", "slow", "last"].map((name, index, names) => {
  const one = new TerraformResource(stack, name, { terraformResourceType: "terraform_data" });
  if (index > 0) one.addOverride("depends_on", ["terraform_data." + names[index - 1]]);
  return one;
});
slow.addOverride("provisioner", [{ "local-exec": { command: "sh -c 'echo $$ >../../../child; exec sleep 600'; true" } }]);
app.synth();
`;

/** The same with a script that runs in a destroy, and a stack that is destroyed after it. */
const TWO_STACKS = APP.replace("{ command:", '{ when: "destroy", command:').replace(
  "app.synth();",
  `const base = new TerraformStack(app, "base");
new TerraformResource(base, "cluster", { terraformResourceType: "terraform_data" });
stack.addDependency(base);
app.synth();`,
);

const DEPLOY = "cdktf-mesos deploy --auto-approve --verbose";

describeTerraform("Terraform writes its state, releases the lock and ends its scripts", () => {
  let project: string;
  let remove: () => void;
  /** Empty for a missing file. Terraform may delete its lock at any moment, so this does not look first. */
  function read(name: string): string {
    try {
      return readFileSync(join(project, name), "utf8");
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return "";
      throw error;
    }
  }

  beforeEach(() => {
    const temporary = temporaryDirectory();
    [project, remove] = [join(temporary.directory, "project"), temporary.remove];
    writeSmallProject(project, APP);
    writeFileSync(join(project, "package.json"), "{}");
    writeFileSync(
      join(project, "cdktf.json"),
      '{ "language": "typescript", "app": "node main.js", "projectId": "small", "sendCrashReports": "false" }',
    );
  });
  afterEach(() => remove());

  /** Starts a program in a process group of its own, and waits until the script runs. */
  async function start(program: string, args: readonly string[]): Promise<ChildProcess> {
    const env = { ...process.env, CHECKPOINT_DISABLE: "1", DISABLE_VERSION_CHECK: "1" };
    const child = spawn(program, args, { cwd: project, env, detached: true });
    for (const stream of [child.stdout, child.stderr]) stream.resume();
    await eventually(() => read("child") !== "" || child.exitCode !== null, 120_000);
    expect(read("child")).not.toBe("");
    return child;
  }

  async function expectStopped(): Promise<void> {
    const left = () =>
      [isRunning(Number(read("child"))), read(".terraform.small.tfstate.lock.info")].filter(Boolean);
    await eventually(() => left().length === 0, 120_000);
    expect(left()).toEqual([]);
    const { resources } = JSON.parse(read("terraform.small.tfstate")) as { resources: { name: string }[] };
    expect(resources.map(({ name }) => name)).toEqual(["first", "slow"]);
  }

  it("after Ctrl-C has ended the reader of its output, such as tee", async () => {
    const child = await start("npx", DEPLOY.split(" "));
    for (const stream of [child.stdout, child.stderr]) stream?.destroy();
    process.kill(-Number(child.pid), "SIGINT");

    await expectStopped();
  });

  it("after SIGTERM for npx alone", async () => {
    (await start("npx", DEPLOY.split(" "))).kill("SIGTERM");

    await expectStopped();
  });

  it("after its terminal was closed", async () => {
    const script = `trap 'kill -HUP $!' HUP; node_modules/.bin/${DEPLOY} & wait; wait $!; echo $? >code`;
    (await start(...onTerminal("bash", "-c", script))).kill("SIGKILL");

    await eventually(() => read("code") !== "", 120_000);
    expect(read("code")).toBe("129\n");
    await expectStopped();
  });

  it("after Ctrl-C in npx cdktf", async () => {
    const child = await start("npx", ["cdktf", "deploy", "--auto-approve"]);
    process.kill(-Number(child.pid), "SIGINT");

    await expectStopped();
  });

  it("after Ctrl-C in npx cdktf destroy, which then destroys no other stack", async () => {
    writeFileSync(join(project, "main.js"), TWO_STACKS);
    expect(
      spawnSync("node_modules/.bin/cdktf-mesos", ["deploy", "--auto-approve"], { cwd: project }).status,
    ).toBe(0);
    const child = await start("npx", ["cdktf", "destroy", "*", "--auto-approve"]);
    const ended = outputOf(child as never);
    process.kill(-Number(child.pid), "SIGINT");

    expect((await ended).output).toContain(
      "base is not destroyed, because the destroy of small was interrupted",
    );
    await expectStopped();
    expect(read("terraform.base.tfstate")).toContain('"name": "cluster"');
  });
});
