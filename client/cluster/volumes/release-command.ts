import type { VolumeRelease } from "../../../lib/contracts/deploy-steps";
import { shellWord } from "../../../lib/contracts/shell-word";

/** The sh command that releases a volume on its agent. It exits with `takenVolume` if another stack has taken that over. */
export function releaseCommand(
  volume: Pick<VolumeRelease, "root" | "resource" | "folder" | "fate" | "owner">,
): string {
  const { root, resource, folder, fate, owner } = volume;
  const words = [`${root}/bin/volumes`, "release", resource, folder, fate, ...(owner ? [owner] : [])];
  return `sudo ${words.map(shellWord).join(" ")}`;
}
