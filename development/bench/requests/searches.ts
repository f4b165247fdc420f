import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { readFileSync, utimesSync } from "node:fs";
import { type Found, LOG_FOLDER, LOG_MIB, type Query } from "../../../machines/protocol/request-log";
import { LogLines } from "../../../machines/agent/request-log/lines";
import { listFiles, LogFiles } from "../../../machines/agent/request-log/system/log-files";
import { median } from "../median";

/** A search of a million lines, and the processor time of both sides. */
export interface Search {
  readonly options: string;
  readonly isSummary: boolean;
  readonly found: number;
  readonly seconds: number;
  readonly grepSeconds: number;
}

const [LINES, BATCH, GAP_MS, ROUNDS] = [1_000_000, 1000, 50, 3];
const START = Date.UTC(2027, 0, 1);
const MINUTE = Date.UTC(2027, 0, 1, 7, 5);
const TAIL = { tail: 10_001 };

/** Each with the pattern by which `grep` finds the same lines. */
const SEARCHES: readonly (readonly [options: string, query: Query, pattern: string])[] = [
  ["--status 5xx", { ...TAIL, statuses: ["5"] }, "status=5"],
  ["--client 203.0.113.7", { ...TAIL, client: "203.0.113.7" }, "client=203\\.0\\.113\\.7 "],
  ["--path /login", { ...TAIL, path: "/login" }, "path=/login"],
  ["--slower 1s", { ...TAIL, leastMs: 1000 }, "ms=[0-9]{4}"],
  ["--since 07:05 --until 07:05:59", { ...TAIL, since: MINUTE, until: MINUTE + 60_000 }, "T07:05:"],
  ["--status 5xx --top release", { statuses: ["5"], top: "release" }, "status=5"],
  ["--top client", { top: "client" }, "client="],
];

/** @param program the bundle that the command sends to agents */
export function measureSearches(root: string, program: string): Search[] {
  const files = writeLog(root + LOG_FOLDER);
  const output = `${root}/output`;
  const timed = (...command: string[]): number => {
    const script = `TIMEFORMAT='%3U %3S'; { time "$@" >${output}; } 2>&1`;
    const env = { PATH: process.env.PATH, LC_ALL: "C", CDKTF_MESOS_SYSTEM_FOLDER: root };
    const [user = 0, system = 0] = execFileSync("bash", ["--norc", "-c", script, "bash", ...command], { env })
      .toString()
      .split(" ")
      .map(Number);
    return user + system;
  };
  return SEARCHES.map(([options, query, pattern]) => {
    const isSummary = query.tail === undefined;
    const rounds = Array.from({ length: ROUNDS }, () => {
      const grepSeconds = timed("grep", "-hE", ...(isSummary ? ["-c"] : []), pattern, ...files);
      const printed = readFileSync(output, "utf8").trim().split("\n");
      const expected = isSummary ? printed.reduce((sum, count) => sum + Number(count), 0) : printed.length;
      const seconds = timed(process.execPath, program, Buffer.from(JSON.stringify(query)).toString("base64"));
      const { lines, summary } = JSON.parse(readFileSync(output, "utf8")) as Found;
      const found = lines?.length ?? summary?.counts[0];
      if (found !== expected) throw new Error(`${options} must find ${expected} requests, got ${found}`);
      return { found, seconds, grepSeconds };
    });
    const of = (name: keyof (typeof rounds)[number]) => median(rounds.map((one) => one[name]));
    return { options, isSummary, found: of("found"), seconds: of("seconds"), grepSeconds: of("grepSeconds") };
  });
}

/** One request in a thousand meets each condition. Returns the files. */
function writeLog(folder: string): string[] {
  let now = START;
  const [lines, files] = [
    new LogLines(),
    new LogFiles(folder, { days: 1, mebibytes: LOG_MIB }, { now: () => now / 1000 }),
  ];
  lines.learn(new Map([["10.32.0.2", "web-1 0123456789ab 1a2b3c4"]]));
  for (let first = 0; first < LINES; first += BATCH) {
    const batch = Array.from({ length: BATCH }, (_, at) => sentLine(first + at));
    now = START + first * GAP_MS;
    files.append(lines.of(batch.join("")));
  }
  const all = listFiles(folder);
  for (const [index, { path }] of all.entries()) {
    const end = new Date(all[index + 1]?.begin ?? START + LINES * GAP_MS);
    utimesSync(path, end, end);
  }
  return all.map(({ path }) => path);
}

/** As HAProxy sends it. */
function sentLine(number: number): string {
  const rare = <Value>(rest: number, value: Value, usual: Value): Value =>
    number % 1000 === rest ? value : usual;
  const client = rare(1, "203.0.113.7", `198.51.${number % 61}.${number % 251}`);
  const id = randomUUID();
  const figures = `status=${rare(2, 500, 200)} bytes=${300 + (number % 40_000)} ms=${rare(3, 1500, number % 90)}`;
  const requested = `method=GET path=${rare(4, "/login", `/notes/${number % 5000}`)} host=notes.example.com`;
  return `${START + number * GAP_MS} web:3000:0 10.32.0.2 client=${client} ${figures} id=${id} ${requested}\n`;
}
