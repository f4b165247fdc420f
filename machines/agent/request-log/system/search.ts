import { spawnSync } from "child_process";
import { closeSync, existsSync, openSync, readFileSync, readSync } from "fs";
import { attempt } from "../../../../lib/contracts/attempt";
import { type Found, type LoggedRequest, parseLine, type Query } from "../../../../lib/contracts/request-log";
import { patternsOf, testOf } from "../conditions";
import { Summary } from "../summary";
import { listFiles, type LogFile } from "./log-files";

/** A line may be written this long after its time, in milliseconds. */
const LATE_MS = 60_000;

/** Searches the log in a folder. */
export function search(folder: string, query: Query): Found {
  if (!existsSync(folder)) return { isOff: true };
  const { tail, top } = query;
  const [lines, summary] = [[] as string[], new Summary(top)];
  for (const [line, request] of tail === 0 ? [] : matches(folder, query)) {
    if (tail === undefined) summary.add(request);
    // A copy, or it would keep its whole file in memory.
    else if (lines.push(Buffer.from(line).toString()) >= tail) break;
  }
  return tail === undefined ? { summary: summary.result } : { lines: lines.reverse() };
}

/** The newest first. */
function* matches(folder: string, query: Query): Iterable<[string, LoggedRequest]> {
  const { since = 0, until = Infinity } = query;
  const [isMeant, patterns] = [testOf(query), patternsOf(query)];
  const files = listFiles(folder).filter(
    ({ begin, end }) => end > since - LATE_MS && begin < until + LATE_MS,
  );
  for (const file of files.reverse()) {
    const lines = candidates(file, patterns).split("\n");
    // What follows the last line break is still being written.
    for (let index = lines.length - 2; index >= 0; index--) {
      const request = parseLine(lines[index] as string);
      if (request !== undefined && isMeant(request)) yield [lines[index] as string, request];
    }
  }
}

/** grep sorts most lines out far sooner than we could read them. A file may be deleted at any time. */
function candidates({ path, bytes }: LogFile, patterns: readonly string[]): string {
  if (patterns.length === 0) return attempt(() => readFileSync(path, "latin1")) ?? "";
  const { stdout, stderr, status, error } = spawnSync(
    "grep",
    ["--text", "--extended-regexp", ...patterns.map((one) => `--regexp=${one}`), path],
    { env: { PATH: process.env.PATH, LC_ALL: "C" }, maxBuffer: bytes + 2 ** 26, encoding: "latin1" },
  );
  if (status !== 0 && status !== 1 && existsSync(path)) throw error ?? new Error(stderr.trim());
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
      const text = bytes > from ? (attempt(() => readPart(path, from, bytes)) ?? "") : "";
      const complete = text.slice(0, text.lastIndexOf("\n") + 1);
      read.set(path, from + complete.length);
      return complete.split("\n").filter((line) => {
        const request = parseLine(line);
        return request !== undefined && isMeant(request);
      });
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
