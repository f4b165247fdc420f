/** Stacks that leave the program while they are deployed, with the real Terraform. */
import { copyFileSync, readdirSync, renameSync, rmSync } from "node:fs";
import { SimulatedS3 } from "../../support/simulated-s3";
import {
  type DeclaredStack,
  failure,
  printing,
  projectForEachTest,
  type StacksProject,
} from "./stacks-project";

const DEPLOY = "deploy --auto-approve";
const DESTROY = "destroy --auto-approve --skip-synth";
const LEFT =
  "the stack app is no longer in the program, but its state still has 1 resource, which may cost money.";

let project: StacksProject;
let s3: SimulatedS3;
projectForEachTest((one) => (project = one));
beforeEach(async () => void (s3 = await SimulatedS3.start()));
afterEach(() => s3.close());

async function deploy(stacks: Record<string, DeclaredStack>): Promise<void> {
  project.declare(stacks);
  expect(await project.run(DEPLOY)).toMatchObject({ code: 0 });
  project.events();
}

it("each command names it, and only a destroy with its name removes it, before the stack that it reads", async () => {
  await deploy({ base: {}, app: { reads: "base" } });
  project.declare({ base: {} });
  const notice = `${LEFT} To remove them, run: npx cdktf-mesos destroy app`;

  expect(await project.run(DEPLOY)).toMatchObject(printing(notice));
  expect(await project.run("diff --json --skip-synth")).toMatchObject(
    printing('"removedStacks": [\n    "app"'),
  );
  const all = await project.run(`${DESTROY} *`);
  expect([all, all]).toMatchObject([
    failure(notice),
    failure("destroy it too: npx cdktf-mesos destroy base app"),
  ]);
  expect(project.events()).toEqual([]);

  expect(await project.run(`${DESTROY} app base`)).toMatchObject({ code: 0 });
  expect(project.events()).toEqual(["destroy app 1", "destroy base 1"]);
  expect((await project.run("diff --skip-synth")).output).not.toContain("app");
  expect(readdirSync(project.path("cdktf.out/stacks"))).toEqual(["base"]);
});

it("one with a state in S3 is named, also after cdktf has deleted its folder", async () => {
  await deploy({ old: { backend: s3.backend("old") }, app: { backend: s3.backend("app") } });
  project.declare({ other: {} });

  expect(await project.run("destroy --auto-approve old")).toMatchObject(printing(LEFT));
  expect(project.events()).toEqual(["destroy old 1"]);

  await project.runProgram("node_modules/.bin/cdktf", "synth");
  expect(await project.run(`${DESTROY} app`)).toMatchObject(
    failure(`${LEFT} To remove them, declare the stack again`),
  );
  s3.expires = () => true;
  expect(await project.run("diff --skip-synth")).toMatchObject(
    printing("the state of app could not be read", 2),
  );
});

it("one is named of which only the state file is left", async () => {
  await deploy({ app: {} });
  rmSync(project.path("cdktf.out"), { recursive: true });
  project.declare({ other: {} });

  expect(await project.run("diff")).toMatchObject(
    printing(`${LEFT} To remove them, declare the stack again`, 2),
  );
});

it("a renamed stack that has kept its state cannot be destroyed under its old name", async () => {
  await deploy({ app: {} });
  copyFileSync(project.path("terraform.app.tfstate"), project.path("terraform.renamed.tfstate"));
  project.declare({ renamed: {} });

  const { code, output } = await project.run("destroy --auto-approve app");

  expect(output).toContain('there is no stack "app"');
  expect(output).not.toContain("WARNING");
  expect([code, project.events()]).toEqual([1, []]);
});

it("can be destroyed after the project's folder was renamed", async () => {
  await deploy({ base: {}, app: { reads: "base" } });
  project.declare({ base: {} });
  renameSync(project.folder, `${project.folder}-new`);
  Object.assign(project, { folder: `${project.folder}-new` });

  expect(await project.run(`${DEPLOY} --skip-synth`)).toMatchObject(failure("folder was renamed"));
  expect(await project.run("destroy --auto-approve app base")).toMatchObject({ code: 0 });
  expect(project.events()).toEqual(["destroy app 1", "destroy base 1"]);
});
