/** Brings an image from a folder to its store, and builds it only if that lacks it. */
import * as fs from "node:fs";
import * as path from "node:path";
import { FORMAT_OPTION } from "../../../lib/contracts/format";
import {
  type EcrRepository,
  FOLDER_REGISTRY,
  type ImageBuild,
  PROMOTED_VARIABLE,
  type PromotedImages,
} from "../../../lib/contracts/image-build";
import type { ProvisionerInputs } from "../../../lib/contracts/provisioner-inputs";
import { isOnPath } from "../../terminal/find-program";
import { progress } from "../../terminal/print";
import { shellWord } from "../../../lib/contracts/shell-word";
import { type Machine, outputOf } from "../ssh/machine";
import { Builder, runPipeline } from "./builder";
import { type Connection, withLaunchers } from "./deploy/connection";
import type { Launchers } from "./deploy/launchers";
import { Ecr } from "./ecr";
import { whileRebooting } from "./reboots";
import { withRunLock, ownSlot, scratchFolder } from "./terraform-run";
import { routine } from "./report";

export function deployImage(input: ProvisionerInputs["deploy-image"]): Promise<void> {
  const { task, build, ecr, ...masters } = input;
  return withLaunchers(masters, (connection) =>
    ecr
      ? pushToEcr(connection.launchers, build, ecr)
      : uploadToMasters(connection, build, masters.root, task),
  );
}

/** Runs a build under a lock on its files, which staging and production may both build. buildah would lose one of the tags. */
export function withBuildLock({ tag }: ImageBuild, build: () => Promise<void>): Promise<void> {
  return withRunLock(`build-${tag}`, build);
}

/** The image that `deploy --from` has chosen in place of a build. */
export function promotedImage({ tag }: ImageBuild): PromotedImages[string] {
  return (JSON.parse(process.env[PROMOTED_VARIABLE] || "{}") as PromotedImages)[tag];
}

/** One master gets the layers that it lacks, and the others copy them from there. */
async function uploadToMasters(
  { launchers, machines }: Connection,
  build: ImageBuild,
  root: string,
  task: string,
): Promise<void> {
  const image = `${FOLDER_REGISTRY}/${build.name}:${build.tag}`;
  const [name, promoted] = [path.basename(image), promotedImage(build)];
  const find = () => launchers.all("find-image", { image });
  let responses = await find();
  const isStored = () => responses.some((one) => one.isStored);
  if (!isStored()) {
    await withBuildLock(build, async () => {
      // The lock's last holder may have stored it under another name.
      responses = await find();
      if (isStored()) return;
      if (promoted !== undefined && promoted.folder === undefined)
        throw new Error(`${name}: the masters no longer have the tested image; deploy again`);
      const folder = promoted?.folder ?? (await buildInto(scratchFolder(), image, build));
      const master = (machines.find((_, index) => responses[index]?.isLeading) ?? machines[0]) as Machine;
      await upload(launchers, { master, root, task, image, folder });
    });
  }
  if (isStored()) routine(`${name}: a master has it, so nothing is built`);
  if (
    promoted !== undefined &&
    (await find()).some(({ digest = promoted.digest }) => digest !== promoted.digest)
  )
    throw new Error(
      `${name}: the masters have another image of this version than the tested one; deploy again`,
    );
  // A new master learns of the earlier versions.
  await launchers.all("retain-image", { image, versions: responses.flatMap(({ versions }) => versions) });
}

async function buildInto(folder: string, image: string, { files }: ImageBuild): Promise<string> {
  const builder = Builder.choose();
  await builder.build(image, files, () => builder.save(image, folder));
  return folder;
}

type ImageUpload = { master: Machine } & Record<"root" | "task" | "image" | "folder", string>;

/**
 * An upload that breaks keeps its whole layers, so the next one goes on from there.
 *
 * @throws Error before the first upload, if the master could not serve one of the layers
 */
async function upload(
  launchers: Launchers,
  { master, root, task, image, folder }: ImageUpload,
): Promise<void> {
  const read = (file: string) => fs.readFileSync(path.join(folder, file), "utf8");
  const [{ Config, Layers }] = JSON.parse(read("manifest.json")) as [{ Config: string; Layers: string[] }];
  const [configuration, name] = [read(Config), path.basename(image)];
  const missing = await launchers.among([master.record], "missing-layers", { configuration });
  const packed = [];
  for (const { number, digest, maxBytes = Infinity } of missing) {
    const file = await inGzip(
      path.join(folder, Layers[number - 1] ?? ""),
      path.join(folder, `packed-${number}`),
    );
    const bytes = fs.statSync(file).size;
    if (bytes > maxBytes)
      throw new Error(
        `${task}: 'image' must have compressed layers under ${mibOf(maxBytes + 1)} MiB, as masters with TLS cannot serve larger ones, ` +
          `got ${mibOf(bytes)} MiB in layer ${number} of ${Layers.length}; split its COPY or RUN step, push the image to a registry ` +
          "and name it, or on AWS give TaskImage.fromFolder 'store: ImageStore.ECR'",
      );
    packed.push({ number, digest, file, bytes });
  }
  for (const { number, digest, file, bytes } of packed) {
    const phase = `uploading layer ${number}, ${Math.ceil(bytes / 1000)} kB`;
    routine(`${name}: ${phase}`, phase);
    const command = ["sudo", `${root}/bin/keep-images`, FORMAT_OPTION, "receive", digest]
      .map(shellWord)
      .join(" ");
    const send = () => master.run(command, { input: () => fs.createReadStream(file) });
    outputOf(await whileRebooting("a master", send), `${name}: the upload`);
  }
  await launchers.among([master.record], "add-image", { image, configuration });
  routine(`${name}: ${missing.length} of ${Layers.length} layers were new`);
}

const mibOf = (bytes: number): number => Math.floor(bytes / 2 ** 20);

/** Docker with containerd's store saves layers as the registry had them. @returns the layer itself, or the target */
async function inGzip(layer: string, target: string): Promise<string> {
  const [head, file] = [Buffer.alloc(2), fs.openSync(layer, "r")];
  fs.readSync(file, head);
  fs.closeSync(file);
  if (head.toString("hex") === "1f8b") return layer;
  const isZstd = head.toString("hex") === "28b5";
  if (isZstd && !isOnPath("zstd"))
    throw new Error(
      "the base image has layers in zstd, which this computer cannot unpack; install zstd (on macOS: brew install zstd), and deploy again",
    );
  const script = `${isZstd ? "zstd --decompress --stdout" : "cat"} "$0" | gzip -1n >"$1"`;
  if (await runPipeline(script, layer, target)) return target;
  throw new Error("a layer could not be packed, see above");
}

async function pushToEcr(launchers: Launchers, build: ImageBuild, repository: EcrRepository): Promise<void> {
  const [ecr, image] = [new Ecr(repository), `${repository.url}:${build.tag}`];
  const name = path.basename(image);
  if (!isOnPath("aws"))
    throw new Error(
      "pushing an image to Amazon ECR needs the AWS CLI on this computer; install it, and deploy again",
    );
  if (ecr.has(build.tag)) return routine(`${name}: Amazon ECR has it, so nothing is built`);
  if (promotedImage(build) !== undefined)
    throw new Error(`${name}: an image cannot be promoted to Amazon ECR`);
  const builder = Builder.choose();
  // Attestations would be images without a tag, which stay when their image is deleted.
  const variables = { BUILDX_NO_DEFAULT_ATTESTATIONS: "1" };
  const push = () => ecr.push(builder, image, scratchFolder(ownSlot()?.folder));
  await withBuildLock(build, () => builder.build(image, build.files, push, variables));
  routine(`${name}: pushed to Amazon ECR`);
  // A lifecycle policy of ECR could only count pushes, so a few failed deploys would expire the version that runs.
  try {
    const responses = await launchers.each({ waits: false }, "known-images", {});
    const retained = responses.flatMap(({ result, error }) => {
      if (error !== undefined) throw error;
      return result
        .filter((one) => one.startsWith(`${repository.url}:`))
        .map((one) => one.replace(/.*:/, ""));
    });
    // Masters that know no version are new, and cannot say what the agents run.
    if (retained.length > 0) ecr.prune(retained);
  } catch (error) {
    progress(`${name}: old versions stay in Amazon ECR until the next push: ${(error as Error).message}`);
  }
}
