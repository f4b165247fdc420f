import * as path from "node:path";
import type { ImageHost } from "../aws/account/simulated-account";
import { addImageArchive, hasImage } from "../mesos/registry/image-archive";
import { parseImageName, registryHost } from "../mesos/registry/image-name";
import type { VpcServices } from "./vpc-services";

/**
 * The real images of a lab. Its agents run every image from a folder that was built.
 *
 * @param registries folder with one for each registry, by its host name
 */
export function imageHost(services: VpcServices, registries: string): ImageHost {
  return {
    runFolderImages: () => undefined,
    has: (name) => hasImage(registries, name),
    check: (name) => services.checkRegistry(registryHost(parseImageName(name))),
    add: async (archive, name) => {
      const host = registryHost(parseImageName(name));
      services.addRegistry(host, path.join(registries, host));
      await addImageArchive(archive, registries, name);
    },
  };
}
