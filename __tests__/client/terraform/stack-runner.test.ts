import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { StackRunner } from "../../../client/terraform/stack-runner";

it("renew and lost-machines stop while the state is only in errored.tfstate", () => {
  const project = mkdtempSync(join(tmpdir(), "cdktf-mesos-"));
  const folder = join(project, "cdktf.out/stacks/mesos");
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "cdk.tf.json"), "{}");
  expect(() => StackRunner.open(project, "mesos")).not.toThrow();

  writeFileSync(join(folder, "errored.tfstate"), "{}");

  expect(() => StackRunner.open(project, "mesos")).toThrow(
    /mesos\/errored\.tfstate; save it, .* state push errored\.tfstate$/,
  );
  rmSync(project, { recursive: true });
});
