import type { StepInputs } from "../../../lib/contracts/step-inputs";
import { checkKeys } from "./host-keys";
import { isAgentKey, requireInAgent } from "./keys";
import { machinesOf } from "./machines";
import { requireCurrentState } from "./mark-copy";

/** Prepares Terraform's own connections, which come next: one or two to each machine, and more only where nothing else connects. */
export async function checkHostKeys({ access }: StepInputs["check-host-keys"]): Promise<void> {
  const all = machinesOf(access, { shares: false });
  await checkKeys(all);
  const bastionKey = all.bastion?.route.machine.keyFile;
  // `sshConnection` in the library decides which keys Terraform asks the agent for.
  const needsAll = bastionKey !== undefined && isAgentKey(bastionKey);
  if (needsAll) requireInAgent(bastionKey);
  for (const file of new Set(all.machines.map(({ route }) => route.machine.keyFile)))
    if (needsAll || isAgentKey(file)) requireInAgent(file);
  await requireCurrentState(access);
  for (const machine of all.machines) await machine.awaitTurns(2);
}
