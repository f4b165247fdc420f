import { dependable } from "cdktf";
import { NEW_CLUSTER_MARK } from "../contracts/format";
import type { TerraformData } from "./terraform-data";
import { ignoreChanges } from "./preserved-value";

/** Conditions on the format in which a cluster was created. A migration does not change them. */
export interface ClusterMark {
  /** The resource has any mark. Those of older formats may have another one, or none. */
  readonly isMarked: string;
  /** It was created in the present format. */
  readonly isPresent: string;
}

/** Gives a resource that clusters of all formats have a trigger that is only stored when the resource is created, and never replaces it. */
export function markNewCluster(resource: TerraformData): ClusterMark {
  resource.addOverride("triggers_replace", NEW_CLUSTER_MARK);
  ignoreChanges(resource, "triggers_replace");
  const stored = `${dependable(resource)}.triggers_replace`;
  return { isMarked: `(${stored} != null)`, isPresent: `(${stored} == "${NEW_CLUSTER_MARK}")` };
}
