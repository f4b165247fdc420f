/** The volumes, files and folders in memory of services. */
import { homedir } from "node:os";
import { posix, relative } from "node:path";
import type { TaskTmpfs } from "../../mesos/task-properties/mount-options";
import { ComposeMount } from "./compose-service-options";
import { pathFrom } from "../reading/findings";
import type { Mount, Project } from "../reading/model";
import { parseBytes } from "../reading/shapes";
import { type Bind, isWithin, judgeBind, judgeShared, type Verdict } from "./bind-mounts";
import { mebibytes } from "./resources";
import type { ComposeService } from "./service";
import { own } from "../reading/tree";

/** Where the images of well-known databases keep their data. */
const DATABASE_FOLDERS: Readonly<Record<string, string>> = {
  postgres: "/var/lib/postgresql/data, or from version 18 at /var/lib/postgresql",
  mysql: "/var/lib/mysql",
  mariadb: "/var/lib/mysql",
  mongo: "/data/db",
};

/** A mount that is carried out. */
export interface PlannedMount {
  readonly kind: ComposeMount;
  /** In the container. */
  readonly path: string;
  /** Of a volume, its folder in the application's volume; of files, their path on this computer. */
  readonly source: string;
  readonly isReadOnly: boolean;
  /** Whether it would become another kind if its folder on this computer got a content. */
  readonly isFragile?: boolean;
}

/** The mounts of an application's services. What one service keeps in the volume, all others find there too. */
export class ServiceMounts {
  private readonly verdicts = new Map<Mount, Verdict>();
  private readonly planned = new Map<ComposeService, PlannedMount[]>();
  /** Paths of this computer that have become folders of the volume, and whether each is the application's own. */
  private readonly kept = new Map<string, boolean>();

  /** @param folder of the first Compose file */
  constructor(
    private readonly services: readonly ComposeService[],
    private readonly project: Project,
    private readonly folder: string,
    contextOf: (service: ComposeService) => string | undefined,
  ) {
    const binds: [Mount, Bind, Verdict][] = [];
    for (const service of services) {
      for (const mount of service.keys.volumes ?? []) {
        const { type, source = "", target, read_only: isReadOnly = false } = mount;
        if (type !== "bind") continue;
        const bind = { source, target, isReadOnly, isOwn: this.isOwn(mount), context: contextOf(service) };
        const verdict = judgeBind(bind);
        binds.push([mount, bind, verdict]);
        if ((own(service.options.mounts, target) ?? verdict.kind) === ComposeMount.VOLUME)
          this.kept.set(source, bind.isOwn);
      }
    }
    for (const [mount, bind, verdict] of binds) {
      const kept = this.keptAround(bind);
      this.verdicts.set(mount, kept === undefined ? verdict : judgeShared(bind, verdict, kept));
    }
  }

  /** Its own mounts, and those of `volumes_from`. */
  public of(service: ComposeService): PlannedMount[] {
    const known = this.planned.get(service);
    if (known !== undefined) return known;
    // A circle is refused with the order of the services.
    this.planned.set(service, []);
    const borrowed = (service.keys.volumes_from ?? []).flatMap((entry) => {
      const [name, access] = entry.split(":");
      const other = this.services.find((one) => one.name === name);
      return (other ? this.of(other) : []).map((mount) =>
        access === "ro" ? { ...mount, isReadOnly: true } : mount,
      );
    });
    const mounts = [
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

  private plan(service: ComposeService, mount: Mount, index: number): PlannedMount | undefined {
    const { type, source, target: path, read_only: isReadOnly = false } = mount;
    const { mounts, volumes = [], files } = service.options;
    const given =
      volumes.some((one) => one.path === path) || own(files, path) ? ComposeMount.NONE : own(mounts, path);
    const report = ({ level, text }: Pick<Verdict, "level" | "text">) =>
      service.report(level, ["volumes", index], text);
    if (given === ComposeMount.NONE || type === "tmpfs") return undefined;
    if (type === "volume") {
      const folder = source ? this.named(source, mount, report) : anonymous(service, path, report);
      return folder === undefined
        ? undefined
        : { kind: ComposeMount.VOLUME, path, source: folder, isReadOnly };
    }
    const verdict = this.verdicts.get(mount);
    if (verdict === undefined || source === undefined) {
      report({
        level: "refused",
        text: "must be a volume, a tmpfs, or a bind with a source; use one of them",
      });
      return undefined;
    }
    const kind = given ?? verdict.kind;
    if (given === undefined) report({ ...verdict, text: `${this.shown(mount, source)} ${verdict.text}` });
    if (kind === ComposeMount.NONE) return undefined;
    const isFragile = given === undefined && verdict.isFragile;
    return {
      kind,
      path,
      source: kind === ComposeMount.FILES ? source : this.folderFor(mount, source),
      isReadOnly,
      isFragile,
    };
  }

  private named(name: string, { volume }: Mount, report: Report): string | undefined {
    const declared = own(this.project.volumes, name);
    if (declared !== undefined && (declared.driver ?? "local") === "local")
      return posix
        .join(
          "volumes",
          (declared.name || name).replace(/[/\\]|^\./g, "_"),
          posix.join("/", volume?.subpath ?? ""),
        )
        .replace(/\/$/, "");
    const text = declared
      ? `the volume ${name} needs a driver of Docker; remove its driver`
      : `the file does not declare the volume ${name}; add it under volumes: at the top, or write ./${name} for a folder`;
    report({ level: "refused", text });
    return undefined;
  }

  /** Whether a path leads from the Compose file, and so is no path of the host. */
  private isOwn({ source = "", isRelative }: Mount): boolean {
    return isRelative === true || isWithin(source, this.folder);
  }

  /** The nearest kept path that is this one, or contains it. The application's paths are kept apart from the host's. */
  private keptAround({ source, isOwn }: Bind): string | undefined {
    for (let path = source; path.startsWith("/") && path !== "/"; path = posix.dirname(path))
      if (this.kept.get(path) === isOwn) return path;
    return undefined;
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

type Report = (verdict: Pick<Verdict, "level" | "text">) => void;

/** Developers use such a volume to keep the image's packages from being hidden by their mounted code. */
function anonymous(service: ComposeService, path: string, report: Report): string | undefined {
  const isPackages = /\/(?:node_modules|vendor|\.venv|\.next|__pycache__|target|build|dist|bin|obj)$/.test(
    path,
  );
  if (isPackages && own(service.options.mounts, path) === undefined) {
    report({ level: "decided", text: `${path} is left out: it is for development, and the image has it` });
    return undefined;
  }
  report({
    level: "warning",
    text: `${path} is kept under the name of the service; name the volume, or it starts empty after a renaming`,
  });
  return posix.join("services", service.name, path);
}

/** Warns of a database without a volume. Docker would give it one, because its image declares `VOLUME`. */
export function reportLostData(service: ComposeService, mounts: readonly PlannedMount[]): void {
  const { keys, options } = service;
  const name = posix.basename((options.image ?? keys.image ?? "").replace(/@.*/, "")).replace(/:.*/, "");
  const folder = own(DATABASE_FOLDERS, name);
  // With another program, the image is only a client.
  const program = (options.command ?? keys.entrypoint ?? options.args ?? keys.command)?.[0] ?? "-";
  if (folder === undefined || !/^(?:-|(?:postgres|mysqld|mariadbd|mongod)$)/.test(program)) return;
  const hasPlace =
    mounts.some(({ kind }) => kind === ComposeMount.VOLUME) ||
    [options.volumes, options.tmpfs, tmpfsOf(service)].some((list) => list?.length);
  if (!hasPlace)
    service.report(
      "warning",
      [],
      `it has no volume, so it loses its data at each restart; mount one at ${folder}`,
    );
}

/** Folders in memory, from `tmpfs` and from mounts of that type. */
export function tmpfsOf(service: ComposeService): TaskTmpfs[] {
  const { tmpfs = [], volumes = [] } = service.keys;
  const short = tmpfs.map((entry, index): TaskTmpfs => {
    const [path = "", text = ""] = entry.split(":");
    const { size, mode, ...others } = Object.fromEntries(
      text.split(",").map((option) => `${option}=`.split("=")),
    );
    const unused = Object.keys(others).filter(
      (name) => !["", "rw", "exec", "nosuid", "nodev"].includes(name),
    );
    if (unused.length > 0)
      service.report(
        "no effect",
        ["tmpfs", index],
        `of its options only size and mode count, not ${unused.join(", ")}`,
      );
    // Without an owner, only these permissions let that user in.
    return {
      path: path.replace(/(?<=.)\/$/, ""),
      sizeMiB: mebibytes(parseBytes(size ?? "")),
      mode: "uid" in others ? undefined : mode,
    };
  });
  const long = volumes.filter(({ type }) => type === "tmpfs");
  return [
    ...short,
    ...long.map(({ target, tmpfs: options }) => ({
      path: target,
      sizeMiB: mebibytes(options?.size),
      mode: options?.mode?.toString(8),
    })),
  ];
}
