/** Finds the packages that the sources of an artifact offer, with their checksums. */
import { attempt } from "../../../lib/contracts/attempt";
import { isUnpinned, type PinnedRoute } from "../../../lib/contracts/artifact-lock";
import { type ArtifactRoute, CODENAMES, type DownloadRoute } from "../../../lib/contracts/artifact-route";
import type { PackageReader } from "./inspector";
import { indexUrls, listedPackages } from "./package-index";

/** A package at a URL. */
export interface Offer extends DownloadRoute {
  readonly sha256: string;
  readonly identity: string;
  /** Whether its source has a key or a checksum of its own. Machines then need no pin, and its index may have come over plain HTTP. */
  readonly isVerified: boolean;
}

/** A system's own packages come before those that it may borrow. */
const BY_PREFERENCE = Object.keys(CODENAMES).toSorted(
  (one, other) => (CODENAMES[other]?.length ?? 0) - (CODENAMES[one]?.length ?? 0),
);

/** A version without the name of the system for which it was built, as `follow-lock` compares it. */
export function packageIdentity(version: string): string {
  return version.replace(/\.(?:debian|ubuntu)\d.*$/, "");
}

/** The packages for all systems in the indexes of some routes: by system, then by route, then by the route's versions. */
export async function listedOffers(
  routes: readonly ArtifactRoute[],
  reader: PackageReader,
): Promise<Offer[]> {
  const places = BY_PREFERENCE.flatMap((codename) =>
    routes.flatMap((route) =>
      route.kind === "apt" ? { route, codename, urls: indexUrls(route, codename) } : [],
    ),
  );
  if (places.length === 0) return [];
  const bodies = await reader.indexes(places.flatMap(({ urls }) => urls));
  return places.flatMap(({ route, codename, urls }) => {
    const lists = urls.map((url) => {
      const body = bodies.get(url);
      return (body && attempt(() => listedPackages(route, codename, { url, body }))) ?? [];
    });
    return (lists.find((list) => list.length > 0) ?? []).map(({ url, sha256, version }) => ({
      kind: "download",
      url,
      sha256,
      codename,
      identity: packageIdentity(version),
      isVerified: !isUnpinned(route),
    }));
  });
}

/**
 * Downloads the files of some routes.
 *
 * @param failures gets the reason for each file that cannot be downloaded
 */
export async function downloadedOffers(
  routes: readonly ArtifactRoute[],
  reader: PackageReader,
  failures: string[] = [],
): Promise<Offer[]> {
  const offers: Offer[] = [];
  for (const route of routes) {
    if (route.kind !== "download") continue;
    const { kind, url, codename } = route;
    const found = await reader.package(url);
    if ("failure" in found) failures.push(`${url} (${found.failure})`);
    else
      offers.push({
        kind,
        url,
        sha256: found.sha256,
        codename,
        identity: packageIdentity(found.version),
        isVerified: !isUnpinned(route),
      });
  }
  return offers;
}

/**
 * The routes by which machines get offers that nothing else vouches for. A system gets one file, from any URL that has it: the first with
 * the wanted identity, or else its first. Files for no particular system all stay.
 */
export function pinsOf(offers: readonly Offer[], identity: string): PinnedRoute[] {
  const unverified = offers.filter(({ isVerified }) => !isVerified);
  return unverified
    .filter(({ codename, sha256 }) => {
      const rivals = unverified.filter((one) => one.codename === codename);
      const best = rivals.find((one) => one.identity === identity) ?? rivals[0];
      return codename === undefined || sha256 === best?.sha256;
    })
    .filter(
      ({ url, codename }, index, all) =>
        index === all.findIndex((one) => one.url === url && one.codename === codename),
    )
    .map(({ kind, url, sha256, codename, identity }) => ({ kind, url, sha256, codename, identity }));
}
