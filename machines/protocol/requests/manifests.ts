import type { Manifest } from "../../../lib/contracts/manifest-format";
import type { None } from "./messages";

/** Each master keeps the manifests on its own, so these go to all. */
export interface ManifestRequests {
  /** Those of all stacks. */
  manifests: { params: None; result: Manifest[] };
  /** Takes the place of the stack's last one, once the guards have passed. */
  "store-manifest": { params: { readonly manifest: Manifest }; result: undefined };
}
