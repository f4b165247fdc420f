import { posix } from "node:path";
import { dependable, Lazy, TerraformStack } from "cdktf";
import {
  type DataMount,
  memoryFile,
  RECORD_KEY,
  recordText,
  type ServiceData,
} from "../../../contracts/data-losses";
import { sha256 } from "../../../contracts/hash";
import { managedElements } from "../../../private/references";
import { pathRecordOf } from "../../../private/rename-guard";
import { childOf } from "../../../private/shared-children";
import { TerraformData } from "../../../private/terraform-data";
import { withMetadata } from "../../../private/with-metadata";
import { atDestroy } from "../../ssh/on-destroy";
import { localStep } from "../../ssh/step";
import type { Launcher } from "../deployment/launcher";
import { waitFor } from "../deployment/preparations";
import { DATA_GATE } from "../deployment/release";
import type { TaskVolume } from "../task-properties/task-volume";
import type { IVolume } from "../volumes/volume";
import { Volumes } from "../volumes/volumes";

const ID = "ComposeData";

/**
 * Records where the tasks and Compose services of a cluster keep their data. One resource has them all, so that it sees a renamed one.
 *
 * A condition cannot read the old value of an attribute that it lets change. So our commands compare the two in their plan, and in a
 * plain apply the step `check-data` does. docs/decisions/0033-guards-live-in-the-stack.md explains the three resources beside this one.
 */
export class DataRecord extends TerraformData {
  /** The record of a cluster, which the first call creates. */
  public static of(launcher: Launcher): DataRecord {
    const record = childOf(launcher, ID, () => new DataRecord(launcher));
    const volumes = launcher.node.scope && Volumes.of(launcher.node.scope);
    for (const removal of [launcher.teardown.services, volumes?.removal]) record.checkBefore(removal);
    return record;
  }

  private readonly check: TerraformData;
  private readonly memory: TerraformData;
  private readonly removals = new Set<TerraformData>();

  private constructor(
    launcher: Launcher,
    /** By the names of their tasks. */
    public readonly services = new Map<string, ServiceData>(),
  ) {
    super(launcher, ID, {
      input: { [RECORD_KEY]: Lazy.stringValue({ produce: () => recordText(services.values()) }) },
      dependsOn: launcher.files.upload(),
    });
    // A deploy that reaches no master, or that an agent refuses, changes no service. The next one must make the same comparison.
    launcher.agentCheck.hold(this);
    this.check = new TerraformData(launcher, "DataCheck", {
      triggersReplace: { hash: this.hash },
      // A local state is empty until some resource exists, and the step cannot tell that from one that is being written.
      dependsOn: [pathRecordOf(launcher)],
      lifecycle: { createBeforeDestroy: true },
    });
    withMetadata(this.check, () => ({ isGuard: true, checksData: true }));
    this.memory = this.createMemory(launcher);
    this.check.provisioners = [this.step("${self.id}")];
    waitFor(this, this.memory);
    launcher.agentCheck.follow(this.check);
    this.createGate(launcher);
  }

  private get hash(): string {
    return Lazy.stringValue({ produce: () => sha256(recordText(this.services.values())) });
  }

  /** It keeps the entries of removed services. Terraform reads the file only once the check has written it, because its name is unknown before. */
  private createMemory(launcher: Launcher): TerraformData {
    const check = `${dependable(this.check)}.id`;
    const text = `\${sensitive(try(file(format("${memoryFile(this.friendlyUniqueId, "%s")}", ${check})), ""))}`;
    const memory = new TerraformData(launcher, "DataMemory", {
      triggersReplace: { check: `\${${check}}`, [RECORD_KEY]: text },
      lifecycle: { createBeforeDestroy: true, ignoreChanges: [`triggers_replace.${RECORD_KEY}`] },
    });
    return withMetadata(memory, () => ({ isGuard: true, remembersData: true }));
  }

  /** It depends on the whole stack, so Terraform destroys it before it changes anything else. */
  private createGate(launcher: Launcher): void {
    const gate = new TerraformData(launcher, DATA_GATE, {
      triggersReplace: { check: this.check.getStringAttribute("id") },
      provisioners: [atDestroy(this.step())],
    });
    const others = () =>
      managedElements(TerraformStack.of(this)).flatMap(([address, one]) =>
        one.node.id === DATA_GATE ? [] : address,
      );
    gate.addOverride("depends_on", Lazy.anyValue({ produce: others }));
    withMetadata(gate, () => ({ isGuard: true }));
  }

  /** A deploy that fails leaves no gate, and Terraform removes things without waiting for the check. */
  private checkBefore(removal: TerraformData | undefined): void {
    if (removal === undefined || this.removals.has(removal)) return;
    this.removals.add(removal);
    removal.provisioners &&= [atDestroy(this.step()), ...removal.provisioners];
  }

  private step(id?: string) {
    const [record, memory] = [this.friendlyUniqueId, this.memory.friendlyUniqueId];
    return localStep(this, "check-data", { record, memory, hash: this.hash, id });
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
