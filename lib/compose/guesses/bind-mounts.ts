/** Before `V10`, names decide what becomes of a path of this computer that a service mounts: data, read-only files, or nothing. */
import * as fs from "node:fs";
import { basename, join, posix } from "node:path";
import { statsOf } from "../../private/file-stats";
import {
  type Bind,
  hasFiles,
  isWithin,
  judgeSpecial,
  looksLikeFile,
  refusal,
  type ServiceBind,
  SYSTEM,
  type Verdict,
} from "../planning/bind-mounts";
import { ComposeMount } from "../planning/compose-service-options";
import type { Level } from "../reading/findings";

const DATA =
  /(?:^|[/._-])(?:(?:app|pg|db|es)?data(?:base)?|db|storage|uploads?|media|logs?|backups?|volumes?|cache|letsencrypt|acme)(?:$|[/._-])/i;
const CONFIGURATION =
  /^\/etc\/|initdb|\.d$|(?:^|[/._-])(?:conf|config|certs?|ssl|templates|provisioning)(?:$|[/._-])/i;
const CERTIFICATES = /letsencrypt|acme|cert|ssl|tls/i;
const CODE_FILE = /\.(?:py|[cm]?js|ts|rb|php|go)$|^(?:package\.json|Gemfile)$/;
const SQLITE_HEADER = "SQLite format 3\0";
const DATABASE_FILE = /\.(?:db|sqlite3?)$|^acme\.json$/i;

/** The verdicts about all binds of an application. */
export function guessBinds(binds: readonly ServiceBind[]): Map<ServiceBind, Verdict> {
  const alone = binds.map((bind) => [bind, judgeBind(bind)] as const);
  const kept = new Map(
    alone
      .filter(([{ given }, { kind }]) => (given ?? kind) === ComposeMount.VOLUME)
      .map(([{ source, isOwn }]) => [source, isOwn]),
  );
  const shared = (bind: Bind, verdict: Verdict): Verdict => {
    // The application's paths are kept apart from the host's.
    for (let path = bind.source; path.startsWith("/") && path !== "/"; path = posix.dirname(path))
      if (kept.get(path) === bind.isOwn) return judgeShared(bind, verdict, path);
    return verdict;
  };
  return new Map(alone.map(([bind, verdict]) => [bind, withChoice(bind, shared(bind, verdict))]));
}

function withChoice(bind: ServiceBind, verdict: Verdict): Verdict {
  if (bind.given === ComposeMount.UPLOAD)
    return refusal("has ComposeMount.UPLOAD, which needs defaultsVersion: DefaultsVersion.V10; set that");
  if (bind.given !== undefined) return { kind: bind.given, level: "decided", text: "" };
  const { kind, level, text, isFragile } = verdict;
  if (!bind.isOwn) return verdict;
  if (level === "refused") return { ...verdict, text: `${text}, or use DefaultsVersion.V10` };
  const risk = (more: string): Verdict => ({ ...verdict, text: text + more, isRisk: true });
  if (level === "warning") return risk("");
  if (isFragile) return risk(", but its data is hidden once the folder has files on this computer");
  if (kind === ComposeMount.NONE)
    return risk(`, which is not checked${bind.isReadOnly ? "" : ", and what the task writes there is lost"}`);
  return kind === ComposeMount.FILES && !bind.isReadOnly ? risk(", although it has no :ro") : verdict;
}

/** Developers use such an anonymous volume to keep the image's packages from being hidden by their mounted code. */
export function looksLikePackages(path: string): boolean {
  return /\/(?:node_modules|vendor|\.venv|\.next|__pycache__|target|build|dist|bin|obj)$/.test(path);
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
  const { source, isReadOnly } = bind;
  const special = judgeSpecial(bind);
  if (special !== undefined) return special;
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

const volume = (level: Level, text: string): Verdict => ({ kind: ComposeMount.VOLUME, level, text });
const files = (level: Level, text: string): Verdict => ({ kind: ComposeMount.FILES, level, text });
const leftOut = (text: string): Verdict => ({
  kind: ComposeMount.NONE,
  level: "decided",
  text: `is left out: it ${text}`,
});
