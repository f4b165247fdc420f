import * as path from "node:path";
import { build, cacheDirectory, keyOf } from "../../../../simulation/lab/cache";
import { installPackages, prepareHost } from "../../../../simulation/lab/host";
import { isOnPath } from "../../../../client/terminal/find-program";
import { writeBuilderSettings } from "../../applications/images/build-images";

/** This folder, from that of the lab. */
const HERE = "../../__tests__/drills/docker/images";

const CACHE = path.join(cacheDirectory(process.env), "docker");

/** Names of the images, by their stages in the Dockerfile. */
const NAMES = {
  probe: "docker.io/example/probe:1",
  traefik: "docker.io/library/traefik:3",
  gitea: "docker.io/example/tools:1",
  queue: "docker.io/example/queue:1",
};

export type Image = keyof typeof NAMES;

/** The settings of a buildah with a store of its own. */
export function builderSettings(): string {
  return writeBuilderSettings(path.join(CACHE, "builder"));
}

/** Builds images or finds them in the cache, and returns archives that both Docker and the lab can load. */
export async function buildImages(
  images: readonly Image[],
  print: (line: string) => void,
): Promise<string[]> {
  prepareHost(print);
  installPackages(isOnPath("buildah") ? [] : ["buildah"], print);
  const downloads = path.join(CACHE, `downloads-${keyOf([`${HERE}/download`])}`);
  await build(downloads, `${HERE}/download`, [], print);
  const key = keyOf(["download", "build-archive", "context"].map((name) => `${HERE}/${name}`));
  const folderOf = (image: Image): string => path.join(CACHE, `${image}-${key}`);
  for (const image of images)
    await build(
      folderOf(image),
      `${HERE}/build-archive`,
      [builderSettings(), downloads, NAMES[image], image],
      print,
    );
  return images.map((image) => path.join(folderOf(image), "image.tar"));
}
