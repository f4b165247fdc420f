/** The configuration of each service's image, also of one that is yet to be built. */
import { type DockerfileImage, readDockerfile } from "../../mesos/workloads/images/dockerfile";
import type { ImageCatalog } from "../image-lookup/image-catalog";
import { configurationOf, type ImageConfiguration, unread } from "../image-lookup/image-configuration";
import { dockerfileText, type ServiceImages } from "./images";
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

/** The check of the image reports a Dockerfile that cannot be read. */
function dockerfileOf(service: ComposeService): DockerfileImage | undefined {
  const { target, args = {} } = service.keys.build ?? {};
  const given = Object.entries(args).flatMap(([name, value]) => (value === null ? [] : [[name, value]]));
  try {
    return readDockerfile(dockerfileText(service), { target, buildArgs: Object.fromEntries(given) });
  } catch {
    return undefined;
  }
}
