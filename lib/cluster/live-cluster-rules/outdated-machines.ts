import { Lazy, Token } from "cdktf";
import { USER_DATA_TAG } from "../../contracts/aws-tags";
import type { Machine } from "../../machine/machine";

/**
 * Terraform expression for the names of machines whose image, type, subnet, disk or user-data differ from their declaration: a deploy
 * leaves these as they are. The user-data also shows whether it is that of a spot instance.
 *
 * @param machines machines of a cluster, to which groups of agents may still be added
 * @param others expressions, in Terraform's language, for lists of names of other outdated machines
 */
export function outdatedMachines(machines: readonly Machine[], others: readonly string[] = []): string[] {
  const produce = () => {
    const own = `[for machine in [${machines.map(comparison).join(", ")}] : machine[0] if machine[1] != machine[2]]`;
    const all = others.length === 0 ? own : `concat(${[own, ...others].join(", ")})`;
    // Every cluster has this in an output. A machine may lack an attribute after an override, which is no reason to fail a deploy.
    return `\${try(${all}, [])}`;
  };
  return Token.asList(Lazy.stringValue({ produce }));
}

/** The name of a machine, and texts with its present and its declared properties. */
function comparison({ name, address, declared }: Machine): string {
  const { imageId, instanceType, userDataEndings, attachment, rootDiskGiB } = declared;
  // The first ending is the value of the tag.
  const userData = `try(${address}.tags["${USER_DATA_TAG}"], ${address}.user_data_base64)`;
  const endings = `[for ending in ${JSON.stringify(userDataEndings)} : endswith(${userData}, ending)]`;
  const pairs = [
    [`${address}.instance_type`, instanceType],
    // The state marks user-data as sensitive.
    [`nonsensitive(sensitive(anytrue(${endings})))`, "true"],
    // An image that is looked up has a new version every few weeks, which is no reason to replace machines.
    ...(Token.isUnresolved(imageId) ? [] : [[`${address}.ami`, imageId]]),
    // a disk may have been enlarged by hand
    ...(rootDiskGiB === undefined
      ? []
      : [[`${address}.root_block_device[0].volume_size >= ${rootDiskGiB}`, "true"]]),
    // a master stays where its network interface is
    ...(attachment.subnetId === undefined ? [] : [[`${address}.subnet_id`, attachment.subnetId]]),
  ];
  const present = pairs.map(([expression]) => `\${${expression}}`).join(" ");
  return `["${name}", "${present}", "${pairs.map(([, value]) => value).join(" ")}"]`;
}
