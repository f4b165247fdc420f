/** Reads the values that all proxies have. Each function throws a `Refusal` for one that a route cannot take. */
import { HTPASSWD_LINE } from "../../contracts/router";
import { brokenRule } from "../../task/properties/route-checks";
import { cidrOf, formatCidr, parseNetwork } from "../../contracts/ipv4";
import { commonNetworks } from "../../contracts/networks";
import { formatIpv6Prefix, ipv6Prefix } from "../../network/ipv6";
import { orRoutes, Refusal, type Setting } from "./settings";

const MOST_USERS = 100;
const MOST_NETWORKS = 1000;

/** A host name, in lower case. */
export function hostFrom(text: string, origin: Setting): string {
  const rule = brokenRule("host", text);
  if (rule === undefined) return text.toLowerCase();
  const fix = origin.tree.template === undefined ? "correct it" : "check that .env sets its variables";
  throw orRoutes(origin, `a host must be ${rule}; ${fix}`);
}

/** A path without patterns. */
export function pathFrom(text: string, origin: Setting): string {
  const rule = brokenRule("path", text);
  if (rule === undefined) return text;
  throw orRoutes(origin, `must have ${rule}; correct it`);
}

/** The number of a port. */
export function portFrom(origin: Setting): number {
  const port = /^\d{1,5}$/.test(origin.value.trim()) ? Number(origin.value) : 0;
  if (port < 1 || port > 65535) throw new Refusal(origin, "must be a port from 1 to 65535; correct it");
  return port;
}

/** The text of an htpasswd file with these lines. */
export function usersFrom(lines: readonly string[], origin: Setting): string {
  const users = lines.map((line) => line.trim()).filter((line) => line !== "" && !line.startsWith("#"));
  if (users.length > 0 && users.length <= MOST_USERS && users.every((line) => HTPASSWD_LINE.test(line)))
    return users.join("\n");
  throw new Refusal(
    origin,
    `a login must have 1 to ${MOST_USERS} entries USER:HASH, with bcrypt up to cost 12, MD5 or SHA; make them with htpasswd -nB USER, ` +
      "and write each $ as $$ in the Compose file, or use single quotes in .env",
  );
}

/**
 * The networks for these addresses and networks.
 *
 * @param within networks of an earlier list, which a client must be in too
 */
export function networksFrom(
  texts: readonly string[],
  origin: Setting,
  within: readonly string[] = ["0.0.0.0/0", "::/0"],
): string[] {
  const refusal = new Refusal(
    origin,
    `must allow 1 to ${MOST_NETWORKS} addresses or networks like 203.0.113.0/24; correct it`,
  );
  if (texts.length > MOST_NETWORKS) throw refusal;
  const own = texts.map((text) => {
    const [, address = "", bits = "32"] = /^([^/]+)(?:\/(\d{1,3}))?$/.exec(text) ?? [];
    const prefix = ipv6Prefix(text);
    if (prefix !== undefined) return formatIpv6Prefix(prefix);
    const host = parseNetwork(`${address}/32`);
    if (host === undefined || Number(bits) > 32) throw refusal;
    return formatCidr(cidrOf(host.first, Number(bits)));
  });
  // No visitor has the loopback address. IPv4 networks come first.
  const common = commonNetworks(own, within).filter((one) => one !== "::1/128");
  const networks = [false, true].flatMap((isIpv6) => common.filter((one) => one.includes(":") === isIpv6));
  if (networks.length === 0) throw refusal;
  return networks;
}
