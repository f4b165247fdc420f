import { posix } from "node:path";
import { Lazy } from "cdktf";
import type { CopyPolicy } from "../../contracts/copy-policy";
import { type DataMount, RECORD_KEY, recordText, type ServiceData } from "../../contracts/data-losses";
import type { OfRecord } from "../../contracts/deploy-provisioners";
import { sha256 } from "../../contracts/hash";
import type { Owner } from "../../contracts/owner";
import { childOf } from "../../private/shared-children";
import { TerraformData } from "../../private/terraform-data";
import { withMetadata } from "../../private/with-metadata";
import { atDestroy } from "../../ssh/on-destroy";
import { localProvisioner } from "../../ssh/provisioner";
import type { TaskRegistry } from "../../deployment/task-registry";
import { onMasters } from "../../deployment/launcher-access";
import { waitFor } from "../../deployment/preparations";
import type { TaskVolume } from "../../task/properties/task-volume";
import type { IVolume } from "../../task/volumes/volume";
import { Volumes } from "../../task/volumes/volumes";

const ID = "ComposeData";

/**
 * Records where the tasks and Compose services of a cluster keep their data. One resource has them all, so that it sees a renamed one.
 *
 * It is the state's copy of the stack's manifest, which the resource `Manifest` checks and gives to the masters first. See
 * docs/decisions/0033-guards-live-in-the-stack.md.
 */
export class DataRecord extends TerraformData {
  /** The record of a cluster, which the first call creates. */
  public static of(registry: TaskRegistry): DataRecord {
    const record = childOf(registry, ID, () => new DataRecord(registry));
    const volumes = registry.node.scope && Volumes.of(registry.node.scope);
    for (const removal of [registry.teardown.services, volumes?.removal]) record.checkBefore(removal);
    return record;
  }

  /** Set by the stack's `DataCopyPolicy`. */
  public copies?: CopyPolicy;

  private readonly removals = new Set<TerraformData>();
  private readonly provisionerInput: OfRecord & Omit<Owner, "id">;

  private constructor(
    registry: TaskRegistry,
    /** By the names of their tasks. */
    public readonly services = new Map<string, ServiceData>(),
  ) {
    super(registry, ID, {});
    const text = () => recordText(services.values(), this.copies);
    const record = { name: this.friendlyUniqueId, hash: Lazy.stringValue({ produce: () => sha256(text()) }) };
    this.provisionerInput = { stack: registry.owner.stack, project: registry.owner.project, record };
    const manifest = new TerraformData(registry, "Manifest", {
      triggersReplace: {
        hash: record.hash,
        masters: registry.hosts.flatMap(({ instanceId }) => instanceId ?? []),
      },
      dependsOn: registry.files.upload(),
      provisioners: [
        localProvisioner(this, "check-manifest", {
          ...onMasters(registry),
          ...this.provisionerInput,
          owner: registry.owner,
        }),
      ],
    });
    withMetadata(manifest, () => ({ isGuard: true, keepsManifest: true }));
    // `of` makes this an update in an older state. Terraform drops that state's memory only afterwards, so the masters have it by then.
    this.addOverride("input", { [RECORD_KEY]: Lazy.stringValue({ produce: text }), of: "manifest" });
    waitFor(this, manifest);
    // A deploy that an agent refuses changes no service. The next one must make the same comparison.
    registry.agentCheck.addDependent(this);
    registry.agentCheck.follow(manifest);
    registry.release.record = { record, project: registry.owner.project };
  }

  /** A deploy that fails leaves no `Release`, and Terraform removes things without waiting for the check. */
  private checkBefore(removal: TerraformData | undefined): void {
    if (removal === undefined || this.removals.has(removal)) return;
    this.removals.add(removal);
    removal.provisioners &&= [
      atDestroy(localProvisioner(this, "check-manifest", this.provisionerInput)),
      ...removal.provisioners,
    ];
  }
}

/** The name of a volume in the record. */
export function volumeNameOf(volume: IVolume | undefined): string {
  return posix.basename(volume?._place.folder ?? "");
}

/** The entries for the property `volumes`. */
export function programMounts(volumes: readonly TaskVolume[] = []): DataMount[] {
  return volumes.map(({ volume, path, subPath: folder = "", readOnly: isReadOnly }) => ({
    path,
    kind: "volume",
    volume: volumeNameOf(volume),
    folder,
    isReadOnly,
  }));
}
