/** Keeps the files of `SecretSources` out of the mounted folders that a web server hands out. */
import { globSync, readFileSync } from "node:fs";
import { basename, join, posix, relative } from "node:path";
import { attempt } from "../../contracts/attempt";
import { builtContainer } from "../../task/images/copied-files";
import type { UploadSecrets } from "../../task/volumes/uploads/volume-upload";
import { isWithin, statsOf } from "../../private/file-kind";
import { hasPasswordLine } from "../../private/passwords";
import { isDotenv, type SecretSources } from "../../private/secret-sources";
import { type Container, WebFolders, withSettings } from "../../private/web-folders";
import type { Project } from "../reading/model";
import type { ServiceBind } from "./bind-mounts";
import { ComposeMount } from "./compose-service-options";
import { buildOptions, dockerfileText } from "./images";
import type { ComposeService } from "./service";
import { webSettingsOf } from "./web-settings";

/** The secrets in the binds of an application. All services share one copy of a folder, so a file that one serves is in it for none. */
export class ServedSecrets {
  private readonly servers = new Map<ComposeService, WebFolders>();
  /** The binds of folders that may be uploaded. A file that the user mounts by its name goes where the user has sent it. */
  private readonly folders: readonly ServiceBind[];

  constructor(
    private readonly sources: SecretSources,
    services: readonly ComposeService[],
    private readonly binds: readonly ServiceBind[],
    project: Project,
    builderOf: (service: ComposeService) => ComposeService | undefined,
  ) {
    this.folders = binds.filter(({ source, given }) => given !== ComposeMount.NONE && !sources.find(source));
    for (const service of services) {
      const lenders = [service.name, ...(service.keys.volumes_from ?? []).map((one) => one.split(":")[0])];
      const mounted = this.folders.filter((bind) => lenders.includes(bind.service.name));
      if (mounted.length === 0) continue;
      const container = containerOf(service, builderOf(service), mounted);
      const web = new WebFolders(withSettings(container, webSettingsOf(service, project)));
      this.servers.set(service, web);
      for (const file of servedDotenvs(web)) if (!sources.find(file)) sources.addShared(file, "secret");
    }
  }

  /** Whether a file has secrets, and is served by this service or, without one, by any. */
  public isServed(file: string, by?: ComposeService): boolean {
    if (this.sources.find(file) === undefined) return false;
    const servers = by === undefined ? [...this.servers.keys()] : [by];
    // A server's own application may need its settings, which are harmless without a password.
    return (
      servers.some((one) => this.servedPath(one, file) !== undefined) &&
      (!this.isNeeded(file) || hasSecret(file))
    );
  }

  /** Whether a folder must lack a file, in the `files` of this service or, without one, in the volume. */
  public isLeftOut(file: string, of?: ComposeService): boolean {
    return this.sources.isOfOther(file) || this.isServed(file, of);
  }

  /** The files that a bind would have in Docker, and that it lacks here because a service serves them, or because they are pipes. */
  private lackedBy({ source }: ServiceBind): string[] {
    return this.sources
      .within(source)
      .filter((file) => statsOf(file)?.isFIFO() || (this.isServed(file) && statsOf(file)?.isFile()))
      .filter((file) => !this.sources.isOfOther(file))
      .filter((file) => !this.sources.find(file)?.kinds.has("definition"));
  }

  /** Those of these files that the bind's service gets for itself, because it does not serve them. */
  public copiesFor(bind: ServiceBind): { readonly source: string; readonly path: string }[] {
    return this.lackedBy(bind)
      .map((source) => ({ source, path: posix.join(bind.target, relative(bind.source, source)) }))
      .filter(({ source, path }) => !this.isServed(source, bind.service) && !isCovered(bind, path));
  }

  /** The secrets that the upload of a folder leaves out. */
  public secretsIn(folder: string): UploadSecrets {
    const listed = this.sources.within(folder).filter((file) => this.isLeftOut(file));
    const mounted =
      listed.length === 0 ? [] : [...this.binds, ...this.binds.flatMap((bind) => this.copiesFor(bind))];
    const paths = (files: readonly string[]) => files.map((file) => relative(folder, file));
    return {
      isSecret: (path) => this.isLeftOut(join(folder, path)),
      listed: paths(listed),
      emptied: paths(
        listed.filter((file) => this.isServed(file) && mounted.some(({ source }) => source === file)),
      ),
    };
  }

  /** The message about the files that a bind's own service would serve; undefined if there are none. */
  public problemOf(bind: ServiceBind): { readonly isRefused: boolean; readonly text: string } | undefined {
    const { service, name, source, target } = bind;
    const isChosen = (file: string) =>
      this.binds.some((one) => one.service === service && one.source === file);
    const files = this.lackedBy(bind).filter((file) => this.isServed(file, service) && !isChosen(file));
    const needed = files.find((file) => this.isNeeded(file));
    const [first] = needed === undefined ? files : [needed];
    if (first === undefined) return undefined;
    const path = relative(source, first);
    const mount = `${name.replace(/\/$/, "")}/${path}:${posix.join(target, path)}:ro`;
    const text =
      needed === undefined
        ? `is served, so it lacks the secrets in ${files.map((file) => relative(source, file)).join(", ")}; mount only the public files`
        : `is served with the secrets in ${path}, which its code reads; serve only a folder such as public, or let the server deny that file. If it does already, add the mount ${mount}`;
    return { isRefused: needed !== undefined, text };
  }

  private servedPath(service: ComposeService, file: string): string | undefined {
    return this.servers.get(service)?.servedPath(file);
  }

  /** Whether a service both serves a file and reads it. */
  private isNeeded(file: string): boolean {
    return [...this.servers.values()].some((web) => web.reads(web.servedPath(file) ?? ""));
  }
}

/** The served files like `.env` that have a password, whether or not Compose reads them. */
function servedDotenvs(web: WebFolders): string[] {
  const exclude = (path: string) => ["node_modules", "vendor"].includes(basename(path));
  return web.sources
    .flatMap((cwd) =>
      (attempt(() => globSync("**/.env*", { cwd, exclude })) ?? []).map((one) => join(cwd, one)),
    )
    .filter((file) => isDotenv(file) && web.servedPath(file) !== undefined && hasSecret(file));
}

function hasSecret(file: string): boolean {
  return hasPasswordLine(attempt(() => readFileSync(file, "utf8")) ?? "");
}

/** Whether another mount of the service lies over a path in a bind. */
function isCovered({ service, target }: ServiceBind, path: string): boolean {
  return (service.keys.volumes ?? []).some(
    (one) => isWithin(path, one.target) && !isWithin(target, one.target),
  );
}

function containerOf(
  { keys, options }: ComposeService,
  builder: ComposeService | undefined,
  mounted: readonly ServiceBind[],
): Container {
  if (builder === undefined) return { image: options.image ?? keys.image ?? "", placements: mounted };
  const { build } = builder.keys;
  const built = builtContainer(build?.context ?? "", dockerfileText(builder), buildOptions(build));
  return { ...built, placements: mounted, others: built.placements };
}
