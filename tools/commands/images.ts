import { COMMAND } from "../terminal/command-name";
import { textTable } from "../terminal/text-table";
import type { DeployedCluster } from "../cluster-client/deployed-cluster";
import { askImages, type FolderImage, NO_IMAGES } from "../cluster-client/image-versions";

/** Prints the versions of the images from folders, and what runs them. */
export async function images(cluster: DeployedCluster, { json = false }: { json?: boolean }): Promise<void> {
  const all = await askImages(cluster);
  process.stdout.write(`${json ? JSON.stringify(all, null, 2) : imageLines(all).join("\n")}\n`);
}

/** Table for people, with the newest version of each image first. */
export function imageLines(all: readonly FolderImage[]): string[] {
  if (all.length === 0) return [NO_IMAGES];
  const rows = all.flatMap(({ name, versions, users }) =>
    versions.map(({ image, tag, generation }) => [
      name,
      tag,
      generation?.replace(/^(....)(..)(..)(..)(..)..$/, "$1-$2-$3 $4:$5 UTC") ?? "last",
      users
        .flatMap((user) => (user.image === image ? [user.name] : []))
        .sort()
        .join(", ") || "-",
    ]),
  );
  const hint =
    rows.length > all.length ? ["", `to change the version: npx ${COMMAND} rollback IMAGE --to VERSION`] : [];
  return [...textTable(["image", "version", "deployed", "used by"], rows), ...hint];
}
