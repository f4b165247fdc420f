/** The forms that values of a Compose file may have. Reading a value gives its long form, as `docker compose config` prints it. */
import { homedir } from "node:os";
import { resolve } from "node:path";
import { misspeltName } from "../../private/misspelt-key";
import { type Level, Unreadable } from "./findings";
import {
  derived,
  entriesOf,
  isList,
  isMapping,
  lastOfEach,
  own,
  type Path,
  plain,
  shown,
  type Tree,
} from "./tree";
import type { Reading } from "./variables";
import { WINDOWS_ROOT } from "./windows-paths";

/** How to read a value, and how to merge it with that of an earlier file. */
export interface Shape {
  /** @throws Unreadable */
  read(tree: Tree, path: Path, reading: Reading): Tree;
  /** The keys that a mapping may have. */
  readonly keys?: Keys;
  /** The shape of each entry of a list, or of each member of a mapping with free names. */
  readonly each?: Shape;
  /** Entries of a list with the same identity replace each other. */
  identity?(entry: Tree): string;
  /** Whether a later value replaces the earlier one as a whole. */
  readonly replaces?: boolean;
  /** Whether Compose turns it into a list when it merges two. */
  readonly mergesAsList?: boolean;
  /** Whether `null` is a value, which replaces an earlier one. */
  readonly isNullable?: boolean;
}

/** A key, and what becomes of it. */
export interface Key {
  readonly shape: Shape;
  /** `undefined` if it is carried out. */
  readonly level?: Level;
  /** For the manual, and for the finding. */
  readonly text: string;
}

/** The keys of a mapping, by their names. */
export type Keys = Readonly<Record<string, Key>>;

/** @throws Unreadable that says which form the value must have */
export function refuse(tree: Tree, form: string): never {
  throw new Unreadable(`must be ${form}, got ${shown(tree)}`);
}

/** A value that is computed from a text, number or boolean. `parse` returns `undefined` for one that does not have the form. */
export function scalar(form: string, parse: (text: string, reading: Reading, tree: Tree) => unknown): Shape {
  return {
    read(tree, _, reading) {
      const value = typeof tree.value === "object" ? undefined : parse(String(tree.value), reading, tree);
      return value === undefined || Number.isNaN(value) ? refuse(tree, form) : derived(tree, value);
    },
  };
}

/** A value that is not looked at. */
export const anything: Shape = { read: (tree) => tree };

/** A text. A number or a boolean counts as one. */
export const text = scalar("a text", (value) => value);

/** A number, also in quotes. */
export const number = scalar("a number", (value) => Number(value.trim() || NaN));

/** A whole number, also in quotes. */
export const integer = scalar("a whole number", (value) =>
  /^[-+]?\d+$/.test(value) ? Number(value) : undefined,
);

/** A boolean, also in the words of YAML 1.1. */
export const flag = scalar("true or false", (value) =>
  /^(?:true|y|yes|on|false|n|no|off)$/i.test(value) ? /^(?:t|y|on)/i.test(value) : undefined,
);

/** Permissions, as a number. */
export const mode = scalar("permissions like 0440", (value, _, tree) => {
  if (typeof tree.value === "number") return tree.value;
  return /^(?:0o)?[0-7]{1,5}$/.test(value) ? parseInt(value.replace("0o", ""), 8) : undefined;
});

/** One of these words. */
export function oneOf(...words: string[]): Shape {
  return scalar(`one of ${words.join(", ")}`, (value) => (words.includes(value) ? value : undefined));
}

/** A size in bytes. */
export function parseBytes(value: string): number {
  const [, amount, unit = ""] = /^(-?\d+(?:\.\d+)?) ?(?:([kmgtp])i?)?b?$/i.exec(value) ?? [];
  return Math.floor(Number(amount) * 1024 ** (unit === "" ? 0 : "kmgtp".indexOf(unit.toLowerCase()) + 1));
}

/** A size with or without a unit, in bytes. */
export const bytes = scalar("a size like 512m", parseBytes);

const SECONDS: Readonly<Record<string, number>> = {
  ns: 1e-9,
  us: 1e-6,
  µs: 1e-6,
  ms: 1e-3,
  s: 1,
  m: 60,
  h: 3600,
  d: 86400,
  w: 604800,
};

/** A duration in seconds. */
export const duration = scalar("a duration like 1m30s", (value) => {
  const parts = [...value.slice(0, 100).matchAll(/([\d.]+)([a-zµ]+)/gy)];
  if (parts.length === 0 || parts.map(([part]) => part).join("") !== value)
    return value === "0" ? 0 : undefined;
  return parts.reduce((sum, [, amount, unit = ""]) => sum + Number(amount) * (SECONDS[unit] ?? NaN), 0);
});

/** The absolute path on this computer. One of Windows stays as it is. */
export function resolvePath(value: string, { folder }: Pick<Reading, "folder">): string {
  if (WINDOWS_ROOT.test(value)) return value;
  return resolve(folder, value.replace(/^~(?=\/|$)/, homedir));
}

/** A path on this computer, which becomes absolute. */
export const path = scalar("a path", resolvePath);

/** Reads a part of a value. One that is unreadable is refused and left out. */
export function readPart(shape: Shape, tree: Tree, at: Path, reading: Reading): Tree | undefined {
  return reading.findings.attempt(tree, at, () => shape.read(tree, at, reading));
}

/** A list. An entry that is read as a list, like a range of ports, becomes several. */
export function listOf(each: Shape, identity = (entry: Tree) => JSON.stringify(plain(entry))): Shape {
  return {
    each,
    identity,
    read(tree, at, reading) {
      if (!isList(tree.value)) refuse(tree, "a list");
      const entries = tree.value.flatMap((one, index) => readPart(each, one, [...at, index], reading) ?? []);
      const flat = entries.flatMap((one) => (isList(one.value) ? entriesOf(one) : [one]));
      return { ...tree, value: lastOfEach(flat, identity) };
    },
  };
}

/** A mapping whose members have the shapes that a function gives. Those without a shape are left out. */
function readMembers(
  tree: Tree,
  at: Path,
  reading: Reading,
  shapeOf: (name: string, member: Tree) => Shape | undefined,
): Tree {
  if (tree.value !== null && !isMapping(tree.value)) refuse(tree, "a mapping");
  const members = [...(tree.value ?? [])].flatMap(([name, one]) => {
    const shape = shapeOf(name, one);
    const member = shape && readPart(shape, one, [...at, name], reading);
    return member === undefined ? [] : [[name, member] as const];
  });
  return { ...tree, value: new Map(members) };
}

/** A mapping with free names. */
export function mappingOf(each: Shape): Shape {
  return { each, read: (tree, at, reading) => readMembers(tree, at, reading, () => each) };
}

/** A mapping with these keys. Keys that begin with `x-` are for the file's author, and most keys without a value count as missing. */
export function object(keys: Keys): Shape {
  const unknown = (name: string): Shape => ({
    read() {
      const near = misspeltName(name.slice(0, 40), Object.keys(keys), 5);
      throw new Unreadable(
        `Compose has no such key; ${near ? `did you mean "${near}"?` : "remove it, or check its indentation"}`,
      );
    },
  });
  return {
    keys,
    read: (tree, at, reading) =>
      readMembers(tree, at, reading, (name, { value }) => {
        const key = own(keys, name);
        if (key === undefined) return name.startsWith("x-") ? undefined : unknown(name);
        if (value !== null || key.shape.isNullable) return key.shape;
        reading.findings.noteDifference("missing-values", [...at, name]);
        return undefined;
      }),
  };
}

/** A shape that also has a short form, which `lengthen` turns into the long one. That returns `undefined` for other forms. */
export function withShortForm(
  long: Shape,
  lengthen: (tree: Tree, at: Path, reading: Reading) => Tree | undefined,
): Shape {
  return {
    ...long,
    read: (tree, at, reading) => long.read(lengthen(tree, at, reading) ?? tree, at, reading),
  };
}

/** A shape whose short form is a text or number. */
export function orText(long: Shape, parse: (text: string, tree: Tree) => unknown): Shape {
  return withShortForm(long, (tree) =>
    typeof tree.value === "object"
      ? undefined
      : { ...derived(tree, parse(String(tree.value), tree)), isListed: true },
  );
}

/** A list, or its only entry alone. */
export function oneOrMore(list: Shape): Shape {
  return orText(list, (value) => [value]);
}

/** A mapping that may also be written as a list of texts. `split` gives the name and the value in one. */
export function orList(long: Shape, split: (text: string, entry: Tree) => readonly [string, unknown]): Shape {
  return withShortForm(long, (tree, at, reading) => {
    if (!isList(tree.value)) return undefined;
    const members = tree.value.flatMap((entry, index) => {
      const read = reading.findings.attempt(entry.at, [...at, index], () => {
        if (typeof entry.value === "object") refuse(entry, "a text (put one with a colon in quotes)");
        const [name, value] = split(String(entry.value), entry);
        return [name, derived(entry, value)] as const;
      });
      return read === undefined ? [] : [read];
    });
    return { ...tree, value: new Map(members), isListed: true };
  });
}

/** A key that is carried out. A key without a text is a part of another one, and has no row of its own in the manual. */
export function supported(shape: Shape, text = ""): Key {
  return { shape, text };
}

/** Keys that do nothing here, and why. */
export function ignored(names: string, text: string, shape = anything): Keys {
  return withSameFate(names, { shape, level: "no effect", text });
}

/** Keys that do nothing here, although a service may need them. */
export function ignoredWithWarning(names: string, text: string, shape = anything): Keys {
  return withSameFate(names, { shape, level: "warning", text: `is ignored, so ${text}` });
}

/** Keys with which a file cannot run: why, and what to write instead. */
export function refused(names: string, text: string, shape = anything): Keys {
  return withSameFate(names, { shape, level: "refused", text });
}

function withSameFate(names: string, key: Key): Keys {
  return Object.fromEntries(names.split(" ").map((name) => [name, key]));
}
