/** The parts of an image's name, with Docker's defaults. */
export interface ImageName {
  /** With its port, if the name has one. Docker Hub is `docker.io`. */
  readonly registry: string;
  readonly repository: string;
  /** Its digest, or else its tag. */
  readonly reference: string;
}

/** The registry of names without one. */
export const DOCKER_HUB = "docker.io";

/** Splits a name that matches `DOCKER_IMAGE`. */
export function parseImageName(name: string): ImageName {
  const [tagged = "", digest] = name.split("@");
  const [, place = tagged, tag = "latest"] = /^(.+):([^/:]+)$/.exec(tagged) ?? [];
  const [, host = DOCKER_HUB, path = place] = /^(localhost|[^/.:]*[.:][^/]*)\/(.+)$/.exec(place) ?? [];
  const registry = registryOf(host);
  const repository = registry === DOCKER_HUB && !path.includes("/") ? `library/${path}` : path;
  return { registry, repository, reference: digest ?? tag };
}

/** The registry of a host name, or of a URL as in Docker's `config.json`. */
export function registryOf(address: string): string {
  const [host = ""] = address.replace(/^https?:\/\//, "").split("/");
  return host.replace(/^(?:index|registry-1)\.docker\.io$/, DOCKER_HUB);
}

/** One spelling for all names of an image, like `docker.io/library/redis:latest`. */
export function fullName(name: string): string {
  const { registry, repository, reference } = parseImageName(name);
  return `${registry}/${repository}${reference.includes(":") ? "@" : ":"}${reference}`;
}

/**
 * The URL of an image's repository, with the scheme that Mesos chooses. The host `docker.io` serves a web page.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/docker/spec.cpp
 */
export function repositoryUrl({ registry, repository }: Omit<ImageName, "reference">): string {
  const host = registry === DOCKER_HUB ? "registry-1.docker.io" : registry;
  const isPlain = /:80$|^(?:localhost|127\.0\.0\.1):(?!443$)/.test(host);
  return `${isPlain ? "http" : "https"}://${host}/v2/${repository}`;
}
