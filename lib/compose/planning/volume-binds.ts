/** Plans the binds that are in the volume: what a deploy uploads to them, and what they get from the image. */
import * as fs from "node:fs";
import { basename, join, posix, relative } from "node:path";
import type { MountTraits } from "../../contracts/task-spec";
import { listSource } from "../../task/volumes/uploads/source-files";
import {
  type Bind,
  hasFiles,
  isMeantAsFile,
  type PlannedUpload,
  mountRefusal,
  type ServiceBind,
  type MountDecision,
} from "./bind-mounts";
import type { ServedSecrets } from "./served-secrets";
import type { BuiltFiles } from "./built-files";
import { ComposeMount } from "./compose-service-options";
import { isWithin, statsOf } from "../../private/file-kind";

/** A larger source needs the user's consent. */
export const LARGE_MIB = 100;

/** The names that do not follow the image are in the task's definition, and in one argument of a command. */
const MOST_EXCEPTIONS = 400;

type Message = Pick<MountDecision, "level" | "text">;

/** Whether two binds see some of the same files. The application's paths are kept apart from the host's. */
export function overlap(one: Bind, other: Bind): boolean {
  return contains(one, other) || contains(other, one);
}

function contains(outer: Bind, inner: Bind): boolean {
  return outer.isOwn === inner.isOwn && isWithin(inner.source, outer.source);
}

/** The property of the application that makes a choice for a mount. */
export function choiceLine(
  { service: { name }, target }: Pick<ServiceBind, "service" | "target">,
  choice: keyof typeof ComposeMount,
): string {
  const key = /^[a-z]\w*$/i.test(name) ? name : JSON.stringify(name);
  return `services: { ${key}: { mounts: { ${JSON.stringify(target)}: ComposeMount.${choice} } } }`;
}

/** The binds in the volume. Each source has one upload, which leaves out the sources within it. */
export class VolumeBinds {
  private readonly uploads = new Map<string, PlannedUpload>();

  /** @param project folder of the cdktf project, which is withheld only within another folder */
  constructor(
    private readonly binds: readonly ServiceBind[],
    private readonly isWithheld: (path: string) => boolean,
    private readonly project: string,
    private readonly served: ServedSecrets,
  ) {}

  /** The decision about one bind. A choice for one mount of a source applies to all. */
  public evaluate(bind: ServiceBind, built?: BuiltFiles): MountDecision {
    const same = this.binds.filter(({ folder }) => folder === bind.folder);
    const [isConfirmed, isDeclined] = [ComposeMount.UPLOAD, ComposeMount.VOLUME].map((choice) =>
      same.some(({ given }) => given === choice),
    );
    const inVolume = { kind: ComposeMount.VOLUME, traits: this.traitsOf(bind, built) };
    const empty = (level: MountDecision["level"], text: string) => ({ ...inVolume, level, text });
    if (isDeclined && !isConfirmed)
      return empty("decided", bind.given ? "" : "is in the volume, as another mount keeps data there");
    if (bind.source !== this.project && this.isWithheld(bind.source))
      return empty(
        "warning",
        `may give access to your code or your cluster, so an empty folder takes its place; if the task must have it, write ${choiceLine(bind, "FILES")}`,
      );
    if (!bind.isOwn && !this.binds.some((one) => one.given === ComposeMount.UPLOAD && contains(one, bind)))
      return empty(
        "warning",
        `is on the host, so a folder in the volume takes its place. If the server has files there, the service starts only after you have copied them; to start empty, write ${choiceLine(bind, "VOLUME")}, or ComposeMount.UPLOAD there to upload it from this computer`,
      );
    try {
      const upload = this.uploads.get(bind.folder) ?? this.planUpload(bind);
      const mib = Math.ceil(upload.files.reduce((sum, { size }) => sum + size, 0) / 2 ** 20);
      if (mib <= LARGE_MIB || isConfirmed)
        return { ...inVolume, upload, ...describe(bind, upload, inVolume.traits) };
      if (bind !== same[0]) return empty("decided", "");
      const text = consentAdvice(bind, upload, mib);
      return { ...inVolume, level: "refused", text, topic: "consent", unconfirmedMiB: mib };
    } catch (error) {
      return mountRefusal(
        `${(error as Error).message}; to start without them, write ${choiceLine(bind, "VOLUME")}`,
      );
    }
  }

  private planUpload(bind: ServiceBind): PlannedUpload {
    const { source, name, folder } = bind;
    const related = this.binds.filter((one) => overlap(one, bind));
    const [first = [], ...others] = related
      .filter((one) => contains(one, bind))
      .map((one) => innerVolumes(one).map((path) => join(one.source, path)));
    const hidden = first.filter((path) => others.every((paths) => paths.includes(path)));
    const leftOut = new Set([...hidden, ...related.map((one) => one.source)]);
    const isExcluded = (path: string) =>
      leftOut.has(join(source, path)) ||
      basename(path) === ".DS_Store" ||
      this.isWithheld(join(source, path));
    const secrets = this.served.secretsIn(source);
    const files = listSource(source, (path) => isExcluded(path) || secrets.isSecret(path)).entries.filter(
      ({ kind }) => kind !== "folder",
    );
    const isWritable = related.some((one) => !one.isReadOnly && contains(one, bind));
    const upload = { source, name, isWritable, isExcluded, secrets, files };
    this.uploads.set(folder, upload);
    return upload;
  }

  /**
   * A bind hides the image's files. The exception is what a build adds to the code, which a developer has on the computer, but a fresh
   * clone lacks. Nothing that the build got from here comes back that way: it could be a part of a development database.
   */
  private traitsOf(bind: ServiceBind, built?: BuiltFiles): MountTraits {
    const { source, given } = bind;
    if (given === ComposeMount.VOLUME) return { is_bind: true };
    if (!built?.addsTo(bind)) return { fill: "never", is_bind: true };
    const copied = fs.readdirSync(source).filter((name) => {
      const path = join(source, name);
      if (name === ".DS_Store" || this.isWithheld(path) || (source === bind.context && built.ignores(path)))
        return false;
      return hasFiles(path);
    });
    const inner = this.binds
      .filter((one) => contains(bind, one))
      .map((one) => relative(source, one.source) || ".");
    const except = [...new Set([...copied, ...inner, ...innerVolumes(bind)])].sort();
    const isSafe = except.length <= MOST_EXCEPTIONS && except.every((path) => !/\p{Cc}|[$%]\{/u.test(path));
    return isSafe ? { fill: "follow", except, is_bind: true } : { fill: "never", is_bind: true };
  }
}

/** The paths within a bind at which its service mounts volumes. */
function innerVolumes({ service: { keys, options }, target }: ServiceBind): string[] {
  return (keys.volumes ?? [])
    .filter(
      (one) =>
        one.type === "volume" &&
        isWithin(one.target, target) &&
        options.mounts?.[one.target] !== ComposeMount.NONE,
    )
    .map((one) => posix.relative(target, one.target));
}

function describe(bind: ServiceBind, { isWritable }: PlannedUpload, { fill }: MountTraits): Message {
  if (statsOf(bind.source) === undefined)
    return isMeantAsFile(bind) || !isWritable
      ? {
          level: "warning",
          text: "is missing, so it becomes an empty folder as in Docker, unless the volume has it already; if the task needs a file or a content, create it",
        }
      : { level: "decided", text: "is kept in the volume, and starts empty" };
  const text = bind.isReadOnly
    ? `is uploaded to the volume, ${isWritable ? "as another mount writes there" : "and mounted read-only"}`
    : "is kept in the volume, and starts as it is on this computer";
  return {
    level: "decided",
    text:
      fill === "follow" ? `${text}; it also gets the folders and programs that the build adds to it` : text,
  };
}

function consentAdvice(bind: ServiceBind, { files }: PlannedUpload, mib: number): string {
  const sizes = new Map<string, number>();
  for (const { path, size } of files) {
    const [folder = "", name] = path.split("/");
    if (name !== undefined) sizes.set(folder, (sizes.get(folder) ?? 0) + size / 2 ** 20);
  }
  const [largest] = [...sizes].find(([, size]) => size > mib / 2) ?? [];
  return [
    `has ${mib} MiB, and more than ${LARGE_MIB} MiB need your consent`,
    `to upload it, write ${choiceLine(bind, "UPLOAD")}`,
    files[0]?.path === ""
      ? "to run without it, write ComposeMount.NONE there"
      : "to start empty, write ComposeMount.VOLUME there",
    ...(largest === undefined
      ? []
      : [
          `to leave out only its largest folder, add ${JSON.stringify(posix.join(bind.target, largest))} to the volumes of each service that mounts it`,
        ]),
  ].join("; ");
}
