import { isFolderImage } from "../../pins/format";
import { readDefinition, readServices } from "../../model/declared";
import { imageOf, labelOf, type TaskInfo } from "../../model/definition";
import type { Command } from "../command";
import { declaredJob, laterThanEarlier, readVersions } from "./versions";

/**
 * Prints what this master knows of images from folders, a line for each fact:
 *
 * - `earlier IMAGE GENERATION`: a version that has served
 * - `service|job IMAGE GENERATION NAME DECLARED_IMAGE`: a definition that is wanted now
 */
export const listImages: Command = {
  usage: "",
  accepts: () => true,
  async run(context) {
    const list = (kind: string, name: string, generation: unknown, definition?: TaskInfo): void => {
      const image = imageOf(definition) ?? "";
      const declared = labelOf(definition, "declared")?.split(" ")[0] ?? image;
      if (!isFolderImage(image)) return;
      const listed = laterThanEarlier(context, { generation: String(generation), image });
      context.print(`${kind} ${image} ${listed} ${name} ${declared}\n`);
    };
    for (const { image, generation } of readVersions(context))
      context.print(`earlier ${image} ${generation}\n`);
    for (const { name, wanted } of readServices(context).values()) {
      const first = wanted.find(({ number }) => number === 1);
      if (first !== undefined) list("service", name, first.generation, readDefinition(context, first.id));
    }
    for (const file of context.files.list(context.paths.jobs).filter((one) => one.endsWith(".job"))) {
      const name = file.slice(0, -".job".length);
      const job = declaredJob(context, name);
      list("job", name, job?.generation, job?.definition);
    }
  },
};
