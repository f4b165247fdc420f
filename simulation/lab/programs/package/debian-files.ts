import * as fs from "node:fs";
import * as path from "node:path";
import { run } from "./run";

/**
 * The files of a Debian package, unpacked in a folder of a cache. The package is downloaded if the cache lacks it.
 *
 * @returns the folder
 */
export async function debianFiles(name: string, cache: string): Promise<string> {
  const target = path.join(cache, name);
  if (fs.existsSync(target)) return target;
  fs.mkdirSync(cache, { recursive: true });
  using place = fs.mkdtempDisposableSync(path.join(cache, `${name}-`));
  try {
    await run("apt-get", ["-o", "APT::Sandbox::User=root", "download", name], { cwd: place.path });
    const [deb = ""] = fs.readdirSync(place.path);
    await run("dpkg-deb", ["--extract", path.join(place.path, deb), path.join(place.path, "files")]);
    fs.renameSync(path.join(place.path, "files"), target);
  } catch (error) {
    // Another lab may have downloaded the package meanwhile.
    if (!fs.existsSync(target)) throw error;
  }
  return target;
}
