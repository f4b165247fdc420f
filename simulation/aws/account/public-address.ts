import { blocksIn } from "../provider/value";
import type { CloudObject } from "../provider";
import { text } from "../provider/aws/checks";

/** Resources of the simulated cloud that decide which instance has an address, in the order of creation. */
export interface AddressRecords {
  /** `aws_instance` objects. */
  readonly instances: readonly CloudObject[];
  /** `aws_eip_association` objects. */
  readonly associations: readonly CloudObject[];
}

/** Target of an Elastic IP or of its association. */
interface Target {
  readonly instance?: string;
  readonly networkInterface?: string;
}

/**
 * Finds the instance that an Elastic IP belongs to now: the one it names, or the one whose first network interface it
 * names. An instance that is replaced but keeps its interface therefore keeps its address.
 *
 * @returns the instance's id, undefined when there is none
 */
export function instanceBehind(eip: CloudObject, records: AddressRecords): string | undefined {
  const association = records.associations.find(
    (candidate) => candidate.allocation_id === (eip.allocation_id ?? eip.id),
  );
  const target =
    targetOf(eip, "instance", "network_interface") ??
    (association && targetOf(association, "instance_id", "network_interface_id"));
  if (target === undefined) return undefined;
  const found = records.instances.filter((instance) =>
    target.instance === undefined
      ? firstInterfaceOf(instance) === target.networkInterface
      : instance.id === target.instance,
  );
  // the newest wins while an instance and its replacement both exist
  return found.at(-1)?.id;
}

/**
 * Whether an instance gets a public address of its own when it starts.
 *
 * @param subnet the `aws_subnet` it is started in, if that was created here
 * @see https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/using-instance-addressing.html
 */
export function getsPublicAddress(instance: CloudObject, subnet: CloudObject | undefined): boolean {
  // an existing interface already has its addresses
  if (firstInterfaceOf(instance) !== undefined) return false;
  return (instance.associate_public_ip_address ?? subnet?.map_public_ip_on_launch) === true;
}

function targetOf(object: CloudObject, instance: string, networkInterface: string): Target | undefined {
  const named = { instance: text(object[instance]), networkInterface: text(object[networkInterface]) };
  return named.instance === undefined && named.networkInterface === undefined ? undefined : named;
}

/** Id of an instance's first network interface, from `primary_network_interface` or the older `network_interface`. */
function firstInterfaceOf(instance: CloudObject): string | undefined {
  const primary = blocksIn(instance.primary_network_interface)[0];
  const first = blocksIn(instance.network_interface).find((block) => block.device_index === 0);
  return text((primary ?? first)?.network_interface_id);
}
