/** Reads the state of the apply that runs this provisioner. `terraform state pull` takes no lock, and works with every backend. */
import { spawnSync } from "node:child_process";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parsed } from "../../../lib/contracts/attempt";
import { textOf } from "../../ssh-keys/read-key";
import type { StoredRecord } from "../old-formats";
import { type StoredState, valueIn } from "../stored-state";
import { runningTerraform } from "./terraform-run";

/** Terraform rewrites a local state in place after each resource, so a reader may find it empty or cut off. */
const TRIES = { local: 100, remote: 3 };

/**
 * @returns each `terraform_data`, also the old objects of unfinished replacements
 * @throws Error if Terraform cannot read the state
 */
export async function pullState(): Promise<StoredRecord[]> {
  const { resources = [] } = await readState();
  return resources
    .filter((one) => one.module === undefined && one.type === "terraform_data")
    .flatMap(({ name, instances }) =>
      instances.map((one) => ({
        address: `terraform_data.${name}`,
        input: valueIn(one, "input"),
        trigger: valueIn(one, "triggers_replace"),
      })),
    );
}

async function readState(): Promise<StoredState> {
  const [program, isLocal] = [runningTerraform(), hasLocalBackend()];
  const env = { ...process.env, TF_CLI_ARGS: "", CHECKPOINT_DISABLE: "1" };
  for (let left = isLocal ? TRIES.local : TRIES.remote; ; await sleep(100)) {
    const run = spawnSync(program, ["state", "pull"], { encoding: "utf8", maxBuffer: Infinity, env });
    // Warnings about Terraform's own settings come first.
    const text = run.status === 0 ? run.stdout.slice(Math.max(0, run.stdout.search(/^\{/m))) : "";
    const state = parsed<StoredState>(text);
    if (state !== undefined) return state;
    // Other backends have no state until a first apply has run for a while.
    if (run.status === 0 && !isLocal && !/^\{/.test(text)) return {};
    if (--left > 0 && run.error === undefined) continue;
    const reason = run.error?.message ?? (run.stderr.trim() || "it is empty");
    throw new Error(
      `could not read the state to check that no task loses its data: ${reason}\n` +
        `Make sure that ${path.basename(program)} state pull works in the stack's folder, and deploy again`,
    );
  }
}

function hasLocalBackend(): boolean {
  const file = path.join(process.env.TF_DATA_DIR || ".terraform", "terraform.tfstate");
  return (parsed<{ backend?: { type: string } }>(textOf(file))?.backend?.type ?? "local") === "local";
}
