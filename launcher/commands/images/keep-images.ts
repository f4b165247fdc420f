import { isDamaged } from "../../model/damage";
import type { LargeFiles } from "../../system/large-files";
import { linkAsset, MASTER_PORT, unlinkAsset } from "../assets";
import { type Command, type Context, Failure, holding } from "../command";
import { ASSET, imagesFolder, ImageStore, isDigest } from "./image-store";
import { addVersions, formatVersions, parseVersions, readVersions, repositoryOf } from "./versions";

const REGISTRY = "cdktf-mesos.local/";
const IMAGE = "cdktf-mesos\\.local/[a-z0-9-]+:[0-9a-f]+";
/** Time for which the last version is kept although no task names it: its deploy may have failed before the first task. */
const UNUSED_SEC = 30 * 86400;

/** Keeps the images that deploys have built. */
export function keepImages(large: LargeFiles): Command {
  return {
    usage:
      "ask IMAGE | missing <CONFIGURATION | receive DIGEST <LAYER | add IMAGE <CONFIGURATION | keep IMAGE <VERSIONS | remove",
    accepts([verb = "", what = "", ...more]) {
      if (more.length > 0) return false;
      if (verb === "receive") return isDigest(what);
      if (["ask", "add", "keep"].includes(verb)) return new RegExp(`^${IMAGE}$`).test(what);
      return ["missing", "remove"].includes(verb) && what === "";
    },
    async run(context, [verb, what = ""]) {
      if (verb === "remove") {
        await unlinkAsset(context, ASSET);
        return context.files.remove(imagesFolder(context));
      }
      const store = new ImageStore(context, large);
      // Without the lock: an upload may be slow, and nothing removes a fresh file.
      if (verb === "receive") return store.receive(what);
      const image = what.slice(REGISTRY.length);
      await holding(context, "images", async () => {
        if (verb === "ask") return ask(context, store, image);
        const input = await context.input();
        if (verb === "add") return store.add(image, input);
        if (verb === "missing")
          return store.missing(input).forEach((number, digest) => context.print(`${number}=${digest}\n`));
        await addVersions(context, parseVersions(input));
        await keep(context, store, image);
        // A damaged definition may need any image.
        if (!definitionFiles(context).some((file) => isDamaged(context, file)))
          store.keepOnly(neededImages(context, large));
      });
    },
  };
}

/** Prints `has` if the image is here, and the earlier versions of all images. */
async function ask(context: Context, store: ImageStore, image: string): Promise<void> {
  if (!(await linkAsset(context, ASSET, store.folder)))
    throw new Failure(
      "Mesos does not answer on this master, so it cannot serve images; see: sudo systemctl status mesos-master",
    );
  store.dropDamaged();
  if (store.has(image)) context.print("has\n");
  context.print(formatVersions(readVersions(context)));
}

/** For each name, the version of the last deploy, which may still wait for its tasks. */
const deployedFolder = ({ paths }: Context): string => `${paths.root}/etc/deployed`;

/** Copies an image and its earlier versions from other masters, where they are missing here. */
async function keep(context: Context, store: ImageStore, image: string): Promise<void> {
  if (!(await store.copy(image)))
    throw new Failure(
      `no other master gives the image ${image} at port ${MASTER_PORT}; deploy again when Mesos runs on all masters`,
    );
  const name = repositoryOf(image);
  context.files.makeFolder(deployedFolder(context), 0o700);
  context.files.write(`${deployedFolder(context)}/${name}`, `${image}\n`);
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
