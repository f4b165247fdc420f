/** Decides which package of Mesos or ZooKeeper all machines of a cluster get. */
import { isUnpinned, type LockedArtifact } from "../../../lib/contracts/artifact-lock";
import { type ArtifactRoute, CODENAMES, type DownloadRoute } from "../../../lib/contracts/artifact-route";
import type { Installed, PackageReader } from "./inspector";
import { acceptsVersion } from "./package-index";
import { downloadedOffers, listedOffers, type Offer, packageIdentity, pinsOf } from "./package-offers";

/** An artifact of a cluster. */
export interface Subject {
  /** Its name for people, like `Mesos`. */
  readonly title: string;
  /** The property with its sources. */
  readonly property: string;
  readonly routes: readonly ArtifactRoute[];
  /** Its state on the first master. */
  readonly installed: Installed;
}

/** An entry of the lock, and the lines that tell the user of it. */
export interface Decision {
  readonly entry: LockedArtifact;
  readonly lines: readonly string[];
}

/**
 * Keeps the first master's package if it is from one of the routes. Otherwise it downloads the first package that the routes offer.
 * Machines of other systems get the checksums from the indexes, in case no signed source works for them.
 *
 * @param codename the first master's system
 * @throws Error if the master has no package and can download none, or a package differs from its index
 */
export async function lockPackage(
  subject: Subject,
  codename: string,
  reader: PackageReader,
): Promise<Decision> {
  const { title, routes, installed } = subject;
  const source = routes.find((route) => isSourceOf(installed, route));
  if (source === undefined) return chooseAnew(subject, codename, reader);
  const identity = packageIdentity(installed.identity);
  const [url, sha256] = installed.pin.split(" ");
  const own: Offer[] =
    url && sha256 ? [{ kind: "download", url, sha256, codename, identity, isVerified: false }] : [];
  const unpinned = routes.filter(isUnpinned);
  const offers = [...own, ...(await listedOffers(unpinned, reader))];
  offers.push(...(await downloadedOffers(notOffered(unpinned, offers, identity), reader)));
  const description = `${title} ${identity}${"url" in source ? ` from ${source.url}` : ""}`;
  const trust = source.kind === "apt" && !isUnpinned(source) ? ", with a valid signature" : "";
  return {
    entry: { identity, description, routes: pinsOf(offers, identity) },
    lines: [`using ${description}${trust}`],
  };
}

/** The master's package is missing, or the user has named other sources since it came. */
async function chooseAnew(subject: Subject, codename: string, reader: PackageReader): Promise<Decision> {
  const { title, property, installed } = subject;
  const had = packageIdentity(installed.identity);
  // The master has just tried the other routes.
  const routes = installed.source ? subject.routes : subject.routes.filter(isUnpinned);
  const failures = [installed.failures].filter(Boolean);
  const listed = await listedOffers(routes, reader);
  const candidates = listed
    .filter((offer) => fits(offer, codename))
    .toSorted((one, other) => Number(other.identity === had) - Number(one.identity === had));
  const proven = await firstProven(subject, candidates, reader, failures);
  const files = await downloadedOffers(
    proven ? notOffered(routes, listed, proven.identity) : routes,
    reader,
    failures,
  );
  const chosen = proven ?? files.find((offer) => fits(offer, codename));
  if (chosen === undefined) {
    const problem = noSource(property, failures);
    if (!installed.source) throw new Error(problem);
    return {
      entry: { identity: had, description: `${title} ${had}`, routes: [] },
      lines: [forNewMachines(problem)],
    };
  }
  const { identity, url, sha256 } = chosen;
  const description = `${title} ${identity} from ${url}`;
  const lines = [`using ${description}`];
  if (!chosen.isVerified) {
    if (installed.failures) lines.unshift(`${title} has no signed source that works: ${installed.failures}`);
    lines.push(`its SHA-256 is ${sha256}; the state records that, and every machine checks it`);
  }
  if (had && had !== identity) lines.push(liveMachinesWarning(`${title} ${had}`));
  return { entry: { identity, description, routes: pinsOf([chosen, ...listed, ...files], identity) }, lines };
}

/** The error for sources that all fail. */
export function noSource(property: string, failures: readonly string[]): string {
  const got = failures.join("; ") || "none with a package for this system";
  return `'${property}' must name a way that works, got ${got}; correct the source or name another, or check the machine's DNS, firewall and proxy`;
}

/** A live cluster needs no source until it gets a machine. */
export function forNewMachines(problem: string): string {
  return `warning: no new machine can be set up: ${problem}`;
}

/** The line for machines that keep another version than new ones get. */
export function liveMachinesWarning(description: string): string {
  return `warning: only new machines get that; those that are set up keep ${description}`;
}

/** An index may list a file that its server lacks. */
async function firstProven(
  { property }: Subject,
  offers: readonly Offer[],
  reader: PackageReader,
  failures: string[],
): Promise<Offer | undefined> {
  for (const offer of offers) {
    const found = await reader.package(offer.url);
    if ("failure" in found) failures.push(`${offer.url} (${found.failure})`);
    else if (found.sha256 === offer.sha256) return offer;
    else
      throw new Error(
        `'${property}' must be what its repository's index says, got another file from ${offer.url}; ` +
          `wanted ${offer.sha256}, got ${found.sha256}; find out why before you name another source`,
      );
  }
  return undefined;
}

/** The routes for whose systems there is no offer of a version yet. A download is large, so it is made only for those. */
function notOffered(
  routes: readonly ArtifactRoute[],
  offers: readonly Offer[],
  identity: string,
): ArtifactRoute[] {
  const covers = (offer: Offer, { url, codename }: DownloadRoute) =>
    offer.url === url ||
    (codename !== undefined && offer.codename === codename && offer.identity === identity);
  return routes.filter((route) => route.kind === "download" && !offers.some((offer) => covers(offer, route)));
}

function fits({ codename: builtFor }: Offer, codename: string): boolean {
  return builtFor === undefined || (CODENAMES[codename] ?? [codename]).includes(builtFor);
}

function isSourceOf({ source, identity, pin }: Installed, route: ArtifactRoute): boolean {
  switch (route.kind) {
    case "apt":
      return source === `apt ${route.url} ${route.package}` && acceptsVersion(route, identity);
    case "download":
      return source === `download ${route.url}` && (!route.sha256 || !pin || pin.endsWith(route.sha256));
    case "distribution":
      return source === `distribution ${route.package}`;
    default:
      return false;
  }
}
