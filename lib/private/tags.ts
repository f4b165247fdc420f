import { CLUSTER_TAG } from "../contracts/aws-tags";

/** Tags of one resource: its name, with the owner's as prefix, and the cluster tag. */
export function tags(owner: string, part: string): Record<string, string> {
  return { Name: `${owner}-${part}`, [CLUSTER_TAG]: owner };
}
