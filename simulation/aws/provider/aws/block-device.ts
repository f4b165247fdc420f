import { blocksIn, type Fields, isFields, type KnownValue, type Value } from "../value";
import type { World } from "../rules";
import { text } from "./checks";
import { arn, newId } from "./naming";

/** Values that AWS sets for the volumes of a new instance. */
export function volumes(blocks: Value | undefined, deviceName: string, world: World): KnownValue[] {
  return blocksIn(blocks).map((block) => volume(block, deviceName, world));
}

/** @see https://docs.aws.amazon.com/ebs/latest/userguide/general-purpose.html */
function volume(block: Fields, deviceName: string, world: World): KnownValue {
  const type = text(block.volume_type) ?? "gp3";
  return {
    device_name: deviceName,
    volume_id: newId("vol"),
    volume_type: type,
    volume_size: 8,
    iops: type === "gp3" ? 3000 : 100,
    throughput: type === "gp3" ? 125 : 0,
    encrypted: false,
    kms_key_id: block.encrypted === true ? arn("kms", world, "key/00000000-0000-4000-8000-000000000000") : "",
    snapshot_id: "",
    tags_all: isFields(block.tags) ? (block.tags as KnownValue) : {},
  };
}
