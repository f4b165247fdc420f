import * as fs from "node:fs";
import * as path from "node:path";
import { GIVEN_IMAGES } from "../../../lib/contracts/context-keys";
import { repositoryFolder } from "./image-archive";
import { parseImageName } from "./image-name";

/** The members of an index, a manifest and a configuration that are read here. */
interface Part {
  readonly manifests?: readonly {
    readonly digest: string;
    readonly platform?: { readonly architecture: string };
  }[];
  readonly config?: { readonly digest?: string } & Readonly<Record<string, unknown>>;
}

/**
 * The context from which a synth learns the volumes and ports of images, as it cannot reach the simulated registries.
 *
 * @param names of images that `addImageArchive` has put there. One without a variant for agents is left out, and its pull reports that
 */
export function givenImagesContext(registries: string, names: readonly string[]): Record<string, unknown> {
  const configs = names.flatMap((name) => {
    const image = parseImageName(name);
    const read = (kind: string, reference = "none"): Part => {
      const file = path.join(repositoryFolder(registries, image), kind, reference);
      return fs.existsSync(file) ? (JSON.parse(fs.readFileSync(file, "utf8")) as Part) : {};
    };
    const first = read("manifests", image.reference);
    const variant = first.manifests?.find(({ platform }) => (platform?.architecture ?? "amd64") === "amd64");
    const { config } = read("blobs", (variant ? read("blobs", variant.digest) : first).config?.digest);
    const { Volumes, ExposedPorts, OnBuild } = config ?? {};
    return config ? [[name, { Volumes, ExposedPorts, OnBuild }]] : [];
  });
  return configs.length === 0 ? {} : { [GIVEN_IMAGES]: Object.fromEntries(configs) };
}
