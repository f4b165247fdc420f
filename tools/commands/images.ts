import { Command } from "commander";
import { cluster } from "../cluster-client/chosen-cluster";
import type { DeployedCluster } from "../cluster-client/deployed-cluster";
import { askImages, type FolderImage, NO_IMAGES } from "../cluster-client/image-versions";
import { COMMAND } from "../terminal/command-name";
import { print } from "../terminal/print";
import { textTable } from "../terminal/text-table";

export const command: Command = new Command("images")
  .description("List the versions of your images from folders, and the services and jobs that use them.")
  .option("--json", "print JSON, for programs")
  .action(async (options: { json?: boolean }) => images(await cluster(), options));

/** Prints the versions of the images from folders, and what runs them. */
async function images(cluster: DeployedCluster, { json = false }: { json?: boolean }): Promise<void> {
  const all = await askImages(cluster);
  print(json ? JSON.stringify(all, null, 2) : imageLines(all).join("\n"));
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
