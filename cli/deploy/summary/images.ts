import { type Change } from "./changes";
import type { Summary } from "./summary";
import { changedTriggers, whyChecked } from "./tasks";

/** Finds the images from folders that a deploy builds, or looks for in their store. Their resources are in `lib/mesos/workloads/deployment/folder-images.ts`. */
export function imageItems(changes: readonly Change[]): Summary["images"] {
  return changes.flatMap((change) => {
    const { action, address, cluster } = change;
    if (action !== "create" && action !== "replace") return [];
    if (change.metadata.image === undefined) return [];
    const item = { name: change.name.split("/").at(-2) ?? change.name, cluster, addresses: [address] };
    const changed = changedTriggers(change);
    if (action === "create" || changed.includes("image") || change.isTainted)
      return { ...item, action: "build", detail: "" };
    return { ...item, action: "check", detail: `${whyChecked(changed)}; built only if it is missing` };
  });
}
