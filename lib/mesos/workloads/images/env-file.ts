/** Checks a `.env` that a build gets. It cannot be left out in silence, because builds and programs may read it. */
import * as fs from "node:fs";
import { join, relative } from "node:path";
import { Annotations } from "cdktf";
import type { Construct } from "constructs";
import { PropertyError } from "../../../errors";
import { groupOf } from "../../../contracts/environment-format";
import { environmentAround, environmentsOf } from "../../../private/environments";
import { hasPassword, isPassword } from "../../../private/passwords";
import { decodeText } from "../../../contracts/text-file";
import type { ContextEntry } from "./build-context";
import type { DockerfileImage } from "./dockerfile";
import type { SecretValue } from "./secret-values";

/** The folders that the official images of nginx, httpd, Caddy and PHP serve, with their hidden files. */
const WEB_ROOT = /^\/(?:usr\/share\/(?:nginx\/html|caddy)|usr\/local\/apache2\/htdocs|var\/www\/html)\/?$/;

/** A line of `.env` whose value is not empty. */
const ASSIGNMENT = /^[ \t]*(?:export )?([\w.-]+)[ \t]*=[ \t]*["']?([^\s"'#][^\r\n"']*)/gm;

/** From this length on, a secret is found anywhere in such a file, also with escapes. A shorter one must be a whole value. */
const SHORTEST_PART = 12;

const fixFor = (path: string): string =>
  `add the line ${JSON.stringify(path)} to .dockerignore there, or ${JSON.stringify(`!${path}`)} if the image needs that file`;
const FIX = fixFor(".env");

const isFile = ({ kind }: ContextEntry): boolean => kind === "file" || kind === "program";

/** Patterns for the `.env` files of environments. With them, an image would have secrets, and differ from one computer to the next. */
export function otherEnvFiles(scope: Construct): string[] {
  return (environmentsOf(scope)?.names ?? []).map((name) => `**/*.env.${groupOf(name)}`);
}

/**
 * @param exceptions the paths that `.dockerignore` takes in with `!`
 * @throws ValidationError if an image for another environment than production would have a file with production's secrets
 */
export function refuseProductionFiles(
  scope: Construct,
  folder: string,
  entries: readonly ContextEntry[],
  exceptions: readonly string[],
): void {
  const environment = environmentAround(scope);
  if (environment === undefined) return;
  const replaced = [...(environmentsOf(scope)?.replacedFiles ?? [])].filter((file) => fs.existsSync(file));
  const secrets = [
    ".env",
    ".env.production",
    ...replaced.map((file) => relative(folder, fs.realpathSync(file))),
  ];
  const { path } =
    entries.find((one) => isFile(one) && secrets.includes(one.path) && !exceptions.includes(one.path)) ?? {};
  if (path === undefined) return;
  const file = JSON.stringify(join(folder, path));
  throw new PropertyError(
    scope,
    "image",
    `must not have production's ${file} in the environment ${environment}; ${fixFor(path)}`,
  );
}

/** @throws ValidationError if a file like `.env` would bring a secret of the build into the image */
export function refuseCopiedSecrets(
  scope: Construct,
  folder: string,
  entries: readonly ContextEntry[],
  secrets: readonly SecretValue[],
): void {
  if (secrets.length === 0) return;
  for (const { path } of entries.filter((one) => isFile(one) && /\.env(?:\.[^/]*)?$/.test(one.path))) {
    const text = decodeText(fs.readFileSync(join(folder, path)));
    const values = [...text.matchAll(ASSIGNMENT)].map(([, , value = ""]) =>
      value.replace(/\s+(?:#.*)?$/, ""),
    );
    const has = (secret: string) =>
      values.includes(secret) ||
      (secret.length >= SHORTEST_PART &&
        [secret, JSON.stringify(secret).slice(1, -1)].some((one) => text.includes(one)));
    const found = secrets.find(({ value }) => value !== undefined && has(value.toString().trim()));
    if (found !== undefined)
      throw new PropertyError(
        scope,
        "image",
        `must not have the build secret ${found.id}, got it in ${JSON.stringify(join(folder, path))}; ` +
          `add the line ${JSON.stringify(path)} to .dockerignore there`,
      );
  }
}

/**
 * Warns of a `.env` with passwords.
 *
 * @throws ValidationError if a web server would serve it
 */
export function checkEnvFile(
  scope: Construct,
  folder: string,
  entries: readonly ContextEntry[],
  image: DockerfileImage | undefined,
): void {
  const file = join(folder, ".env");
  if (!entries.some((one) => one.path === ".env" && isFile(one))) return;
  const variables = [...decodeText(fs.readFileSync(file)).matchAll(ASSIGNMENT)];
  if (!variables.some(([, name = "", value = ""]) => isPassword(name, value) || hasPassword(value))) return;
  const root = image?.steps.find(
    ({ sources, destination = "" }) =>
      WEB_ROOT.test(destination) && sources.some((one) => [".", "*"].includes(one)),
  )?.destination;
  // Frameworks such as Laravel serve only their folder `public`.
  if (root !== undefined && !entries.some(({ path }) => path === "public")) {
    throw new PropertyError(
      scope,
      "image",
      `must not serve the secrets in ${JSON.stringify(file)}, got a Dockerfile that copies them to ${root}; ${FIX}`,
    );
  }
  Annotations.of(scope).addWarning(
    `the build gets ${JSON.stringify(file)}, so the image may keep its secrets; ${FIX}`,
  );
}
