import { isFolderImage } from "../../../lib/contracts/pin-format";
import { readDefinition, readServices } from "../../model/declared";
import { imageOf, labelOf, type TaskInfo } from "../../model/definition";
import type { Host } from "../../system/ports";
import type { Command } from "../command";
import { hasFailed } from "./failed-versions";
import { imagesFolder } from "./image-store";
import { declaredJob, laterThanEarlier, readVersions, repositoryOf } from "./versions";

/**
 * Prints what this master knows of images from folders, a line for each fact:
 *
 * - `earlier IMAGE GENERATION`: a version that has served
 * - `service|job IMAGE GENERATION NAME DECLARED_IMAGE`: a definition that is wanted now
 * - `failed:IMAGE`: a wanted version with which another service has failed
 * - `same:IMAGE`: an earlier version for which the builder made the same image as for a wanted one
 */
export const listImages: Command = {
  usage: "",
  accepts: () => true,
  async run(context) {
    const inUse = new Set<string>();
    const list = (kind: string, name: string, generation: unknown, definition?: TaskInfo): void => {
      const image = imageOf(definition) ?? "";
      const declared = labelOf(definition, "declared")?.split(" ")[0] ?? image;
      if (!isFolderImage(image)) return;
      inUse.add(image);
      const listed = laterThanEarlier(context, { generation: String(generation), image });
      context.print(`${kind} ${image} ${listed} ${name} ${declared}\n`);
    };
    const earlier = readVersions(context);
    for (const { image, generation } of earlier) context.print(`earlier ${image} ${generation}\n`);
    for (const { name, wanted } of readServices(context).values()) {
      const first = wanted.find(({ number }) => number === 1);
      if (first !== undefined) list("service", name, first.generation, readDefinition(context, first.id));
    }
    for (const file of context.files.list(context.paths.jobs).filter((one) => one.endsWith(".job"))) {
      const name = file.slice(0, -".job".length);
      const job = declaredJob(context, name);
      list("job", name, job?.generation, job?.definition);
    }
    for (const image of inUse) if (hasFailed(context, image)) context.print(`failed:${image}\n`);
    for (const { image } of earlier)
      if (!inUse.has(image) && [...inUse].some((other) => isSame(context, image, other)))
        context.print(`same:${image}\n`);
  },
};

function isSame(host: Host, one: string, other: string): boolean {
  if (repositoryOf(one) !== repositoryOf(other)) return false;
  const [first, second] = [one, other].map((image) =>
    host.files.read(`${imagesFolder(host)}/manifests/${image.replace(/.*\//, "")}`),
  );
  return first !== undefined && first === second;
}
