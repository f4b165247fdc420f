import type { CloudHooks, CloudObject } from "../provider";

/** Holds the data of the EBS disks and snapshots of a simulated account. */
export interface DiskStore {
  /** Creates an empty disk, or one with the data of a snapshot. */
  create(id: string, sizeGiB: number, snapshotId?: string): Promise<void>;
  grow(id: string, sizeGiB: number): Promise<void>;
  snapshot(id: string, snapshotId: string): Promise<void>;
  attach(id: string, instanceId: string): Promise<void>;
  /** Called once after each `attach`, and before the machine is terminated. */
  detach(id: string): Promise<void>;
  /** Deletes a disk or a snapshot. */
  remove(id: string): Promise<void>;
}

/**
 * Name of an attached disk in `/dev/disk/by-id`.
 *
 * @see https://docs.aws.amazon.com/ebs/latest/userguide/identify-nvme-ebs-device.html
 */
export function diskLink(id: string): string {
  return `nvme-Amazon_Elastic_Block_Store_${id.replace("-", "")}`;
}

/** Hooks that pass everything on to `hooks`, and have `store` follow the changes of disks, attachments and snapshots. */
export function withDisks(hooks: CloudHooks, store: DiskStore): CloudHooks {
  const disks = new Disks(store);
  return {
    created: async (type, object, written) => {
      await disks.created(type, object);
      return hooks.created?.(type, object, written);
    },
    updated: async (type, before, after, written) => {
      if (type === "aws_ebs_volume" && Number(after.size) > Number(before.size)) {
        await store.grow(after.id, Number(after.size));
      }
      return hooks.updated?.(type, before, after, written);
    },
    deleted: async (type, object) => {
      await disks.deleted(type, object);
      await hooks.deleted?.(type, object);
    },
  };
}

class Disks {
  /** Id of the instance of each attached disk. */
  private readonly attached = new Map<string, string>();

  constructor(private readonly store: DiskStore) {}

  public async created(type: string, object: CloudObject): Promise<void> {
    const { id, snapshot_id: snapshot, volume_id: disk } = object;
    if (type === "aws_ebs_volume") {
      await this.store.create(id, Number(object.size), snapshot ? String(snapshot) : undefined);
    }
    if (type === "aws_ebs_snapshot") await this.store.snapshot(String(disk), id);
    if (type === "aws_volume_attachment") await this.attach(String(disk), String(object.instance_id));
  }

  public async deleted(
    type: string,
    { id, volume_id: disk, instance_id: instance }: CloudObject,
  ): Promise<void> {
    if (type === "aws_instance") {
      for (const [one, holder] of this.attached) if (holder === id) await this.detach(one);
    }
    if (type === "aws_volume_attachment" && this.attached.get(String(disk)) === instance) {
      await this.detach(String(disk));
    }
    if (type === "aws_ebs_volume") await this.detach(id);
    if (type === "aws_ebs_volume" || type === "aws_ebs_snapshot") await this.store.remove(id);
  }

  private async attach(id: string, instance: string): Promise<void> {
    // No hook reports an attachment that a test has removed from the cloud.
    await this.detach(id);
    await this.store.attach(id, instance);
    this.attached.set(id, instance);
  }

  private async detach(id: string): Promise<void> {
    if (this.attached.delete(id)) await this.store.detach(id);
  }
}
