/** The volumes, files and folders in memory of services. */
import { homedir } from "node:os";
import { posix, relative } from "node:path";
import type { MountTraits } from "../../contracts/task-spec";
import { OWNER } from "../../task/properties/mount-checks";
import { TMPFS_FLAGS, type TmpfsWithFlags } from "../../task/definition/mount-info";
import { ComposeMount } from "./compose-service-options";
import { type Level, pathFrom, type Topic } from "../reading/findings";
import type { Mount, Project } from "../reading/model";
import { parseBytes } from "../reading/shapes";
import { type ServiceBind, type MountDecision } from "./bind-mounts";
import { evaluateBinds, type Surroundings } from "./bind-decisions";
import { BuiltFiles } from "./built-files";
import { choiceLine } from "./volume-binds";
import { mountBlocker } from "./mount-paths";
import { mebibytes } from "./resources";
import { ServedSecrets } from "./served-secrets";
import type { ComposeService, Properties } from "./service";
import { type VolumeFolder, volumeFolders } from "./volume-folders";
import { own } from "../reading/tree";
import { isWithin, statsOf } from "../../private/file-kind";

/** A mount that is carried out. */
export interface PlannedMount extends Pick<MountDecision, "traits" | "upload" | "unconfirmedMiB"> {
  readonly kind: ComposeMount;
  /** In the container. */
  readonly path: string;
  /** Of a volume, its folder in the application's volume; of files, their path on this computer. */
  readonly source: string;
  /** Of a volume, the folder that it would have without `dataFolders`. */
  readonly key?: string;
  /** The `key` that it would have without the other volumes of its file, if that is another. */
  readonly usualKey?: string;
  readonly isReadOnly: boolean;
  /** Of a folder in `files`, whether a file in it is left out. */
  readonly isSecret?: (file: string) => boolean;
}

/** The mounts of an application's services. What one service keeps in the volume, all others find there too. */
export class ServiceMounts {
  private readonly binds = new Map<Mount, ServiceBind>();
  private readonly decisions: Map<ServiceBind, MountDecision>;
  private readonly served: ServedSecrets;
  private readonly planned = new Map<ComposeService, PlannedMount[]>();

  private readonly folders: ReadonlyMap<string, VolumeFolder>;

  /**
   * @param folder of the first Compose file
   * @param name of the Compose project
   */
  constructor(
    private readonly services: readonly ComposeService[],
    private readonly project: Project,
    private readonly folder: string,
    name: string,
    private readonly around: Surroundings,
  ) {
    const used = services.flatMap(({ keys }) => keys.volumes ?? []).filter(({ type }) => type === "volume");
    const undeclared = Object.fromEntries(used.flatMap(({ source }) => (source ? [[source, {}]] : [])));
    this.folders = volumeFolders({ ...undeclared, ...project.volumes }, name);
    for (const service of services) {
      for (const mount of service.keys.volumes ?? []) {
        const { type, source, target, read_only: isReadOnly = false } = mount;
        if (type !== "bind" || source === undefined) continue;
        this.binds.set(mount, {
          service,
          source,
          target,
          isReadOnly,
          isOwn: this.isOwn(mount),
          context: around.builderOf(service)?.keys.build?.context,
          given: choiceOf(service, target),
          name: this.shown(mount, source),
          folder: this.folderFor(mount, source),
        });
      }
    }
    const binds = [...this.binds.values()];
    this.served = new ServedSecrets(around.sources, services, binds, project, around.builderOf);
    this.decisions = evaluateBinds(binds, project, around, this.served);
  }

  /** Its own mounts, and those of `volumes_from`. */
  public of(service: ComposeService): PlannedMount[] {
    const known = this.planned.get(service);
    if (known !== undefined) return known;
    // A circle is refused with the order of the services.
    this.planned.set(service, []);
    const borrowed = borrowedMounts(service, (name) =>
      this.services.filter((one) => one.name === name).flatMap((one) => this.of(one)),
    ).filter(({ kind, source }) => kind !== ComposeMount.FILES || !this.served.isServed(source, service));
    const mounts = [
      ...this.ownCopies(service),
      ...this.bridges(service),
      ...borrowed,
      ...(service.keys.volumes ?? []).flatMap((mount, index) => this.plan(service, mount, index) ?? []),
    ];
    const { volumes = [], files = {} } = service.options;
    const replaced = [...volumes.map(({ path }) => path), ...Object.keys(files)];
    const byPath = new Map(mounts.map((mount) => [mount.path, mount]));
    this.planned.set(
      service,
      [...byPath.values()].filter(({ path }) => !replaced.includes(path)),
    );
    return this.of(service);
  }

  /** The secrets that a shared folder lacks because another service serves it. An application still finds its `.env`. */
  private ownCopies(service: ComposeService): PlannedMount[] {
    return [...this.decisions]
      .flatMap(([bind, { upload }]) =>
        bind.service === service && upload ? this.served.copiesFor(bind) : [],
      )
      .map((copy) => ({ ...copy, kind: ComposeMount.FILES, isReadOnly: true }));
  }

  /** In the volume, `..` does not contain `./data`. So a service that mounts the former also gets the latter, at its place. */
  private bridges(service: ComposeService): PlannedMount[] {
    const inVolume = [...this.decisions].filter(([, { kind }]) => kind === ComposeMount.VOLUME);
    const targets = (service.keys.volumes ?? []).map(({ target }) => target);
    return inVolume
      .filter(([outer]) => outer.service === service && outer.isOwn)
      .flatMap(([outer]) =>
        inVolume.flatMap(([inner, { kind, upload }]): PlannedMount[] => {
          if (!inner.isOwn || !isWithin(inner.source, outer.source)) return [];
          const below = relative(outer.source, inner.source);
          const path = posix.join(outer.target, below);
          const isHidden = targets.some((one) => isWithin(path, one) && !isWithin(outer.target, one));
          if (isHidden || posix.join(outer.folder, below) === inner.folder) return [];
          const traits = { fill: "never", is_bind: true } as const;
          return [{ kind, path, source: inner.folder, isReadOnly: outer.isReadOnly, traits, upload }];
        }),
      );
  }

  private plan(service: ComposeService, mount: Mount, index: number): PlannedMount | undefined {
    const { type, target: path, read_only: isReadOnly = false } = mount;
    const report: Report = (level, text, topic) => service.report(level, ["volumes", index], text, topic);
    if (choiceOf(service, path) === ComposeMount.NONE) return undefined;
    const bind = this.binds.get(mount);
    const decision = bind && this.decisions.get(bind);
    // A bind of the host has its own advice.
    const blocker = decision?.kind === ComposeMount.NONE ? undefined : mountBlocker(path);
    if (blocker !== undefined) report("refused", blocker, "mount");
    if (blocker !== undefined || type === "tmpfs") return undefined;
    if (type === "volume") return this.volume(service, mount, report);
    if (bind === undefined || decision === undefined) {
      report("refused", "must be a volume, a tmpfs, or a bind with a source; use one of them");
      return undefined;
    }
    const { kind, text, traits, upload, unconfirmedMiB } = decision;
    if (text !== "") report(decision.level, `${bind.name} ${text}`, decision.topic);
    if (kind === ComposeMount.NONE) return undefined;
    const served = upload || kind === ComposeMount.FILES ? this.served.problemOf(bind) : undefined;
    if (served) report(served.isRefused ? "refused" : "warning", `${bind.name} ${served.text}`);
    if (kind !== ComposeMount.FILES)
      return { kind, path, source: bind.folder, isReadOnly, traits, upload, unconfirmedMiB };
    const isSecret = (file: string) => this.served.isLeftOut(file, service);
    return {
      kind,
      path,
      source: bind.source,
      isReadOnly,
      ...(statsOf(bind.source)?.isDirectory() && { isSecret }),
    };
  }

  private volume(service: ComposeService, mount: Mount, report: Report): PlannedMount | undefined {
    const { source: name, target: path, read_only: isReadOnly = false, volume } = mount;
    const follows = !name && !volume?.nocopy && this.liesInCode(service, path);
    const place = name
      ? this.named(name, mount, report)
      : { source: anonymous(service, path, follows, report) };
    if (place === undefined) return undefined;
    const planned = { kind: ComposeMount.VOLUME, path, ...place, isReadOnly };
    const traits: MountTraits = {
      ...(volume?.nocopy ? { fill: "never" } : follows && { fill: "follow" }),
      ...(name && this.mustExist(name) && { must_exist: true }),
    };
    if (traits.must_exist)
      report(
        "warning",
        `the volume ${name} is external, so the service starts only if the cluster has its data; to let it start empty, write ${choiceLine({ service, target: path }, "VOLUME")}`,
      );
    return Object.keys(traits).length === 0 ? planned : { ...planned, traits };
  }

  /** Whether a volume is external, and the user has let none of its mounts start empty. */
  private mustExist(name: string): boolean {
    const isDeclined = (service: ComposeService) =>
      service.keys.volumes?.some(
        ({ source, target }) => source === name && choiceOf(service, target) === ComposeMount.VOLUME,
      );
    return Boolean(own(this.project.volumes, name)?.external) && !this.services.some(isDeclined);
  }

  /** Developers put an anonymous volume there so that their mounted code does not hide the image's packages. */
  private liesInCode(service: ComposeService, path: string): boolean {
    if (choiceOf(service, path) !== undefined) return false;
    return (
      (service.keys.volumes ?? []).some(({ type, target }) => type === "bind" && isWithin(path, target)) ||
      new BuiltFiles(this.around.builderOf(service)?.keys.build).copiesAround(path)
    );
  }

  private named(
    name: string,
    { volume }: Mount,
    report: Report,
  ): Pick<PlannedMount, "source" | "usualKey"> | undefined {
    let declared = own(this.project.volumes, name);
    // Docker refuses it. Keeping it is harmless, unless a folder was meant.
    if (declared === undefined && statsOf(posix.join(this.folder, name)) === undefined) {
      report(
        "warning",
        `the file does not declare the volume ${name}, which is kept anyway; add it under volumes: at the top`,
      );
      declared = {};
    }
    if (declared !== undefined && (declared.driver ?? "local") === "local") {
      const { folder, usual } = this.folders.get(name) as VolumeFolder;
      const keyOf = (one: string) =>
        posix.join("volumes", one, posix.join("/", volume?.subpath ?? "")).replace(/\/$/, "");
      if (usual === undefined) return { source: keyOf(folder) };
      report(
        "decided",
        `the volume ${name} is in volumes/${folder}, because volumes share a folder only if Docker gives them the same name`,
      );
      return { source: keyOf(folder), usualKey: keyOf(usual) };
    }
    const text = declared
      ? `the volume ${name} needs a driver of Docker; remove its driver`
      : `the file does not declare the volume ${name}; add it under volumes: at the top, or write ./${name} for a folder`;
    report("refused", text);
    return undefined;
  }

  /** Whether a path leads from the Compose file, and so is no path of the host. */
  private isOwn({ source = "", isRelative }: Mount): boolean {
    return isRelative === true || isWithin(source, this.folder);
  }

  /** The same on every computer, wherever the project is. */
  private folderFor(mount: Mount, source: string): string {
    if (this.isOwn(mount))
      return posix.join("folders", relative(this.folder, source).replace(/(?<=^|\/)\.\.(?=\/|$)/g, "_up"));
    return posix.join(
      "host",
      isWithin(source, homedir()) ? `~/${relative(homedir(), source)}` : source.replace(/:?\\/g, "/"),
    );
  }

  private shown(mount: Mount, source: string): string {
    if (!this.isOwn(mount)) return source;
    const path = pathFrom(this.folder, source);
    return path.startsWith(".") && !/^\.\w/.test(path) ? path : `./${path}`;
  }
}

type Report = (level: Level, text: string, topic?: Topic) => void;

/** A mount that the user replaces with a volume or a file is left out. */
function choiceOf({ options }: ComposeService, path: string): ComposeMount | undefined {
  const { mounts, volumes = [], files } = options;
  return volumes.some((one) => one.path === path) || own(files, path) ? ComposeMount.NONE : own(mounts, path);
}

function anonymous(service: ComposeService, path: string, follows: boolean, report: Report): string {
  const inVolume = `${path} is kept under the name of the service`;
  if (follows) report("decided", `${inVolume}; a new image replaces the files that the task has not changed`);
  else report("warning", `${inVolume}; name the volume, or a renamed service needs 'dataFolders'`);
  return posix.join("services", service.name, path);
}

/** The folders in memory of a service. As in Docker, any mount at `/dev/shm` takes the place of `shm_size`. */
export function memoryMountsOf(service: ComposeService, mounts: readonly PlannedMount[]): Properties {
  const tmpfs = tmpfsOf(service);
  const isReplaced = [...tmpfs, ...mounts].some(({ path }) => path === "/dev/shm");
  return { tmpfs, sharedMemoryMiB: isReplaced ? undefined : mebibytes(service.keys.shm_size) };
}

/** From `tmpfs`, and from mounts of that type. */
function tmpfsOf(service: ComposeService): TmpfsWithFlags[] {
  const { tmpfs = [], volumes = [] } = service.keys;
  const short = tmpfs.map((entry, index): TmpfsWithFlags => {
    const [written = "", text = ""] = entry.split(":");
    const path = written.replace(/(?<=.)\/$/, "");
    const blocker = mountBlocker(path);
    if (blocker !== undefined) service.refuse(["tmpfs", index], blocker);
    const { size, mode, ...others } = Object.fromEntries(
      text.split(",").map((option) => `${option}=`.split("=")),
    );
    const owner = `${others.uid ?? 0}:${others.gid ?? 0}`;
    const hasOwner = OWNER.test(owner);
    const flags = (["noexec", "ro"] as const).filter((name) => name in others);
    const known = ["", "rw", "exec", "nosuid", "nodev", ...flags, ...(hasOwner ? ["uid", "gid"] : [])];
    const unused = Object.keys(others).filter((name) => !known.includes(name));
    if (unused.length > 0)
      service.report(
        "no effect",
        ["tmpfs", index],
        `of its options only size, mode, noexec, ro and numbers for uid and gid count, not ${unused.join(", ")}`,
      );
    // Without an owner, only these permissions let that user in.
    return {
      path,
      sizeMiB: mebibytes(parseBytes(size ?? "")),
      mode: unused.includes("uid") ? undefined : mode,
      ...(hasOwner && owner !== "0:0" && { owner }),
      ...(flags.length > 0 && { [TMPFS_FLAGS]: flags }),
    };
  });
  const long = volumes.filter(
    ({ type, target }) => type === "tmpfs" && own(service.options.mounts, target) !== ComposeMount.NONE,
  );
  return [
    ...short,
    ...long.map(({ target, tmpfs: options, read_only }) => ({
      path: target,
      sizeMiB: mebibytes(options?.size),
      mode: options?.mode?.toString(8),
      ...(read_only && { [TMPFS_FLAGS]: ["ro" as const] }),
    })),
  ].filter(({ path }) => mountBlocker(path) === undefined);
}

/** The mounts that a service gets by `volumes_from`, given those of each other service. */
export function borrowedMounts(
  service: ComposeService,
  of: (name: string) => PlannedMount[],
): PlannedMount[] {
  return (service.keys.volumes_from ?? []).flatMap((entry) => {
    const [name = "", access] = entry.split(":");
    return of(name).map((mount) => (access === "ro" ? { ...mount, isReadOnly: true } : mount));
  });
}
