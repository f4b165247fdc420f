import { createHash } from "node:crypto";
import * as fs from "node:fs";
import * as path from "node:path";
import { IMAGES } from "../../../mesos/image";
import { hostNodeArchive } from "../../host-node";
import { addWeaveImages } from "./docker-archive";
import type { RealPrograms } from "../../real-programs/program-folder";
import { DEFAULT_SYSTEM, type MesosBuild, type SystemName, SYSTEMS } from "../../systems";
import { buildRepository, KEY_FILE } from "./apt-repository";
import { bundle, MESOS_DNS, MESOS_PROGRAMS, WEAVE_ROUTER } from "./bundle";
import { buildDeb, type Deb, describeDeb } from "./deb";
import { debianFiles } from "./debian-files";
import { buildRegistry } from "./image-registry";

/** A way to get an artifact, in the format of `artifacts.json`. */
export type Route = Readonly<Record<string, string>>;

/** Routes to the stand-ins, by artifact. All other artifacts keep their own routes. */
export interface StandInRoutes {
  readonly mesos: readonly Route[];
  readonly mesosDns: readonly Route[];
  readonly weave: readonly Route[];
  readonly weaveImages: readonly Route[];
  readonly node: readonly Route[];
}

/** Folder of the stand-ins, and the URL at which machines find them. */
export interface StandInPlace {
  /** Folder that an HTTP server serves; its old content is deleted. */
  readonly directory: string;
  /** Its URL, without a slash at the end. */
  readonly baseUrl: string;
  /** Folder for the files of Debian packages and the archive of Node, which are made only once. */
  readonly cache: string;
  /**
   * System of the machines that install the packages.
   *
   * @default "debian-12"
   */
  readonly system?: SystemName;
}

const MESOS_HOME = "usr/libexec/mesos-stand-in";
const WEAVE_IMAGE_NAMES = ["avhost/weave", "avhost/weaveexec", "avhost/weavedb"];
const WEAVE_TAG = "3.0.2";
const WEAVER = "/home/weave/weaver";

/** Dependencies of the real package besides libevent. */
const MESOS_DEPENDS = ["jq", "libapr1", "libsvn1"];

/**
 * Builds what no registry has: packages of Mesos and Mesos-DNS, an apt repository for them, the `weave` script and its images.
 *
 * @param real programs to take instead of stand-ins
 */
export async function buildStandIns(place: StandInPlace, real: RealPrograms = {}): Promise<StandInRoutes> {
  const { directory, baseUrl, system = DEFAULT_SYSTEM } = place;
  const build = SYSTEMS[system].mesos;
  fs.rmSync(directory, { recursive: true, force: true });
  fs.mkdirSync(directory, { recursive: true });
  const mesos = real.mesos ? copyTo(directory, real.mesos) : await buildDeb(mesosDeb(build), directory);
  const dns = real.mesosDns ? copyTo(directory, real.mesosDns) : await buildDeb(mesosDnsDeb(), directory);
  const debs = [mesos, dns].filter(isDeb);
  const { fingerprint } = await buildRepository(debs, build.codename, path.join(directory, "repository"));
  const weave = copyTo(directory, real.weave?.script ?? path.join(__dirname, "../weave/image/weave"));
  const images = real.weave
    ? await addWeaveImages(real.weave.images, directory)
    : await buildWeaveImages(place);
  const download = (file: string): Route => ({
    kind: "download",
    url: `${baseUrl}/${path.basename(file)}`,
    sha256: createHash("sha256").update(fs.readFileSync(file)).digest("hex"),
  });
  const routes = async (file: string): Promise<Route[]> => {
    if (!isDeb(file)) return [download(file)];
    const { name, version } = await describeDeb(file);
    const apt = {
      kind: "apt",
      package: name,
      version: `${version}*`,
      url: `${baseUrl}/repository`,
      keyUrl: `${baseUrl}/repository/${KEY_FILE}`,
      keyFingerprint: fingerprint,
    };
    return [apt, download(file)];
  };
  return {
    mesos: await routes(mesos),
    mesosDns: await routes(dns),
    weave: [download(weave)],
    node: [download(copyTo(directory, await hostNodeArchive(place.cache)))],
    weaveImages: images.map((image) => ({ kind: "image", image: `${new URL(baseUrl).host}/${image}` })),
  };
}

function isDeb(file: string): boolean {
  return file.endsWith(".deb");
}

function copyTo(directory: string, file: string): string {
  const target = path.join(directory, path.basename(file));
  fs.copyFileSync(file, target);
  return target;
}

function mesosDeb({ suffix, libevent }: MesosBuild): Deb {
  return {
    name: "aventer-mesos",
    version: "1.11.0-0.9.0",
    build: suffix,
    depends: [...MESOS_DEPENDS, ...libevent],
    description: "stands in for Mesos in the lab",
    async fill(root) {
      const home = path.join(root, MESOS_HOME);
      for (const program of MESOS_PROGRAMS) await bundle(program, path.join(home, "bin"));
      // the agent looks for them beside the folder of its program
      fs.cpSync(IMAGES, path.join(home, path.basename(IMAGES)), { recursive: true });
      link(
        root,
        MESOS_PROGRAMS.map(({ name }) => name).filter((name) => name !== "mesos-executor"),
      );
      fs.cpSync(path.join(__dirname, "../mesos/package"), root, { recursive: true });
    },
  };
}

function mesosDnsDeb(): Deb {
  return {
    name: "mesos-dns",
    version: "0.9.0",
    depends: ["libc6"],
    description: "stands in for Mesos-DNS in the lab",
    fill: (root) => bundle(MESOS_DNS, path.join(root, "usr/bin")),
  };
}

function link(root: string, names: readonly string[]): void {
  const bin = path.join(root, "usr/bin");
  fs.mkdirSync(bin, { recursive: true });
  for (const name of names) fs.symlinkSync(`/${MESOS_HOME}/bin/${name}`, path.join(bin, name));
}

/**
 * Builds one image under all three names. It contains the router, and the plugins that the router installs on the machine.
 *
 * @returns the names with the tag
 */
async function buildWeaveImages({ directory, cache }: StandInPlace): Promise<string[]> {
  using root = fs.mkdtempDisposableSync(path.join(directory, "image-"));
  fs.chmodSync(root.path, 0o755);
  const router = path.join(root.path, "router");
  await bundle(WEAVE_ROUTER, router);
  const plugins = await debianFiles("containernetworking-plugins", cache);
  for (const name of ["bridge", "static"])
    fs.copyFileSync(path.join(plugins, "usr/lib/cni", name), path.join(router, name));
  const busybox = await debianFiles("busybox-static", cache);
  fs.mkdirSync(path.join(root.path, "bin"));
  fs.copyFileSync(path.join(busybox, "bin/busybox"), path.join(root.path, "bin/busybox"));
  fs.cpSync(path.join(__dirname, "../weave/image/entrypoint"), path.join(root.path, WEAVER));
  fs.cpSync(path.join(router, "weave-net"), path.join(root.path, "usr/bin/weaveutil"));
  await buildRegistry(
    { names: WEAVE_IMAGE_NAMES, tag: WEAVE_TAG, root: root.path, entrypoint: [WEAVER] },
    directory,
  );
  return WEAVE_IMAGE_NAMES.map((name) => `${name}:${WEAVE_TAG}`);
}
