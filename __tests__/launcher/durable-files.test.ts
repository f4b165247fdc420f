import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathsOf } from "../../machines/runtime/model/paths";
import { durableFiles } from "../../machines/runtime/system/durable-files";
import { nodeDisk } from "../../machines/runtime/system/node-disk";
import type { Files } from "../../machines/runtime/system/ports";
import { SimulatedClock } from "./support/simulated-clock";
import { VolatileDisk } from "./support/volatile-disk";

const PATHS = pathsOf("/opt/launcher");
const FILE = `${PATHS.tasks}/web-1.wanted`;

describe("a loss of power", () => {
  let disk: VolatileDisk;
  let files: Files;
  beforeEach(() => {
    disk = new VolatileDisk(new SimulatedClock());
    disk.put(FILE, "old");
    files = durableFiles(disk, PATHS);
  });

  it("empties a file that was only renamed, on the simulated disk as on a real one", () => {
    disk.write(`${FILE}.new`, "new");
    disk.rename(`${FILE}.new`, FILE);
    disk.sync(PATHS.tasks);
    disk.losePower(() => 0);

    expect(disk.read(FILE)).toBe("");
  });

  it("undoes no write, no new folder and no removal", () => {
    files.remove(FILE);
    files.makeFolder(`${PATHS.root}/files/web`, 0o700);
    files.write(`${PATHS.root}/files/web/archive`, "new");
    disk.losePower(() => 0);

    expect([...disk.texts]).toEqual([[`${PATHS.root}/files/web/archive`, "new"]]);
  });

  it.each([1, 2])("before flush %i of a write leaves the old text or the new one", (flush) => {
    const sync = disk.sync.bind(disk);
    let text: string | undefined;
    disk.sync = (path) => {
      if (--flush > 0) return sync(path);
      // The new name has reached the disk, and no content that was not flushed.
      let decisions = 0;
      disk.losePower(() => (disk.read(FILE) === "new" && decisions++ === 0 ? 0 : 0.5));
      text ??= disk.read(FILE);
    };
    files.write(FILE, "new");

    expect(["old", "new"]).toContain(text);
  });

  it("costs no flush for the files that are published in /run, nor for one that is gone already", () => {
    disk.makeFolder("/run", 0o755);
    const sync = jest.spyOn(disk, "sync");
    for (const folder of [`${PATHS.run}/records`, PATHS.routes]) {
      files.makeFolder(folder, 0o700);
      files.write(`${folder}/index`, "text");
      files.remove(folder);
    }
    files.makeFolder(PATHS.tasks, 0o700);
    files.remove(`${PATHS.tasks}/web.paused`);

    expect(sync).not.toHaveBeenCalled();
  });
});

it("a real file is replaced with its mode, and a failure leaves no draft", () => {
  const root = mkdtempSync(join(tmpdir(), "durable-"));
  const files = durableFiles(nodeDisk, PATHS);
  try {
    files.makeFolder(`${root}/a/b`, 0o700);
    for (const text of ["old", "new"]) files.write(`${root}/a/file`, text, 0o640);

    expect(() => files.write(`${root}/a/b`, "text")).toThrow("EISDIR");
    expect([files.list(`${root}/a`), files.read(`${root}/a/file`)]).toEqual([["b", "file"], "new"]);
    expect(statSync(`${root}/a/file`).mode & 0o777).toBe(0o640);
  } finally {
    rmSync(root, { recursive: true });
  }
});
