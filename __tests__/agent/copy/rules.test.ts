import type { Entry, Source } from "../../../machines/agent/copy/messages";
import { mountsIn, originOf } from "../../../machines/agent/copy/mounts";
import { type Found, placement, resolved, sourceName } from "../../../machines/agent/copy/paths";
import { DAMAGED, readTar, writeTar } from "../../../machines/agent/copy/tar";
import { Input } from "../../../machines/agent/uploads/system/input";

describe("the paths of a copy", () => {
  const there: Record<string, Found> = { "": "folder", folder: "folder", file: "file", pipe: "other" };
  const place = (kind: Source["kind"], from: string, to: string) =>
    placement(
      { kind, name: sourceName(from) },
      to,
      resolved(to, () => undefined, true),
      (path) => there[path],
    );

  it.each([
    ["file", "x/a", "/new", "new"],
    ["file", "a", "file", "file"],
    ["file", "x/a", "/folder", "folder/a"],
    ["folder", "x", "/new/", "new"],
    ["folder", "x/", "/folder", "folder/x"],
    ["folder", "x/.", "/folder", "folder"],
    ["folder", "..", "/../folder", "folder"],
    ["archive", "", "/folder", "folder"],
  ] as const)("the %s %j, copied to %j, becomes %j", (kind, from, to, wanted) => {
    expect(place(kind, from, to)).toBe(wanted);
  });

  it.each([
    ["file", "/new/", "does not exist"],
    ["file", "/new/a", "the folder above"],
    ["file", "/file/", "must be a folder"],
    ["file", "/pipe", "regular file"],
    ["folder", "/file", "must be a folder"],
    ["archive", "/new", "does not exist"],
  ] as const)("a %s cannot go to %j", (kind, to, message) => {
    expect(() => place(kind, "a", to)).toThrow(message);
  });

  it("refuses a loop of links", () => {
    expect(() => resolved("a", () => "a", true)).toThrow("loop of links");
  });

  it("finds a path's place on its disk by the innermost mount", () => {
    const mounts = mountsIn("2 1 8:1 /v/data /my\\040data rw - ext4 a rw\n1 0 0:9 / / rw - overlay b rw\n");
    expect(["my data/a", "my database"].map((path) => originOf(path, mounts))).toEqual([
      "8:1/v/data/a",
      "0:9/my database",
    ]);
  });
});

it("tar keeps sizes and ids that are too large for octal fields", async () => {
  const entry: Entry = { path: "a", type: "file", size: 2 ** 34, uid: 2 ** 31, gid: 0, mode: 0o600, time: 1 };
  const read = readTar(new Input(writeTar([entry], ""), DAMAGED), () => undefined);
  expect((await read.next()).value).toEqual(entry);
});
