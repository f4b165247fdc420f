import { spawnSync } from "node:child_process";
import { closeSync, openSync, readFileSync, readSync } from "node:fs";
import { parsed } from "../../../../lib/contracts/attempt";
import { ifPresent } from "../../../../lib/contracts/existence";
import { type Found, type Gap, GAPS_FILE, parseLine, type Query } from "../../../protocol/request-log";
import { isReachable } from "../../../runtime/system/node-disk";
import { patternsOf, testOf } from "../conditions";
import { Line } from "../line";
import { Summary } from "../summary";
import { listFiles, type LogFile } from "./log-files";

/** A line may be written this long after its time, in milliseconds. */
const LATE_MS = 60_000;

/** Searches the log in a folder. */
export function search(folder: string, query: Query): Found {
  if (!isReachable(folder)) return { isOff: true };
  const { tail, top, since = 0, until = Infinity } = query;
  const [lines, summary] = [[] as string[], new Summary(top)];
  const [isMeant, patterns] = [testOf(query), patternsOf(query)];
  const files = listFiles(folder).filter(
    ({ begin, end }) => end > since - LATE_MS && begin < until + LATE_MS,
  );
  for (const file of files.reverse()) {
    if (lines.length === tail) break;
    const line = new Line(candidates(file, patterns));
    while (lines.length !== tail && line.back()) {
      if (!isMeant(line)) continue;
      if (tail === undefined) summary.add(line);
      else lines.push(line.text);
    }
  }
  // A gap before the oldest of the last lines hides none of them.
  const oldest = lines.length === tail ? Date.parse(parseLine(lines.at(-1) ?? "")?.time ?? "") || 0 : 0;
  const gaps = gapsIn(folder, Math.max(since, oldest), until);
  return { ...(tail === undefined ? { summary: summary.result } : { lines: lines.reverse() }), gaps };
}

/** The gaps that overlap a period; undefined if there are none. */
export function gapsIn(folder: string, since: number, until = Infinity): Gap[] | undefined {
  const all = parsed<Gap[]>(ifPresent(() => readFileSync(`${folder}/${GAPS_FILE}`, "utf8")) ?? "") ?? [];
  const gaps = all.filter(([begin, end]) => end > since && begin < until);
  return gaps.length === 0 ? undefined : gaps;
}

/** grep sorts most lines out far sooner than we could read them. A file may be deleted at any time. */
function candidates({ path, bytes }: LogFile, patterns: readonly string[]): string {
  if (patterns.length === 0) return ifPresent(() => readFileSync(path, "latin1")) ?? "";
  const { stdout, stderr, status, error } = spawnSync(
    "grep",
    ["--text", "--extended-regexp", ...patterns.map((one) => `--regexp=${one}`), path],
    { env: { PATH: process.env.PATH, LC_ALL: "C" }, maxBuffer: bytes + 2 ** 26, encoding: "latin1" },
  );
  if (status !== 0 && status !== 1 && isReachable(path)) throw error ?? new Error(stderr.trim());
  return stdout;
}

/** Returns a function that gives the matching lines that were written since its last call, or since this one. */
export function newLines(folder: string, query: Query): () => string[] {
  const isMeant = testOf(query);
  let read = new Map(listFiles(folder).map(({ path, bytes }) => [path, bytes]));
  return () => {
    const before = read;
    read = new Map();
    return listFiles(folder).flatMap(({ path, bytes }) => {
      const from = before.get(path) ?? 0;
      const text = bytes > from ? (ifPresent(() => readPart(path, from, bytes)) ?? "") : "";
      const [line, lines] = [new Line(text), [] as string[]];
      read.set(path, from + text.lastIndexOf("\n") + 1);
      while (line.back()) if (isMeant(line)) lines.push(line.text);
      return lines.reverse();
    });
  };
}

function readPart(path: string, from: number, to: number): string {
  const [descriptor, buffer] = [openSync(path, "r"), Buffer.alloc(to - from)];
  try {
    return buffer.toString("latin1", 0, readSync(descriptor, buffer, 0, buffer.length, from));
  } finally {
    closeSync(descriptor);
  }
}
