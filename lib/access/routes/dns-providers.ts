import { Token } from "cdktf";
import type { RouterOptions } from "../../machine/setup/router-options";

/**
 * The DNS providers that work with lego 4.9.1 as Debian builds it. `lego dnshelp` lists more, which are not in the program.
 * `hetzner` is, but the API that it calls no longer exists. For `cloudflare`, see `machines/launcher/certificates/cloudflare.ts`.
 */
const DNS_PROVIDERS: readonly string[] = `
  allinkl arvancloud autodns bluecat checkdomain clouddns cloudflare cloudns cloudxns conoha constellix desec
  digitalocean dnsmadeeasy dode domeneshop dreamhost duckdns dyn dynu easydns epik exec gandi gandiv5
  gcloud gcore glesys godaddy hostingde hosttech httpreq hurricane hyperone infomaniak internetbs inwx
  ionos iwantmyname joker lightsail loopia luadns mydnsjp mythicbeasts namecheap nearlyfreespeech netcup
  netlify nicmanager nifcloud njalla otc ovh pdns rackspace regru rfc2136 rimuhosting route53 safedns
  selectel servercow simply sonic stackpath variomedia vercel versio vscale vultr wedos yandex zoneee
  zonomi
`
  .trim()
  .split(/\s+/);

/** Why the lego of a distribution cannot use the DNS provider of a router; undefined if it can. */
export function dnsProviderProblem({ dnsProvider }: RouterOptions): string | undefined {
  if (dnsProvider === undefined || Token.isUnresolved(dnsProvider) || DNS_PROVIDERS.includes(dnsProvider))
    return undefined;
  return (
    `'router.dnsProvider' must be one that works with the lego of Debian and Ubuntu, got ${JSON.stringify(dnsProvider)}; ` +
    "install a current lego (4 or 5) on your own hosts or machine image, or point _acme-challenge of your names by CNAME to a zone at one " +
    `of these: ${DNS_PROVIDERS.join(", ")}`
  );
}
