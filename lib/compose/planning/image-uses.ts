import type { ImageCatalog } from "../../mesos/workloads/images/lookup/image-catalog";
import { lookUpImages } from "../../mesos/workloads/images/lookup/image-sources";
import type { ImageUse } from "../../mesos/workloads/image-volumes/volume-contents";
import { dockerfileOf, type ServiceImages } from "./images";
import type { ComposeService } from "./service";

/** Gives the image of a service, with its configuration. */
export type ImageUses = (service: ComposeService) => ImageUse;

/** Looks up the images of all services at once, and the base images of those with `build`. */
export function imageUses(
  services: readonly ComposeService[],
  images: ServiceImages,
  catalog: ImageCatalog,
): ImageUses {
  const sources = new Map(
    services.map((service) => {
      const builder = images.builderOf(service);
      // A service without an image is refused, and needs no warning.
      const name = service.keys.image || "scratch";
      return [service, service.options.image ?? (builder ? dockerfileOf(builder) : name)];
    }),
  );
  const imageOf = lookUpImages([...sources.values()], catalog);
  return (service) => ({ ...imageOf(sources.get(service)), words: service.words });
}
