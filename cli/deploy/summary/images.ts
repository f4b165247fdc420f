import { clusterOf } from "../../../client/cluster/deployed-cluster";
import { queryDigests, queryImages } from "../../../client/cluster/image-versions";
import { withKeyAgents } from "../../../client/cluster/ssh/key-agent";
import type { PlannedStack } from "../../../client/terraform/stack-runner";
import { type Change, triggersOf } from "./changes";
import { clustersToQuery } from "./masters";
import type { Summary } from "./summary";
import { changedTriggers, whyChecked } from "./tasks";

/** Finds the images from folders that a deploy builds, or looks for in their store. Their resources are in `lib/deployment/folder-images.ts`. */
export function imageItems(
  changes: readonly Change[],
  known: readonly string[] = [],
  promoted?: ReadonlyMap<string, string>,
): Summary["images"] {
  return changes.flatMap((change) => {
    const { action, address, cluster } = change;
    if (action !== "create" && action !== "replace") return [];
    if (change.metadata.image === undefined) return [];
    const item = { name: change.name.split("/").at(-2) ?? change.name, cluster, addresses: [address] };
    const origin = promoted?.get(address);
    if (origin !== undefined) return { ...item, action: "promote", detail: origin };
    const changed = changedTriggers(change);
    const isNew = action === "create" || changed.includes("image") || change.isTainted;
    if (isNew && !known.includes(`${cluster} ${triggersOf(change)[1].image}`))
      return { ...item, action: "build", detail: "" };
    const reason = isNew ? "the cluster has had this version" : whyChecked(changed);
    return { ...item, action: "check", detail: `${reason}; built only if it is missing` };
  });
}

/** The versions that need no build, each like `CLUSTER IMAGE`. It asks only if the plan has a new one, and never fails. */
export async function fetchKnownImages(planned: PlannedStack, changes: readonly Change[]): Promise<string[]> {
  const built = imageItems(changes).filter(({ action }) => action === "build");
  if (built.length === 0) return [];
  const responses = clustersToQuery(planned)
    .filter(({ name }) => built.some(({ cluster }) => cluster === name))
    .map(async (output) => {
      const cluster = await withKeyAgents(clusterOf(output, planned.folder));
      const [images, digests] = await Promise.all([queryImages(cluster), queryDigests(cluster)]);
      // The masters also take a version that they have under another name.
      const stored = changes.filter(({ metadata }) => digests.has(metadata.image?.build?.tag ?? ""));
      return [
        ...images.flatMap(({ versions }) => versions.map(({ image }) => image)),
        ...stored.map((change) => triggersOf(change)[1].image),
      ].map((image) => `${output.name} ${image}`);
    });
  return (await Promise.all(responses.map((response) => response.catch(() => [])))).flat();
}
