import { readFileSync } from "node:fs";
import { relative, resolve } from "node:path";
import { type DockerfileImage, readDockerfile } from "../../mesos/workloads/images/dockerfile";
import { TaskImage } from "../../mesos/workloads/images/task-image";
import { statsOf } from "../../private/file-stats";
import { decodeText } from "../../contracts/text-file";
import { find, membersOf } from "../reading/tree";
import { unnamedIn } from "./compose-files";
import { hasPassword, isSecretName } from "../../private/passwords";
import type { ComposeService } from "./service";

/** The images of an application's services. Those with the same `build` share one. */
export class ServiceImages {
  private readonly built = new Map<string, string>();

  /**
   * @param project folder of the cdktf project
   * @param composeFiles paths that a build gets only if its Dockerfile names them
   * @param composeName the name of the Compose project, after which Compose names an image that has no name of its own
   */
  constructor(
    private readonly services: readonly ComposeService[],
    private readonly project: string,
    private readonly composeFiles: readonly string[],
    private readonly composeName?: string,
  ) {}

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
      service.report("refused", [], "has neither image nor build; add one");
    const isLocal = ["never", "build"].includes(String(find(service.tree, "pull_policy")?.value));
    if (builder === undefined && service.keys.image && isLocal)
      service.report(
        "warning",
        ["pull_policy"],
        "agents do not have the images of your computer, so they pull this one; push it to a registry, or add build",
      );
    return image || undefined;
  }

  private build(service: ComposeService): string | undefined {
    const { context = "", dockerfile, dockerfile_inline, target, args = {} } = service.keys.build ?? {};
    if (!context.startsWith("/")) {
      service.report(
        "refused",
        ["build", "context"],
        "must be a folder on this computer; clone it, and give its path",
      );
      return undefined;
    }
    reportSecretArguments(service);
    const given = Object.entries(args).flatMap(([name, value]) =>
      value === null ? [] : [[name, value] as const],
    );
    // The project's packages and its output are no part of an application that lies around it.
    const exclude = [this.project, ...unnamedIn(dockerfileText(service), this.composeFiles)]
      .map((path) => relative(context, path))
      .filter((path) => path !== "" && !path.startsWith(".."))
      .map((path) => path.replace(/[\\*?[]/g, "\\$&"));
    const options = {
      dockerfile,
      dockerfileText: dockerfile_inline,
      target: target || undefined,
      buildArgs: Object.fromEntries(given),
      exclude,
    };
    const key = JSON.stringify([context, options]);
    if (!this.built.has(key))
      this.built.set(key, TaskImage.fromFolder(context, { ...options, name: service.taskName }));
    return this.built.get(key);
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

/** The Dockerfile of a service with `build`. It is empty if it cannot be read, which the check of the image reports. */
export function dockerfileText({ keys }: ComposeService): string {
  const { context = "", dockerfile, dockerfile_inline: inline } = keys.build ?? {};
  const files = (dockerfile ? [dockerfile] : ["Dockerfile", "Containerfile"]).map((name) =>
    resolve(context, name),
  );
  try {
    return inline ?? decodeText(readFileSync(files.find((file) => statsOf(file)?.isFile()) ?? ""));
  } catch {
    return "";
  }
}

/** The result of a service's Dockerfile. The check of the image reports a Dockerfile that cannot be read. */
export function dockerfileOf(service: ComposeService): DockerfileImage | undefined {
  const { target, args = {} } = service.keys.build ?? {};
  const given = Object.entries(args).flatMap(([name, value]) => (value === null ? [] : [[name, value]]));
  try {
    return readDockerfile(dockerfileText(service), { target, buildArgs: Object.fromEntries(given) });
  } catch {
    return undefined;
  }
}

function reportSecretArguments(service: ComposeService): void {
  for (const [name, { value, variables = [] }] of membersOf(find(service.tree, "build", "args"))) {
    if (value && ([name, ...variables].some(isSecretName) || hasPassword(String(value))))
      service.report(
        "warning",
        ["build", "args", name],
        "looks like a password, and the image keeps it; give it to the task in environment",
      );
  }
}
