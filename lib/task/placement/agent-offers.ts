import { groupResource, GROUP_OFFERED } from "../../contracts/definition-format";
import { FORMAT_RESOURCE } from "../../contracts/format";
import type { MachineSize } from "../../machine/instance-type";
import { SPREAD_OFFERED } from "./spread";
import { offeredPorts } from "./host-ports";

/**
 * Resources that an agent offers, in the format of its flag `--resources`.
 *
 * @param size CPUs and memory; without them, a host adds those it has
 * @param reserved ports that it does not offer
 */
export function mesosResources(
  size: MachineSize | undefined,
  group?: string,
  reserved: readonly number[] = [],
): string {
  const ports = offeredPorts(reserved);
  const own = group === undefined ? "" : `;${groupResource(group)}:${GROUP_OFFERED}`;
  const sizes = size === undefined ? "" : `cpus:${size.cpus};mem:${size.memoryMiB};`;
  return `${sizes}ports:[${ports.join(",")}];${SPREAD_OFFERED};${FORMAT_RESOURCE}:1${own}`;
}
