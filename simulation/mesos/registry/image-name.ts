/** The name of an image, as Mesos reads it. */
export interface ImageName {
  /** Host of its registry, with the port if there is one. Without it, the image belongs to Docker Hub. */
  readonly registry?: string;
  readonly repository: string;
  /** Its digest or tag. */
  readonly reference: string;
}

/** The registry for names without one: default of `--docker_registry`. */
const DOCKER_HUB = "registry-1.docker.io";

/**
 * Reads the name of an image.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/docker/spec.cpp
 */
export function parseImageName(name: string): ImageName {
  const [untagged = "", digest] = name.split("@");
  const [, place = untagged, tag = "latest"] = /^(.+):([^/:]*)$/.exec(untagged) ?? [];
  const [first = "", ...rest] = place.split("/");
  const hasRegistry = rest.length > 0 && (/[.:]/.test(first) || first === "localhost");
  return {
    registry: hasRegistry ? first : undefined,
    repository: hasRegistry ? rest.join("/") : place,
    reference: digest ?? tag,
  };
}

/** Whether an image is one that a deploy builds from a folder, and that agents get from the masters. */
export function isFolderImage(name: string): boolean {
  return parseImageName(name).registry === "cdktf-mesos.local";
}

/** Host of an image's registry, without a port. All names of Docker Hub give the same host. */
export function registryHost({ registry = DOCKER_HUB }: ImageName): string {
  return registry.replace(/:\d+$/, "").replace(/^(index\.)?docker\.io$/, DOCKER_HUB);
}

/** URL of an image's repository in its registry. */
export function repositoryUrl(image: ImageName): string {
  const { registry = DOCKER_HUB, repository } = image;
  const [, port] = registry.split(":");
  const isLocal = port !== undefined && ["localhost", "127.0.0.1"].includes(registryHost(image));
  const scheme = port === "80" || (isLocal && port !== "443") ? "http" : "https";
  const isOfficial = registry.includes("docker.io") && !repository.includes("/");
  return `${scheme}://${registry}/v2/${isOfficial ? "library/" : ""}${repository}`;
}
