import type { VolumeRemoval } from "../../../lib/contracts/deploy-provisioners";
import { shellWord } from "../../../lib/contracts/shell-word";

/** A destroy does not update the script `volumes`, and earlier ones know only this action. */
const REMOVE_VERB = "release";

/** The sh command that removes a volume on its agent. It exits with `takenVolume` if another stack has taken that over. */
export function removalCommand(
  volume: Pick<VolumeRemoval, "root" | "resource" | "folder" | "fate" | "owner">,
): string {
  const { root, resource, folder, fate, owner } = volume;
  const args = [`${root}/bin/volumes`, REMOVE_VERB, resource, folder, fate, ...(owner ? [owner] : [])];
  return `sudo ${args.map(shellWord).join(" ")}`;
}
