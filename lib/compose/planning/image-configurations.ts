/** The configuration of each service's image, also of one that is yet to be built. */
import type { DockerfileImage } from "../../mesos/workloads/images/dockerfile";
import type { ImageCatalog } from "../image-lookup/image-catalog";
import { configurationOf, type ImageConfiguration, unread } from "../image-lookup/image-configuration";
import { dockerfileOf, type ServiceImages } from "./images";
import type { ComposeService } from "./service";

/** Gives the configuration of a service's image. */
export type ImageConfigurations = (service: ComposeService) => ImageConfiguration;

/** Looks up the images of all services at once, and the base images of those with `build`. */
export function imageConfigurations(
  services: readonly ComposeService[],
  images: ServiceImages,
  catalog: ImageCatalog,
): ImageConfigurations {
  const sources = new Map(
    services.map((service) => {
      const builder = images.builderOf(service);
      // A service without an image is refused, and needs no warning.
      const name = service.keys.image || "scratch";
      return [service, service.options.image ?? (builder ? dockerfileOf(builder) : name)];
    }),
  );
  const names = [...sources.values()].flatMap((source) =>
    typeof source === "string" ? source : (source?.base ?? []),
  );
  const found = catalog
    .read(names.filter((name) => name !== "scratch"))
    .set("scratch", configurationOf([], []));
  const named = (name = "") => found.get(name) ?? unread("its Dockerfile names no known base image");
  return (service) => {
    const source = sources.get(service);
    return typeof source === "object" ? built(source, named(source.base)) : named(source);
  };
}

function built(
  { volumes, unknownVolumes, exposed }: DockerfileImage,
  base: ImageConfiguration,
): ImageConfiguration {
  const depends = unknownVolumes.length > 0 || base.addsVolumes;
  return {
    ...configurationOf([...base.volumes, ...volumes], [...base.ports, ...exposed]),
    unread: base.unread ?? (depends ? "only the build determines it" : undefined),
  };
}
