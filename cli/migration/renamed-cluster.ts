/** The state of an earlier release has no record of paths, so to its stack a renamed cluster looks like a new one. */
import type { ClusterOutput } from "../../lib/contracts/output-format";
import { isClusterOutput } from "../../lib/contracts/terraform-names";
import type { Plan } from "../../client/terraform/plan";

/** @throws Error with the line that keeps the cluster, if a plan replaces its output by that of a namesake at another path */
export function refuseRenamedCluster({ output_changes: changes = {} }: Plan = {}): void {
  const outputs = (action: string, side: "before" | "after") =>
    Object.entries(changes).flatMap(([name, change]) =>
      isClusterOutput(name) && change.actions.join() === action
        ? ((change[side] ?? []) as Partial<ClusterOutput>)
        : [],
    );
  for (const old of outputs("delete", "before")) {
    const now = outputs("create", "after").find(({ name }) => name === old.name);
    if (old.path === undefined || now?.path === undefined) continue;
    const [path, deployedPath] = [now.path, old.path].map((one) =>
      JSON.stringify(one.replace(/^[^/]*\//, "")),
    );
    if (path === deployedPath) continue;
    throw new Error(
      `the cluster ${old.name} has another id or scope now, so this deploy would remove it. Undo that edit, or import ConstructPaths ` +
        `from cdktf-mesos, and add this before the cluster:\n  ConstructPaths.keep(stack, ${path}, ${deployedPath});`,
    );
  }
}
