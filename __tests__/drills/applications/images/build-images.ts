import { createHash } from "node:crypto";
import * as fs from "node:fs";
import * as path from "node:path";
import { build, cacheDirectory, keyOf } from "../../../../simulation/lab/cache";
import { installPackages, prepareHost } from "../../../../simulation/lab/host";
import { isOnPath } from "../../../../client/terminal/find-program";
import type { Application } from "../application";

/** This folder, from that of the lab. */
const HERE = "../../__tests__/drills/applications/images";

/** The images of some applications, in the lab's cache. */
export interface BuiltImages {
  /** Folder of an OCI layout, for the option `images` of a lab. */
  readonly layout: string;
  /** Environment of a builder that has the images, for Dockerfiles that start from one. */
  readonly builderEnv: NodeJS.ProcessEnv;
}

/**
 * Builds the images of some applications, or finds them in the cache. After a change, only the layers that it affects are built.
 *
 * @throws Error with the last lines of a build that failed
 */
export async function buildImages(
  applications: readonly Pick<Application, "images">[],
  print: (line: string) => void,
): Promise<BuiltImages> {
  prepareHost(print);
  installPackages(
    Object.entries({ buildah: "buildah", pip3: "python3-pip" }).flatMap(([program, name]) =>
      isOnPath(program) ? [] : [name],
    ),
    print,
  );
  const cache = cacheDirectory(process.env);
  const downloads = path.join(cache, `downloads-${keyOf([`${HERE}/packages`])}`);
  await build(downloads, `${HERE}/packages/download`, [], print);
  const settings = writeBuilderSettings(path.join(cache, "builder"));
  const args = [settings, downloads, ...applications.flatMap(({ images }) => Object.entries(images).flat())];
  const key = createHash("sha256").update(
    [keyOf([`${HERE}/context`, `${HERE}/build-layout`]), ...args].join(),
  );
  const layout = path.join(cache, `applications-${key.digest("hex").slice(0, 12)}`);
  await build(layout, `${HERE}/build-layout`, args, print);
  return {
    layout,
    builderEnv: { ...process.env, CDKTF_MESOS_BUILDER: "buildah", CONTAINERS_STORAGE_CONF: settings },
  };
}

/** Gives buildah a store of its own, so that these images never replace the official ones on this computer. Returns the file. */
export function writeBuilderSettings(folder: string): string {
  const file = path.join(folder, "storage.conf");
  const [graph, run] = ["storage", "run"].map((name) => JSON.stringify(path.join(folder, name)));
  fs.mkdirSync(folder, { recursive: true });
  // The buildah of another lab may be reading the file.
  const partial = `${file}.${process.pid}`;
  fs.writeFileSync(
    partial,
    `[storage]\ndriver = "overlay"\ngraphroot = ${graph}\nrunroot = ${run}\n[storage.options.overlay]\nskip_mount_home = "true"\n`,
  );
  fs.renameSync(partial, file);
  return file;
}
