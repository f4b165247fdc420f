/** Reads the secrets of a build, and keeps their files out of it. */
import * as fs from "node:fs";
import { homedir, userInfo } from "node:os";
import { basename, dirname, join, relative, resolve } from "node:path";
import { Annotations } from "cdktf";
import type { Construct } from "constructs";
import { attempt } from "../../../contracts/attempt";
import { groupOf, PRODUCTION } from "../../../contracts/environment-format";
import type { ListedSecret } from "../../../contracts/image-build";
import { ValidationError } from "../../../errors";
import { environmentAround, environmentsOf, hasWord } from "../../../private/environments";
import { statsOf } from "../../../private/file-kind";
import { hasPlaceholder } from "../../../private/placeholders";
import { invalid } from "../../../private/value-checks";
import { BuildSecret, type BuildSecretSource } from "./build-secret";
import { instructionsOf } from "./dockerfile-syntax";

/** A secret of a build, with its value unless it is missing. */
export interface SecretValue extends ListedSecret {
  readonly value?: Buffer;
}

/** The folder in which the program runs, and the one of which that is a copy in a rehearsal. */
export interface ProjectFolders {
  readonly project: string;
  readonly original?: string;
}

/** The limit of BuildKit. */
const MOST_KIB = 500;

/** Errors leave out whatever may be a value. */
export function validateBuildSecrets(scope: Construct, secrets: Readonly<Record<string, unknown>>): void {
  for (const [id, secret] of Object.entries(secrets)) {
    if (!/^[\w./-]+$/.test(id))
      throw invalid(
        scope,
        "image.buildSecrets",
        "have ids of letters, digits and _./-",
        id,
        "use the id in the Dockerfile",
      );
    const refuse = (rule: string) =>
      new ValidationError(scope, `'image.buildSecrets.${id}' must ${rule}`, "image");
    if (!(secret instanceof BuildSecret))
      throw refuse(
        "be a BuildSecret, got another value; use BuildSecret.fromFile or BuildSecret.fromEnvironmentVariable",
      );
    const source = secret._source;
    if ("variable" in source && !isText(source.variable, /^[A-Za-z_]\w*$/))
      throw refuse('name a variable like "NPM_TOKEN", got another value; give its name, not its content');
    if ("file" in source && !isText(source.file, /^[^\0\n]+$/))
      throw refuse("have a path that is known at synth, got another value; write it in the program");
  }
}

function isText(value: unknown, form: RegExp): boolean {
  return typeof value === "string" && form.test(value) && !hasPlaceholder(value);
}

/**
 * The secrets in the order of their ids. It warns of those that are missing.
 *
 * @throws ValidationError if one is too large
 */
export function readSecrets(
  scope: Construct,
  secrets: Readonly<Record<string, BuildSecret>>,
  folders: ProjectFolders,
): SecretValue[] {
  const all = Object.entries(secrets).sort(([a], [b]) => (a < b ? -1 : 1));
  return all.map(([id, { _source: source }]) => {
    const { value, fix } = "file" in source ? fromFile(ownFile(scope, source, folders)) : fromText(source);
    if (value !== undefined && value.length > MOST_KIB * 1024)
      throw new ValidationError(
        scope,
        `the build secret ${id} must have at most ${MOST_KIB} KiB, got more`,
        "image",
      );
    if (value !== undefined) return { id, value };
    Annotations.of(scope).addWarning(
      `the build secret ${id} is missing, so a deploy fails if it must build this image; ${fix}`,
    );
    return { id, fix };
  });
}

function fromFile(file: string): { value?: Buffer; fix: string } {
  const fix = `save it in a file that you can read at ${JSON.stringify(file)}`;
  const stats = statsOf(file);
  if (!stats?.isFile()) return { fix };
  return { value: attempt(() => fs.readFileSync(file)), fix };
}

function fromText(source: Exclude<BuildSecretSource, { file: string }>): { value?: Buffer; fix: string } {
  const { value, fix } =
    // eslint-disable-next-line no-restricted-properties -- the program has asked for this variable
    "variable" in source ? { value: process.env[source.variable], fix: `set ${source.variable}` } : source;
  return { value: value === undefined ? undefined : Buffer.from(value), fix };
}

/**
 * A Dockerfile whose steps with secrets are cached for one environment alone. Builders ignore the value of a secret, so they would reuse
 * the layer that another environment's secret has made.
 */
export function withOwnCache(dockerfile: string, environment: string): string {
  const [lines, instructions] = [dockerfile.split("\n"), instructionsOf(dockerfile)];
  for (const [index, { keyword, start }] of instructions.entries()) {
    const text = lines.slice(start, instructions[index + 1]?.start).join("\n");
    if (keyword === "RUN" && text.includes("type=secret"))
      lines[start] = `ARG CDKTF_MESOS_SECRETS_OF=${environment}\n${lines[start]}`;
  }
  return lines.join("\n");
}

/** A rehearsal has a home of its own, and its copy of the project lacks hidden files. Its builds are real, so they get the user's files. */
function ownFile(
  scope: Construct,
  { file, isOfEnvironment }: Extract<BuildSecretSource, { file: string }>,
  { project, original }: ProjectFolders,
): string {
  const group = groupOf(environmentAround(scope) ?? PRODUCTION);
  const isOwn = isOfEnvironment || group === PRODUCTION || hasWord(file, group);
  const path = resolve(original ?? project, inHome(isOwn ? file : `${file}.${group}`));
  const isInHome = original !== undefined && path.startsWith(`${homedir()}/`);
  return isInHome ? join(userInfo().homedir, relative(homedir(), path)) : path;
}

function inHome(path: string): string {
  return path.replace(/^~(?=\/)/, () => homedir());
}

/**
 * Patterns for the files of these secrets that lie in a folder. They include those of all environments, so that each gets the same tag.
 *
 * @param folder without links in its path
 */
export function secretPatterns(
  scope: Construct,
  secrets: readonly BuildSecret[],
  folder: string,
  { project, original = project }: ProjectFolders,
): string[] {
  const names = environmentsOf(scope)?.names;
  const endings = names === undefined ? [] : [PRODUCTION, ...names].map((name) => `.${groupOf(name)}`);
  const real = (path: string) => attempt(() => fs.realpathSync(path)) ?? path;
  return secrets
    .flatMap(({ _source: source }) => ("file" in source ? [inHome(source.file)] : []))
    .map((file) => file.slice(0, file.length - (endings.find((one) => file.endsWith(one))?.length ?? 0)))
    .flatMap((file) => ["", ...endings].map((ending) => file + ending))
    .flatMap((file) => [
      resolve(original, file),
      resolve(project, relative(original, resolve(original, file))),
    ])
    .flatMap((path) => [join(real(dirname(path)), basename(path)), real(path)])
    .filter((path) => !statsOf(path)?.isDirectory())
    .map((path) => relative(folder, path))
    .filter((path) => path.split("/")[0] !== "..")
    .map((path) => path.replace(/[\\*?[!#]/g, "\\$&"));
}
