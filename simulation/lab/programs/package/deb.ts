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
  const root = fs.mkdtempSync(path.join(directory, "deb-"));
  fs.chmodSync(root, 0o755);
  try {
    await deb.fill(root);
    fs.mkdirSync(path.join(root, "DEBIAN"), { recursive: true });
    fs.writeFileSync(path.join(root, "DEBIAN/control"), control(deb));
    const file = path.join(directory, `${deb.name}_${deb.version}${deb.build ?? ""}_amd64.deb`);
    await run("dpkg-deb", ["--root-owner-group", "-Zgzip", "--build", root, file]);
    return file;
  } finally {
    fs.rmSync(root, { recursive: true, force: true });
  }
}

/** Name and version of a package. */
export async function describeDeb(file: string): Promise<Pick<Deb, "name" | "version">> {
  const [name = "", version = ""] = (
    await run("dpkg-deb", ["--show", "--showformat=${Package}\n${Version}", file])
  ).split("\n");
  return { name, version };
}

/** Copies a package to a directory, and makes the copy depend on another package. */
export async function withDependency(file: string, name: string, directory: string): Promise<string> {
  const root = fs.mkdtempSync(path.join(directory, "deb-"));
  const target = path.join(directory, path.basename(file));
  try {
    await run("dpkg-deb", ["--raw-extract", file, root]);
    const controlFile = path.join(root, "DEBIAN/control");
    fs.writeFileSync(controlFile, addDependency(fs.readFileSync(controlFile, "utf8"), name));
    await run("dpkg-deb", ["--root-owner-group", "-Zzstd", "-z1", "--build", root, target]);
    return target;
  } finally {
    fs.rmSync(root, { recursive: true, force: true });
  }
}

/** Adds a dependency to the file `control` of a package. */
export function addDependency(controlFile: string, name: string): string {
  return /^Depends:/m.test(controlFile)
    ? controlFile.replace(/^Depends:/m, `Depends: ${name},`)
    : controlFile.replace(/^Package:/m, `Depends: ${name}\nPackage:`);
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
