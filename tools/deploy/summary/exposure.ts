/** Words the changes that decide who can use a route or a published port, by their effect. */

/**
 * The effect of a changed setting from `routeSettings`; undefined if it changes nobody's access.
 *
 * @param subject the route or the port, as it may be shown
 * @param from the old value, as it may be shown; undefined if there was none
 */
export function exposureText(key: string, subject: string, from?: string, to?: string): string | undefined {
  if (key.endsWith(": password"))
    return `${subject} ${to === undefined ? "NO LONGER" : "now"} asks for a password`;
  if (key.endsWith(": keepClientAddress"))
    return `${subject} ${to === undefined ? "no longer" : "now"} sees its clients' addresses`;
  const isPort = /^(?:tcp|udp) \d+$/.test(key);
  if (!isPort && !key.endsWith(": cidrs")) return undefined;
  if (isPort && to === undefined) return `closes ${subject}`;
  const wasOpen = from === undefined ? !isPort : isEveryone(from);
  if (wasOpen && to !== undefined && !isEveryone(to)) return `limits ${subject} to ${to}`;
  return `opens ${subject} to ${audience(to)}${from === undefined ? "" : ` instead of ${from}`}`;
}

function audience(cidrs: string | undefined): string {
  if (cidrs === undefined) return "EVERYONE";
  return isEveryone(cidrs) ? `EVERYONE (${cidrs})` : cidrs;
}

function isEveryone(cidrs: string): boolean {
  return wholeInternet(cidrs) !== undefined;
}

/** The first of these networks that contains all addresses, such as `0.0.0.0/0`. */
export function wholeInternet(cidrs: string): string | undefined {
  return cidrs.split(" ").find((cidr) => cidr.endsWith("/0"));
}
