/** Records the Mesos and Weave of a cluster's first master, so that all other machines get the same. */
import { writeFileSync } from "node:fs";
import type { StepInputs } from "../../../lib/contracts/step-inputs";
import { Inspector } from "../artifacts/inspector";
import { makeLock } from "../artifacts/make-lock";
import { connectOne } from "./connect";
import { report } from "./report";

export async function lockArtifacts(input: StepInputs["lock-artifacts"]): Promise<void> {
  const inspector = new Inspector(await connectOne(input.access));
  const inventory = await inspector.installed(input.routes);
  const { lock, lines } =
    inventory === null ? { lock: {}, lines: [] } : await makeLock(input, inventory, inspector);
  writeFileSync(input.file, JSON.stringify(lock));
  for (const text of lines) report({ text });
}
