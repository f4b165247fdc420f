/** Reads the index of an apt repository without apt, and so without checking its signature. */
import { gunzipSync } from "node:zlib";
import { type AptRoute, repositoryRoot } from "../../../lib/contracts/artifact-route";

/** A package as an index lists it. */
export interface ListedPackage {
  readonly version: string;
  readonly url: string;
  /** 64 hexadecimal digits. */
  readonly sha256: string;
}

/** The URLs of a repository's index for one system. One of them is enough. */
export function indexUrls(route: AptRoute, codename: string): string[] {
  const plain = `${repositoryRoot(route, codename)}dists/${codename}/main/binary-amd64/Packages`;
  return [`${plain}.gz`, plain];
}

/**
 * The packages of an index that a route accepts, in the order of the route's versions.
 *
 * @param index one of `indexUrls`, and what its server has sent
 * @throws Error if a compressed index is damaged
 */
export function listedPackages(
  route: AptRoute,
  codename: string,
  index: { readonly url: string; readonly body: Buffer },
): ListedPackage[] {
  const text = (index.url.endsWith(".gz") ? gunzipSync(index.body) : index.body).toString();
  const all = text.split(/\n{2,}/).flatMap((entry) => {
    const field = (name: string, form: string) => new RegExp(`^${name}: (${form})$`, "m").exec(entry)?.[1];
    const version = field("Version", "[\\w.+~:-]+");
    const file = field("Filename", "[\\w./+~%-]+");
    const sha256 = field("SHA256", "[0-9a-f]{64}");
    if (field("Package", ".+") !== route.package || !version || !file || !sha256) return [];
    return { version, url: repositoryRoot(route, codename) + file, sha256 };
  });
  return wantedVersions(route).flatMap((wanted) => all.filter(({ version }) => matches(wanted, version)));
}

/** Whether a route accepts this version of its package. */
export function acceptsVersion(route: AptRoute, version: string): boolean {
  return wantedVersions(route).some((wanted) => matches(wanted, version));
}

function wantedVersions({ version = "*" }: AptRoute): string[] {
  return version.split(" ");
}

function matches(wanted: string, version: string): boolean {
  return wanted.endsWith("*") ? version.startsWith(wanted.slice(0, -1)) : version === wanted;
}
