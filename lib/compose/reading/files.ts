/** Reads Compose files into one tree: variables, long forms, `include`, `extends` and overrides. */
import { dirname, join } from "node:path";
import { MOST_SERVICES } from "./budget";
import { readEnvFile } from "./env-file";
import { FILE } from "./file-keys";
import { Fatal, Findings, Unreadable } from "./findings";
import { withKeptFolders } from "./kept-folders";
import {
  allIn,
  derived,
  entriesOf,
  find,
  isList,
  isMapping,
  mapMembers,
  mapServices,
  membersOf,
  plain,
  type Tree,
  withMember,
} from "./tree";
import { merged } from "./merge";
import { NAME_VARIABLE, withName } from "./project-name";
import { SERVICE } from "./service-keys";
import { interpolated, type Reading } from "./variables";
import { readYaml } from "./yaml-file";
import { statsOf } from "../../private/file-kind";

/** The context in which the files of a project are read. */
export interface FileReading extends Reading {
  /** The project's name in the names of data folders, for a document that has no `name`, or one with a variable. */
  readonly storedName?: string;
  /** The documents of files that have been parsed already. Each is taken once, so that the budget counts every further use. */
  readonly parsed?: Map<string, Tree[]>;
}

/**
 * Reads files, and lays each over those before it.
 *
 * @param including the files that include these
 * @throws Unreadable if one cannot be read
 */
export function readFiles(
  files: readonly string[],
  reading: FileReading,
  including: readonly string[] = [],
): Tree {
  let whole: Tree = { at: { file: files[0] ?? reading.folder, line: 0 }, value: new Map() };
  for (const file of files) {
    if (including.includes(file))
      throw new Unreadable(`${JSON.stringify(file)} includes itself; remove the circle`);
    for (const document of readDocuments(file, reading)) {
      const included = withIncluded(document, reading, [...including, file]);
      whole = merged(FILE, whole, withExtended(included, reading)) ?? whole;
    }
  }
  return whole;
}

/** A reading that also knows the variables of these files, unless they are set already. Later files win. */
export function withEnvFiles(reading: FileReading, files: readonly string[] | undefined): FileReading {
  const values = new Map<string, string>();
  const lookup = (name: string) => reading.lookup(name) ?? values.get(name);
  const ownFile = (file: string) => reading.environment?.ownFile(file) ?? file;
  // If only production has the file, the defaults in the Compose file must not take its place in silence.
  const standard = [join(reading.folder, ".env")].filter((file) =>
    [file, ownFile(file)].some((one) => statsOf(one)?.isFile()),
  );
  for (const file of (files ?? standard).map(ownFile)) {
    const found = reading.findings.attempt({ file, line: 0 }, [], () =>
      readEnvFile(file, { ...reading, lookup }),
    );
    for (const [name, { value }] of found ?? []) values.set(name, value as string);
  }
  return { ...reading, lookup };
}

/**
 * The documents of one file, as they are written.
 *
 * @throws Unreadable if the file cannot be read, and Fatal if it is no YAML
 */
export function parseFile(file: string, { budget }: FileReading): Tree[] {
  return readYaml(file, budget.read(file), budget).filter(({ value }) => value !== null);
}

/** The documents of one file, in their long form. */
function readDocuments(file: string, reading: FileReading): Tree[] {
  const documents = reading.parsed?.get(file) ?? parseFile(file, reading);
  reading.parsed?.delete(file);
  return documents.map((document) => {
    const { at, value } = document;
    if (!isMapping(value))
      throw new Fatal("a Compose file must be a mapping with services:, got something else", at);
    if (!value.has("services") && [...value.values()].some((one) => find(one, "image") ?? find(one, "build")))
      throw new Fatal(
        "this is the format of version 1, which Compose no longer reads; put the services under services:",
        at,
      );
    const count = membersOf(value.get("services")).size;
    if (count > MOST_SERVICES)
      throw new Fatal(`a file must have at most ${MOST_SERVICES} services, got ${count}`, at);
    const used = { at, value: new Map([...value].filter(([key]) => !key.startsWith("x-"))) };
    return withPassedValues(longForm(used, reading), used, reading);
  });
}

function longForm(document: Tree, reading: FileReading): Tree {
  const read = (one: Reading) => FILE.read(interpolated(document, [], one) as Tree, [], one);
  const name = find(document, "name")?.value;
  const storedName = typeof name === "string" && !name.includes("$") ? name : reading.storedName;
  if (storedName === undefined || storedName === reading.lookup(NAME_VARIABLE)) return read(reading);
  const stored = withName(reading, storedName);
  return withKeptFolders(read(reading), read({ ...stored, findings: new Findings() }), reading.findings);
}

/**
 * Looks up the variables that a document passes on by their names, while the `.env` of an included file is still known. A secret or a
 * config gets the member `value`. As in Compose, only the list form of `environment` sees that `.env`.
 *
 * @param written the document before it got its long form
 */
function withPassedValues(document: Tree, written: Tree, reading: FileReading): Tree {
  const withValue = (content: Tree): Tree => {
    const { value: name, variables } = find(content, "environment") ?? {};
    if (typeof name !== "string") return content;
    // No later plan need miss it: a service is refused without it, and a build may not run.
    return withMember(
      content,
      "value",
      completed({ at: content.at, value: null, variables }, name, reading, false),
    );
  };
  const whole = mapMembers(mapMembers(document, "secrets", withValue), "configs", withValue);
  return mapServices(whole, (service, name) =>
    isList(find(written, "services", name, "environment")?.value)
      ? mapMembers(service, "environment", (tree, variable) => completed(tree, variable, reading))
      : service,
  );
}

/** Gives a variable without a value that of `.env` or the shell. */
export function completed(tree: Tree, name: string, { lookup, findings }: Reading, isRecorded = true): Tree {
  if (tree.value !== null) return tree;
  const value = lookup(name);
  // Otherwise the name is itself the value of a variable.
  const isWritten = !tree.variables?.length;
  if (isWritten && isRecorded) findings.variables.add(name, value, true);
  if (value === undefined) return isWritten ? { ...tree, unset: [name] } : tree;
  return { at: tree.at, tag: tree.tag, value, variables: [name] };
}

function withIncluded(document: Tree, reading: FileReading, including: readonly string[]): Tree {
  let whole: Tree | undefined;
  entriesOf(find(document, "include")).forEach((entry, index) => {
    const { path = [], env_file, project_directory } = plain(entry) as Include;
    const folder = project_directory ?? dirname(path[0] ?? "");
    const files = env_file?.filter((file) => file !== "/dev/null");
    const part = reading.findings.attempt(entry.at, ["include", index], () =>
      readFiles(path, withEnvFiles({ ...reading, folder }, files), including),
    );
    if (part !== undefined)
      whole = merged(FILE, whole, withMember(withContexts(part, folder), "name", undefined));
  });
  const own = withMember(document, "include", undefined);
  return whole === undefined ? own : { ...(merged(FILE, whole, own) as Tree), at: document.at };
}

interface Include {
  readonly path?: readonly string[];
  readonly env_file?: readonly string[];
  readonly project_directory?: string;
}

/** Gives each `build` without a context this folder. */
export function withContexts(document: Tree, folder: string): Tree {
  return mapServices(document, (service) => {
    const build = find(service, "build");
    if (build === undefined || find(build, "context") !== undefined) return service;
    return withMember(service, "build", withMember(build, "context", derived(build, folder)));
  });
}

function withExtended(document: Tree, reading: FileReading): Tree {
  const others = new Map<string, Tree>([[document.at.file, document]]);
  const documentOf = (file: string): Tree => {
    const [first] = others.has(file)
      ? [others.get(file)]
      : readDocuments(file, { ...reading, folder: dirname(file) });
    others.set(file, first ?? { at: { file, line: 0 }, value: null });
    return others.get(file) as Tree;
  };
  const extended = (service: Tree, file: string, chain: readonly Tree[]): Tree => {
    const reference = find(service, "extends");
    if (reference === undefined || reference.tag === "!reset") return service;
    const { service: name, file: baseFile = file } = plain(reference) as { service: string; file?: string };
    const base = find(documentOf(baseFile), "services", name);
    if (base === undefined)
      throw new Unreadable(`there is no service ${JSON.stringify(name)} to extend`, reference.at);
    if (chain.includes(base))
      throw new Unreadable("services extend each other in a circle; remove one", reference.at);
    const whole = extended(base, baseFile, [...chain, base]);
    reading.budget.spend(reference.at, "values", allIn(whole).length);
    return {
      ...(merged(SERVICE, whole, withMember(service, "extends", undefined)) as Tree),
      at: service.at,
      tag: service.tag,
    };
  };
  return mapServices(document, (service, name) =>
    reading.findings.attempt(service.at, ["services", name, "extends"], () =>
      extended(service, document.at.file, [service]),
    ),
  );
}
