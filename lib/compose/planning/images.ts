import { readFileSync } from "node:fs";
import { relative, resolve } from "node:path";
import { TaskImage } from "../../mesos/workloads/images/task-image";
import { statsOf } from "../../private/file-stats";
import { decodeText } from "../../private/text-file";
import { find, membersOf } from "../reading/tree";
import { unnamedIn } from "./compose-files";
import { hasPassword, isSecretName } from "./passwords";
import type { ComposeService } from "./service";

/** The images of an application's services. Those with the same `build` share one. */
export class ServiceImages {
  private readonly built = new Map<string, string>();

  /**
   * @param project folder of the cdktf project
   * @param composeFiles paths that a build gets only if its Dockerfile names them
   */
  constructor(
    private readonly services: readonly ComposeService[],
    private readonly project: string,
    private readonly composeFiles: readonly string[],
  ) {}

  /** The service that builds the image of this one: itself, or one that gives its result this name. */
  public builderOf(service: ComposeService): ComposeService | undefined {
    const tagged = (image = "") => image.replace(/:latest$/, "");
    const { build, image } = service.keys;
    if (build !== undefined) return service;
    return image
      ? this.services.find(({ keys }) => keys.build && tagged(keys.image) === tagged(image))
      : undefined;
  }

  public imageOf(service: ComposeService): string | undefined {
    const builder = this.builderOf(service);
    const image = builder === undefined ? (service.options.image ?? service.keys.image) : this.build(builder);
    if (builder === undefined && !image && !service.isRefused("image") && !service.isRefused("build"))
      service.report("refused", [], "has neither image nor build; add one");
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
