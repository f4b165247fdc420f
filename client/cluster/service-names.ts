/** Short names on the command line: `web` for `blog-cluster-web`. */

/** A service, or anything else whose name may begin with that of an application. */
export interface Named {
  readonly service: string;
  /** Absent if it has none, or if that is unknown. Any beginning of the name may then be left out. */
  readonly application?: string;
}

type Known = readonly (Named | string)[];

/**
 * The full name that the user means. A full name always means itself, and a short one may be spelt as in the Compose file.
 *
 * @returns undefined if nothing has this name
 * @throws Error that lists the full names, if it could mean several
 */
export function fullName(typed: string, known: Known): string | undefined {
  const names = meanings(typed, known);
  if (names.length > 1)
    throw new Error(`${JSON.stringify(typed)} could mean ${names.join(" or ")}; use the full name`);
  return names[0];
}

function meanings(typed: string, known: Known): string[] {
  const all = known.map((one): Named => (typeof one === "string" ? { service: one } : one));
  if (all.some(({ service }) => service === typed)) return [typed];
  const end = `-${typed.toLowerCase().replace(/[_.-]+/g, "-")}`;
  const matches = all.filter(({ service, application }) =>
    application === undefined ? service.endsWith(end) : service === application + end,
  );
  return serviceNames([], matches);
}

/** The full name that a word misses by one typo, also in its short form. */
export function mistypedName(typed: string, known: Known): string | undefined {
  return serviceNames([], known).find((name) =>
    name.split("-").some((_, index, words) => isTypo(typed, words.slice(index).join("-"))),
  );
}

/** Whether one character is wrong, missing or extra, or two neighbours are swapped. */
function isTypo(typed: string, name: string): boolean {
  if (typed === name) return false;
  let same = 0;
  while (typed[same] === name[same]) same++;
  const [rest, meant] = [typed.slice(same), name.slice(same)];
  const swapped = rest.replace(/^(.)(.)/, "$2$1");
  return [rest.slice(1), swapped].includes(meant) || [rest, rest.slice(1)].includes(meant.slice(1));
}

/**
 * Like `fullName`, for a service that must exist.
 *
 * @throws UnknownService if it does not
 */
export function serviceName(typed: string, known: Known): string {
  const name = fullName(typed, known);
  if (name === undefined) throw new UnknownService(typed, known);
  return name;
}

/** The members of the application with this name. There are none if the name means a service or a job, also in its short form. */
export function membersOf<One extends Named>(typed: string, known: readonly (One | string)[]): One[] {
  if (meanings(typed, known).length === 1) return [];
  return known.filter((one): one is One => typeof one !== "string" && one.application === typed);
}

/** Like `serviceName`, where a job will do too, and an application stands for its services. */
export function expandedName(typed: string, services: Known, jobs: readonly string[] = []): string[] {
  const members = membersOf(typed, [...services, ...jobs]);
  if (members.length > 0) return serviceNames([], members);
  return [fullName(typed, [...services, ...jobs]) ?? serviceName(typed, services)];
}

/** The full names of these services, and of those of these applications, each once. If none is named, those of all, in alphabetical order. */
export function serviceNames(typed: readonly string[], known: Known): string[] {
  if (typed.length > 0) return [...new Set(typed.flatMap((name) => expandedName(name, known)))];
  return [...new Set(known.map((one) => (typeof one === "string" ? one : one.service)))].sort();
}

/** The user has named a service that is not deployed. */
export class UnknownService extends Error {
  constructor(
    public readonly service: string,
    known: Known,
  ) {
    super(
      `SERVICE must be a deployed service, got ${JSON.stringify(service)}; ${choicesFor(service, known)}`,
    );
  }
}

function choicesFor(typed: string, known: Known): string {
  const members = serviceNames([], membersOf(typed, known));
  if (members.length > 0) return `that is an application, so name one of its services: ${members.join(", ")}`;
  return `${typoHint(typed, known)}deployed: ${serviceNames([], known).join(", ") || "none"}`;
}

function typoHint(typed: string, known: Known): string {
  const application = known
    .flatMap((one) => (typeof one === "string" ? [] : (one.application ?? [])))
    .find((name) => isTypo(typed, name));
  if (application !== undefined) return `there is an application ${application}; `;
  const service = mistypedName(typed, known);
  return service === undefined ? "" : `did you mean ${service}? `;
}
