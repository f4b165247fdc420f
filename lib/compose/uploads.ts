import type { Construct } from "constructs";
import { VolumeUpload } from "../mesos/workloads/volumes/uploads/volume-upload";
import type { IVolume } from "../mesos/workloads/volumes/volume";
import { sha256 } from "../contracts/hash";
import type { PlannedService } from "./planning/plan";

/**
 * Declares the uploads of a service that no other one has declared. Tasks find only those that exist before them.
 *
 * @throws ValidationError if the volume cannot get one
 */
export function declareUploads(scope: Construct, { mounts }: PlannedService, volume: IVolume): void {
  for (const { upload, source: subPath } of mounts) {
    const id = `Upload ${sha256(subPath).slice(0, 12)}`;
    if (upload === undefined || scope.node.tryFindChild(id) !== undefined) continue;
    const { files, ...props } = upload;
    // Another stack's volume, or a folder that another application fills, takes no upload, and an empty source needs none.
    const isTaken = VolumeUpload.into(volume).some((other) => other.props.subPath === subPath);
    if (files.length > 0 || (volume._place.agent !== undefined && !isTaken))
      new VolumeUpload(scope, id, { ...props, volume, subPath });
  }
}
