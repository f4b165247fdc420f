import * as fs from "node:fs";
import * as path from "node:path";
import { run } from "./run";

/** A Debian package to build. */
export interface Deb {
  readonly name: string;
  readonly version: string;
  /** Suffix of the version, such as `.debian12`. */
  readonly build?: string;
  readonly depends: readonly string[];
  readonly description: string;
  /** Fills a directory with the files that the package installs below `/`. */
  fill(root: string): Promise<void>;
}

/** Builds a package and returns the path of its file. */
export async function buildDeb(deb: Deb, directory: string): Promise<string> {
  using root = fs.mkdtempDisposableSync(path.join(directory, "deb-"));
  fs.chmodSync(root.path, 0o755);
  await deb.fill(root.path);
  fs.mkdirSync(path.join(root.path, "DEBIAN"), { recursive: true });
  fs.writeFileSync(path.join(root.path, "DEBIAN/control"), control(deb));
  const file = path.join(directory, `${deb.name}_${deb.version}${deb.build ?? ""}_amd64.deb`);
  await run("dpkg-deb", ["--root-owner-group", "-Zgzip", "--build", root.path, file]);
  return file;
}

/** Name and version of a package. */
export async function describeDeb(file: string): Promise<Pick<Deb, "name" | "version">> {
  const [name = "", version = ""] = (
    await run("dpkg-deb", ["--show", "--showformat=${Package}\n${Version}", file])
  ).split("\n");
  return { name, version };
}

function control({ name, version, build = "", depends, description }: Deb): string {
  return [
    `Package: ${name}`,
    `Version: ${version}${build}`,
    "Architecture: amd64",
    "Maintainer: the lab <root@localhost>",
    `Depends: ${depends.join(", ")}`,
    `Description: ${description}`,
    "",
  ].join("\n");
}
