import { appendFileSync, mkdtempSync, readFileSync, rmSync, utimesSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { FIELDS, type LoggedRequest, parseLine, type Query } from "../../../machines/protocol/request-log";
import { gapRecorder } from "../../../machines/agent/request-log/gaps";
import { listFiles, LogFiles, freeSpaceIn } from "../../../machines/agent/request-log/system/log-files";
import { newLines, search } from "../../../machines/agent/request-log/system/search";
import { nodeDisk } from "../../../machines/runtime/system/node-disk";

const [MIB, START] = [2 ** 20, Date.UTC(2027, 0, 1)];
let [folder, now, room] = ["", 0, 0];
let files: LogFiles;

const open = () => new LogFiles(folder, { days: 2, mebibytes: 1 }, { now: () => now / 1000 }, () => room);
const used = () => listFiles(folder).reduce((sum, { bytes }) => sum + bytes, 0);

function add(own: Partial<LoggedRequest>, count = 1): void {
  now += 1000;
  const usual = {
    time: new Date(now).toISOString(),
    service: "web",
    client: "192.0.2.1",
    status: "200",
    ms: "5",
    path: "/",
  };
  const values: Partial<LoggedRequest> = { ...usual, ...own };
  files.append(`${FIELDS.map((name) => `${name}=${values[name] ?? "-"}`).join(" ")}\n`.repeat(count));
  utimesSync(listFiles(folder).at(-1)?.path ?? "", now / 1000, now / 1000);
}

beforeEach(() => {
  [folder, now, room] = [mkdtempSync(join(tmpdir(), "requests-")), START, Infinity];
  files = open();
});
afterEach(() => rmSync(folder, { recursive: true }));

describe("the files of the log", () => {
  it("stay within their size during a flood, also over restarts, and keep the latest lines", () => {
    for (let batch = 1; batch <= 100; batch++) {
      if (batch % 30 === 0) files = open();
      add({ id: `${batch}` }, 200);
      expect(used()).toBeLessThanOrEqual(MIB);
    }

    expect(used()).toBeGreaterThan(0.7 * MIB);
    expect(search(folder, { tail: 1 }).lines).toEqual([expect.stringContaining(" id=100 ")]);
  });

  it("do not grow on a disk that is nearly full", () => {
    for (let batch = 0; batch < 12; batch++) add({}, 200);
    const before = used();
    room = 0;
    for (let batch = 0; batch < 50; batch++) {
      add({}, 200);
      expect(used()).toBeLessThanOrEqual(before + MIB / 8);
    }

    expect(Number.isFinite(freeSpaceIn(folder))).toBe(true);
  });

  it("do not grow there by small files either, and keep the latest", () => {
    room = 0;
    for (let file = 0; file < 7; file++, now += 6.1 * 3_600_000) add({}, 400);

    expect(used()).toBeLessThanOrEqual(MIB / 4);
    expect(listFiles(folder).length).toBeGreaterThan(1);
  });

  it("have no line that is older than their days, even if no request comes", () => {
    for (let hour = 0; hour < 72; hour++, now += 3_599_000) add({ id: `${hour}` });
    files.tidy();
    const oldest = parseLine(readFileSync(listFiles(folder)[0]?.path ?? "", "utf8").split("\n")[0] ?? "");

    expect(Number(oldest?.id)).toBeGreaterThanOrEqual(24);
    expect(Number(oldest?.id)).toBeLessThanOrEqual(31);
    now += 2 * 86_400_000;
    files.tidy();
    expect(listFiles(folder)).toEqual([]);
  });
});

describe("a search", () => {
  beforeEach(() => {
    add({ id: "a", status: "500", path: "/login", ms: "900", release: "R1", commit: "1a2b3c4" });
    add({ id: "b", client: "192.0.2.10", path: "/a.b", service: "web-2" });
    appendFileSync(listFiles(folder)[0]?.path ?? "", "\0\0status=500\n\n");
    files = open();
    add({ id: "c", client: "2001:db8::1", status: "404", service: "-", ms: "1200" });
    add({ id: "d", client: "192.0.3.1", status: "101", service: "staging-web", ms: "60000", path: "/axb" });
  });

  it.each<[Query, string]>([
    [{}, "abcd"],
    [{ tail: 3 }, "bcd"],
    [{ tail: 0 }, ""],
    [{ since: START + 2000, until: START + 4000 }, "bc"],
    [{ statuses: ["5", "404"] }, "ac"],
    [{ path: "/a.b" }, "b"],
    [{ client: "192.0.2.1" }, "a"],
    [{ client: "192.0.2.0/23" }, "abd"],
    [{ client: "128.0.0.0/1" }, "abd"],
    [{ client: "2001:db8::/32" }, "c"],
    [{ leastMs: 950 }, "cd"],
    [{ id: "c" }, "c"],
    [{ services: ["web"] }, "a"],
    [{ services: ["web"], statuses: ["4"] }, ""],
    [{ scope: { names: ["staging"], chosen: "staging" } }, "d"],
    [{ scope: { names: ["staging"], chosen: "production" } }, "abc"],
  ])("for %j finds %s", (query, ids) => {
    const { lines = [] } = search(folder, { tail: 10, ...query });

    expect(lines.map((line) => parseLine(line)?.id).join("")).toBe(ids);
  });

  it("counts requests, errors and values, and the durations of all but WebSockets", () => {
    const { counts, durations = [], groups } = search(folder, { top: "release" }).summary ?? {};

    expect([counts, durations.map(([ms]) => ms)]).toEqual([
      [4, 1],
      [1200, 5, 900],
    ]);
    expect(groups).toEqual([
      ["- -", [3, 0]],
      ["R1 1a2b3c4", [1, 1]],
    ]);
  });

  it("follows whole new lines once, into a new file", () => {
    const next = newLines(folder, { statuses: ["5"] });
    add({ id: "e", status: "500" });
    add({ id: "f" });
    appendFileSync(listFiles(folder).at(-1)?.path ?? "", "time=2027 status=500 id=half");
    files = open();
    add({ id: "g", status: "502" });

    expect([next().map((line) => parseLine(line)?.id), next()]).toEqual([["e", "g"], []]);
  });

  it("reports a log that is turned off", () => expect(search(`${folder}/none`, {})).toEqual({ isOff: true }));
});

describe("the gaps of the log", () => {
  function lose(seconds: number): void {
    const recordGap = gapRecorder(nodeDisk, { now: () => now / 1000 }, folder, 2);
    for (const end = now + seconds * 1000; now < end; now += 1000) recordGap();
  }

  it("are in each answer whose period they overlap, and continue over a restart", () => {
    add({});
    const since = now - 1000;
    lose(30);
    lose(30);
    const gaps = [[since, now]];
    now += 60_000;
    add({});

    const queries: Query[] = [{}, { tail: 2 }, { tail: 1 }, { since: now - 1000 }, { until: since }];
    expect(queries.map((query) => search(folder, query).gaps)).toEqual([
      gaps,
      gaps,
      undefined,
      undefined,
      undefined,
    ]);
  });

  it("stay few without forgetting a loss, and go with the lines of their time", () => {
    for (let count = 0; count < 120; count++, now += 600_000) lose(1);
    const gaps = search(folder, {}).gaps ?? [];
    now += 3 * 86_400_000;
    lose(1);

    expect([gaps.length, gaps[0]?.[0], search(folder, {}).gaps?.length]).toEqual([100, START - 1000, 1]);
  });
});
