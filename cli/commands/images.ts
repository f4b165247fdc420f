import { Command } from "commander";
import { cluster } from "../../client/cluster/chosen-cluster";
import { deployedNames } from "../../client/cluster/deployed-names";
import { queryImages, type FolderImage } from "../../client/cluster/image-versions";
import { queryPins } from "../../client/cluster/pins";
import { tagImages } from "../../client/cluster/tag-versions";
import { CLUSTER_HELP } from "../command-line/help";
import { COMMAND, print } from "../../client/terminal/print";
import { textTable } from "../../client/terminal/text";

const HELP = `${CLUSTER_HELP}

Examples:
  $ npx ${COMMAND} images
  $ npx ${COMMAND} images --json | jq '.[] | select(.isTag)'`;

export const command: Command = new Command("images")
  .description(
    "List the versions of your images from folders and the digests of tags, with the services and jobs that use them.",
  )
  .argument("[service...]", "or jobs, or applications; list only their images (default: all)")
  .option("--json", "print JSON, for programs")
  .addHelpText("after", HELP)
  .action(images);

async function images(typed: readonly string[], { json = false }): Promise<void> {
  const deployed = await cluster();
  const [folders, pins] = await Promise.all([queryImages(deployed), queryPins(deployed)]);
  const names = await deployedNames(deployed, typed);
  const all = [...folders, ...tagImages(pins)].filter(
    ({ users }) => names.length === 0 || users.some(({ name }) => names.includes(name)),
  );
  if (json) print(JSON.stringify(all, null, 2));
  else if (all.length === 0 && names.length > 0) print(`no versions are recorded for ${names.join(", ")}`);
  else print(imageLines(all).join("\n"));
}

/** Table for people, with the newest version of each image first. */
export function imageLines(all: readonly FolderImage[]): string[] {
  if (all.length === 0)
    return ["no service or job has an image from TaskImage.fromFolder, or a tag with a known digest"];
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
