/** Words the changes that decide who can use a route or a published port, by their effect. */
import type { Setting } from "./settings";

/** The old and the new value of a setting; undefined where it has none. */
interface Change {
  readonly from?: string;
  readonly to?: string;
  /** Whether both may be printed. A plan names EVERYONE even if not, because anyone can find that out by connecting. */
  readonly isShown: boolean;
}

const FAMILIES = ["IPv4", "IPv6"] as const;
type Family = (typeof FAMILIES)[number];

/**
 * The effect of a changed setting from `routeSettings`.
 *
 * @param subject the route or the port, as it may be shown
 */
export function exposureText(access: Setting["access"], subject: string, change: Change): string {
  const { from, to, isShown } = change;
  if (access === "password")
    return `${subject} ${to === undefined ? "NO LONGER" : "now"} asks for a password`;
  if (access === "clientAddress")
    return `${subject} ${to === undefined ? "no longer" : "now"} sees its clients' addresses`;
  const isPort = access === "port";
  if (isPort && to === undefined) return `closes ${subject}`;

  const shown = (cidrs: string): string => (isShown ? cidrs : "(not shown)");
  const wasOpen = from === undefined ? !isPort : isEveryone(from);
  const instead = from === undefined ? "" : ` instead of ${shown(from)}`;
  if (to !== undefined && !isEveryone(to)) {
    const family = openFamily(to);
    const networks = shown(to) + (family ? ` (EVERYONE on ${family})` : "");
    const isLimit = wasOpen || (family === undefined && onlyCloses(from ?? "", to));
    return isLimit ? `limits ${subject} to ${networks}` : `opens ${subject} to ${networks}${instead}`;
  }
  const everyone = to !== undefined && isShown ? `EVERYONE (${to})` : "EVERYONE";
  return wasOpen ? `${subject} stays open to ${everyone}` : `opens ${subject} to ${everyone}${instead}`;
}

/** Whether a changed setting opens a route or a port to everyone on IPv4 or IPv6, whatever the rest of its new list turns out to be. */
export function opensToEveryone(access: Setting["access"], from: string, to: string): boolean {
  return (
    (access === "networks" || access === "port") &&
    !isEveryone(from) &&
    FAMILIES.some((family) => !hasAll(from, family) && hasAll(to, family))
  );
}

/** For the routers, `0.0.0.0/0` also admits the IPv6 visitors of a trusted proxy, unless the list names IPv6 networks. */
function isEveryone(cidrs: string): boolean {
  return hasAll(cidrs, "IPv4") && (!cidrs.includes(":") || hasAll(cidrs, "IPv6"));
}

/** Whether the old networks were open to everyone on one family, and the new ones admit nobody new on the other. */
function onlyCloses(from: string, to: string): boolean {
  const wasAdmitted = (cidr: string): boolean =>
    hasAll(from, familyOf(cidr)) || from.split(" ").includes(cidr);
  return openFamily(from) !== undefined && to.split(" ").every(wasAdmitted);
}

/** The first family of which these networks admit all addresses. */
function openFamily(cidrs: string): Family | undefined {
  return FAMILIES.find((family) => hasAll(cidrs, family));
}

/** Whether one of these networks contains all addresses of a family. */
function hasAll(cidrs: string, family: Family): boolean {
  return cidrs.split(" ").some((cidr) => cidr.endsWith("/0") && familyOf(cidr) === family);
}

function familyOf(cidr: string): Family {
  return cidr.includes(":") ? "IPv6" : "IPv4";
}
