import * as fs from "node:fs";
import * as path from "node:path";
import { isFolderImage, parseImageName } from "./registry/image-name";

/** Content of a stand-in image's `image.json`: the settings that an image in a registry has. */
export interface ImageManifest {
  readonly entrypoint?: readonly string[];
  readonly cmd?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Folders below `IMAGES` whose files are also in this image. */
  readonly include?: readonly string[];
  /** Directory a command starts in. */
  readonly workdir?: string;
}

/** An image, and how tasks run in it. */
export interface RunnableImage {
  readonly manifest: ImageManifest;
  /** Whether it takes the place of an image without a stand-in. Then it ignores the task's command, and only answers on its ports. */
  readonly isPlaceholder?: boolean;
  /** Whether it comes from a registry, with all its programs. Those of a stand-in need the machine's. */
  readonly isWhole?: boolean;
}

/** The kinds of images, as `container.sh` names them. */
export type ImageKind = "whole" | "simulated" | "placeholder";

export function kindOf({ isWhole, isPlaceholder }: RunnableImage): ImageKind {
  if (isWhole) return "whole";
  return isPlaceholder ? "placeholder" : "simulated";
}

/** A stand-in image: a folder with `image.json` and programs at their paths in the image. */
export interface Image extends RunnableImage {
  /** Folder of its files. */
  readonly directory: string;
}

const MANIFEST = "image.json";

/** The folder of the images that come with the rehearsal. */
export const IMAGES = path.join(__dirname, "../images");

/**
 * Finds the stand-in for an image.
 *
 * @param name as in a task: registry, tag and digest make no difference
 * @returns undefined when there is none
 */
export function findImage(name: string, images = IMAGES): Image | undefined {
  // a folder may have the name of a simulated image
  if (isFolderImage(name)) return undefined;
  const directory = path.join(images, repositoryOf(name));
  const file = path.join(directory, MANIFEST);
  // a name must not lead out of the folder
  if (!file.startsWith(images + path.sep) || !fs.existsSync(file)) return undefined;
  return { directory, manifest: JSON.parse(fs.readFileSync(file, "utf8")) as ImageManifest };
}

/** The name without registry, tag and digest: `weaveworksdemos/catalogue`. */
export function repositoryOf(name: string): string {
  return parseImageName(name).repository.replace(/^library\//, "");
}

/** Copies an image's files into the root directory of a container. */
export function unpackImage({ directory, manifest: { include = [] } }: Image, root: string): void {
  const layers = [...include.map((folder) => path.join(IMAGES, folder)), directory];
  for (const layer of layers) {
    fs.cpSync(layer, root, { recursive: true, filter: (source) => source !== path.join(layer, MANIFEST) });
  }
}
