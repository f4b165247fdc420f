import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import {
  changeOf,
  forgetMark,
  type Guarded,
  markData,
} from "../../../machines/agent/start/system/data-marks";
import type { DataGuard } from "../../../lib/contracts/fill-request";

jest.mock("../../../machines/agent/start/system/programs");

const GUARD: DataGuard = { action: "mark", replica: 1, version: "old" };

let one: Guarded;
const at = (path: string) => join(one.volume, "data/db", path);

function write(path: string, text = "x"): void {
  fs.mkdirSync(dirname(at(path)), { recursive: true });
  fs.writeFileSync(at(path), text);
}

/** Marks the data, and waits until the clock of the file system is past that time. */
async function mark(): Promise<void> {
  await new Promise((done) => setTimeout(done, 2));
  markData(one, GUARD);
  const [time, probe] = [Date.now(), join(one.volume, "probe")];
  do fs.writeFileSync(probe, "x");
  while (fs.statSync(probe).mtimeMs <= time + 1);
}

beforeEach(() => {
  const volume = fs.mkdtempSync(join(tmpdir(), "cdktf-mesos-marks-"));
  one = { volume, mount: { path: "/var/db", subPath: "db", fill: "own" } };
  for (const path of ["base/rows", "old.log", "server.pid", "ahead"]) write(path);
  fs.utimesSync(at("ahead"), new Date("2099-01-01"), new Date("2099-01-01"));
});
afterEach(() => fs.rmSync(one.volume, { recursive: true }));

it.each([
  ["a written file", () => write("base/rows", "y"), '"/var/db/base/rows" was written'],
  ["an empty new file", () => write("migrated", ""), "migrated"],
  ["the log of LevelDB's writes", () => write("000003.log"), "000003.log"],
  ["the log of SQLite's writes", () => write("app.db-wal"), "app.db-wal"],
  ["a renamed file", () => fs.renameSync(at("base/rows"), at("base/table")), "renamed"],
  ["a removed folder", () => fs.rmSync(at("base"), { recursive: true }), "removed"],
])("finds %s, also after another start of the new image", async (_, change, words) => {
  await mark();
  change();
  await mark();

  expect(changeOf(one, GUARD)).toContain(words);
});

it("ignores logs, locks, links, new modes and the folders of other tasks", async () => {
  await mark();
  const names = [
    "old.log",
    "log/error.log.1",
    "host.err",
    "LOG",
    "LOCK",
    "mongod.lock",
    "app.db-shm",
    "../other",
  ];
  for (const name of names) write(name, "more");
  write("app.db-wal", "");
  fs.rmSync(at("server.pid"));
  fs.chmodSync(at("base/rows"), 0o600);
  fs.symlinkSync(one.volume, at("link"));

  expect(changeOf(one, GUARD)).toBeUndefined();
});

it("ignores the uploads that a failed deploy undoes", async () => {
  one = { ...one, mount: { ...one.mount, fill: "never" } };
  write("uploaded");
  await mark();
  fs.rmSync(at("uploaded"));

  expect(changeOf(one, GUARD)).toBeUndefined();
});

it("has no objection after a restore, but again when that is undone", async () => {
  await mark();
  write("migrated");
  const [data, old] = [join(one.volume, "data"), join(one.volume, "old")];

  fs.renameSync(data, old);
  write("base/rows");
  expect(changeOf(one, GUARD)).toBeUndefined();

  fs.rmSync(data, { recursive: true });
  fs.renameSync(old, data);
  expect(changeOf(one, GUARD)).toBeDefined();
});

it("holds a mark only against its own version, until it is forgotten", async () => {
  await mark();
  write("migrated");

  forgetMark(one, { ...GUARD, version: "other" });
  expect(changeOf(one, { ...GUARD, version: "other" })).toBeUndefined();
  expect(changeOf(one, GUARD)).toBeDefined();
  forgetMark(one, GUARD);
  expect(changeOf(one, GUARD)).toBeUndefined();
});
