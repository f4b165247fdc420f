/** A line of a file. */
export interface Place {
  readonly file: string;
  /** From 1; 0 for the whole file. */
  readonly line: number;
}

/** A value of YAML that is neither a list nor a mapping. */
export type Scalar = string | number | boolean | null;

/** A value of a Compose file, and where it comes from. */
export interface Tree {
  readonly at: Place;
  readonly value: Scalar | readonly Tree[] | ReadonlyMap<string, Tree>;
  /** Names of the variables whose values are in this text. They come from `.env`, an `env_file` or the shell. */
  readonly variables?: readonly string[];
  /** Names of the variables that it lacks, because they are not set and have no default. */
  readonly unset?: readonly string[];
  /** The text before those values were put in. */
  readonly template?: string;
  /** How it treats the value of an earlier file. Only a document as it is written has tags. */
  readonly tag?: "!reset" | "!override";
  /** Whether Compose holds this mapping as a list or a text: it was written so, or a merge has made it a list. */
  readonly isListed?: boolean;
  /** The values of the entries that this one has replaced, as JSON. */
  readonly replaced?: ReadonlySet<string>;
}

/** Variables that follow from the place of the Compose file, and so are no secrets. */
export const OWN_VARIABLES: readonly string[] = ["COMPOSE_PROJECT_NAME", "PWD", "CDKTF_MESOS_ENVIRONMENT"];

/** Keys and list positions that lead to a value, like `["services", "web", "ports", 0]`. */
export type Path = readonly (string | number)[];

/** Whether a value has entries. */
export function isList(value: Tree["value"] | undefined): value is readonly Tree[] {
  return Array.isArray(value);
}

/** Whether a value has members. */
export function isMapping(value: Tree["value"] | undefined): value is ReadonlyMap<string, Tree> {
  return value instanceof Map;
}

/** The members of a mapping; none for anything else. */
export function membersOf(tree: Tree | undefined): ReadonlyMap<string, Tree> {
  return isMapping(tree?.value) ? tree.value : new Map();
}

/** The entries of a list; none for anything else. */
export function entriesOf(tree: Tree | undefined): readonly Tree[] {
  return isList(tree?.value) ? tree.value : [];
}

/** The value at a path, if there is one. */
export function find(tree: Tree | undefined, ...path: Path): Tree | undefined {
  return path.reduce(
    (found, segment) =>
      typeof segment === "number" ? entriesOf(found)[segment] : membersOf(found).get(segment),
    tree,
  );
}

/** A mapping with one member set, or removed. */
export function withMember(tree: Tree, key: string, member: Tree | undefined): Tree {
  const members = new Map(membersOf(tree));
  if (member === undefined) members.delete(key);
  else members.set(key, member);
  return { ...tree, value: members };
}

/** Data that was computed from a value, such as the long form of a short one. All its parts have that value's origin. */
export function derived(origin: Tree, data: unknown): Tree {
  const { at, variables, unset, template } = origin;
  const part = (one: unknown): Tree => ({ at, variables, unset, template, value: valueOf(one) });
  const valueOf = (one: unknown): Tree["value"] => {
    if (Array.isArray(one)) return one.map(part);
    if (typeof one !== "object" || one === null) return one as Scalar;
    const members = Object.entries(one).filter(([, member]) => member !== undefined);
    return new Map(members.map(([key, member]) => [key, part(member)]));
  };
  return { ...origin, value: valueOf(data) };
}

/** The data alone, as from JSON. */
export function plain(tree: Tree | undefined): unknown {
  const value = tree?.value;
  if (isList(value)) return value.map(plain);
  return isMapping(value) ? Object.fromEntries([...value].map(([key, one]) => [key, plain(one)])) : value;
}

/** An entry that takes the place of an earlier one, if there is any. */
export function replacing(earlier: Tree | undefined, later: Tree): Tree {
  if (earlier === undefined) return later;
  const values = [...(earlier.replaced ?? []), JSON.stringify(plain(earlier)), ...(later.replaced ?? [])];
  return { ...later, replaced: new Set(values.slice(-MOST_REPLACED)) };
}

const MOST_REPLACED = 20;

/** Of entries with the same identity the last one, at the place of the first. */
export function lastOfEach(entries: readonly Tree[], identity: (entry: Tree) => unknown): Tree[] {
  const found = new Map<unknown, Tree>();
  for (const entry of entries) found.set(identity(entry), replacing(found.get(identity(entry)), entry));
  return [...found.values()];
}

/** A value for a message. It leaves out what may be a secret. */
export function shown({ value, variables = [] }: Tree): string {
  if (isList(value)) return "a list";
  if (isMapping(value)) return "a mapping";
  if (variables.length > 0) return `a value from ${variables.join(" and ")}`;
  if (value === null) return "nothing";
  return typeof value === "string" && /[=@]/.test(value) ? "a text" : JSON.stringify(value).slice(0, 80);
}

/** The member of an object whose names come from a file, and so may be `constructor`. */
export function own<Value>(
  members: Readonly<Record<string, Value>> | undefined,
  name: string,
): Value | undefined {
  return members !== undefined && Object.prototype.hasOwnProperty.call(members, name)
    ? members[name]
    : undefined;
}

/** The members or entries of a value, each with the path segment that leads to it. */
export function partsOf(tree: Tree): [step: string | number, part: Tree][] {
  return [...membersOf(tree), ...entriesOf(tree).entries()];
}

/** A value and all that is within it. */
export function allIn(tree: Tree): Tree[] {
  return [tree, ...partsOf(tree).flatMap(([, part]) => allIn(part))];
}

/** Changes each member of the mapping at a key, and removes those for which the function gives nothing. */
export function mapMembers(
  tree: Tree,
  key: string,
  change: (member: Tree, name: string) => Tree | undefined,
): Tree {
  const mapping = find(tree, key);
  if (mapping === undefined || !isMapping(mapping.value)) return tree;
  const changed = [...mapping.value].flatMap(([name, member]) => {
    const result = change(member, name);
    return result === undefined ? [] : [[name, result] as const];
  });
  return withMember(tree, key, { ...mapping, value: new Map(changed) });
}

/** Changes each service of a document, and removes those for which the function gives nothing. */
export function mapServices(document: Tree, change: (service: Tree, name: string) => Tree | undefined): Tree {
  return mapMembers(document, "services", change);
}
