import * as fs from "node:fs";
import { join } from "node:path";
import { environmentsIn } from "../../client/stacks/environments";
import { ENVIRONMENTS_FILE } from "../../lib/contracts/environment-format";
import { exists, namesIn } from "../../lib/contracts/existence";
import { readJson, textOrEmpty } from "../../lib/contracts/text-file";
import { writeProject } from "../compose/projects";

jest.mock("node:fs", () => {
  const real = jest.requireActual<typeof fs>("node:fs");
  return { ...real, lstatSync: jest.fn(real.lstatSync) };
});

const folder = writeProject({ file: "", [ENVIRONMENTS_FILE]: '{"secret' });

it.each(["missing", "file/below", "x".repeat(300), "a\0b"])("nothing is at %j", (name) => {
  const path = `${folder}/${name}`;

  expect([exists(path), namesIn(path), textOrEmpty(path), readJson(path)]).toEqual([
    false,
    [],
    "",
    undefined,
  ]);
});

it("a path in a folder that the user may not enter is not missing", () => {
  jest.mocked(fs.lstatSync).mockImplementationOnce(() => {
    throw Object.assign(new Error("permission denied"), { code: "EACCES" });
  });

  expect(exists(join(folder, "closed/file"))).toBe(true);
});

it("a link to nowhere fails when it is read", () => {
  const link = join(folder, "link");
  fs.symlinkSync("nowhere", link);

  for (const read of [namesIn, textOrEmpty, readJson]) expect(() => read(link)).toThrow(link);
});

it("a damaged record does not pass for a program without environments, and is not quoted", () => {
  expect(() => environmentsIn(folder)).toThrow(/^(?!.*secret).* must be JSON, but is damaged/);
});
