import * as fs from "node:fs";
import { join, posix } from "node:path";
import { attempt } from "../../contracts/attempt";
import type { ComposeService } from "../planning/service";
import { Budget } from "../reading/budget";
import { Fatal, Unreadable } from "../reading/findings";
import type { Project } from "../reading/model";
import { find, own, type Tree } from "../reading/tree";
import { imageWithFiles } from "./built-proxy";
import { Refusal, type Setting, settingOf } from "./settings";
import { isWithin, statsOf } from "../../private/file-kind";

/** A file that a proxy reads. */
export interface MountedFile {
  /** Its path in the container. */
  readonly path: string;
  readonly text: string;
  /** Its place on this computer. */
  readonly tree: Tree;
}

/** A mount, config, secret, or copy in a Dockerfile. One without a source and a text is a volume, or is kept by Docker. */
interface Source {
  readonly target: string;
  readonly origin: Setting;
  readonly source?: string;
  readonly isOfHost?: boolean;
  /** Whether it is a volume that others fill: an external one, or one that a service beside the proxy and its companions may write. */
  readonly isOfOthers?: boolean;
  readonly text?: Tree;
}

const UNSEEN = "the proxy's settings in it may have a login, but cannot be read";
const FIX = "put them beside the Compose file, or give the services behind the proxy the property routes";

/** Links in a row; more are taken for a loop. */
const MOST_LINKS = 8;

/** Reads the files of a proxy, by their paths in its container. */
export class MountedFiles {
  public readonly budget = new Budget();
  private readonly sources: readonly Source[];

  constructor(services: readonly ComposeService[], project: Tree, declared: Project) {
    const others = Object.entries(declared.services ?? {}).filter(
      ([name]) => !services.some((one) => one.name === name),
    );
    const isOfOthers = (volume: string): boolean =>
      Boolean(own(declared.volumes, volume)?.external) ||
      others.some(([, { volumes = [] }]) =>
        volumes.some(({ source, read_only }) => source === volume && !read_only),
      );
    this.sources = services
      .flatMap(({ keys, tree, name }): Source[] => {
        const origin = (key: string, index: number) =>
          settingOf(`${key} of ${name}`, find(tree, key, index) ?? tree, "");
        const granted = (key: "configs" | "secrets", folder: string) =>
          (keys[key] ?? []).map(({ source, target = source }, index) => ({
            target: posix.resolve(folder, target),
            origin: origin(key, index),
            source: own(declared[key], source)?.file,
            text: find(project, key, source, "content"),
          }));
        const mounts = (keys.volumes ?? []).map(({ type, source, target, isRelative }, index) => ({
          target: posix.resolve("/", target),
          origin: origin("volumes", index),
          ...(type === "bind" && { source, isOfHost: !isRelative }),
          isOfOthers: type === "volume" && source !== undefined && isOfOthers(source),
        }));
        const copies = ((keys.build && imageWithFiles(keys.build))?.copies ?? []).map((one) => ({
          ...one,
          origin: origin("build", 0),
        }));
        return [...mounts, ...granted("configs", "/"), ...granted("secrets", "/run/secrets"), ...copies];
      })
      .filter(({ source }) => source !== "/dev/null")
      .sort((one, other) => other.target.length - one.target.length);
  }

  /** The mount that has a path, or a part of it. */
  public originOf(path: string): Setting | undefined {
    return this.sources.find(({ target }) => isWithin(path, target) || isWithin(target, path))?.origin;
  }

  /** @throws Refusal if a path is in a volume, or in a folder of a host that is not this computer */
  public refuseUnseen(path: string): void {
    const { origin, source, text, isOfHost } =
      this.sources.find(({ target }) => isWithin(path, target)) ?? {};
    if (
      origin !== undefined &&
      text === undefined &&
      (source === undefined || (isOfHost && !statsOf(source)))
    )
      throw new Refusal(origin, `${UNSEEN}; ${FIX}`, "all routes");
  }

  /** The mount at or below a folder that may have files which are not on this computer. A volume of the proxy's own starts empty. */
  public filledElsewhere(folder: string): Setting | undefined {
    return this.sources.find(
      ({ target, source, isOfHost, isOfOthers }) =>
        (isWithin(folder, target) || isWithin(target, folder)) &&
        (isOfOthers || (isOfHost && !statsOf(source ?? ""))),
    )?.origin;
  }

  /**
   * @param links the number of links that have led to this path
   * @throws Refusal if the file is mounted, but cannot be read
   */
  public read(path: string, links = 0): MountedFile | undefined {
    // A volume starts with the image's files, and several copies may fill one folder.
    for (const mount of this.sources.filter(({ target }) => isWithin(path, target))) {
      if (mount.text !== undefined) return { path, text: String(mount.text.value), tree: mount.text };
      const file = mount.source && join(mount.source, path.slice(mount.target.length));
      // Docker follows the link that it mounts. A link within a mount names a path in the container.
      const link = file && mount.target !== path ? attempt(() => fs.readlinkSync(file)) : undefined;
      const linked =
        link && links < MOST_LINKS && this.read(posix.resolve(posix.dirname(path), link), links + 1);
      if (linked) return { ...linked, path };
      if (file && statsOf(file)?.isFile())
        return {
          path,
          text: this.attempt(mount.origin, () => this.budget.read(file)),
          tree: { at: { file, line: 0 }, value: null },
        };
      if (file && link && !statsOf(file))
        throw new Refusal(
          mount.origin,
          `${UNSEEN}, as the link ${JSON.stringify(path)} points to no mounted file; ${FIX}`,
          "all routes",
        );
      if (mount.target === path) throw new Refusal(mount.origin, `${UNSEEN}; ${FIX}`, "all routes");
    }
    return undefined;
  }

  /** The files in and below a folder. */
  public below(folder: string, form = /./): MountedFile[] {
    return this.names(folder)
      .filter((path) => form.test(path))
      .flatMap((path) => this.read(path) ?? []);
  }

  /** The paths of those files. */
  public names(folder: string): string[] {
    const paths = this.sources.flatMap(({ target, source, origin }) => {
      const start = isWithin(folder, target) ? folder : target;
      if (!isWithin(start, folder)) return [];
      const local = source && join(source, start.slice(target.length));
      if (!local || !statsOf(local)?.isDirectory()) return start === folder ? [] : [start];
      return this.attempt(origin, () => this.walk(local, start));
    });
    return [...new Set(paths)].sort();
  }

  private walk(local: string, path: string): string[] {
    this.budget.spend({ file: local, line: 0 }, "files", 1);
    return fs.readdirSync(local, { withFileTypes: true }).flatMap((entry) => {
      const inner = posix.join(path, entry.name);
      if (entry.name.startsWith(".")) return [];
      return entry.isDirectory() ? this.walk(join(local, entry.name), inner) : [inner];
    });
  }

  private attempt<Result>(origin: Setting, action: () => Result): Result {
    try {
      return action();
    } catch (error) {
      if (!(error instanceof Unreadable || error instanceof Fatal || "errno" in (error as object)))
        throw error;
      throw new Refusal(
        origin,
        `${UNSEEN}, as a file is private, too large or no text; ${FIX}`,
        "all routes",
      );
    }
  }
}
