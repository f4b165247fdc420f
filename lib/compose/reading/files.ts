/** Reads Compose files into one tree: variables, long forms, `include`, `extends` and overrides, in the order in which Compose applies them. */
import { dirname, join } from "node:path";
import { exists } from "../../contracts/existence";
import { MOST_SERVICES, NO_FILE } from "./budget";
import { readEnvFile } from "./env-file";
import { FILE } from "./file-keys";
import { Fatal, Findings, Unreadable } from "./findings";
import { withStoredFolders } from "./stored-folders";
import {
  allIn,
  entriesOf,
  find,
  isMapping,
  mapMembers,
  mapServices,
  membersOf,
  plain,
  type Tree,
  withMember,
} from "./tree";
import { merged, noteReturns } from "./merge";
import { afterResets, type Reset, withoutTags } from "./resets";
import { afterDocument, afterLastFile, noteIncomplete, withoutSpellings } from "./defaults";
import { NAME_VARIABLE, withName } from "./project-name";
import { SERVICE } from "./service-keys";
import { interpolated, type Reading } from "./variables";
import { readYaml } from "./yaml-file";
import { statsOf } from "../../private/file-kind";
import type { SourceKind } from "../../private/secret-sources";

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
  const { findings } = reading;
  let whole: Tree = { at: { file: files[0] ?? reading.folder, line: 0 }, value: new Map() };
  for (const file of files) {
    if (including.includes(file))
      throw new Unreadable(`${JSON.stringify(file)} includes itself; remove the circle`);
    for (const document of readDocuments(file, reading)) {
      const tree = withIncluded(document, reading, [...including, file]);
      const earlier = afterResets(whole, [], document.resets, findings);
      whole = afterDocument(merged(FILE, earlier, withExtended({ ...document, tree }, reading)));
      noteIncomplete(whole, findings);
    }
  }
  noteReturns(whole, findings);
  // As in Compose, only the list form of `environment` sees the `.env` of an included file.
  return mapServices(afterLastFile(whole, reading.folder), (service) =>
    find(service, "environment")?.isListed
      ? mapMembers(service, "environment", (tree, variable) => completed(tree, variable, reading))
      : service,
  );
}

/** A document in its long form, and the places of its tags. */
interface Document {
  readonly tree: Tree;
  readonly resets: readonly Reset[];
}

/** The file of variables that the chosen environment reads in place of this one. */
export function ownFileOf(file: string, { environment }: Reading): string {
  return file === NO_FILE ? file : (environment?.ownFile(file) ?? file);
}

/** Adds files to the program's list. They have secrets even if a later file overrides them, or their service does not run. */
function listSources(paths: readonly unknown[], kind: SourceKind, reading: Reading): void {
  for (const path of paths)
    if (typeof path === "string") reading.sources?.add(ownFileOf(path, reading), kind);
}

/** A reading that also knows the variables of these files, unless they are set already. Later files win. */
export function withEnvFiles(reading: FileReading, files: readonly string[] | undefined): FileReading {
  const values = new Map<string, string>();
  const lookup = (name: string) => reading.lookup(name) ?? values.get(name);
  const ownFile = (file: string) => ownFileOf(file, reading);
  listSources([join(reading.folder, ".env"), ...(files ?? [])], "variables", reading);
  // If only production has the file, the defaults in the Compose file must not take its place in silence. A folder is Python's.
  const standard = [join(reading.folder, ".env")].filter((file) =>
    [file, ownFile(file)].some((one) => exists(one) && !statsOf(one)?.isDirectory()),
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
function readDocuments(file: string, reading: FileReading): Document[] {
  const documents = reading.parsed?.get(file) ?? parseFile(file, reading);
  reading.parsed?.delete(file);
  reading.sources?.addShared(file, "definition");
  // A further document is merged like a further file.
  reading.budget.spend({ file, line: 0 }, "files", Math.max(0, documents.length - 1));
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
    const { tree, resets } = withoutTags(used, reading.findings);
    const long = longForm(tree, reading);
    const all = (section: string) => [...membersOf(find(long, section)).values()];
    const envFiles = all("services").flatMap((service) => entriesOf(find(service, "env_file")));
    listSources(
      envFiles.map((one) => find(one, "path")?.value),
      "variables",
      reading,
    );
    listSources(
      all("secrets").map((one) => find(one, "file")?.value),
      "secret",
      reading,
    );
    return { tree: withPassedValues(long, reading), resets };
  });
}

function longForm(document: Tree, reading: FileReading): Tree {
  const read = (one: Reading) => FILE.read(interpolated(document, [], one) as Tree, [], one);
  const name = find(document, "name")?.value;
  const storedName = typeof name === "string" && !name.includes("$") ? name : reading.storedName;
  if (storedName === undefined || storedName === reading.lookup(NAME_VARIABLE)) return read(reading);
  const stored = withName(reading, storedName);
  return withStoredFolders(read(reading), read({ ...stored, findings: new Findings() }), reading.findings);
}

/** Gives each secret or config from a variable the member `value`, while the `.env` of an included file is still known. */
function withPassedValues(document: Tree, reading: FileReading): Tree {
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
  return mapMembers(mapMembers(document, "secrets", withValue), "configs", withValue);
}

/** Gives a variable without a value that of `.env` or the shell. */
export function completed(tree: Tree, name: string, { lookup, findings }: Reading, isRecorded = true): Tree {
  if (tree.value !== null) return tree;
  const value = lookup(name);
  // Otherwise the name is itself the value of a variable.
  const isWritten = !tree.variables?.length;
  if (isWritten && isRecorded) findings.variables.add(name, value, true);
  if (value === undefined) return isWritten ? { ...tree, unset: [name] } : tree;
  return { at: tree.at, value, variables: [name] };
}

/** The document wins over all that it includes, and an earlier entry of `include` over a later one. */
function withIncluded({ tree, resets }: Document, reading: FileReading, including: readonly string[]): Tree {
  const { findings } = reading;
  let whole = withMember(tree, "include", undefined);
  entriesOf(find(tree, "include")).forEach((entry, index) => {
    const { path = [], env_file, project_directory } = plain(entry) as Include;
    const folder = project_directory ?? dirname(path[0] ?? "");
    const part = findings.attempt(entry, ["include", index], () =>
      readFiles(path, withEnvFiles({ ...reading, folder }, env_file), including),
    );
    if (part === undefined) return;
    for (const reset of resets.filter((one) => one.length === 2 && find(part, ...one)))
      findings.add(
        "warning",
        find(tree, ...reset)?.at ?? entry.at,
        reset,
        "as under Compose, !reset and !override do not remove the whole of an included definition; tag its keys, or move the tag to an override file",
      );
    const kept = SECTIONS.reduce(
      (result, section) =>
        mapMembers(result, section, (one, name) =>
          find(whole, section, name) ? afterResets(one, [section, name], resets, findings) : one,
        ),
      withMember(withoutSpellings(part), "name", undefined),
    );
    whole = { ...inOrderOf(whole, tree, merged(FILE, kept, whole)), at: tree.at };
  });
  return whole;
}

const SECTIONS = ["services", "volumes", "networks", "secrets", "configs"];

/** Of two services with the same port, the first gets it. So included ones keep the order of `include`, and come before the document's own. */
function inOrderOf(earlier: Tree, own: Tree, whole: Tree): Tree {
  const services = find(whole, "services");
  if (services === undefined) return whole;
  const first = [...membersOf(find(earlier, "services")).keys()].filter(
    (name) => !find(own, "services", name),
  );
  const members = first.map((name) => [name, find(services, name) as Tree] as const);
  return withMember(whole, "services", { ...services, value: new Map([...members, ...membersOf(services)]) });
}

interface Include {
  readonly path?: readonly string[];
  readonly env_file?: readonly string[];
  readonly project_directory?: string;
}

/** A file with services to extend. Its own `include` does not count. */
function readBase(file: string, reading: FileReading): Document {
  const empty: Document = { tree: { at: { file, line: 0 }, value: new Map() }, resets: [] };
  const base = readDocuments(file, { ...reading, folder: dirname(file) }).reduce(
    (earlier, { tree, resets }) => ({
      tree: afterDocument(merged(FILE, afterResets(earlier.tree, [], resets, reading.findings), tree), true),
      resets,
    }),
    empty,
  );
  return { ...base, tree: withoutSpellings(base.tree) };
}

function withExtended(document: Document, reading: FileReading): Tree {
  const { findings, budget } = reading;
  const bases = new Map<string, Document>();
  const baseIn = (file: string): Document => {
    if (!bases.has(file)) bases.set(file, readBase(file, reading));
    return bases.get(file) as Document;
  };
  const extended = (service: Tree, name: string, home: Document, chain: readonly Tree[]): Tree => {
    const reference = find(service, "extends");
    if (reference === undefined) return service;
    const { service: baseName, file } = plain(reference) as { service: string; file?: string };
    const baseHome = file === undefined ? home : baseIn(file);
    const base = find(baseHome.tree, "services", baseName);
    if (base === undefined)
      throw new Unreadable(`there is no service ${JSON.stringify(baseName)} to extend`, reference.at);
    if (chain.includes(base))
      throw new Unreadable("services extend each other in a circle; remove one", reference.at);
    const whole = extended(base, baseName, baseHome, [...chain, base]);
    budget.spend(reference.at, "values", allIn(whole).length);
    const kept = afterResets(whole, ["services", name], home.resets, findings);
    return { ...merged(SERVICE, kept, withMember(service, "extends", undefined)), at: service.at };
  };
  return mapServices(document.tree, (service, name) =>
    findings.attempt(find(service, "extends") ?? service, ["services", name, "extends"], () =>
      extended(service, name, document, [service]),
    ),
  );
}
