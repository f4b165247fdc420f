/** Two commands in one folder, with the real Terraform. */
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { synthesizeOnce } from "../../../client/stacks/current-stacks";
import { isAlive } from "../../../client/system/is-alive";
import { StackRunner } from "../../../client/terraform/stack-runner";
import { eventually } from "../../../simulation/aws/account/eventually";
import { failure, projectForEachTest, type StacksProject } from "./stacks-project";

let project: StacksProject;
projectForEachTest((one) => (project = one).declare({ app: {} }));

/** Runs the program without our lock, as cdktf does. */
const synth = () => project.runProgram(process.execPath, "main.js");

it("no command synthesizes while a deploy waits for an answer", async () => {
  const first = await project.confirm("deploy", async () => {
    project.declare({ app: { version: "2" } });
    for (const command of ["deploy --auto-approve", "diff", "destroy --auto-approve", "synth"]) {
      expect(await project.run(command)).toMatchObject({
        code: 1,
        output: expect.stringMatching(/deploy \(process \d+\) is using the stacks in cdktf\.out/),
      });
    }
  });

  expect([first.code, project.events()]).toEqual([0, ["create app 1"]]);
  expect(readdirSync(project.path("cdktf.out")).filter((name) => name.startsWith("."))).toEqual([]);
});

it("a deploy applies nothing after another synth has changed its stack, but continues if nothing has changed", async () => {
  expect(
    await project.confirm("deploy", () => (project.declare({ app: { version: "2" } }), synth())),
  ).toMatchObject(failure("another synth has changed the files of the stack app"));
  expect(await project.confirm("deploy --skip-synth", synth)).toMatchObject({ code: 0 });

  expect(project.events()).toEqual(["create app 2"]);
});

it("a killed deploy blocks a synth only as long as its Terraform runs", async () => {
  project.declare({ app: { then: "echo $PPID >../../../terraform && sleep 300" } });
  const deploy = project.start("deploy --auto-approve");
  await eventually(() => project.read("terraform") !== "", 240_000);
  const terraform = Number(project.read("terraform"));
  expect(terraform).toBeGreaterThan(1);
  // or it would end at its next line of output, which nobody reads any more
  process.kill(terraform, "SIGSTOP");
  deploy.kill("SIGKILL");
  await once(deploy, "exit");

  const refused = await project.run("synth");
  process.kill(-terraform, "SIGKILL");

  expect(refused).toMatchObject(failure(`Terraform (process ${terraform}) is using the stacks`));
  expect(await project.run("synth")).toMatchObject({ code: 0 });
});

it("the Terraform of a killed deploy stops in order, and the next deploy continues", async () => {
  project.declare({ app: { then: "echo $PPID >../../../terraform; while sleep 0.1; do echo on; done" } });
  const deploy = project.start("deploy --auto-approve");
  await eventually(() => project.read("terraform") !== "", 240_000);
  deploy.kill("SIGKILL");
  await eventually(() => !isAlive(Number(project.read("terraform"))), 60_000);

  expect(project.read("terraform.app.tfstate")).toContain('"tainted"');
  project.declare({ app: {} });
  expect(await project.run("deploy --auto-approve")).toMatchObject({ code: 0 });
});

it("renew and the other commands that run Terraform hold the folder, and notice a synth too", async () => {
  await project.run("synth");
  synthesizeOnce(project.folder, { skipSynth: true });
  const folder = StackRunner.open(project.folder, "app");
  expect(await project.run("synth")).toMatchObject(failure(`(process ${process.pid}) is using the stacks`));

  project.declare({ app: { version: "2" } });
  await synth();

  await expect(folder.withEnvironment({}).withPlan({}, () => undefined)).rejects.toThrow(
    "another synth has changed",
  );
});
