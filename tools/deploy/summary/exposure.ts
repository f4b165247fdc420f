/** Words the changes that decide who can use a route or a published port, by their effect. */

/** The old and the new value of a setting; undefined where it has none. */
interface Change {
  readonly from?: string;
  readonly to?: string;
  /** Whether both may be printed. A plan names EVERYONE even if not, because anyone can find that out by connecting. */
  readonly isShown: boolean;
}

/**
 * The effect of a changed setting from `routeSettings`; undefined if it is not about access.
 *
 * @param subject the route or the port, as it may be shown
 */
export function exposureText(key: string, subject: string, change: Change): string | undefined {
  const { from, to, isShown } = change;
  if (key.endsWith(": password"))
    return `${subject} ${to === undefined ? "NO LONGER" : "now"} asks for a password`;
  if (key.endsWith(": keepClientAddress"))
    return `${subject} ${to === undefined ? "no longer" : "now"} sees its clients' addresses`;
  const isPort = /^(?:tcp|udp) \d+$/.test(key);
  if (!isPort && !key.endsWith(": cidrs")) return undefined;
  if (isPort && to === undefined) return `closes ${subject}`;

  const shown = (cidrs: string): string => (isShown ? cidrs : "(not shown)");
  const wasOpen = from === undefined ? !isPort : isEveryone(from);
  const instead = from === undefined ? "" : ` instead of ${shown(from)}`;
  if (to !== undefined && !isEveryone(to))
    return wasOpen ? `limits ${subject} to ${shown(to)}` : `opens ${subject} to ${shown(to)}${instead}`;
  const everyone = to !== undefined && isShown ? `EVERYONE (${to})` : "EVERYONE";
  return wasOpen ? `${subject} stays open to ${everyone}` : `opens ${subject} to ${everyone}${instead}`;
}

/** Whether one of these networks contains all addresses, such as `0.0.0.0/0`. */
function isEveryone(cidrs: string): boolean {
  return cidrs.split(" ").some((cidr) => cidr.endsWith("/0"));
}
