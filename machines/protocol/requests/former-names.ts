/** Clients and launchers of one format meet in any mix of releases, so both ends still know the names of earlier ones. */
import type { Declaration } from "../declaration-format";
import type { RequestName } from ".";

/** A launcher accepts these too. A client falls back on one if the launcher does not know the present name. */
export const FORMER_NAMES: { readonly [Name in RequestName]?: string } = {
  "begin-provisioner": "begin-step",
  "job-capacity": "job-room",
  "record-release": "record-deploy",
  "remove-task": "release-service",
  "retain-image": "keep-image",
  "run-job": "ask-run",
  "stage-secrets": "hold-secrets",
  start: "resume",
  stop: "pause",
  "suspend-starts": "hold-starts",
};

/** The beginning of the error of any launcher for a request that it does not know. It has then done nothing. */
export const UNKNOWN_REQUEST = "this launcher does not know the request";

/** Gives declarations both `isStopped` and its former name, whichever they have. */
export function withFormerFields(
  declarations: readonly (Declaration & { isPaused?: boolean })[],
): Declaration[] {
  return declarations.map((one) => ({
    isPaused: one.isStopped,
    ...one,
    isStopped: one.isPaused ?? one.isStopped,
  }));
}
