/** The configuration of an image, also of one that is yet to be built. */
import type { DockerfileImage } from "../dockerfile";
import type { ImageCatalog } from "./image-catalog";
import {
  configurationOf,
  type ImageConfiguration,
  unread,
  withPostgresMajor,
} from "../../../contracts/lookup/image-configuration";

/** The name of an image, or its Dockerfile; `undefined` for a Dockerfile that cannot be read. */
export type ImageSource = string | DockerfileImage | undefined;

/** The result of a lookup. */
export interface FoundImage {
  /** The image's name; of one that is built, that of its base image. */
  readonly name: string;
  readonly isBuilt: boolean;
  readonly configuration: ImageConfiguration;
}

/** Looks up images and base images, all at once. The result gives each of them. */
export function lookUpImages(
  sources: readonly ImageSource[],
  catalog: ImageCatalog,
): (source: ImageSource) => FoundImage {
  const found = catalog
    .read(sources.map(nameOfSource).filter((name) => name !== "" && name !== "scratch"))
    .set("scratch", configurationOf([], []));
  return (source) => {
    const name = nameOfSource(source);
    const named = found.get(name) ?? unread("its Dockerfile names no known base image");
    const configuration = typeof source === "object" ? built(source, named) : named;
    return { name, isBuilt: typeof source !== "string", configuration };
  };
}

/** The name of an image, or of its base image; empty if that is not known. */
export function nameOfSource(source: ImageSource): string {
  return typeof source === "string" ? source : (source?.base ?? "");
}

function built(
  { volumes, unknownVolumes, exposed }: DockerfileImage,
  base: ImageConfiguration,
): ImageConfiguration {
  const depends = unknownVolumes.length > 0 || base.addsVolumes;
  return {
    ...configurationOf([...base.volumes, ...volumes], [...base.ports, ...exposed]),
    ...withPostgresMajor(base.postgresMajor),
    unread: base.unread ?? (depends ? "only the build determines it" : undefined),
  };
}
