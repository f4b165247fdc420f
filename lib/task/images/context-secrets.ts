/** Keeps the files of `SecretSources` out of an image. A file like `.env` is the exception, because builds and programs may read it. */
import * as fs from "node:fs";
import { basename, join } from "node:path";
import { Annotations } from "cdktf";
import type { Construct } from "constructs";
import { PRODUCTION } from "../../contracts/environment-format";
import { decodeText } from "../../contracts/text-file";
import { PropertyError } from "../../errors";
import { environmentAround } from "../../private/environments";
import { isEnvrc } from "../../private/envrc";
import { assignedValues, hasPasswordLine } from "../../private/passwords";
import { isDotenv, refuseLateSecrets, SecretSources } from "../../private/secret-sources";
import { type ContainerSettings, WebFolders, withSettings } from "../../private/web-folders";
import type { ContextEntry } from "./build-context";
import { builtContainer } from "./copied-files";
import type { DockerfileOptions } from "./dockerfile";
import type { SecretValue } from "./secret-values";

/** A build, before its secrets are left out. */
export interface Build {
  readonly folder: string;
  readonly entries: readonly ContextEntry[];
  /** The paths that `.dockerignore` takes in with `!`. */
  readonly exceptions: readonly string[];
  /** Content of the Dockerfile. */
  readonly dockerfile: string;
  readonly options: DockerfileOptions;
  /** Its own secrets, and those of related builds. */
  readonly secrets: readonly SecretValue[];
  /** The settings of each service that runs the image. */
  readonly users: readonly ContainerSettings[];
}

/** From this length on, a secret is found anywhere in a file like `.env`, also with escapes. A shorter one must be a whole value. */
const SHORTEST_PART = 12;

/** The tools that read `.env` during a build. */
const READS_DOTENV = /\b(?:npm|npx|yarn|pnpm|bun|node|composer|php|make)\s|\.env\b/;

const fixFor = (path: string): string =>
  `add the line ${JSON.stringify(path)} to .dockerignore there, or ${JSON.stringify(`!${path}`)} if the image needs that file`;

/**
 * The entries that a build gets. They are the same in all environments, whichever of their files this computer has.
 *
 * @throws ValidationError if a file that cannot be left out would be served, has a secret of the build, or is production's in another
 * environment
 */
export function withoutSecrets(scope: Construct, build: Build): ContextEntry[] {
  const check = new ContextSecrets(scope, build);
  const entries = build.entries.filter(({ path, kind }) => kind === "folder" || !check.leavesOut(path));
  const files = entries.filter(({ kind }) => kind === "file" || kind === "program").map(({ path }) => path);
  for (const path of files) check.examine(path);
  const absolute = files.map((path) => join(build.folder, path));
  refuseLateSecrets(scope, "image", absolute, (file) => check.leavesOut(file.slice(build.folder.length + 1)));
  return entries;
}

class ContextSecrets {
  private readonly sources: SecretSources;
  private readonly servers: readonly WebFolders[];
  /** The Dockerfile without its comments, and without the mounts of secrets, whose ids may be names of files too. */
  private readonly instructions: string;

  constructor(
    private readonly scope: Construct,
    private readonly build: Build,
  ) {
    this.sources = SecretSources.of(scope);
    const built = builtContainer(build.folder, build.dockerfile, build.options);
    this.servers = build.users.map((settings) => new WebFolders(withSettings(built, settings)));
    this.instructions = build.dockerfile.replace(
      /^[ \t]*#.*|--mount=type=secret\S*|\/run\/secrets\/\S*/gm,
      "",
    );
  }

  /** It warns of a file that Docker would have given to the build, and that the image may need. */
  public leavesOut(path: string): boolean {
    const file = join(this.build.folder, path);
    const source = this.sources.find(file);
    if (source?.kinds.has("private")) return true;
    if (this.build.exceptions.includes(path)) return false;
    if ((this.sources.groupOf(file) ?? PRODUCTION) !== PRODUCTION) return true;
    if (source === undefined || this.isNamed(path)) return false;
    const served = this.servedPath(file);
    if (source.kinds.has("definition")) return served !== undefined;
    if (isEnvrc(path) && source.group === undefined && served === undefined) return false;
    const mayBeRead =
      served === undefined ||
      this.servers.some((one) => one.reads(served)) ||
      READS_DOTENV.test(this.instructions);
    if (isDotenv(path) && mayBeRead) return false;
    this.warn(`the build does not get ${JSON.stringify(file)}, because it has secrets; ${fixFor(path)}`);
    return true;
  }

  /** @throws ValidationError if the build must not get this file, which it may need */
  public examine(path: string): void {
    const file = join(this.build.folder, path);
    const text = () => decodeText(fs.readFileSync(file));
    if (this.build.secrets.length > 0 && /\.env(?:\.[^/]*)?$/.test(path))
      this.refuseCopiedSecret(path, text());
    const source = this.sources.find(file);
    const isSecret = source ? !source.kinds.has("definition") : [".env", ".env.production"].includes(path);
    if (!isSecret || this.build.exceptions.includes(path)) return;
    const environment = environmentAround(this.scope);
    if (environment !== undefined && this.sources.isOfOther(file))
      throw this.refusal(path, "must not have production's", ` in the environment ${environment}`);
    if ((isDotenv(path) || isEnvrc(path)) && !hasPasswordLine(text())) return;
    const served = this.servedPath(file);
    if (served !== undefined)
      throw this.refusal(
        path,
        "must not serve the secrets in",
        `, got a Dockerfile that copies them to ${served}`,
      );
    this.warn(`the build gets ${JSON.stringify(file)}, so the image may keep its secrets; ${fixFor(path)}`);
  }

  /** A name without a dot, such as that of `secrets/db`, may be any word of a command. So it counts only with its folder. */
  private isNamed(path: string): boolean {
    const name = basename(path).includes(".") ? basename(path) : path;
    return this.instructions.split(/[^\w./-]+/).some((word) => `/${word}`.endsWith(`/${name}`));
  }

  private servedPath(file: string): string | undefined {
    return this.servers.flatMap((one) => one.servedPath(file) ?? [])[0];
  }

  private refusal(path: string, rule: string, detail: string): PropertyError {
    const file = JSON.stringify(join(this.build.folder, path));
    return new PropertyError(this.scope, "image", `${rule} ${file}${detail}; ${fixFor(path)}`);
  }

  private refuseCopiedSecret(path: string, text: string): void {
    const values = assignedValues(text).map(([, value]) => value);
    const has = (secret: string) =>
      values.includes(secret) ||
      (secret.length >= SHORTEST_PART &&
        [secret, JSON.stringify(secret).slice(1, -1)].some((one) => text.includes(one)));
    const found = this.build.secrets.find(({ value }) => value !== undefined && has(value.toString().trim()));
    if (found === undefined) return;
    throw new PropertyError(
      this.scope,
      "image",
      `must not have the build secret ${found.id}, got it in ${JSON.stringify(join(this.build.folder, path))}; ` +
        `add the line ${JSON.stringify(path)} to .dockerignore there`,
    );
  }

  private warn(text: string): void {
    Annotations.of(this.scope).addWarning(text);
  }
}
