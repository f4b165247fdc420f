import { copyFileSync, rmSync } from "node:fs";
import { stacksToDestroy } from "../../../simulation/project/stacks-to-destroy";
import { projectForEachTest, type StacksProject } from "../../cli/deploy/stacks-project";

let project: StacksProject;
projectForEachTest((one) => (project = one));

it("lists the stacks that are deployed now, by names that destroy accepts", async () => {
  const first = ["machines", "services", "copied", "emptied"];
  const now = () => stacksToDestroy(project.folder, first);
  expect(now()).toEqual(first);
  project.declare({ machines: {}, services: { reads: "machines" }, copied: {}, emptied: {}, unused: {} });
  expect(await project.run(`deploy --auto-approve ${first.join(" ")}`)).toMatchObject({ code: 0 });
  expect(now()).toEqual(first);

  project.declare({ machines: {}, web: { reads: "machines" }, copy: {}, unused: {} });
  copyFileSync(project.path("terraform.copied.tfstate"), project.path("terraform.copy.tfstate"));
  rmSync(project.path("terraform.emptied.tfstate"));
  expect(await project.run("deploy --auto-approve web")).toMatchObject({ code: 0 });
  project.events();

  expect([...now()].sort()).toEqual(["copy", "machines", "services", "web"]);
  expect(await project.run(`destroy --auto-approve --skip-synth ${now().join(" ")}`)).toMatchObject({
    code: 0,
  });
  expect(project.events().sort()).toEqual(
    ["copy", "machines", "services", "web"].map((name) => `destroy ${name} 1`),
  );
});
