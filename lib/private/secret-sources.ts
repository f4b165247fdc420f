/** The one list of the files from which a program reads secrets. Builds, uploads and `files` ask it what they must leave out. */
import { readdirSync, readFileSync, realpathSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import type { IConstruct } from "constructs";
import { exists } from "../contracts/existence";
import { attempt } from "../contracts/attempt";
import { groupOf, PRODUCTION } from "../contracts/environment-format";
import { PropertyError } from "../errors";
import { type Environments, environmentsOf, hasWord } from "./environments";
import { assigns, envrcFilesAbove, isEnvrc } from "./envrc";
import { isWithin, statsOf } from "./file-kind";
import { hasPassword, hasPasswordLine, isPassword } from "./passwords";
import { atSynth } from "./synth-output";

/**
 * - `variables`: a file like `.env`.
 * - `secret`: the content of one secret of a task.
 * - `private`: a secret of a build or an SSH key, which no image gets.
 * - `definition`: a Compose file, whose `environment` may have passwords. All environments share it.
 */
export type SourceKind = "variables" | "secret" | "private" | "definition";

/** A file of the list. */
export interface SecretSource {
  /** The `groupOf` its environment. It is absent if all share the file, or if that is not known. */
  readonly group?: string;
  readonly kinds: ReadonlySet<SourceKind>;
}

const DOTENV = /^\.env(?:$|[.~_-])(?!example|sample|dist|template)/;

/** The names of copies of production's `.env`, of the files that frameworks lay over it, and of direnv's. */
const OF_PRODUCTION = /^\.env(?:rc|~$|[._-](?:local|bak|backup|old|orig|save|prod|production)(?![a-z]))/;

/** Whether a file has a name like `.env` or `.env.local`, under which applications and build tools read it themselves. */
export function isDotenv(path: string): boolean {
  return DOTENV.test(basename(path));
}

const inProgram = new WeakMap<IConstruct, SecretSources>();

/** The files with the secrets of all environments of a program, whether or not this computer has them. */
export class SecretSources {
  /** The list of a construct's program. It has the files of the constructs so far. */
  public static of({ node: { root } }: IConstruct): SecretSources {
    if (!inProgram.has(root)) inProgram.set(root, new SecretSources(root));
    return inProgram.get(root) as SecretSources;
  }

  /** By their absolute paths, with and without links. */
  private readonly files = new Map<string, SecretSource>();
  /** Their names, so that a large folder needs no system call for each of its files. */
  private readonly names = new Set<string>();

  private constructor(private readonly root: IConstruct) {}

  /**
   * The file that the chosen environment reads in place of one of production: `.env.staging` for `.env`.
   *
   * @param spellings the path as the user may see it. If each has the environment's word, the file is its own already
   */
  public ownFile(path: string, spellings: readonly string[] = [path]): string {
    const { own } = this;
    return own === PRODUCTION || spellings.every((one) => hasWord(one, own)) ? path : `${path}.${own}`;
  }

  /** Adds a file that all environments share. */
  public addShared(path: string, kind: SourceKind): void {
    this.set(path, kind, undefined);
  }

  /** Adds an `ownFile`, and those that the other environments read in its place. */
  public add(path: string, kind: SourceKind): void {
    const { own, groups } = this;
    const base = own === PRODUCTION ? path : path.replace(new RegExp(`\\.${own}$`), "");
    // A program may also put the environment's name into the path itself, as in `config/staging.env`.
    const [, start = "", end = path] = /^(.*)(\/[^/]*\/[^/]*)$/s.exec(path) ?? [];
    const word = new RegExp(`(?<![a-z0-9])(?:${this.environments?.chosen ?? own}|${own})(?![a-z0-9])`, "g");
    this.set(path, kind, own);
    this.set(base, kind, PRODUCTION);
    for (const group of groups)
      for (const file of [`${base}.${group}`, start + end.replace(word, group)]) this.set(file, kind, group);
  }

  /** The entry for an absolute path. A file such as `.env.local` or `.env.bak` counts like the `.env` beside it, and an `.envrc` anywhere. */
  public find(path: string): SecretSource | undefined {
    const listed = (one: string) =>
      this.names.has(basename(one)) ? (this.files.get(one) ?? this.files.get(inRealFolder(one))) : undefined;
    const isSibling = isEnvrc(path) || (isDotenv(path) && listed(join(dirname(path), ".env")) !== undefined);
    return listed(path) ?? (isSibling && statsOf(path)?.isFile() ? this.sibling(path) : undefined);
  }

  /** The files in a folder that `find` knows, as paths that begin with it. */
  public within(folder: string): string[] {
    const listed = [folder, real(folder)]
      .flatMap((from) =>
        [...this.files.keys()]
          .filter((one) => one !== from && isWithin(one, from))
          .map((one) => relative(from, one)),
      )
      .map((path) => join(folder, path));
    const siblings = listed
      .filter((file) => basename(file) === ".env")
      .flatMap((file) =>
        (attempt(() => readdirSync(dirname(file))) ?? []).map((name) => join(dirname(file), name)),
      );
    return [...new Set([...listed, ...siblings.filter((file) => this.find(file))])];
  }

  /** The files that the chosen environment reads in a folder, relative to it, whether or not they exist. A file itself is an empty path. */
  public ownWithin(source: string): string[] {
    const own = [...this.files].flatMap(([file, { group }]) => (group === this.own ? file : []));
    const paths = [source, real(source)].flatMap((from) =>
      own.filter((file) => isWithin(file, from)).map((file) => relative(from, file)),
    );
    return [...new Set(paths)].sort();
  }

  /** The group of the environment to which a file belongs. A name like `.env.staging` shows that even if nothing reads the file. */
  public groupOf(path: string): string | undefined {
    const byName = this.groups.find((group) => path.endsWith(`.env.${group}`));
    return this.find(path)?.group ?? (basename(path) === ".env" ? PRODUCTION : byName);
  }

  /** Whether a file has the secrets of another environment than the chosen one. */
  public isOfOther(path: string): boolean {
    return (this.groupOf(path) ?? this.own) !== this.own;
  }

  /**
   * Finds out whether a variable of the shell comes from another environment's file, as after `source .env` or with direnv.
   *
   * @param read gives the variables of a file that exists, for an environment
   * @returns the problem and its fix, without the value; undefined if the chosen environment may have it
   */
  public foreignExport(
    name: string,
    value: string,
    read: (file: string, environment: string) => ReadonlyMap<string, string | undefined>,
  ): string | undefined {
    if (value === "" || this.environments === undefined) return undefined;
    const { chosen } = this.environments;
    const found = [...this.files].flatMap(([file, { group = this.own, kinds }]) => {
      if (!kinds.has("variables") || !exists(file)) return [];
      const written = read(file, group === this.own ? chosen : group).get(name);
      return written === undefined ? [] : { file: basename(file), group, isSame: written === value };
    });
    const own = found.filter(({ group }) => group === this.own);
    const other = found.find(({ isSame }) => isSame) ?? this.foreignEnvrc(name, value);
    if (other === undefined || own.some(({ isSame }) => isSame)) return undefined;
    // Production's CI may have no file at all, and share a setting with a file of staging that is in Git.
    const isSecret = isPassword(name, value) || hasPassword(value) || value.includes("://");
    if (own.length === 0 && (chosen === PRODUCTION || !isSecret)) return undefined;
    const file = own[0]?.file ?? this.ownFile(".env");
    return (
      `your shell has the value of ${name} from ${other.file}, which is ${other.group}'s, and ${chosen} would get it; ` +
      `run "unset ${name}", or a shell that does not export that file. If ${chosen} needs the same value, set it in ${file}`
    );
  }

  /** Another environment's script that sets this value. One of the chosen environment proves nothing, since it may be outdated. */
  private foreignEnvrc(name: string, value: string): { file: string; group: string } | undefined {
    const folders = [...this.files].flatMap(([file, { kinds }]) =>
      kinds.has("variables") ? dirname(file) : [],
    );
    const script = [...new Set([resolve(), ...folders])]
      .flatMap(envrcFilesAbove)
      .map((path) => ({ path, group: this.groupInName(path) ?? PRODUCTION }))
      .find(({ path, group }) => group !== this.own && assigns(path, name, value));
    return script && { file: basename(script.path), group: script.group };
  }

  private groupInName(path: string): string | undefined {
    return this.groups.find((group) => group !== PRODUCTION && hasWord(basename(path), group));
  }

  private get environments(): Environments | undefined {
    return environmentsOf(this.root);
  }

  private get own(): string {
    return groupOf(this.environments?.chosen ?? PRODUCTION);
  }

  private get groups(): string[] {
    const names = this.environments?.names;
    return names === undefined ? [] : [PRODUCTION, ...names].map(groupOf);
  }

  /** Only its name shows whose it is. One without a password, or one like `.env.test`, may go to every environment. */
  private sibling(path: string): SecretSource {
    const group = this.groupInName(path) ?? (OF_PRODUCTION.test(basename(path)) ? PRODUCTION : undefined);
    const isSecret = group !== undefined && hasPasswordLine(attempt(() => readFileSync(path, "utf8")) ?? "");
    return { group: isSecret ? group : undefined, kinds: new Set() };
  }

  /** A file that the chosen environment reads is its own, whatever else its name suggests. */
  private set(path: string, kind: SourceKind, group: string | undefined): void {
    const stats = statsOf(path);
    if (stats && !stats.isFile() && !stats.isFIFO()) return;
    for (const one of [path, inRealFolder(path), real(path)]) {
      const known = this.files.get(one);
      const isOwn = known?.group === this.own;
      this.files.set(one, {
        group: isOwn ? this.own : group,
        kinds: new Set([...(known?.kinds ?? []), kind]),
      });
      this.names.add(basename(one));
    }
  }
}

/**
 * Makes the synth fail if a later construct reads secrets from a file that this one has already taken along.
 *
 * @param files their absolute paths
 * @param isSecret whether one would be left out now
 */
export function refuseLateSecrets(
  scope: IConstruct,
  property: string,
  files: readonly string[],
  isSecret: (file: string) => boolean,
): void {
  if (files.length === 0) return;
  atSynth(scope, () => {
    const late = files.find(isSecret);
    if (late === undefined) return;
    throw new PropertyError(
      scope,
      property,
      `must not have ${JSON.stringify(late)}, from which a later construct reads secrets; ` +
        "declare that construct first, or move the file out of the folder",
    );
  });
}

function real(path: string): string {
  return attempt(() => realpathSync(path)) ?? path;
}

function inRealFolder(path: string): string {
  return join(real(dirname(path)), basename(path));
}
