/** The short forms of ports, mounts and hosts. Source: https://docs.docker.com/reference/compose-file/services/ */
import { attempt } from "../../contracts/attempt";
import { Unreadable } from "./findings";
import {
  anything,
  listOf,
  mappingOf,
  oneOrMore,
  orList,
  path,
  refuse,
  type Shape,
  text,
  withShortForm,
} from "./shapes";
import { derived, entriesOf, isList, isMapping, membersOf, type Tree } from "./tree";
import type { Reading } from "./variables";

/** Blanks, a quoted part, an escaped character, or anything else. A substitution of a shell stays whole. */
const PART = /(\s+)|'([^']*)'|"((?:[^"\\]|\\[^])*)"|\\([^])|(`[^`]{0,1000}`|\$\([^)]{0,1000}\)|[^])/g;

const unescaped = (letter: string): string => ({ n: "\n", t: "\t" })[letter] ?? letter;

const PORTS =
  /^(?:(?:\[?([\d.]*|[\da-f:.]*:[\da-f:.]*?)\]?:)??(\d+(?:-\d+)?|):)?(\d+(?:-\d+)?)(?:\/(tcp|udp|sctp))?$/i;

/** The long form of each port in a text like `127.0.0.1:8080-8081:80-81/udp`. */
export function parsePorts(value: string, tree: Tree, { budget }: Reading): object[] {
  const [, address, outer = "", inner, protocol = "tcp"] = PORTS.exec(value.slice(0, 100)) ?? [];
  const [targets, published] = [portRange(inner ?? ""), portRange(outer)];
  if (targets.length === 0 || (outer !== "" && outer !== "0" && published.length === 0))
    refuse(tree, 'a port like "8080:80"');
  if (targets.length > 1 && outer !== "" && published.length !== targets.length)
    refuse(tree, "two ranges of the same length");
  budget.spend(tree.at, "values", targets.length * 5);
  return targets.map((target, index) => ({
    mode: "ingress",
    host_ip: address || undefined,
    target,
    published: (targets.length === 1 ? outer : published[index]?.toString()) || undefined,
    protocol: protocol.toLowerCase(),
  }));
}

/** The ports in a text like `80` or `80-82`; none if it is something else. */
export function portRange(value: string): number[] {
  const [, from, to = from] = /^(\d+)(?:-(\d+))?$/.exec(value) ?? [];
  const [first, last] = [Number(from), Number(to)];
  return first >= 1 && last <= 65535
    ? Array.from({ length: last - first + 1 }, (_, index) => first + index)
    : [];
}

/** The long form of a mount like `./data:/data:ro`. Options for SELinux and for propagation mean nothing here. */
export function parseMount(value: string, tree: Tree): object {
  const [drive = ""] = /^[a-z]:(?=[\\/].*:)/i.exec(value) ?? [];
  // The colon of a drive in the container separates nothing either.
  const parts = value.slice(drive.length).split(/(?<!(?:^|:)[a-z](?=:\\)):/i);
  if (parts.length > 3 || parts.includes(""))
    refuse(tree, 'a mount like "data:/var/lib/data" or "./app.conf:/etc/app.conf:ro"');
  const [first = "", target, options = ""] = parts;
  if (target === undefined) return { type: "volume", target: first };
  const source = drive + first;
  const type = drive !== "" || /^(?:[./~]|\\\\)/.test(source) ? "bind" : "volume";
  const has = (option: string) => options.split(",").includes(option) || undefined;
  return { type, source, target, read_only: has("ro"), volume: has("nocopy") && { nocopy: true } };
}

/** `NAME=value`, or a name alone. */
export function splitVariable(value: string): [string, string | null] {
  const sign = value.indexOf("=");
  if (sign === 0 || value === "") throw new Unreadable("must be NAME=value, got no name");
  return sign < 0 ? [value, null] : [value.slice(0, sign), value.slice(sign + 1)];
}

/** A command: a list of words, or a text that is split into them. */
export const command: Shape = {
  replaces: true,
  isNullable: true,
  read(tree, at, { findings }) {
    const { value } = tree;
    if (isMapping(value)) refuse(tree, "a text or a list");
    if (isList(value)) {
      const word = (one: Tree): Tree =>
        typeof one.value === "object" ? refuse(one, "a list of texts") : derived(one, String(one.value));
      return { ...tree, value: value.map(word) };
    }
    if (value === null) return tree;
    const { words, operator } = splitWords(String(value));
    if (operator !== undefined) {
      const text = `as under Compose, no shell runs it, and it ends before "${operator}"; write ["sh", "-c", "…"]`;
      findings.add("warning", tree.at, at, text);
    }
    const literal = literalWords(tree.template);
    return {
      ...tree,
      value: words.map((word) => derived(literal.has(word) ? { at: tree.at, value } : tree, word)),
    };
  },
};

/** The words that a command has before its variables are put in. These are no secrets. */
function literalWords(template = ""): ReadonlySet<string> {
  return new Set(attempt(() => splitWords(template).words));
}

/** The test of a health check, in which a text is a command for the shell. */
export const healthTest: Shape = withShortForm({ ...command, isNullable: false }, (tree) =>
  typeof tree.value === "object"
    ? undefined
    : {
        ...tree,
        value: [{ at: tree.at, value: "CMD-SHELL" }, tree],
      },
);

/** One may have several addresses, with commas between them. */
const hostLine: Shape = {
  read(tree) {
    const [, name, addresses = ""] = /^([^=:]+)[=:](.+)$/.exec(String(tree.value).slice(0, 4000)) ?? [];
    if (name === undefined) refuse(tree, 'a host like "name=192.0.2.1"');
    return derived(
      tree,
      addresses.split(",").map((address) => `${name}=${address.replace(/^\[(.+)\]$/, "$1")}`),
    );
  },
};

/** `extra_hosts`, as a list of `NAME=ADDRESS`. */
export const hosts: Shape = withShortForm(
  { ...listOf(hostLine), mergesAsList: true },
  (tree, at, reading) => {
    if (!isMapping(tree.value)) return { ...tree, isListed: true };
    const given = [...tree.value].filter(([, { value }]) => value !== null);
    if (given.length < tree.value.size) reading.findings.noteDifference("missing-values", at);
    const members = membersOf(
      mappingOf(oneOrMore(listOf(text))).read({ ...tree, value: new Map(given) }, at, reading),
    );
    const lines = [...members].flatMap(([name, { value }]) =>
      (isList(value) ? value : []).map((one) => derived(one, `${name}=${one.value as string}`)),
    );
    return { ...tree, value: lines };
  },
);

/** Labels of a wrong form stay as they are, because live applications may have them. They are refused where they would give routes. */
function onlyIf(isValid: (tree: Tree) => boolean, shape: Shape): Shape {
  return { ...shape, read: (tree, ...rest) => (isValid(tree) ? shape.read(tree, ...rest) : tree) };
}

const isText = ({ value }: Tree) => typeof value === "string" && /^[^=]/.test(value);
const areTexts = (tree: Tree) => isList(tree.value) && entriesOf(tree).every(isText);

/** The keys `labels` and `sysctls`, as a mapping. */
export const labels = onlyIf((tree) => isMapping(tree.value) || areTexts(tree), {
  ...orList(mappingOf(anything), splitVariable),
  mergesAsList: true,
});

/** The key `label_file`, as a list of absolute paths. */
export const labelFiles = onlyIf((tree) => isText(tree) || areTexts(tree), oneOrMore(listOf(path)));

/**
 * Splits a command into words as Docker Compose does: with quotes and backslashes, but without a shell.
 *
 * @returns the words, and the operator of a shell at which Compose stops reading, if there is one
 * @throws Unreadable if a quote is not closed
 */
function splitWords(command: string): { words: string[]; operator?: string } {
  const words: string[] = [];
  let word: string | undefined;
  const all = () => (word === undefined ? words : [...words, word]);
  for (const [, blanks, single, double, escaped, other = ""] of command.matchAll(PART)) {
    if (/^["'\\]$/.test(other)) throw new Unreadable("a quote is never closed, or a backslash is at the end");
    if (/^[;&|<>]$/.test(other))
      return { words: other === ">" && /^\d/.test(word ?? "") ? words : all(), operator: other };
    if (blanks === undefined)
      word =
        (word ?? "") +
        (single ??
          double?.replace(/\\([^])/g, (_, one: string) => unescaped(one)) ??
          (escaped === undefined ? other : unescaped(escaped)));
    else if (word !== undefined) [words[words.length], word] = [word, undefined];
  }
  return { words: all() };
}
