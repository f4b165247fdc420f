import { posix } from "node:path";
import { Annotations, Aspects, Lazy } from "cdktf";
import { childOf } from "../../../private/shared-children";
import type { Launcher } from "../deployment/launcher";
import { sha256 } from "../../../contracts/hash";
import { localInputOf } from "../../../private/local-state";
import { TerraformData } from "../../../private/terraform-data";
import { terraformLiteral } from "../../../private/terraform-literal";
import {
  type DataLoss,
  type DataMount,
  dataLosses,
  lossText,
  RECORD_KEY,
  recordedServices,
  recordText,
  type ServiceData,
} from "../../../contracts/data-losses";
import type { TaskVolume } from "../task-properties/task-volume";
import type { IVolume } from "../volumes/volume";

const ID = "ComposeData";

/**
 * Records where the tasks and Compose services of a cluster keep their data. One resource has them all, so that it sees a renamed one.
 *
 * A condition cannot read the old value of an attribute that it lets change. So our commands compare the two in their plan, and for
 * `cdktf deploy` the synth does, if the state is a local file. Only then can the synth also keep the entries of removed services.
 */
export class DataRecord extends TerraformData {
  /** The record of a cluster, which the first call creates. */
  public static of(launcher: Launcher): DataRecord {
    return childOf(launcher, ID, () => new DataRecord(launcher));
  }

  private constructor(
    launcher: Launcher,
    /** By the names of their tasks. */
    public readonly services = new Map<string, ServiceData>(),
    private readonly removed = new Map<string, ServiceData>(),
  ) {
    super(launcher, ID, {
      input: {
        [RECORD_KEY]: Lazy.stringValue({ produce: () => recordText(services.values(), removed.values()) }),
      },
      dependsOn: launcher.files.upload(),
    });
    // A deploy that reaches no master, or that an agent refuses, changes no service. The next one must make the same comparison.
    launcher.agentCheck.hold(this);
    Aspects.of(this).add({ visit: () => this.compareWithState() });
  }

  private compareWithState(): void {
    const input = localInputOf(this);
    const [before, removed] = [recordedServices(input), recordedServices(input, "removed")];
    for (const old of [...before, ...removed])
      if (!this.services.has(old.task)) this.removed.set(old.task, old);
    const losses = dataLosses(before, [...this.services.values()], removed);
    if (losses.length > 0) this.refuse(losses);
  }

  /** The condition passes in a destroy, with a new state, and when `move-data` replaces the record. */
  private refuse(losses: readonly DataLoss[]): void {
    // `cdktf deploy` can lose the end of Terraform's output.
    Annotations.of(this).addWarning(`a deploy will be refused: ${lossText(losses)}`);
    const condition = `\${sha256(self.input.${RECORD_KEY}) == "${sha256(recordText(this.services.values(), this.removed.values()))}"}`;
    this.lifecycle = {
      ignoreChanges: ["input"],
      postcondition: [{ condition, errorMessage: terraformLiteral(lossText(losses)) }],
    };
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
