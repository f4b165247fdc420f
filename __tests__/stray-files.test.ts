import * as fs from "node:fs";
import { join } from "node:path";
import { App, TerraformStack } from "cdktf";

import { rootfsFiles } from "../lib/machine/rootfs";
import { scriptDirectory } from "../lib/machine/script-directory";
import { listSource } from "../lib/task/properties/file-source";
import { isStray, STRAY_NAMES } from "../lib/contracts/stray-files";
import { hashSources } from "../cli/new-project/package-cache";
import { variableFiles } from "../client/terraform/variables";
import { temporaryDirectory } from "./simulation/rehearsal/support";

const FILES = ["Dockerfile", "a.auto.tfvars", "bin/run"];
const STRAYS = [
  ...[".DS_Store", "._a.auto.tfvars", "Thumbs.db", "desktop.ini", "run:Zone.Identifier"],
  ...[".run.swp", ".run.swo", "#run#", "run~"],
];

const { directory, remove } = temporaryDirectory();
afterAll(remove);

function folderWith(strays: readonly string[]): string {
  const folder = join(fs.mkdtempSync(join(directory, "files-")), "web");
  fs.mkdirSync(join(folder, "bin"), { recursive: true });
  for (const file of FILES) fs.writeFileSync(join(folder, file), "text\n");
  for (const name of strays)
    for (const parent of ["", "bin"]) fs.writeFileSync(join(folder, parent, name), "\0\0\0\x01Bud1\r");
  // the lock of Emacs
  if (strays.length > 0) fs.symlinkSync("me@laptop.123", join(folder, ".#a.auto.tfvars"));
  return folder;
}

/** The hash of a directory of scripts, and the files that a deploy would upload. */
function uploaded(folder: string): unknown {
  const app = new App({ outdir: join(folder, "../out") });
  const { assetHash, path } = scriptDirectory(new TerraformStack(app, "web"), "Files", folder);
  app.synth();
  return [assetHash, fs.readdirSync(join(app.outdir, "stacks/web", path), { recursive: true }).sort()];
}

describe("the files that file managers and editors leave", () => {
  it.each<[string, (folder: string) => unknown]>([
    ["the files of machines", rootfsFiles],
    ["a directory of scripts", uploaded],
    ["the files of variables", (folder) => variableFiles(folder).map((file) => file.slice(folder.length))],
    ["the packages of a new project", (folder) => hashSources(folder, ["."])],
  ])("do not change %s", (_, read) => {
    expect(read(folderWith(STRAYS))).toEqual(read(folderWith([])));
  });

  it("are recognized by their names", () => {
    const examples = STRAY_NAMES.map((name) => name.replace("[m-p]", "n").replace(/[*?]/g, "a"));
    const others = [".env", "_config", "~", "a.swp", ".a.swf", "#a", "ThumbsXdb", "DS_Store"];

    expect([...examples, ...others].filter(isStray)).toEqual(examples);
  });

  it("stay among the files of a task, which would otherwise restart", () => {
    const paths = listSource(folderWith([".DS_Store"])).map(({ path }) => path);

    expect(paths).toContain("/.DS_Store");
  });
});
