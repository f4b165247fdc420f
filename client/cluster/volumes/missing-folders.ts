/** A backup from before an upgrade of a database lacks the new folder, so that database would silently start empty. */
import { IMAGE_VOLUMES_PATH } from "../../../lib/contracts/definition-format";
import { shellWord } from "../../../lib/contracts/shell-word";
import { printable } from "../../terminal/text";
import type { DeployedCluster } from "../deployed-cluster";
import { declaredReplicas } from "../replicas";
import { onHost } from "../ssh/run";
import type { DeployedVolume } from "./deployed-volumes";

/** Succeeds if the data has the folder in its second argument, and the unpacked backup does not. */
const IS_MISSING = '[ -e "$1/data/$2" ] && [ ! -e "$1/incoming/$2" ]';

/** A warning for each folder that a service mounts, and that the unpacked backup lacks. Uploads bring their own folders back. */
export async function missingFolders(cluster: DeployedCluster, volume: DeployedVolume): Promise<string[]> {
  // The restore does not depend on these warnings.
  const replicas = await declaredReplicas(cluster).catch(() => []);
  const users = new Map(
    replicas.flatMap(({ service, volumes = [] }) =>
      volumes
        .filter(({ name, path }) => name === volume.name && path !== IMAGE_VOLUMES_PATH)
        .flatMap(({ subPath }) =>
          subPath && !/^folders(?:\/|$)/.test(subPath) ? [[subPath, service] as const] : [],
        ),
    ),
  );
  const warnings = [];
  for (const [folder, service] of users) {
    const command = ["sudo", "sh", "-c", IS_MISSING, "sh", volume.folder, folder].map(shellWord).join(" ");
    if ((await onHost(cluster, volume.host, command)).status === 0)
      warnings.push(
        `the backup has no folder ${printable(folder)}, so ${service} starts without that data; ` +
          "if it had another folder at the time, deploy that version of your program",
      );
  }
  return warnings;
}
