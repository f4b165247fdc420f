import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { type Rehearsal, startRehearsal } from "../../simulation/rehearsal";
import { type TerraformProject, terraformProject } from "../support/terraform";

/** A project for Terraform, and the simulated machines that it creates. */
export interface RehearsedTerraform {
  readonly rehearsal: Rehearsal;
  readonly project: TerraformProject;
}

/** Starts both before the tests of a `describe`, and ends them afterwards; the properties are set once the tests run. */
export function rehearsedTerraform(): RehearsedTerraform {
  const started: { -readonly [name in keyof RehearsedTerraform]?: RehearsedTerraform[name] } = {};
  let directory: string;
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "cdktf-mesos-terraform-"));
    started.rehearsal = await startRehearsal({ directory: join(directory, "rehearsal") });
    started.project = await terraformProject(started.rehearsal.hooks);
  });
  afterAll(async () => {
    await started.project?.close();
    await started.rehearsal?.close();
    rmSync(directory, { recursive: true });
  });
  return started as RehearsedTerraform;
}
