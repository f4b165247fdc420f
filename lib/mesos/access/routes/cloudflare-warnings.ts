import { type Cidr, cidrsOverlap, parseNetwork } from "../../../contracts/ipv4";
import type { RouterOptions } from "../../node/router-options";
import { CLOUDFLARE_NETWORKS } from "./cloudflare-networks";

/** Names of the variables from which lego takes Cloudflare's token or key. */
const CREDENTIAL = /^(?:CF|CLOUDFLARE)_(?:DNS_API_TOKEN|API_KEY)(?:_FILE)?$/;

/** Mistakes in a router's properties for Cloudflare that would otherwise show only after the deploy. */
export function cloudflareWarnings(router: RouterOptions): string[] {
  const warnings: string[] = [];
  const names = Object.keys(router.dnsEnvironment ?? {});
  if (router.dnsProvider === "cloudflare" && !names.some((name) => CREDENTIAL.test(name))) {
    warnings.push(
      `'router.dnsEnvironment' must have CF_DNS_API_TOKEN for Cloudflare, got ${names.join(", ") || "nothing"}; ` +
        "add a token that may read your zone and edit its DNS",
    );
  }
  if (router.behindCloudflare && Array.isArray(router.cidrs) && !router.cidrs.some(mayAdmitCloudflare)) {
    warnings.push(
      `'router.cidrs' must let Cloudflare's proxy in, got ${JSON.stringify(router.cidrs)}; ` +
        `add "0.0.0.0/0" (the route's own 'cidrs' can keep the site private)`,
    );
  }
  return warnings;
}

/** A token may be any network. */
function mayAdmitCloudflare(text: string): boolean {
  const cidr = parseNetwork(text);
  return (
    cidr === undefined || CLOUDFLARE_NETWORKS.some((one) => cidrsOverlap(cidr, parseNetwork(one) as Cidr))
  );
}
