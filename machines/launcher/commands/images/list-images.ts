import { FOLDER_REGISTRY } from "../../../../lib/contracts/image-build";
import { isFolderImage } from "../../../protocol/pin-format";
import type { KnownImages } from "../../../protocol/requests/reports";
import { imageOf, type TaskInfo } from "../../../runtime/model/definition";
import type { Host } from "../../../runtime/system/ports";
import type { Handler } from "../../api/handler";
import { jobNames } from "../../jobs/job-files";
import { readDefinition, readServices } from "../../model/declared";
import { hasFailed } from "./failed-versions";
import { blobsOf, imagesFolder } from "./image-store";
import { declaredJob, laterThanEarlier, readVersions, repositoryOf } from "./versions";

export const listImages: Handler<"images"> = {
  async run(context) {
    const users: KnownImages["users"][number][] = [];
    const list = (isJob: boolean, name: string, generation: unknown, definition?: TaskInfo): void => {
      const image = imageOf(definition) ?? "";
      const declared = definition?.spec?.image ?? image;
      if (!isFolderImage(image)) return;
      const listed = laterThanEarlier(context, { generation: String(generation), image });
      users.push({ name, isJob, image, declared, generation: String(listed) });
    };
    for (const { name, wanted } of readServices(context).values()) {
      const first = wanted.find(({ number }) => number === 1);
      if (first !== undefined) list(false, name, first.generation, readDefinition(context, first.id));
    }
    for (const name of jobNames(context)) {
      const job = declaredJob(context, name);
      list(true, name, job?.generation, job?.definition);
    }
    const earlier = readVersions(context);
    const inUse = [...new Set(users.map(({ image }) => image))];
    const same = earlier
      .map(({ image }) => image)
      .filter((image) => !inUse.includes(image) && inUse.some((other) => isSame(context, image, other)));
    const digests: Record<string, string> = {};
    for (const name of context.files.list(`${imagesFolder(context)}/manifests`))
      for (const digest of blobsOf(context, name).slice(0, 1)) digests[`${FOLDER_REGISTRY}/${name}`] = digest;
    return { earlier, users, failed: inUse.filter((image) => hasFailed(context, image)), same, digests };
  },
};

function isSame(host: Host, one: string, other: string): boolean {
  if (repositoryOf(one) !== repositoryOf(other)) return false;
  const [first, second] = [one, other].map((image) =>
    host.files.read(`${imagesFolder(host)}/manifests/${image.replace(/.*\//, "")}`),
  );
  return first !== undefined && first === second;
}
