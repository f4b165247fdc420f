import { FOLDER_REGISTRY } from "../../../../lib/contracts/image-build";
import { isFolderImage } from "../../../protocol/pin-format";
import { MESOS_MASTER_PORT } from "../../../../lib/contracts/ports";
import type { ImageStoreRequests } from "../../../protocol/requests/image-store";
import type { Handlers } from "../../api/handler";
import { isDamaged } from "../../model/damage";
import { isDigest } from "../../pins/pins";
import { noteStored } from "../../pins/rebuilt-images";
import type { LargeFiles } from "../../system/large-files";
import { linkAsset, unlinkAsset } from "../assets";
import { type Command, type Context, Failure, withNamedLock, leadsNow } from "../command";
import { ASSET, blobsOf, imagesFolder, ImageStore } from "./image-store";
import { addVersions, formatVersions, readVersions, repositoryOf } from "./versions";

const REGISTRY = `${FOLDER_REGISTRY}/`;
const IMAGE = "cdktf-mesos\\.local/[a-z0-9-]+:[0-9a-f]+";
/** Time for which the last version is retained although no task names it: its deploy may have failed before the first task. */
const UNUSED_SEC = 30 * 86400;

/** Receives a layer, which is too large for a request, or removes all images. */
export function imageStoreCommand(large: LargeFiles): Command {
  return {
    usage: "receive DIGEST <LAYER | remove",
    accepts: ([verb, what = "", ...more]) =>
      more.length === 0 && (verb === "receive" ? isDigest(what) : verb === "remove" && what === ""),
    async run(context, [verb, what = ""]) {
      // Without the lock: an upload may be slow, and nothing removes a fresh file.
      if (verb === "receive") return new ImageStore(context, large).receive(what);
      await unlinkAsset(context, ASSET);
      context.files.remove(imagesFolder(context));
    },
  };
}

/** Stores the images that deploys have built. */
export function imageStoreHandlers(large: LargeFiles): Handlers<ImageStoreRequests> {
  const withStore = <Params, Result>(
    run: (context: Context, store: ImageStore, params: Params) => Promise<Result>,
  ) => ({
    run: (context: Context, params: Params) =>
      withNamedLock(context, "images", () => run(context, new ImageStore(context, large), params)),
  });
  return {
    "find-image": withStore(async (context, store, { image }) => {
      const name = storedName(image);
      if (!(await linkAsset(context, ASSET, store.folder)))
        throw new Failure(
          "Mesos does not answer on this master, so it cannot serve images; see: sudo systemctl status mesos-master",
        );
      store.dropDamaged();
      return {
        isStored: await store.has(name),
        digest: blobsOf(context, name)[0],
        versions: readVersions(context),
        isLeading: await leadsNow(context),
      };
    }),
    "missing-layers": withStore(async (_, store, { configuration }) => store.missing(configuration)),
    "locate-image": withStore(async (_, store, { image }) => store.locate(storedName(image)) ?? null),
    "add-image": withStore(async (_, store, { image, configuration }) => {
      await store.add(storedName(image), configuration);
      return null;
    }),
    "retain-image": withStore(async (context, store, { image, versions }) => {
      await addVersions(context, versions);
      await retainImage(context, store, storedName(image));
      // A damaged definition may need any image.
      if (!definitionFiles(context).some((file) => isDamaged(context, file)))
        store.retainOnly(neededImages(context, large));
      return null;
    }),
    "known-images": { run: async (context) => knownImages(context) },
  };
}

/** The name and the tag of an image, which also name its file. */
function storedName(image: string): string {
  if (new RegExp(`^${IMAGE}$`).test(image)) return image.slice(REGISTRY.length);
  throw new Failure(`the image must be ${REGISTRY}NAME:TAG, got ${JSON.stringify(image)}`);
}

function knownImages(context: Context): string[] {
  const { files } = context;
  const stored = files.list(`${imagesFolder(context)}/manifests`).map((name) => `${REGISTRY}${name}`);
  const named = definitionFiles(context).flatMap(
    (file) => files.read(file)?.match(/[\w./-]+:[0-9a-f]{16}\b/g) ?? [],
  );
  return [
    ...new Set([
      ...stored,
      ...named.filter(isFolderImage),
      ...readVersions(context).map(({ image }) => image),
    ]),
  ];
}

/** For each name, the version of the last deploy, which may still wait for its tasks. */
const deployedFolder = ({ paths }: Context): string => `${paths.root}/etc/deployed`;

/** Copies an image and its earlier versions from other masters, where they are missing here. */
async function retainImage(context: Context, store: ImageStore, image: string): Promise<void> {
  if (!(await store.copy(image)))
    throw new Failure(
      `no other master gives the image ${image} at port ${MESOS_MASTER_PORT}; deploy again when Mesos runs on all masters`,
    );
  const name = repositoryOf(image);
  context.files.makeFolder(deployedFolder(context), 0o700);
  context.files.write(`${deployedFolder(context)}/${name}`, `${image}\n`);
  noteStored(context, image, blobsOf(context, image)[0] ?? "");
  for (const earlier of earlierImages(context).filter((one) => repositoryOf(one) === name))
    if (!(await store.copy(earlier))) context.log(`no master has the earlier version ${earlier} any more`);
}

function earlierImages(context: Context): string[] {
  return imagesIn(formatVersions(readVersions(context)));
}

function imagesIn(text = ""): string[] {
  return (text.match(new RegExp(IMAGE, "g")) ?? []).map((image) => image.slice(REGISTRY.length));
}

function filesIn({ files }: Context, folder: string): string[] {
  return files.list(folder).map((name) => `${folder}/${name}`);
}

function definitionFiles(context: Context): string[] {
  const all = [context.paths.tasks, context.paths.jobs].flatMap((folder) => filesIn(context, folder));
  return all.filter((one) => /\.(json|previous|update)$/.test(one));
}

/** The images that definitions name, those of the last deploys, and their earlier versions. After `set-image`, a definition names two. */
function neededImages(context: Context, large: LargeFiles): Set<string> {
  const { files, clock } = context;
  const needed = new Set(definitionFiles(context).flatMap((file) => imagesIn(files.read(file))));
  for (const file of filesIn(context, deployedFolder(context))) {
    if (clock.now() - (large.stat(file)?.changedAt ?? 0) > UNUSED_SEC) files.remove(file);
    else needed.add(files.read(file)?.trim() ?? "");
  }
  const names = new Set([...needed].map(repositoryOf));
  for (const image of earlierImages(context)) if (names.has(repositoryOf(image))) needed.add(image);
  return needed;
}
