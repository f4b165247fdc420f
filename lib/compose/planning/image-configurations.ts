/** The configuration of each service's image, also of one that is yet to be built. */
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { type DockerfileImage, readDockerfile } from "../../mesos/workloads/images/dockerfile";
import { statsOf } from "../../private/file-stats";
import { decodeText } from "../../private/text-file";
import type { ImageCatalog } from "../image-lookup/image-catalog";
import { configurationOf, type ImageConfiguration, unread } from "../image-lookup/image-configuration";
import type { ServiceImages } from "./images";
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
function dockerfileOf({ keys }: ComposeService): DockerfileImage | undefined {
  const { context = "", dockerfile, dockerfile_inline: inline, target, args = {} } = keys.build ?? {};
  const files = (dockerfile ? [dockerfile] : ["Dockerfile", "Containerfile"]).map((name) =>
    resolve(context, name),
  );
  const given = Object.entries(args).flatMap(([name, value]) => (value === null ? [] : [[name, value]]));
  try {
    const text = inline ?? decodeText(readFileSync(files.find((file) => statsOf(file)?.isFile()) ?? ""));
    return readDockerfile(text, { target, buildArgs: Object.fromEntries(given) });
  } catch {
    return undefined;
  }
}
