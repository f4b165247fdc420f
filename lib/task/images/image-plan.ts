import * as fs from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import { Annotations, App } from "cdktf";
import type { Construct } from "constructs";
import { exists } from "../../contracts/existence";
import { ORIGINAL_PROJECT } from "../../contracts/context-keys";
import { tagIn } from "../../contracts/image-build";
import { environmentAround, environmentsOf } from "../../private/environments";
import { PropertyError, ValidationError } from "../../errors";
import { type PropertyKinds, refuseUnknown, validateKind, validateKinds } from "../../private/property-kinds";
import { decodeText } from "../../contracts/text-file";
import { validateTaskName } from "../properties/text-checks";
import {
  type ContextEntry,
  contextHash,
  listContext,
  MOST_FILES,
  MOST_GIB,
  scriptsWithCr,
} from "./build-context";
import { withoutSecrets } from "./context-secrets";
import { copyRules } from "./copied-files";
import { DockerIgnore, takenBy } from "../../contracts/docker-ignore";
import { ImageStore } from "./image-store";
import { exceptionsIn, secretRules, withoutPlans } from "./secret-files";
import {
  readSecrets,
  listSecretFiles,
  refuseForeignValues,
  type SecretValue,
  validateBuildSecrets,
  withOwnCache,
} from "./secret-values";
import type { FolderImageOptions, ImageFolder } from "./task-image";
import { type DeployedSource, filesAmong } from "../inputs/deployed-source";
import { whyMissing } from "../inputs/source-check";
import { hasPlaceholder } from "../../private/placeholders";
import { invalid } from "../../private/value-checks";
import { statsOf } from "../../private/file-kind";
import { sha256 } from "../../contracts/hash";

/** All that a build needs, and the name of its result. */
export interface ImagePlan {
  readonly name: string;
  readonly store: ImageStore;
  /** Hash of everything below but the place of the folder and the values of the secrets. */
  readonly tag: string;
  /** The tag in production, if each environment has its own. */
  readonly productionTag?: string;
  readonly folder: string;
  readonly entries: readonly ContextEntry[];
  /** The part of the folder that the Dockerfile may use. */
  readonly used: DeployedSource;
  /** Content of the Dockerfile. */
  readonly dockerfile: string;
  /** For the `build` of Docker, podman and buildah. */
  readonly args: readonly string[];
  readonly secrets: readonly SecretValue[];
}

const OPTIONS: PropertyKinds<FolderImageOptions> = {
  name: "text",
  dockerfile: "text",
  dockerfileText: "text",
  exclude: "texts",
  target: "text",
  buildArgs: "object",
  buildSecrets: "object",
  version: "text",
  store: "text",
};

/** Left out unless `.dockerignore` takes them in with `!`, because they change without a change of the code. */
const IGNORED = [".git", "**/.DS_Store"];

/** That of a submodule names the checkout. A build that gets the repository at the top needs these too. */
const INNER_GIT = "**/.git";

/** Checks the arguments of `TaskImage.fromFolder`, and reads the folder. */
export function imagePlan(scope: Construct, source: ImageFolder): ImagePlan {
  validateOptions(scope, source);
  const { options } = source;
  const { store = ImageStore.MASTERS } = options;
  if (!Object.values(ImageStore).includes(store))
    throw invalid(scope, "image.store", "be ImageStore.MASTERS or ImageStore.ECR", store);
  const folder = findFolder(scope, source);
  const name = options.name ?? defaultName(source);
  validateTaskName(scope, name, "image.name");
  const file =
    options.dockerfileText === undefined ? findDockerfile(scope, folder, source) : join(folder, "Dockerfile");
  const args = buildArguments(options);
  const { secrets, others } = secretsOf(scope, source, folder);
  try {
    const dockerfile = options.dockerfileText ?? readText(file);
    const ignored = [...IGNORED, ...projectRules(scope, source, folder)];
    const { patterns, ...listed } = listFiles(scope, folder, file, ignored, options.exclude ?? []);
    const build = { ...listed, folder, dockerfile, options, users: source.users };
    const entries = withoutSecrets(scope, { ...build, secrets: [...secrets, ...others] });
    warnOfLineEnds(scope, source.folder, scriptsWithCr(folder, entries));
    const input = [
      dockerfile,
      args,
      options.version,
      contextHash(folder, entries),
      ...secrets.map(({ id }) => id),
    ];
    const tag = sha256(JSON.stringify(input)).slice(0, 16);
    const used = usedPart(folder, entries, patterns, copyRules(dockerfile));
    return forEnvironment(scope, { name, store, tag, folder, entries, used, dockerfile, args, secrets });
  } catch (error) {
    if (error instanceof ValidationError) throw error;
    refuseUnreadable(scope, folder, file, error as NodeJS.ErrnoException);
    throw new PropertyError(
      scope,
      "image",
      `must be a folder with at most ${MOST_FILES} readable files and ${MOST_GIB} GiB; in ${JSON.stringify(folder)}, ` +
        (error as Error).message,
    );
  }
}

function usedPart(
  path: string,
  entries: readonly ContextEntry[],
  ignoring: string[],
  copying: string[],
): DeployedSource {
  const [rules, isCopied] = [[ignoring, copying], takenBy([copying])];
  return { path, files: filesAmong(entries).filter((file) => isCopied(file)), rules, takes: takenBy(rules) };
}

/** Only `deploy --from` may bring an image that was built with one environment's secrets into another. */
function forEnvironment(scope: Construct, plan: ImagePlan): ImagePlan {
  if (plan.secrets.length === 0 || environmentsOf(scope) === undefined) return plan;
  const [environment, productionTag] = [environmentAround(scope), plan.tag];
  if (environment === undefined) return { ...plan, productionTag };
  const dockerfile = withOwnCache(plan.dockerfile, environment);
  return { ...plan, productionTag, tag: tagIn(environment, productionTag), dockerfile };
}

/** Such a path is usually the data of a container that has run as another user. */
function refuseUnreadable(
  scope: Construct,
  folder: string,
  dockerfile: string,
  { code, path = "" }: NodeJS.ErrnoException,
): void {
  if (code !== "EACCES" || !path.startsWith(`${folder}/`)) return;
  const rules = ignoreFileOf(folder, dockerfile) ?? join(folder, ".dockerignore");
  if ([dockerfile, rules].includes(path)) return;
  throw new PropertyError(
    scope,
    "image",
    `must have only files that you may read, got ${JSON.stringify(relative(folder, path))}; ` +
      `if the image does not need it, list it in ${JSON.stringify(rules)}`,
  );
}

const IGNORE_FILES = [".dockerignore", ".containerignore"];

function ignoreFileOf(folder: string, dockerfile: string): string | undefined {
  return [`${dockerfile}.dockerignore`, ...IGNORE_FILES.map((name) => join(folder, name))].find(exists);
}

/** The secrets of a build, and those of related builds that come from variables. The files of all join the program's list. */
function secretsOf(scope: Construct, { project, options, otherSecrets }: ImageFolder, folder: string) {
  const { buildSecrets = {} } = options;
  const folders = { project, original: originalProject(scope) };
  const all = [...Object.values(buildSecrets), ...otherSecrets.map(([, secret]) => secret)];
  listSecretFiles(scope, all, folders);
  refuseForeignValues(scope, buildSecrets, [folders.original ?? project, folder]);
  return {
    secrets: readSecrets(scope, buildSecrets, folders),
    others: otherSecrets.flatMap(([id, { _source: source }]) =>
      "value" in source && source.value !== undefined ? { id, value: Buffer.from(source.value) } : [],
    ),
  };
}

function validateOptions(scope: Construct, { folder, options }: ImageFolder): void {
  validateKind(scope, "image.folder", folder, { kind: "text", isRequired: true });
  validateKind(scope, "image.options", options, { kind: "object" });
  refuseUnknown(scope, "image.options", options, Object.keys(OPTIONS));
  validateKinds(scope, options, { required: {}, optional: OPTIONS });
  const { buildArgs = {}, buildSecrets = {}, exclude = [], ...texts } = options;
  validateBuildSecrets(scope, buildSecrets);
  const named = Object.entries(buildArgs).map(([key, value]) => [`buildArgs.${key}`, value] as const);
  for (const [property, text] of [
    ...Object.entries({ folder, ...texts }),
    ...named,
    ...exclude.map((one) => ["exclude", one] as const),
  ]) {
    if (text === undefined || (typeof text === "string" && !hasPlaceholder(text) && !text.includes("\0")))
      continue;
    throw invalid(scope, `image.${property}`, "be a text that is known at synth", text);
  }
  const wrong = Object.keys(buildArgs).find((key) => !/^[A-Za-z_][\w.-]*$/.test(key));
  if (wrong !== undefined) {
    throw invalid(scope, "image.buildArgs", "have names like NODE_VERSION", wrong);
  }
}

/** The folder of the project that a rehearsal has copied; `undefined` outside a rehearsal. */
export function originalProject(scope: Construct): string | undefined {
  return scope.node.tryGetContext(ORIGINAL_PROJECT) as string | undefined;
}

function findFolder(scope: Construct, { project, folder }: ImageFolder): string {
  const isBelow = resolve(project, folder).startsWith(`${project}/`);
  const original = isBelow ? undefined : originalProject(scope);
  const path = resolve(original ?? project, folder);
  if (statsOf(path)?.isDirectory()) return fs.realpathSync(path);
  throw invalid(
    scope,
    "image",
    "be a folder",
    folder,
    whyMissing(path) ?? `there is none at ${JSON.stringify(path)}`,
  );
}

/** The project's own folder may have another name in each clone. */
function defaultName({ project, folder, options: { target } }: ImageFolder): string {
  const path = resolve(project, folder);
  const words = [`${project}/`.startsWith(`${path}/`) ? "app" : basename(path), target ?? ""].join(" ");
  const label = (words.toLowerCase().match(/[a-z0-9]+/g) ?? []).join("-");
  return (/^[a-z]/.test(label) ? label : `app-${label}`).slice(0, 63).replace(/-$/, "");
}

function findDockerfile(scope: Construct, path: string, { folder, options }: ImageFolder): string {
  const names = options.dockerfile === undefined ? ["Dockerfile", "Containerfile"] : [options.dockerfile];
  const found = names.map((name) => resolve(path, name)).find((file) => statsOf(file)?.isFile());
  if (found !== undefined) return found;
  throw new PropertyError(
    scope,
    "image",
    `must be a folder with a Dockerfile, got no ${JSON.stringify(names[0])} in ${JSON.stringify(folder)}; ` +
      (whyMissing(resolve(path, names[0] as string)) ??
        `write one in ${JSON.stringify(path)}, or give its path as 'dockerfile'`),
  );
}

function buildArguments({ target, buildArgs = {}, version }: FolderImageOptions): string[] {
  return [
    ...(version === undefined ? [] : ["--pull"]),
    ...(target === undefined ? [] : [`--target=${target}`]),
    ...Object.keys(buildArgs)
      .sort()
      .map((name) => `--build-arg=${name}=${buildArgs[name]}`),
  ];
}

/** Patterns for a project within the folder, and for the output of any other, which has the secrets of its Compose files. */
function projectRules(scope: Construct, { project }: ImageFolder, folder: string): string[] {
  const path = relative(folder, originalProject(scope) ?? project);
  const isWithin = path !== "" && path.split("/")[0] !== "..";
  return ["**/cdktf.out", ...(isWithin ? [path.replace(/[\\*?[!#]/g, "\\$&")] : [])];
}

/** The files for the build, and the paths that `.dockerignore` takes in. The rules themselves are not among them: the builder would apply them a second time. */
function listFiles(
  scope: Construct,
  folder: string,
  dockerfile: string,
  ignored: readonly string[],
  exclude: readonly string[],
): { entries: ContextEntry[]; exceptions: string[]; patterns: string[] } {
  const file = ignoreFileOf(folder, dockerfile);
  const lines = file === undefined ? [] : readText(file).split(/\r?\n/);
  const exceptions = exceptionsIn(lines);
  const inner = exceptions.some((path) => /^\.git(?:\/|$)/.test(path)) ? [] : [INNER_GIT];
  const patterns = [...inner, ...ignored, ...lines, ...exclude, ...IGNORE_FILES];
  let rules: DockerIgnore[];
  try {
    rules = [new DockerIgnore(patterns), ...secretRules(lines)];
  } catch (error) {
    throw new ValidationError(
      scope,
      `${file === undefined ? "'image.exclude'" : JSON.stringify(file)} must have patterns of paths, ${(error as Error).message}`,
      "image",
    );
  }
  const entries = listContext(folder, rules, fs.realpathSync(App.of(scope).outdir));
  return { entries: withoutPlans(folder, entries, lines), exceptions, patterns };
}

function warnOfLineEnds(scope: Construct, folder: string, [first, ...more]: readonly string[]): void {
  if (first === undefined) return;
  Annotations.of(scope).addWarning(
    `the first line of ${JSON.stringify(join(folder, first))}${more.length === 0 ? "" : ` and of ${more.length} more`} ends in CR, ` +
      'as Windows saves it, so Linux cannot start the script: "No such file or directory". Save it with LF; ' +
      'for git, add "* text=auto eol=lf" to .gitattributes',
  );
}

function readText(file: string): string {
  return decodeText(fs.readFileSync(file));
}
