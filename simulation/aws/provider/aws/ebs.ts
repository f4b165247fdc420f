import { createHash } from "node:crypto";

import type { CloudObject } from "../cloud";
import { CloudError } from "../problem";
import type { Change, Rules, World } from "../rules";
import { type Computed, type Fields, sameValue, type Value } from "../value";
import { text } from "./checks";
import { arn, identity } from "./naming";

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/ebs_volume */
export const EBS_VOLUME: Rules = {
  create: createVolume,
  plan: ignoreTimeoutsAlone,
  update: (before, { size }) => {
    if (typeof size !== "number" || size >= Number(before.size)) return {};
    throw new CloudError("InvalidParameterValue", "New size cannot be smaller than existing size");
  },
  remove: ({ id }, world) => {
    const attachment = attachments(world).find(({ volume_id: volume }) => volume === id);
    if (attachment === undefined) return;
    throw new CloudError(
      "VolumeInUse",
      `Volume ${id} is currently attached to ${String(attachment.instance_id)}`,
    );
  },
  follow: async (_, world, hooks, gone) => {
    if (gone?.final_snapshot !== true) return;
    const snapshot = { ...snapshotOf(gone, world), tags: gone.tags_all ?? {}, tags_all: gone.tags_all ?? {} };
    await hooks.created?.("aws_ebs_snapshot", snapshot);
    world.cloud.put("aws_ebs_snapshot", snapshot);
  },
};

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/ebs_snapshot */
export const EBS_SNAPSHOT: Rules = {
  create: (object, world) => snapshotOf(existingVolume(object.volume_id, world), world),
};

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/volume_attachment */
export const VOLUME_ATTACHMENT: Rules = { create: attach, exists: isAttached };

/** As in the real provider, other timeouts alone are no change. */
function ignoreTimeoutsAlone({ prior, planned }: Change): string[] {
  const timeouts = prior?.timeouts ?? null;
  if (prior !== null && sameValue({ ...planned, timeouts }, prior)) planned.timeouts = timeouts;
  return [];
}

function createVolume(object: Fields, world: World): Computed {
  const source = sourceOf(object, world);
  const type = text(object.type) ?? "gp2";
  const isEncrypted = object.encrypted === true || source?.encrypted === true;
  return {
    ...identity("vol", "volume", world),
    type,
    size: source?.volume_size ?? 0,
    encrypted: isEncrypted,
    kms_key_id: isEncrypted ? arn("kms", world, "key/00000000-0000-4000-8000-000000000000") : "",
    iops: type === "gp3" ? 3000 : 100,
    throughput: type === "gp3" ? 125 : 0,
    create_time: new Date().toISOString(),
  };
}

/** The snapshot from which a volume is created, if there is one. */
function sourceOf({ snapshot_id: wanted, size }: Fields, { cloud, region }: World): CloudObject | undefined {
  const id = text(wanted);
  if (id === undefined) return undefined;
  const snapshot = cloud.get("aws_ebs_snapshot", id);
  if (snapshot?.region !== region) {
    throw new CloudError("InvalidSnapshot.NotFound", `The snapshot '${id}' does not exist.`);
  }
  if (typeof size !== "number" || size >= Number(snapshot.volume_size)) return snapshot;
  throw new CloudError(
    "InvalidParameterValue",
    `Volume of ${size}GiB is smaller than snapshot '${id}', expect size >= ${String(snapshot.volume_size)}GiB`,
  );
}

function snapshotOf(volume: CloudObject, world: World): CloudObject {
  const { encrypted = false, kms_key_id = "", size: volume_size = 0 } = volume;
  return {
    ...identity("snap", "snapshot", world),
    region: world.region,
    volume_id: volume.id,
    volume_size,
    encrypted,
    kms_key_id,
    storage_tier: "standard",
  };
}

function attach(object: Fields, world: World): Computed {
  const volume = existingVolume(object.volume_id, world);
  const instance = world.cloud.get("aws_instance", text(object.instance_id));
  const [device, instanceId] = [String(object.device_name), String(object.instance_id)];
  if (instance === undefined) {
    throw new CloudError("InvalidInstanceID.NotFound", `The instance ID '${instanceId}' does not exist`);
  }
  if (instance.availability_zone !== volume.availability_zone) {
    throw new CloudError(
      "InvalidVolume.ZoneMismatch",
      `The volume '${volume.id}' is not in the same availability zone as instance '${instanceId}'`,
    );
  }
  refuseTaken(volume.id, instanceId, device, world);
  // As with the real provider, an attachment that is made again has the same id.
  const hash = createHash("sha256").update(`${device}-${instanceId}-${volume.id}`).digest();
  return { id: `vai-${hash.readUInt32BE()}` };
}

function refuseTaken(volume: string, instance: string, device: string, world: World): void {
  const others = attachments(world);
  if (others.some((other) => other.volume_id === volume)) {
    throw new CloudError("VolumeInUse", `${volume} is already attached to an instance`);
  }
  if (others.some((other) => other.instance_id === instance && other.device_name === device)) {
    throw new CloudError(
      "InvalidParameterValue",
      `Invalid value '${device}' for unixDevice. Attachment point ${device} is already in use`,
    );
  }
}

function existingVolume(id: Value | undefined, { cloud }: World): CloudObject {
  const volume = cloud.get("aws_ebs_volume", text(id));
  if (volume !== undefined) return volume;
  throw new CloudError("InvalidVolume.NotFound", `The volume '${String(id)}' does not exist.`);
}

function attachments(world: World): CloudObject[] {
  return world.cloud.objects("aws_volume_attachment").filter((one) => isAttached(one, world));
}

function isAttached({ instance_id: instance, volume_id: volume }: CloudObject, { cloud }: World): boolean {
  return (
    cloud.get("aws_instance", instance) !== undefined && cloud.get("aws_ebs_volume", volume) !== undefined
  );
}
