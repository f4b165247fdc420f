import type { CloudObject } from "../aws/provider";
import type { InstanceMetadata } from "./metadata-service";

/**
 * Metadata of an instance, limited to the values that a node may ask for.
 *
 * @see https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/instancedata-data-categories.html
 */
export function instanceMetadata(instance: CloudObject): InstanceMetadata {
  const zone = String(instance.availability_zone);
  return {
    "ami-id": String(instance.ami),
    hostname: String(instance.private_dns),
    "instance-id": instance.id,
    "instance-type": String(instance.instance_type),
    "local-hostname": String(instance.private_dns),
    "local-ipv4": String(instance.private_ip),
    "placement/availability-zone": zone,
    "placement/region": zone.replace(/[a-z]$/, ""),
  };
}

/** The bytes of an instance's user-data, whether given as text or as base64. */
export function userDataOf({ user_data_base64: encoded, user_data: text }: CloudObject): Buffer {
  if (typeof encoded === "string") return Buffer.from(encoded, "base64");
  return Buffer.from(typeof text === "string" ? text : "");
}
