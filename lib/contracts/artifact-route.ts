/** Components of machines, by the names used in properties, in settings and on the machines. */
export type ArtifactName = "mesos" | "weaveImages" | "zooKeeper" | "node";

/** A package from another apt repository. Without a key, the repository is only a place to find a package to pin. */
export interface AptRoute {
  readonly kind: "apt";
  readonly package: string;
  /** Versions in apt's syntax, with blanks between them, of which the first that exists is installed; absent for the newest. */
  readonly version?: string;
  /** URL of the repository, to which the distribution's code name is appended, unless it ends in a slash. */
  readonly url: string;
  readonly keyUrl?: string;
  /** 40 hexadecimal digits. */
  readonly keyFingerprint?: string;
}

/** A file to download. */
export interface DownloadRoute {
  readonly kind: "download";
  readonly url: string;
  /** 64 hexadecimal digits; absent for defaults that we have not downloaded ourselves, and where the user gives none. */
  readonly sha256?: string;
  /** Whether the file may come over plain HTTP without a checksum. */
  readonly allowUnverified?: true;
  /** Code name of the system that a package was built for; absent if any machine may try it. */
  readonly codename?: string;
}

/** A container image, with a tag or a digest. */
export interface ImageRoute {
  readonly kind: "image";
  readonly image: string;
}

/** A source of an artifact, as machines read it from `artifacts.json`. */
export type ArtifactRoute =
  // verified by the signed indexes of the machine's own distribution
  | { readonly kind: "distribution"; readonly package: string }
  | AptRoute
  | DownloadRoute
  | ImageRoute
  // nothing to download: the machine image contains it already
  | { readonly kind: "onImage" };

/** The sources of each component, in the order in which they are tried. */
export type ArtifactRoutes = Readonly<Record<ArtifactName, readonly ArtifactRoute[]>>;

/**
 * For the code name of each supported system, those whose packages it can install, the best first. Debian 13 and Ubuntu 26.04 have the
 * libraries of Ubuntu 24.04, and Debian 12 those of Ubuntu 22.04. `system_codenames` in `apt.sh` says the same.
 *
 * @see https://github.com/m3scluster/clusterd/blob/v1.11.0-0.9.0/CMakeLists.txt
 */
export const CODENAMES: Readonly<Record<string, readonly string[]>> = {
  jammy: ["jammy"],
  noble: ["noble"],
  resolute: ["resolute", "noble"],
  bookworm: ["bookworm", "jammy"],
  trixie: ["trixie", "noble"],
};

/** The URL of the repository for one system, with a slash at its end. */
export function repositoryRoot({ url }: AptRoute, codename: string): string {
  return url.endsWith("/") ? url : `${url}/${codename}/`;
}
