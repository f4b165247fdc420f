/**
 * How long an order waits for its DNS record. lego could ask the provider's name servers instead, but machines on AWS may not connect to
 * port 53, and a private network may have name servers of its own for the zone.
 */

export type Variables = Readonly<Record<string, string>>;

/** deSEC may need more than a minute: https://github.com/go-acme/lego/issues/2072 */
const FIRST_SEC = 120;
const LONGEST_SEC = 1200;
/** Cloudflare is quick. For the other two, lego has already waited until their API reported the record as published. */
const QUICK_SEC: Readonly<Record<string, number>> = { cloudflare: 30, cloudns: 10, route53: 5 };

/** The providers of Debian's lego whose variables do not begin with their own name. */
const PREFIXES: Variables = {
  allinkl: "ALL_INKL",
  digitalocean: "DO",
  gcloud: "GCE",
  internetbs: "INTERNET_BS",
  route53: "AWS",
};

/**
 * Seconds to wait. The time doubles after each failure, as some providers need a quarter of an hour.
 *
 * @param variables the user's, in which a polling interval sets the first wait, and is the minimum for later ones
 * @param count the number of this try, from 1
 */
export function propagationSec(provider: string, variables: Variables, count: number): number {
  const [, own] =
    Object.entries(variables).find(([name, value]) => isInterval(name) && /^[1-9]\d*$/.test(value)) ?? [];
  const usual = Math.min((QUICK_SEC[provider] ?? FIRST_SEC) * 2 ** (count - 1), LONGEST_SEC);
  if (own === undefined) return usual;
  return count === 1 ? Number(own) : Math.max(Number(own), usual);
}

/** The user's variables without the polling interval, for which lego would wait a second time. */
export function withoutInterval(variables: Variables): Variables {
  return Object.fromEntries(Object.entries(variables).filter(([name]) => !isInterval(name)));
}

/** For a lego without a flag for the wait: with `--dns.disable-cp`, it sleeps for one polling interval. */
export function waitVariables(provider: string, waitSec: number): Variables {
  const prefix = PREFIXES[provider] ?? provider.toUpperCase();
  return {
    [`${prefix}_POLLING_INTERVAL`]: String(waitSec),
    // Some providers poll their API at the same interval, and must not give up before the second request.
    [`${prefix}_PROPAGATION_TIMEOUT`]: String(waitSec + LONGEST_SEC),
  };
}

function isInterval(name: string): boolean {
  return name.endsWith("_POLLING_INTERVAL");
}
