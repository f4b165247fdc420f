import type { ClusterSummary } from "../cluster-summary";
import { resourcesOf, type Template } from "../template";

/** Earlier releases of the library write the summary into the comment of a resource. */
export function olderSummaries(template: Template): [string, ClusterSummary][] {
  return resourcesOf(template, "terraform_data").flatMap(({ args }): [string, ClusterSummary][] => {
    const { mesos, metadata } = (args["//"] ?? {}) as { mesos?: ClusterSummary; metadata?: { path: string } };
    if (mesos === undefined || metadata === undefined) return [];
    return [[metadata.path.replace("/Launcher/Teardown/Services", ""), mesos]];
  });
}
