import type { SockShopService } from "./sock-shop-service";

/**
 * Name of a service's image. Docker Hub's official images are below `library/`, which is left out if no registry is given,
 * because Mesos then adds it.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/uri/fetchers/docker.cpp
 */
export function imageName(
  { repository, tag, digest }: SockShopService,
  { registry, pinDigests }: { readonly registry?: string; readonly pinDigests?: boolean },
): string {
  const name = registry === undefined ? repository.replace(/^library\//, "") : `${registry}/${repository}`;
  return pinDigests === true && digest !== undefined ? `${name}@sha256:${digest}` : `${name}:${tag}`;
}
