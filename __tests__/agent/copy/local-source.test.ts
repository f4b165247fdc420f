import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readSource } from "../../../machines/agent/copy/system/read-source";
import { LocalTree, type Site } from "../../../machines/agent/copy/system/tree";

const site: Site = { tree: new LocalTree(), resolve: (typed) => typed.slice(1), shown: (path) => path };

let directory: string;
const at = (path: string): string => join(directory, path);
beforeEach(() => void (directory = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), "local-source-")))));
afterEach(() => fs.rmSync(directory, { recursive: true }));

it.each(["shared/site", "shared"])("follows no link that replaces %s during the login", (swapped) => {
  for (const folder of ["shared", "private"]) {
    fs.mkdirSync(at(`${folder}/site`), { recursive: true });
    fs.writeFileSync(at(`${folder}/site/file`), folder);
  }
  const warn = jest.fn();
  const { pieces } = readSource(site, at("shared/site"), {}, warn);

  fs.renameSync(at(swapped), at("moved"));
  fs.symlinkSync(at(swapped.replace("shared", "private")), at(swapped));

  expect(Array.from(pieces as Iterable<unknown>, String)).toEqual([]);
  expect(warn).toHaveBeenCalledWith(expect.stringContaining("was deleted during the copy"));
});
