import { isIP } from "node:net";
import { Token } from "cdktf";
import type { Construct } from "constructs";
import { PropertyError } from "../../errors";
import type { NameOptions } from "./name-options";
import { validateTexts } from "./text-checks";
import { invalid, shown, validateCount, validateKnown } from "../../private/value-checks";

/** The largest number of aliases that a task may have. */
export const MOST_ALIASES = 32;
const MOST_HOSTS = 100;

/** Limits of a name in DNS, and of the host name in Linux. */
const LONGEST_NAME = 253;
const LONGEST_HOST_NAME = 64;

const LABEL = /^\w[\w-]{0,62}$/;

/** Resolvers take these for addresses, and never look them up. */
const NUMBERS = /^[\d.]+$/;

/** @throws ValidationError if tasks could not be found by one of the names */
export function validateAliases(scope: Construct, property: string, aliases: string[]): void {
  validateCount(scope, property, aliases, MOST_ALIASES, { unit: "names" });
  for (const alias of aliases) {
    validateHostName(scope, property, alias, LONGEST_NAME);
    if (/(?:^|\.)(?:localhost|weave\.local)$/i.test(alias)) {
      const fix = "choose another name";
      throw invalid(scope, property, "be outside the domains localhost and weave.local", alias, fix);
    }
  }
}

/** @throws ValidationError if a container cannot have this host name */
export function validateLocalHostName(scope: Construct, property: string, name: string): void {
  validateHostName(scope, property, name, LONGEST_HOST_NAME);
}

/** @throws ValidationError if one of the entries is no line of `/etc/hosts` */
export function validateExtraHosts(scope: Construct, property: string, hosts: Record<string, string>): void {
  validateKnown(scope, property, hosts, "the object itself, its addresses may be tokens");
  validateCount(scope, property, Object.keys(hosts), MOST_HOSTS, { unit: "names" });
  validateTexts(scope, property, Object.values(hosts));
  for (const [name, address] of Object.entries(hosts)) {
    validateHostName(scope, property, name, LONGEST_NAME);
    const isAddress = (one: string) => isIP(one) !== 0 && !one.includes("%");
    if (Token.isUnresolved(address) || address.split(",").every(isAddress)) continue;
    throw new PropertyError(
      scope,
      property,
      `must have IP addresses like "192.0.2.7", got ${shown(address)} for ${JSON.stringify(name)}`,
    );
  }
}

/** @throws ValidationError if the names cannot work with the task's other properties */
export function validateNameUse(
  scope: Construct,
  task: NameOptions & { readonly hostPorts: number[] },
): void {
  const { application, aliases = [], hostPorts } = task;
  if (application === undefined && aliases.length > 0) {
    throw new PropertyError(
      scope,
      "aliases",
      `must come with an 'application', got ${shown(aliases)} without one; name the application whose tasks use them`,
    );
  }
  const shared = { application: "name server", localHostName: "host name" };
  for (const property of ["application", "localHostName"] as const) {
    if (task[property] === undefined || hostPorts.length === 0) continue;
    throw new PropertyError(
      scope,
      property,
      `must be left out with 'hostPorts', got ${JSON.stringify(task[property])}; ` +
        `such a task has the ${shared[property]} of its agent, so use 'ports' with 'routes' or 'publishedPorts'`,
    );
  }
}

function validateHostName(scope: Construct, property: string, name: string, longest: number): void {
  validateTexts(scope, property, [name]);
  validateKnown(scope, property, name);
  if (name.length <= longest && !NUMBERS.test(name) && name.split(".").every((one) => LABEL.test(one)))
    return;
  throw new PropertyError(
    scope,
    property,
    `must use host names like "db" or "my_db.example", of at most ${longest} letters, digits, ` +
      `hyphens, underscores and dots, with at most 63 between dots, got ${shown(name)}`,
  );
}
