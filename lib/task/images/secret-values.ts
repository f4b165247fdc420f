/** Reads the secrets of a build. */
import { homedir, userInfo } from "node:os";
import { join, relative, resolve } from "node:path";
import { Annotations } from "cdktf";
import type { Construct } from "constructs";
import { readInput } from "../../private/input-file";
import { exists } from "../../contracts/existence";
import { attempt } from "../../contracts/attempt";
import type { ListedSecret } from "../../contracts/image-build";
import { decodeText } from "../../contracts/text-file";
import { ValidationError } from "../../errors";
import { environmentAround, environmentsOf } from "../../private/environments";
import { assignedValues } from "../../private/passwords";
import { hasPlaceholder } from "../../private/placeholders";
import { SecretSources } from "../../private/secret-sources";
import { invalid } from "../../private/value-checks";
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

type FileSource = Extract<BuildSecretSource, { file: string }>;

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
 * @throws ValidationError if one is too large, or its file cannot be read
 */
export function readSecrets(
  scope: Construct,
  secrets: Readonly<Record<string, BuildSecret>>,
  folders: ProjectFolders,
): SecretValue[] {
  const all = Object.entries(secrets).sort(([a], [b]) => (a < b ? -1 : 1));
  return all.map(([id, { _source: source }]) => {
    const { value, fix } =
      "file" in source ? fromFile(scope, ownFile(scope, source, folders)) : fromText(source);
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

function fromFile(scope: Construct, file: string): { value?: Buffer; fix: string } {
  const fix = `save it in a file at ${JSON.stringify(file)}`;
  try {
    return { value: exists(file) ? readInput(file, MOST_KIB) : undefined, fix };
  } catch (error) {
    throw new ValidationError(scope, `the build secret ${(error as Error).message}`, "image");
  }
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
function ownFile(scope: Construct, source: FileSource, { project, original }: ProjectFolders): string {
  const path = resolve(original ?? project, ownName(scope, source));
  const isInHome = original !== undefined && path.startsWith(`${homedir()}/`);
  return isInHome ? join(userInfo().homedir, relative(homedir(), path)) : path;
}

function ownName(scope: Construct, { file, isOfEnvironment }: FileSource): string {
  const isOwn = isOfEnvironment || environmentAround(scope) === undefined;
  return (isOwn ? file : SecretSources.of(scope).ownFile(file)).replace(/^~(?=\/)/, () => homedir());
}

/** Adds the files of these secrets to the program's list, so that no build gets them. A rehearsal's copy of the project has some too. */
export function listSecretFiles(
  scope: Construct,
  secrets: readonly BuildSecret[],
  { project, original = project }: ProjectFolders,
): void {
  for (const { _source: source } of secrets) {
    if (!("file" in source)) continue;
    const file = resolve(original, ownName(scope, source));
    for (const path of [file, resolve(project, relative(original, file))])
      SecretSources.of(scope).add(path, "private");
  }
}

/**
 * Checks a secret from the shell against the `.env` files of these folders, and those that Compose files have named.
 *
 * @throws ValidationError if its value is another environment's
 */
export function refuseForeignValues(
  scope: Construct,
  secrets: Readonly<Record<string, BuildSecret>>,
  folders: readonly string[],
): void {
  const sources = SecretSources.of(scope);
  const read = (file: string) =>
    new Map(assignedValues(attempt(() => decodeText(readInput(file, MOST_KIB))) ?? ""));
  for (const [id, { _source: source }] of Object.entries(secrets)) {
    if (!("variable" in source) || environmentsOf(scope) === undefined) continue;
    for (const folder of folders) sources.add(join(folder, sources.ownFile(".env")), "variables");
    const problem = sources.foreignExport(source.variable, fromText(source).value?.toString() ?? "", read);
    if (problem !== undefined)
      throw new ValidationError(
        scope,
        `'image.buildSecrets.${id}' must be its own environment's, but ${problem}`,
        "image",
      );
  }
}
