import type { ProvisionerAccess } from "../../../lib/contracts/provisioner-access";
import type { ProvisionerInputs } from "../../../lib/contracts/provisioner-inputs";
import type { Machine } from "../ssh/machine";
import { checkKeys } from "./host-keys";
import { isAgentKey, refuseForeignKeys, requireInAgent } from "./keys";
import { declaredOf, machinesOf } from "./machines";
import { requireCurrentState } from "./mark-copy";

/**
 * The machines that a provisioner is about to change. All provisioners of this run share their logins.
 *
 * @param options `checksHostKeys` waits for machines that boot, and records all their host keys, unless that was just done.
 * With `isPassive`, the provisioner changes nothing that the state records
 * @throws Error with the fix, if a key cannot be used, or this apply must not change the cluster
 */
export async function connect(
  access: ProvisionerAccess,
  { checksHostKeys = false, isPassive = false } = {},
): Promise<Machine[]> {
  const all = machinesOf(access, { shares: true });
  await all.loadKeys();
  if (checksHostKeys) await checkKeys(all);
  if (!isPassive) await requireCurrentState(declaredOf(access));
  return all.machines;
}

/** The same for an access with a single machine. */
export async function connectOne(...args: Parameters<typeof connect>): Promise<Machine> {
  return (await connect(...args))[0] as Machine;
}

/** Prepares Terraform's own connections, which come next: one or two to each machine, and more only where nothing else connects. */
export async function checkHostKeys(input: ProvisionerInputs["check-host-keys"]): Promise<void> {
  const { access, otherKeys = [] } = input;
  const all = machinesOf(access, { shares: false });
  await checkKeys(all);
  const bastionKey = all.bastion?.route.machine.keyFile;
  // `sshConnection` in the library decides which keys Terraform asks the agent for.
  const needsAll = bastionKey !== undefined && isAgentKey(bastionKey);
  if (needsAll) requireInAgent(bastionKey);
  const files = [...new Set(all.machines.map(({ route }) => route.machine.keyFile))];
  const inAgent = files.filter((file) => needsAll || isAgentKey(file));
  inAgent.forEach(requireInAgent);
  if (inAgent.length > 0) refuseForeignKeys([access.keyFile, ...files, ...otherKeys]);
  await requireCurrentState(access);
  for (const machine of all.machines) await machine.awaitTimeSlots(2);
}
