/** Compares the mounts of a service with what its Dockerfile puts into the image. */
import * as fs from "node:fs";
import { join, posix, relative, resolve } from "node:path";
import { DockerIgnore } from "../../contracts/docker-ignore";
import { type BuildStep, readDockerfile } from "../../task/images/dockerfile";
import type { Service } from "../reading/model";
import { type Bind } from "./bind-mounts";
import { buildOptions } from "./images";
import { isWithin, statsOf } from "../../private/file-kind";

/** The files of a built image. If there is no build, or it cannot be read, each answer is no. */
export class BuiltFiles {
  private readonly context: string;
  private readonly steps: readonly BuildStep[] = [];
  private readonly rules = new DockerIgnore([]);

  constructor(build: Service["build"]) {
    const { context = "", dockerfile, dockerfile_inline: inline } = build ?? {};
    this.context = context;
    if (!context.startsWith("/")) return;
    const first = (names: string[]) =>
      names.map((name) => resolve(context, name)).find((path) => statsOf(path)?.isFile());
    const read = (path?: string) => (path === undefined ? "" : fs.readFileSync(path, "utf8"));
    const file = first(dockerfile === undefined ? ["Dockerfile", "Containerfile"] : [dockerfile]);

    try {
      const rules = read(
        first([`${file ?? "Dockerfile"}.dockerignore`, ".dockerignore", ".containerignore"]),
      );
      this.rules = new DockerIgnore(rules.split(/\r?\n/));
      this.steps = readDockerfile(inline ?? read(file), buildOptions(build))?.steps ?? [];
    } catch {
      // The plan of the image reports it.
    }
  }

  /** Whether the build cannot see a path of this computer. */
  public ignores(path: string): boolean {
    return (
      !isWithin(path, this.context) ||
      (path !== this.context && this.rules.ignores(relative(this.context, path)))
    );
  }

  /** Whether the last step that can change the target of a bind copies its source there. */
  public endsWithCopyOf({ source, target }: Bind): boolean {
    const touches = ({ destination = "/" }: BuildStep) =>
      isWithin(target, posix.resolve(destination)) || isWithin(destination, target);
    const { sources = [], destination } = this.steps.filter(touches).at(-1) ?? {};
    if (destination === undefined || sources.length !== 1) return false;
    const copied = join(this.context, ...sources);
    // A build copies a link as it is, while a bind follows it.
    if (!isWithin(source, copied) || !this.isPlain(source)) return false;
    const isFileInFolder = destination.endsWith("/") && statsOf(copied)?.isFile();
    return (
      posix.resolve(destination, isFileInFolder ? posix.basename(copied) : relative(copied, source)) ===
      target
    );
  }

  /** Whether a bind has the whole code, and the build may add to it at the same place, as `npm ci` does. */
  public addsTo({ source, target }: Bind): boolean {
    const first = this.steps.findIndex(({ sources, destination }) =>
      destination === undefined ? sources.length > 0 : isWithin(destination, target),
    );
    const adds = ({ sources, destination = target }: BuildStep) =>
      sources.length === 0 && isWithin(destination, target);
    return first >= 0 && isWithin(this.context, source) && this.steps.slice(first).some(adds);
  }

  /** Whether the build copies files to a folder above this path, or beside it, other than the root. */
  public copiesAround(path: string): boolean {
    const parent = posix.dirname(path);
    return this.steps.some(({ destination = "/" }) => {
      const place = posix.resolve(destination);
      return (
        place !== "/" &&
        place !== path &&
        parent !== "/" &&
        (isWithin(parent, place) || posix.dirname(place) === parent)
      );
    });
  }

  private isPlain(path: string): boolean {
    return (
      statsOf(path) !== undefined &&
      fs.realpathSync(path) === join(fs.realpathSync(this.context), relative(this.context, path))
    );
  }
}
