/** Records the Mesos and Weave of a cluster's first master, so that all other machines get the same. */
import { writeFileSync } from "node:fs";
import { exists } from "../../../lib/contracts/existence";
import type { ProvisionerInputs } from "../../../lib/contracts/provisioner-inputs";
import { Inspector } from "../artifacts/inspector";
import { makeLock } from "../artifacts/make-lock";
import { connectOne } from "./connect";
import { report } from "./report";

export async function lockArtifacts(input: ProvisionerInputs["lock-artifacts"]): Promise<void> {
  const inspector = new Inspector(await connectOne(input.access));
  const inventory = await inspector.installed(input.routes);
  const { lock, lines } =
    inventory === null ? { lock: {}, lines: [] } : await makeLock(input, inventory, inspector);
  writeFileSync(input.file, JSON.stringify(lock));
  for (const text of lines) report({ text });
}

/** @throws Error if a deploy in another checkout has ended after it wrote the lock, and before the state had it */
export function requireLock({ file, maker }: ProvisionerInputs["require-lock"]): void {
  if (exists(file)) return;
  throw new Error(
    "a deploy was interrupted before it recorded the cluster's Mesos and Weave, and its file is not in this checkout; " +
      `deploy from that checkout again, or run this in the stack's folder: terraform apply -replace=${maker}`,
  );
}
