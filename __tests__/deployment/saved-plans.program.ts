import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";

import { MesosTask, TaskImage } from "../../lib";
import { importedCluster, testStack } from "../support/stacks";
import { temporaryDirectory } from "../simulation/rehearsal/support";

const { directory, remove } = temporaryDirectory();
afterAll(remove);

function image(): string {
  const stack = testStack();
  const cluster = importedCluster(stack, { agentCount: 1 });
  return new MesosTask(stack, "Web", { cluster, taskName: "web", image: TaskImage.fromFolder(directory) })
    ._image;
}

it("an image gets no plan that Terraform has saved, unless .dockerignore names it", () => {
  fs.writeFileSync(join(directory, "Dockerfile"), "FROM scratch\nCOPY . .\n");
  fs.writeFileSync(join(directory, "main.tf"), 'output "password" { value = "secret" }\n');
  const before = image();

  execFileSync("terraform", ["plan", "-out=plan"], {
    cwd: directory,
    env: { ...process.env, CHECKPOINT_DISABLE: "1" },
  });
  for (const name of ["tfplan", "prod.out"]) fs.copyFileSync(join(directory, "plan"), join(directory, name));
  expect(image()).toBe(before);

  fs.writeFileSync(join(directory, ".dockerignore"), "!prod.out\n");
  expect(image()).not.toBe(before);
}, 60_000);
