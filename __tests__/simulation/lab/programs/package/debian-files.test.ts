import * as fs from "node:fs";
import * as path from "node:path";
import { debianFiles } from "../../../../../simulation/lab/programs/package/debian-files";
import { run } from "../../../../../simulation/lab/programs/package/run";
import { temporaryDirectory } from "../../../rehearsal/support";

jest.mock("../../../../../simulation/lab/programs/package/run");

describe("debianFiles", () => {
  const { directory, remove } = temporaryDirectory();
  afterAll(remove);

  it("serves two labs that download the same package at once", async () => {
    const cache = path.join(directory, "shared");
    jest.mocked(run).mockImplementation((program, [, , folder = ""]) => {
      if (program === "dpkg-deb") fs.mkdirSync(path.join(folder, "bin"), { recursive: true });
      return Promise.resolve("");
    });

    const folders = await Promise.all([debianFiles("busybox", cache), debianFiles("busybox", cache)]);

    expect(folders.map((folder) => fs.readdirSync(folder))).toEqual([["bin"], ["bin"]]);
    expect(fs.readdirSync(cache)).toEqual(["busybox"]);
  });

  it("reports a failed download, and leaves nothing in the cache", async () => {
    const cache = path.join(directory, "failed");
    jest.mocked(run).mockRejectedValue(new Error("Unable to locate package"));

    await expect(debianFiles("busybox", cache)).rejects.toThrow("Unable to locate package");
    expect(fs.readdirSync(cache)).toEqual([]);
  });
});
