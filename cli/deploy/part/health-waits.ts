/** A Compose service may leave the wait for its health to its application's last provisioner, which a part of a stack may lack. */
import { type Block, changeProvisioners, provisionerInput } from "../../../client/stacks/template";
import { type Change, resourcesOf } from "../summary/changes";
import { isInstalled, type Job } from "../summary/tasks";
import type { StackPart } from "./stack-part";

/**
 * Changes the part's template so that it waits for the health of all its services, and returns further targets.
 *
 * @param changes the plan of the whole stack
 * @param replaced resources that are replaced although they are unchanged
 */
export function addHealthWaits(
  { template, targets }: Pick<StackPart, "template" | "targets">,
  changes: readonly Change[],
  included: readonly Job[],
  replaced: readonly string[],
): string[] {
  const copies = new Map(resourcesOf(template).map((one) => [one.address, one]));
  const installs = included.map((task) => {
    const copy = copies.get((task.run ?? task.resource).address) as Change;
    const started = provisionerInput(copy.block, "install-service", "run-job")?.application?.started ?? [];
    return { ...task, id: `\${${copy.address}.id}`, block: copy.block, started };
  });
  const deferring = installs.filter(({ name, started }) => started.includes(name));
  // If nothing here waits for its start, its own provisioner can wait.
  for (const { name, block } of deferring)
    if (!installs.some((other) => other.name !== name && other.started.includes(name)))
      changeProvisioners(block, ["install-service"], ({ application }) => ({
        application: application && {
          ...application,
          started: application.started.filter((one) => one !== name),
        },
      }));

  return changes.flatMap((last) => {
    const copy = copies.get(last.address);
    if (!copy?.metadata.endsUpdate || targets.includes(last.address)) return [];
    const triggers = copy.block?.triggers as Block;
    const own = installs.filter(({ id }) => String(triggers.updated).includes(id));
    const awaited = own.filter((one) => deferring.includes(one));
    const isUnfinished = last.isTainted || last.action === "create";
    if (!awaited.some((one) => isUnfinished || isInstalled(one) || replaced.includes(one.resource.address)))
      return [];
    // With this trigger, the next deploy of all services runs the provisioner again.
    Object.assign(triggers, { updated: ["part", ...own.map(({ id }) => id)].join(" ") });
    changeProvisioners(copy.block, ["end-update"], () => ({ only: awaited.map(({ name }) => name) }));
    return last.address;
  });
}
