import type { Plan } from "./plan";

/** Machines on AWS, and the resources of `lib/cluster/hosts/host-removal.ts`, which clean hosts of your own. */
const MACHINE = /^aws_instance\.|^terraform_data\.[\w-]*(?:Agent|Master\d)Removal_/;

/**
 * @param spared matches the addresses of machines that may go
 * @throws Error if a plan removes or replaces a machine, unless its creation has failed
 */
export function refuseRemovedMachines({ resource_changes: changes = [] }: Plan = {}, spared?: RegExp): void {
  const removed = changes
    .filter(
      ({ change, action_reason: reason }) =>
        change.actions.includes("delete") && reason !== "replace_because_tainted",
    )
    .map(({ address }) => address)
    .filter((address) => MACHINE.test(address) && !spared?.test(address));
  if (removed.length === 0) return;
  throw new Error(
    `the program also removes or replaces a machine (${removed.join(", ")}); take that edit back for now, and deploy it afterwards`,
  );
}
