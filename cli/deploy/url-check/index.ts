/** Requests the URLs of a cluster from this computer. The masters cannot see a provider's firewall, or the DNS of visitors. */
import { urlsOf } from "../../../client/cluster/urls";
import { printable } from "../../../client/terminal/text";
import { MAINTENANCE_HEADER } from "../../../lib/contracts/traffic-rules";
import { causesOf, hasHeader, INTERNAL } from "./causes";
import type { Network } from "./network";
import { isLimited, type Page, type Site, usesRouteCidrs } from "./site";

/** Number of URLs of a cluster that are requested, all at once. */
const MOST_PAGES = 10;

/** The result of a check, in lines for people. */
export interface Findings {
  readonly warnings: readonly string[];
  readonly hints: readonly string[];
  /** Names the URLs in maintenance. That is no failure, but easy to forget. */
  readonly maintenance?: string;
}

/** URLs with the same causes share a warning. */
export async function checkUrls(site: Site, network: Network): Promise<Findings> {
  const ownAddress = once(async () =>
    network.isSimulated ? undefined : site.ownAddress().catch(() => undefined),
  );
  const ipv6Addresses = once(async () => site.ipv6Addresses().catch(() => []));
  const shared: Network = {
    request: once((url, options) => network.request(url, options)),
    lookUp: once((name) => network.lookUp(name)),
  };
  const pages = pagesOf(site, network);
  const siteOf = ({ route }: Page): Site => ({
    ...site,
    ownAddress,
    ipv6Addresses,
    ...(route?.proxy !== undefined && { proxy: route.proxy, cidrs: route.cidrs }),
  });
  const causes = await Promise.all(pages.map((page) => causesOf(page, siteOf(page), shared)));
  const texts = causes.map((lines) => lines.map((line) => `\n  ${printable(line)}`).join(""));
  const urlsWith = (text: string) =>
    printable(
      pages
        .filter((_, index) => texts[index] === text)
        .map(({ url }) => url)
        .join(", "),
    );
  const unchecked = site.needsInternal ? undefined : texts[causes.indexOf(INTERNAL)];
  return {
    warnings: [...new Set(texts)]
      .filter((text) => text !== "" && text !== unchecked)
      .map((text) => `warning: this computer cannot open ${urlsWith(text)}${text}`),
    hints: [
      ...(unchecked === undefined
        ? []
        : [`not checked from this computer: ${urlsWith(unchecked)}${unchecked}`]),
      ...(network.isSimulated ? [] : browserHint(pages, site)),
    ],
    maintenance: await maintenanceNote(pages, shared),
  };
}

async function maintenanceNote(pages: readonly Page[], network: Network): Promise<string | undefined> {
  const urls = [];
  for (const { url } of pages)
    if (hasHeader((await network.request(url)).text, MAINTENANCE_HEADER)) urls.push(url);
  if (urls.length === 0) return undefined;
  return `maintenance is on for ${printable(urls.join(", "))}; to end it: npx cdktf-mesos traffic maintenance SERVICE --end`;
}

function pagesOf(site: Site, { isSimulated }: Network): Page[] {
  const ofRoutes = site.routes
    .filter(({ route }) => !route.startsWith("*."))
    // a simulation forwards only to the router
    .filter(({ proxy }) => proxy === undefined || !isSimulated)
    .map((route) => ({ ...route, hasCertificate: route.hasCertificate && !isSimulated }))
    .flatMap((route) => urlsOf([route], site).urls.map((url, rank) => ({ url, route, rank })))
    // each route once, before any is requested from a second agent
    .sort((one, other) => one.rank - other.rank);
  const pages = site.routes.length > 0 ? ofRoutes : urlsOf([], site).urls.map((url) => ({ url }));
  return pages.filter(({ url }) => URL.canParse(url)).slice(0, MOST_PAGES);
}

/** A page that works here may still fail in the browser. */
function browserHint(pages: readonly Page[], site: Site): string[] {
  const hasProxy = pages.some(({ route }) => route?.proxy);
  const cidrs = pages
    .flatMap(({ route }) =>
      route
        ? [
            !route.proxy && usesRouteCidrs(route, site) ? site.routeCidrs : route.cidrs,
            hasProxy ? undefined : site.cidrs,
          ]
        : [],
    )
    .find(isLimited);
  if (cidrs === undefined) return [];
  const [property, symptom] =
    hasProxy || cidrs === site.cidrs
      ? [hasProxy ? "portCidrs" : "router.cidrs", "times out"]
      : [cidrs === site.routeCidrs ? "router.routeCidrs" : "the route's cidrs", "gets 403"];
  return [
    `If your browser ${symptom}, it may use another address than ssh, as with iCloud Private Relay or a VPN. ` +
      `Turn that off, or add that address to ${property}.`,
  ];
}

/** Calls a function only once for each first argument. */
function once<Args extends unknown[], Result>(call: (...args: Args) => Result): (...args: Args) => Result {
  const results = new Map<unknown, Result>();
  return (...args) => {
    if (!results.has(args[0])) results.set(args[0], call(...args));
    return results.get(args[0]) as Result;
  };
}
