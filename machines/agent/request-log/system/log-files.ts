import { execFileSync } from "node:child_process";
import { appendFileSync, mkdirSync, readdirSync, statSync, unlinkSync } from "node:fs";
import { ifPresent } from "../../../../lib/contracts/existence";
import type { Clock } from "../../../runtime/system/ports";

const MIB = 2 ** 20;

/** A file takes lines for this long, and up to this size. Whole files are deleted, and a search reads one at a time. */
const FILE = { seconds: 6 * 3600, bytes: 16 * MIB };

/** journald deletes the logs of tasks to keep this share of the disk free, up to this size. */
const JOURNALD_RESERVE = { share: 0.15, bytes: 4096 * MIB };

export interface LogLimits {
  readonly days: number;
  readonly mebibytes: number;
}

export interface LogFile {
  readonly path: string;
  /** The times of its first and its last line, in milliseconds since 1970. */
  readonly begin: number;
  readonly end: number;
  readonly bytes: number;
}

/** The files of the log, the oldest first. */
export function listFiles(folder: string): LogFile[] {
  const names = ifPresent(() => readdirSync(folder).filter((name) => /^\d+\.log$/.test(name))) ?? [];
  return names.sort().flatMap((name) => {
    const path = `${folder}/${name}`;
    const stats = ifPresent(() => statSync(path));
    return stats ? { path, begin: parseInt(name, 10), end: stats.mtimeMs, bytes: stats.size } : [];
  });
}

/** The bytes that may be written to a folder before journald deletes anything. */
export function freeSpaceIn(folder: string): number {
  const figures = execFileSync("stat", ["--file-system", "--format=%a %b %S", folder]).toString();
  const [free = 0, all = 0, size = 0] = figures.split(" ").map(Number);
  return free * size - Math.min(all * size * JOURNALD_RESERVE.share, JOURNALD_RESERVE.bytes);
}

/** Writes the log within its limits. A new process begins a new file, so it never continues half a line. */
export class LogFiles {
  private readonly fileBytes: number;
  /** Whether the last write has failed, perhaps in the middle of a line. */
  private mayBeCut = false;
  private current?: { readonly path: string; readonly since: number; bytes: number };

  constructor(
    private readonly folder: string,
    private readonly limits: LogLimits,
    private readonly clock: Pick<Clock, "now">,
    private readonly freeSpace = freeSpaceIn,
  ) {
    this.fileBytes = Math.min(FILE.bytes, (limits.mebibytes * MIB) / 8);
  }

  /** @param lines in ASCII */
  public append(lines: string): void {
    const now = this.clock.now();
    let { current } = this;
    const isFull = current !== undefined && current.bytes + lines.length > this.fileBytes;
    if (current === undefined || isFull || Math.abs(now - current.since) > FILE.seconds) {
      this.tidy(true);
      this.current = current = { path: `${this.folder}/${Math.floor(now * 1000)}.log`, since: now, bytes: 0 };
    }
    current.bytes += lines.length;
    const text = this.mayBeCut ? `\n${lines}` : lines;
    this.mayBeCut = true;
    appendFileSync(current.path, text, { encoding: "latin1", mode: 0o600 });
    this.mayBeCut = false;
  }

  /**
   * Deletes the files that are too old, and as many more as leave space for a whole new one.
   *
   * @param beginsFile if so, and the disk is nearly full, it frees as much as the last file has taken
   */
  public tidy(beginsFile = false): void {
    const { folder, limits, fileBytes } = this;
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const files = listFiles(folder);
    let used = files.reduce((sum, { bytes }) => sum + bytes, 0);
    const mustNotGrow = beginsFile && used > fileBytes && this.freeSpace(folder) < 2 * fileBytes;
    const before = Math.max(used - (files[files.length - 1]?.bytes ?? 0), fileBytes);
    const most = Math.min(limits.mebibytes * MIB - fileBytes, mustNotGrow ? before : Infinity);
    for (const { path, begin, bytes } of files) {
      if (used <= most && begin > (this.clock.now() - limits.days * 86_400) * 1000) break;
      unlinkSync(path);
      used -= bytes;
    }
  }
}
