import * as fs from "node:fs";
import * as path from "node:path";
import { run } from "../programs/package/run";

/** Files of real programs that machines install instead of the simulated ones. Missing ones stay simulated. */
export interface RealPrograms {
  /** Debian package of Mesos. */
  readonly mesos?: string;
  /** Mesos-DNS: a Debian package, or the program itself. */
  readonly mesosDns?: string;
  readonly weave?: {
    /** The script `weave`. */
    readonly script: string;
    /** Archive of its images, from `docker save`. */
    readonly images: string;
  };
}

/** Architectures of packages that the lab's machines can install. */
const ARCHITECTURES = ["amd64", "all"];

const FORM =
  "it may have a Debian package of Mesos, one of Mesos-DNS (or the program 'mesos-dns'), and 'weave' with 'weave.tar'";

/**
 * Finds the real programs in a folder, by the names of its files.
 *
 * @throws Error with the fix, when the folder lacks a file or has one for other machines
 */
export async function readProgramFolder(folder: string): Promise<RealPrograms> {
  const names = fs.statSync(folder, { throwIfNoEntry: false })?.isDirectory() ? fs.readdirSync(folder) : [];
  const programs = programsIn(folder, names);
  for (const file of [programs.mesos, programs.mesosDns]) {
    if (file?.endsWith(".deb")) await checkArchitecture(file);
  }
  return programs;
}

/**
 * Sorts the files of a folder.
 *
 * @throws Error with the fix, when files are missing or ambiguous
 */
export function programsIn(folder: string, names: readonly string[]): RealPrograms {
  const only = (program: string, files: readonly string[]) => {
    const [file, other] = files;
    if (other === undefined) return file === undefined ? undefined : path.join(folder, file);
    const rule = `must have one file of ${program}, got ${files.join(" and ")}`;
    throw programRefusal(folder, rule, "remove one");
  };
  const dns = names.filter((name) => /^mesos-dns(?:_.*\.deb)?$/.test(name));
  const mesos = names.filter((name) => /mesos.*\.deb$/.test(name) && !dns.includes(name));
  const [script, images] = ["weave", "weave.tar"].map((name) => names.includes(name));
  if (script !== images) {
    const missing = script ? "'weave.tar', which 'docker save' writes of its images" : "the script 'weave'";
    throw programRefusal(folder, "must have all of Weave or none", `add ${missing}`);
  }
  const programs = {
    mesos: only("Mesos", mesos),
    mesosDns: only("Mesos-DNS", dns),
    weave: script
      ? { script: path.join(folder, "weave"), images: path.join(folder, "weave.tar") }
      : undefined,
  };
  if (Object.values(programs).some((program) => program !== undefined)) return programs;
  throw programRefusal(folder, "must have real programs, got none", FORM);
}

async function checkArchitecture(file: string): Promise<void> {
  const architecture = await run("dpkg-deb", ["--field", file, "Architecture"]).catch(
    () => "no Debian package",
  );
  if (ARCHITECTURES.includes(architecture.trim())) return;
  throw programRefusal(
    file,
    `must be a package for amd64, got ${architecture.trim()}`,
    "take the one for the machines' system on amd64",
  );
}

function programRefusal(place: string, rule: string, fix: string): Error {
  return new Error(`lab: '--programs' ${rule} in ${JSON.stringify(place)}; ${fix}`);
}

/** Lists which programs of the machines are real, and which are simulated. */
export function describePrograms({ mesos, mesosDns, weave }: RealPrograms): string {
  const files = { Mesos: mesos, "Mesos-DNS": mesosDns, "Weave Net": weave?.images };
  return Object.entries(files)
    .map(([name, file]) => `${name}: ${file === undefined ? "simulated" : `real (${path.basename(file)})`}`)
    .join(", ");
}
