/** Collects what a provisioner sends of a service or a job. */
import * as fs from "node:fs";
import { exists } from "../../../../lib/contracts/existence";
import { parsed } from "../../../../lib/contracts/attempt";
import { PINS_VARIABLE, type TaskInstallation } from "../../../../lib/contracts/deploy-provisioners";
import type { DeployOptions } from "../../../../lib/contracts/deploy-options";
import type { Installation } from "../../../../machines/protocol/requests/deploys";
import type { TaskSpec } from "../../../../lib/contracts/task-spec";

export function installationOf(input: TaskInstallation): Omit<Installation, "generation"> & DeployOptions {
  const { name, owner, archiveFile, secretFiles, hasHeldSecrets, staysStopped } = input;
  // The error of JSON.parse would quote the text.
  const spec = parsed<TaskSpec>(input.spec.join(""));
  if (spec === undefined)
    throw new Error(
      `the definition of ${name} is not valid JSON; check the values that Terraform fills in for quotes and backslashes`,
    );
  const secrets = Object.fromEntries(
    secretFiles.map(([quoted, file]) => [JSON.parse(quoted) as string, readSecret(quoted, file)]),
  );
  const archive = archiveFile === undefined ? undefined : readSynthesized(archiveFile);
  const pins = parsed<Record<string, string[]>>(process.env[PINS_VARIABLE] || "{}");
  if (pins === undefined)
    throw new Error(`${PINS_VARIABLE} is not valid JSON; unset it, because only cdktf-mesos sets it`);
  return {
    name,
    owner,
    upload: { spec, secrets, archive },
    hasHeldSecrets,
    staysStopped,
    pulls: Array.isArray(pins[name]) ? pins[name] : undefined,
  };
}

function readSynthesized(file: string): string {
  if (exists(file)) return fs.readFileSync(file, "utf8");
  throw new Error("another synth has changed the files of the task since this plan was made; deploy again");
}

function readSecret(name: string, file: string): string {
  try {
    return fs.readFileSync(file, "base64");
  } catch {
    throw new Error(
      `the secret ${name} cannot be read; run the synth as the same user and on the same computer as the deploy`,
    );
  }
}
