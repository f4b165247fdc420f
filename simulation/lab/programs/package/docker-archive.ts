import * as fs from "node:fs";
import * as path from "node:path";
import type { SavedImage } from "../../../mesos/registry/image-archive";
import { addImage, blobOf } from "./image-registry";
import { run } from "./run";

/** Images without which Weave's script does not work. */
const WEAVE_IMAGES = ["weave", "weaveexec", "weavedb"];

/**
 * Puts Weave's images from an archive of `docker save` into a registry.
 *
 * @param directory the registry's folder
 * @returns their names with tags, first the router's
 * @throws Error with the fix, when an image is missing or for other machines
 * @see https://github.com/moby/moby/blob/v28.2.2/image/tarexport/save.go
 */
export async function addWeaveImages(archive: string, directory: string): Promise<string[]> {
  using files = fs.mkdtempDisposableSync(path.join(directory, "archive-"));
  await run("tar", ["--extract", "--file", archive, "--directory", files.path]);
  const read = (name: string) => fs.readFileSync(path.join(files.path, name));
  const images = JSON.parse(read("manifest.json").toString()) as SavedImage[];
  const references = weaveReferences(images.flatMap(({ RepoTags }) => RepoTags ?? []));
  for (const reference of references) {
    const image = images.find(({ RepoTags }) => RepoTags?.includes(reference)) as SavedImage;
    const config = read(image.Config);
    const { architecture } = JSON.parse(config.toString()) as { architecture: string };
    if (architecture !== "amd64")
      throw archiveRefusal(
        `for amd64, got ${reference} for ${architecture}`,
        "pull them with '--platform linux/amd64'",
      );
    const [name = "", tag = ""] = reference.split(":");
    const layers = image.Layers.map((layer) => blobOf(read(layer)));
    addImage({ names: [name], tag, config: blobOf(config), layers }, directory);
  }
  return references;
}

/**
 * Chooses Weave's images among those of an archive. The script looks for all of them under one user's name.
 *
 * @throws Error with the fix, when one is missing
 */
export function weaveReferences(tags: readonly string[]): string[] {
  const router = tags.find((tag) => /^[^/]+\/weave:[^:]+$/.test(tag)) ?? "avhost/weave:3.0.2";
  const wanted = WEAVE_IMAGES.map((name) => router.replace("/weave:", `/${name}:`));
  const missing = wanted.filter((tag) => !tags.includes(tag));
  if (missing.length === 0) return wanted;
  throw archiveRefusal(
    `with all images of Weave, got none named ${missing.join(", ")}`,
    `run docker save --output weave.tar ${wanted.join(" ")}`,
  );
}

function archiveRefusal(rule: string, fix: string): Error {
  return new Error(`lab: 'weave.tar' in '--programs' must be an archive ${rule}; ${fix}`);
}
