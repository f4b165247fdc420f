import { readdirSync, readFileSync } from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import { attempt } from "../../contracts/attempt";
import { type DockerfileImage, readDockerfile } from "../../task/images/dockerfile";
import { ImageFolder } from "../../task/images/task-image";
import type { BuildSecret } from "../../task/images/build-secret";
import { decodeText } from "../../contracts/text-file";
import { find, membersOf, plain, type Tree } from "../reading/tree";
import { hasPassword, isSecretName } from "../../private/passwords";
import { buildSecretsOf } from "./build-secrets";
import type { ComposeService } from "./service";
import { webSettingsOf } from "./web-settings";
import type { ContainerSettings } from "../../private/web-folders";
import type { Build, Project } from "../reading/model";
import type { ReadProject } from "../reading/project";
import { statsOf } from "../../private/file-kind";

/** The images of an application's services. Those with the same `build` share one. */
export class ServiceImages {
  private readonly built = new Map<string, string>();
  private readonly secrets: ReadonlyMap<ComposeService, Record<string, BuildSecret>>;

  /**
   * @param tree the whole Compose project
   * @param project folder of the cdktf project
   * @param composeFiles paths that a build gets only if its Dockerfile names them
   * @param composeName the name of the Compose project, after which Compose names an image that has no name of its own
   */
  constructor(
    private readonly services: readonly ComposeService[],
    private readonly tree: Tree,
    private readonly project: string,
    private readonly composeFiles: readonly string[],
    private readonly composeName?: string,
  ) {
    this.secrets = new Map(services.map((one) => [one, buildSecretsOf(one, tree)]));
  }

  /** The service that builds the image of this one: itself, or one that gives its result this name. */
  public builderOf(service: ComposeService): ComposeService | undefined {
    const { build, image } = service.keys;
    if (build !== undefined) return service;
    return image ? this.services.find((one) => builds(one, image, this.composeName)) : undefined;
  }

  public imageOf(service: ComposeService): string | undefined {
    const builder = this.builderOf(service);
    const image = builder === undefined ? (service.options.image ?? service.keys.image) : this.build(builder);
    if (builder === undefined && !image && !service.isRefused("image") && !service.isRefused("build"))
      service.refuse([], "has neither image nor build; add one");
    const isLocal = ["never", "build"].includes(String(find(service.tree, "pull_policy")?.value));
    if (builder === undefined && service.keys.image && isLocal)
      service.warn(
        ["pull_policy"],
        "agents do not have the images of your computer, so they pull this one; push it to a registry, or add build",
      );
    return image || undefined;
  }

  private build(service: ComposeService): string | undefined {
    const { context = "", dockerfile, dockerfile_inline, target } = service.keys.build ?? {};
    if (!context.startsWith("/")) {
      service.refuse(["build", "context"], "must be a folder on this computer; clone it, and give its path");
      return undefined;
    }
    reportSecretArguments(service);

    // The project's packages and its output are no part of an application that lies around it.
    const exclude = [this.project, ...unnamedIn(dockerfileText(service), this.composeFiles)]
      .map((path) => relative(context, path))
      .filter((path) => path !== "" && !path.startsWith(".."))
      .map((path) => path.replace(/[\\*?[]/g, "\\$&"));
    const options = {
      dockerfile,
      dockerfileText: dockerfile_inline,
      target: target || undefined,
      buildArgs: buildOptions(service.keys.build).buildArgs,
      buildSecrets: this.secrets.get(service),
      exclude,
    };
    const key = JSON.stringify([context, options]);
    const all = [...this.secrets.values()].flatMap((one) => Object.entries(one));
    if (!this.built.has(key)) {
      const folder = new ImageFolder(
        context,
        { ...options, name: service.taskName },
        all,
        this.usersOf(service),
      );
      this.built.set(key, folder.asToken());
    }
    return this.built.get(key);
  }

  /** The settings of the services that may get the same image as this one. */
  private usersOf(builder: ComposeService): ContainerSettings[] {
    const recipe = (one?: ComposeService) =>
      one && JSON.stringify([one.keys.build?.context, dockerfileText(one), one.keys.build?.target]);
    const users = this.services.filter((one) => recipe(this.builderOf(one)) === recipe(builder));
    const project = { configs: plain(find(this.tree, "configs")) } as Project;
    return users.map((one) => webSettingsOf(one, project));
  }
}

/** Whether a service of this Compose project builds an image. */
export function builds({ name, keys }: ComposeService, image: string, project?: string): boolean {
  const names = keys.image ? [untagged(keys.image)] : implicitNames(name, project);
  return keys.build !== undefined && names.includes(untagged(image));
}

/** The names of the image of a service without `image`. Compose 1 used an underscore. */
export function implicitNames(service: string, project?: string): string[] {
  return project ? ["-", "_"].map((sign) => `${project}${sign}${service}`) : [];
}

/** An image's name without the default tag. */
export function untagged(image: string): string {
  return image.replace(/:latest$/, "");
}

/** The Dockerfile of a service with `build`. */
export function dockerfileText({ keys }: ComposeService): string {
  const { context = "", dockerfile, dockerfile_inline: inline } = keys.build ?? {};
  const names = dockerfile ? [dockerfile] : ["Dockerfile", "Containerfile"];
  return inline ?? readableText(names.map((name) => resolve(context, name)));
}

/** The text of the first of these files that exists. It is empty if that cannot be read, which another check reports. */
export function readableText(files: readonly string[]): string {
  return attempt(() => decodeText(readFileSync(files.find((file) => statsOf(file)?.isFile()) ?? ""))) ?? "";
}

/** The result of a service's Dockerfile. The check of the image reports a Dockerfile that cannot be read. */
export function dockerfileOf(service: ComposeService): DockerfileImage | undefined {
  return attempt(() => readDockerfile(dockerfileText(service), buildOptions(service.keys.build)));
}

function reportSecretArguments(service: ComposeService): void {
  for (const [name, { value, variables = [] }] of membersOf(find(service.tree, "build", "args"))) {
    if (value && ([name, ...variables].some(isSecretName) || hasPassword(String(value))))
      service.warn(
        ["build", "args", name],
        "looks like a password, and the image keeps it; give it to the build in build.secrets, or to the task in environment",
      );
  }
}

/** The stage of a build, and those of its arguments that have a value. */
export function buildOptions({ target, args = {} }: Partial<Build> = {}) {
  const given = Object.entries(args).filter((one): one is [string, string] => one[1] !== null);
  return { target, buildArgs: Object.fromEntries(given) };
}

/** Also those for other environments, like `compose.dev.yaml`. */
const USUAL_NAME = /^(?:docker-)?compose(?:[.-].+)?\.ya?ml$/;

/** The paths of the files that were read, with those of `include` and `extends`, and of the others with a usual name beside them. */
export function composeFilesOf({ files, folder, tree }: ReadProject): string[] {
  const inside = (one?: Tree): Tree[] => [...membersOf(one).values()];
  const keys = inside(find(tree, "services")).flatMap(inside);
  const usual = readdirSync(folder).filter((name) => USUAL_NAME.test(name));
  return [
    ...new Set([...files, ...keys.map(({ at }) => at.file), ...usual.map((name) => join(folder, name))]),
  ];
}

/** The files that a Dockerfile does not ask for by name. */
function unnamedIn(dockerfile: string, files: readonly string[]): string[] {
  const instructions = dockerfile.replace(/^[ \t]*#.*/gm, "");
  return files.filter((file) => !instructions.includes(basename(file)));
}
