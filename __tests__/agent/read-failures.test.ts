import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { UNWALLED_FILE } from "../../lib/contracts/file-paths";
import { search } from "../../machines/agent/request-log/system/search";
import { limitGroup } from "../../machines/agent/start/system/control-group";
import { changeOf, markData } from "../../machines/agent/start/system/data-marks";
import { fillVolumes } from "../../machines/agent/start/system/fill-volumes";
import { md5, moveUnlessThere } from "../../machines/agent/start/system/filling";
import { keepImageVolumes } from "../../machines/agent/start/system/image-store";
import { requireMetadataWall } from "../../machines/agent/start/system/metadata-wall";
import { contentOf, namesIn, stateOf } from "../../machines/agent/start/system/raw-files";
import { Place, Root } from "../../machines/agent/start/system/root";
import { respond } from "../../machines/agent/stored-data/system/respond";
import { lacksData } from "../../machines/agent/uploads/system/upload-store";
import { nodeLargeFiles } from "../../machines/launcher/system/large-files";
import { GAPS_FILE } from "../../machines/protocol/request-log";
import { nodeDisk } from "../../machines/runtime/system/node-disk";

/** The call that fails, and the end of its path. */
let mockFailing: [call: string, end: string] | undefined;

jest.mock("../../machines/agent/start/system/programs");
jest.mock("node:fs", () => {
  const real = jest.requireActual<Record<string, (...args: unknown[]) => unknown>>("node:fs");
  const fails = (call: string, path: unknown) =>
    mockFailing?.[0] === call && String(path).endsWith(mockFailing[1]);
  const calls = ["stat", "lstat", "open", "readdir", "readlink", "readFile", "writeFile"].map((call) => [
    `${call}Sync`,
    (...args: unknown[]) => {
      if (fails(call, args[0])) throw Object.assign(new Error("EIO: i/o error"), { code: "EIO" });
      return real[`${call}Sync`]?.(...args);
    },
  ]);
  const existsSync = (path: string) => !fails("stat", path) && real.existsSync?.(path);
  return { ...real, ...Object.fromEntries(calls), existsSync };
});

let top: string;
const at = (path: string) => join(top, path);

function write(path: string, text = "x"): void {
  fs.mkdirSync(dirname(at(path)), { recursive: true });
  fs.writeFileSync(at(path), text);
}

const MOUNT = { path: "/db", subPath: "db", fill: "never" } as const;
const GUARD = { action: "check", replica: 1, version: "old" } as const;
const MARK = `before-update-1-${md5("db")}`;
const guarded = () => ({ volume: at("volume-1"), mount: MOUNT });

const change = () => changeOf(guarded(), GUARD);
const fill = () => fillVolumes({ image: "db:1", followsLinks: true, mounts: [MOUNT] });
const wipeAndFill = () => (fs.rmSync(at("volume-1/data/db"), { recursive: true }), fill());
const keep = () => keepImageVolumes(new Root(at("image")), {}, ["/db"]);
const move = () =>
  moveUnlessThere(Place.at(at("image/db")), Place.at(at("volume-1/data/db")), Buffer.from("rows"));
const listData = () => respond({ volumes: at("volumes"), held: at("held") }, { cluster: "demo", mounts: [] });
const requests = () => search(at("log"), { tail: 1 });

beforeEach(() => {
  top = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), "cdktf-mesos-reads-")));
  const files = ["image/db/rows", "image/etc/passwd", "volume-1/data/db/rows", "volume-1/filled"];
  for (const path of [...files, "volumes/demo/db/arrived", "held/other", "log/1.log"]) write(path);
  write("volume-1/.cdktf-mesos-databases", "./db/\n");
  markData(guarded(), GUARD);
  jest.spyOn(process, "cwd").mockReturnValue(top);
  jest.spyOn(process, "chdir").mockImplementation();
});
afterEach(() => {
  mockFailing = undefined;
  jest.restoreAllMocks();
  fs.rmSync(top, { recursive: true });
});

it.each<[string, string, string, () => unknown]>([
  ["the mark before a rollback", "readFile", MARK, change],
  ["the data before a rollback", "stat", "/data", change],
  ["a folder before a rollback", "open", "/db", change],
  ["a file before a rollback", "lstat", "/rows", change],
  ["the mark of a filled volume", "stat", "/filled", fill],
  ["the list of a volume's databases", "readFile", "-databases", fill],
  ["a database that may be wiped", "readdir", "/data/db", fill],
  ["the identity of a wiped volume", "writeFile", "-identity", wipeAndFill],
  ["a link in the image", "readlink", "/image/db", fill],
  ["an image's VOLUME", "readlink", "/image/db", keep],
  ["a file that the image's would replace", "lstat", "/rows", move],
  ["the image's users", "open", "/passwd", () => new Root(at("image")).read("/etc/passwd")],
  ["a followed file", "lstat", "/rows", () => stateOf(at("image/db/rows"))],
  ["a followed folder", "readdir", "/db", () => namesIn(at("image/db"))],
  ["the record of followed files", "open", "/rows", () => contentOf(at("image/db/rows"))],
  ["the note of a missing metadata wall", "stat", UNWALLED_FILE, requireMetadataWall],
  ["a limit of a control group", "stat", "/pids.max", () => limitGroup(at("leaf"), { processLimit: 9 })],
  ["a volume before an upload", "stat", "/filled", () => lacksData(at("volume-1"))],
  ["the volumes that stacks use", "stat", "/held", listData],
  ["a volume that has moved here", "readdir", "/demo/db", listData],
  ["the folder of the request log", "stat", "/log", requests],
  ["the list of its files", "readdir", "/log", requests],
  ["one of its files", "readFile", "/1.log", requests],
  ["its gaps", "readFile", GAPS_FILE, requests],
  ["the layer of a stored image", "stat", "/rows", () => nodeLargeFiles().stat(at("image/db/rows"))],
  ["a mark of the launcher", "stat", "/filled", () => nodeDisk.exists(at("volume-1/filled"))],
])("a disk that fails at %s causes an error", (_, call, end, work) => {
  mockFailing = [call, end];

  expect(work).toThrow("EIO");
});

it("a damaged mark stops a rollback, and the next update replaces it", () => {
  write(`volume-1/${MARK}`, '{"version":"ol');
  expect(change()).toContain("damaged");

  fs.utimesSync(at("volume-1/data/db/rows"), 1, 1);
  markData(guarded(), GUARD);
  expect(change()).toBeUndefined();
});

it("data that du cannot read does not count as empty", () => {
  write("bin/du", "#!/bin/sh\necho \"du: cannot read directory 'db': Input/output error\" >&2; exit 1");
  fs.chmodSync(at("bin/du"), 0o755);
  jest.replaceProperty(process, "env", { PATH: at("bin") });

  expect(listData).toThrow("Input/output error");
});

it("a task's loops of links, long names and files in place of folders cause no error", () => {
  fs.symlinkSync("loop", at("image/loop"));

  for (const path of ["loop/inner", "x".repeat(300), "db/rows/inner"]) {
    const file = at(`image/${path}`);
    expect([stateOf(file), namesIn(file), contentOf(file)]).toEqual(["", [], ""]);
    expect([new Root(at("image")).exists(path), nodeDisk.exists(file)]).toEqual([false, false]);
  }
});
