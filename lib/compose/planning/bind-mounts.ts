/** Decides what becomes of a path of this computer that a service mounts: data, files to upload, or nothing. */
import * as fs from "node:fs";
import { basename, join } from "node:path";
import { statsOf } from "../../private/file-stats";
import { ComposeMount } from "./compose-service-options";
import type { Level } from "../reading/findings";

/** A mount of a path, and its surroundings. */
export interface Bind {
  /** Absolute. */
  readonly source: string;
  readonly target: string;
  readonly isReadOnly: boolean;
  /** Whether the source belongs to the application, and not to the computer. */
  readonly isOwn: boolean;
  /** The folder from which the service's image is built. */
  readonly context?: string;
}

/** The decision about a mount, with the message for the user. */
export interface Verdict {
  readonly kind: ComposeMount;
  readonly level: Level;
  readonly text: string;
  /** Whether it would change if the folder got a content. */
  readonly isFragile?: boolean;
}

const SYSTEM =
  /^\/(?:(?:dev|proc|sys|run|boot|lib|lib64|usr(?!\/local\/(?!s?bin|lib|share|etc))|bin|sbin|etc|tmp\/\.X11-unix|var\/run|var\/lib\/docker)(?:\/|$)|(?:var|var\/log|var\/lib|home|root)?$)/;
const CLOCK = /^\/(?:etc\/(?:localtime|timezone)$|usr\/share\/zoneinfo)/;
const DATA =
  /(?:^|[/._-])(?:(?:app|pg|db|es)?data(?:base)?|db|storage|uploads?|media|logs?|backups?|volumes?|cache|letsencrypt|acme)(?:$|[/._-])/i;
const CONFIGURATION =
  /^\/etc\/|initdb|\.d$|(?:^|[/._-])(?:conf|config|certs?|ssl|templates|provisioning)(?:$|[/._-])/i;
const CERTIFICATES = /letsencrypt|acme|cert|ssl|tls/i;
const CODE_FILE = /\.(?:py|[cm]?js|ts|rb|php|go)$|^(?:package\.json|Gemfile)$/;
const SQLITE_HEADER = "SQLite format 3\0";
const DATABASE_FILE = /\.(?:db|sqlite3?)$|^acme\.json$/i;

/** Whether a path is that folder, or lies in it. */
export function isWithin(path: string, folder: string): boolean {
  return `${path}/`.startsWith(folder === "/" ? folder : `${folder}/`);
}

/** Names and `:ro` count before what is on this computer, so that a fresh clone gets the same result. */
export function judgeBind(bind: Bind): Verdict {
  const { source, target, isReadOnly, context } = bind;
  if (!bind.isOwn) return judgeForeign(bind);
  const stats = statsOf(source);
  if (stats === undefined ? looksLikeFile(bind) : !stats.isDirectory()) return judgeFile(bind, stats);
  if (context !== undefined && isWithin(context, source))
    return leftOut("is the code, mounted for development; the image has it");
  const hasContent = stats !== undefined && hasFiles(source);
  if (!isReadOnly && isData(bind))
    return hasContent
      ? volume(
          "warning",
          "is data, so it is kept in the volume; what is in it on this computer is not uploaded",
        )
      : volume("decided", "is data, so it is kept in the volume");
  if (isReadOnly)
    return stats === undefined ? refusal("is missing; create it") : files("decided", "is uploaded");
  if (!hasContent)
    return { ...volume("decided", "is empty or missing, so it is kept in the volume"), isFragile: true };
  if (holdsDatabase(source))
    return {
      ...volume(
        "warning",
        "has a database, so it is kept in the volume; what is in it on this computer is not uploaded",
      ),
      isFragile: true,
    };
  // Many images keep all their state in /config.
  if (target !== "/config" && CONFIGURATION.test(target)) return files("decided", "is uploaded, read-only");
  if (context !== undefined && isWithin(source, context))
    return leftOut("is code, mounted for development; the image should have it");
  return files(
    "warning",
    "has files, so it is uploaded, and the task cannot write there; add :ro if that is right, or else use a named volume",
  );
}

/**
 * Judges a path that a mount keeps in the volume, or that lies within such a path. It is shared with that mount, unless it is a file or
 * configuration, as in `./db/init.sql` beside `./db`.
 *
 * @param alone the verdict without the other mount
 * @param kept the other mount's source
 */
export function judgeShared(bind: Bind, alone: Verdict, kept: string): Verdict {
  const { source, target, isReadOnly } = bind;
  if (alone.kind === ComposeMount.VOLUME || (alone.kind === ComposeMount.NONE && !isReadOnly)) return alone;
  const stats = bind.isOwn ? statsOf(source) : undefined;
  if (source !== kept && (stats === undefined ? looksLikeFile(bind) : !stats.isDirectory())) return alone;
  const text = "is in the volume, as another mount keeps data there";
  if (source === kept || stats === undefined || !hasFiles(source)) return volume("decided", text);
  if (CONFIGURATION.test(target) && !CERTIFICATES.test(`${source.slice(kept.length)} ${target}`))
    return alone;
  return volume("warning", `${text}; what is in it on this computer is not uploaded`);
}

function judgeForeign(bind: Bind): Verdict {
  const { source, target, isReadOnly } = bind;
  if (CLOCK.test(source))
    return {
      kind: ComposeMount.NONE,
      level: "no effect",
      text: "is left out; for a time zone, set the variable TZ",
    };
  if (/(?:docker|podman|containerd)\.sock$/.test(source) || /docker\.sock$/.test(target))
    return refusal(
      "is Docker's socket, and no Docker runs here; skip this service, and use the property routes instead of a proxy that reads labels",
    );
  if (SYSTEM.test(source))
    return refusal(
      "belongs to the host, of which a task gets nothing; use a named volume, or a path beside the Compose file",
    );
  if (isReadOnly || looksLikeFile(bind))
    return refusal("is on the host, where agents do not have it; copy it beside the Compose file");
  return volume("warning", "is on the host, so a folder in the volume takes its place, and starts empty");
}

function judgeFile({ source, isReadOnly }: Bind, stats: fs.Stats | undefined): Verdict {
  if (!isReadOnly && DATABASE_FILE.test(basename(source)))
    return refusal("is a file that the task writes to, and only folders are kept; mount its folder instead");
  if (stats === undefined) return refusal("is missing; create it");
  return files("decided", isReadOnly ? "is uploaded" : "is uploaded, read-only");
}

/** `nginx.conf` and `Caddyfile`, but not `conf.d`, `example.com` or `.n8n`. */
function looksLikeFile({ source, target }: Bind): boolean {
  return [source, target].every((path) =>
    /[^/.]\.(?!(?:d|data|com|org|net)$)[a-z]\w{0,9}$|\/[A-Z]\w+file$/.test(path),
  );
}

function isData({ source, target }: Bind): boolean {
  if (/initdb/.test(target)) return false;
  return (
    DATA.test(basename(target)) ||
    DATA.test(basename(source)) ||
    /^\/(?:var\/lib|var\/log|data|bitnami)\//.test(target)
  );
}

/** Whether a folder has a SQLite database and no code, whose database would be for development. */
function holdsDatabase(folder: string): boolean {
  try {
    const names = fs.readdirSync(folder);
    return (
      !names.some((name) => CODE_FILE.test(name)) &&
      names.some((name) => DATABASE_FILE.test(name) && isSqlite(join(folder, name)))
    );
  } catch {
    return false;
  }
}

function isSqlite(path: string): boolean {
  if (!statsOf(path)?.isFile()) return false;
  const header = Buffer.alloc(SQLITE_HEADER.length);
  const file = fs.openSync(path, "r");
  try {
    fs.readSync(file, header);
  } finally {
    fs.closeSync(file);
  }
  return header.toString() === SQLITE_HEADER;
}

/** A folder that cannot be read was probably written by a container. */
function hasFiles(folder: string): boolean {
  try {
    return fs.readdirSync(folder).some((name) => !/^\.(?:gitkeep|keep|gitignore|DS_Store)$/.test(name));
  } catch {
    return true;
  }
}

const volume = (level: Level, text: string): Verdict => ({ kind: ComposeMount.VOLUME, level, text });
const files = (level: Level, text: string): Verdict => ({ kind: ComposeMount.FILES, level, text });
const leftOut = (text: string): Verdict => ({
  kind: ComposeMount.NONE,
  level: "decided",
  text: `is left out: it ${text}`,
});
const refusal = (text: string): Verdict => ({ kind: ComposeMount.NONE, level: "refused", text });
