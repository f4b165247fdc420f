import { execFileSync } from "node:child_process";
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";

import { stageProject } from "../../../simulation/project/staged-project";
import { temporaryDirectory } from "../rehearsal/support";

describe("stageProject", () => {
  const { directory, remove } = temporaryDirectory();
  const source = join(directory, "source");
  const target = join(directory, "deep/target");
  afterAll(remove);

  const write = (path: string, text = "") => {
    mkdirSync(join(source, path, ".."), { recursive: true });
    writeFileSync(join(source, path), text);
  };

  it.each([
    ["cdktf.json", "run it in the folder of a cdktf project"],
    ["node_modules", "run npm ci first"],
  ])("fails when %s is missing", (entry, remedy) => {
    mkdirSync(source, { recursive: true });
    expect(() => stageProject(source, target)).toThrow(
      new Error(`${entry} is missing in ${JSON.stringify(source)}; ${remedy}`),
    );
    expect(existsSync(target)).toBe(false);
    write("cdktf.json", '{"language":"typescript","context":{"state":{"backend":"s3"},"other":1}}');
  });

  it("copies the project's sources, and no files of another deployment", () => {
    for (const path of ["main.ts", "lib/deep/file.txt", "node_modules/cdktf/index.js"]) write(path, path);
    for (const path of [".git/HEAD", ".env", "cdktf.out/stacks/x", "dist/x", "coverage/x"]) write(path);
    for (const path of ["terraform.mesos.tfstate", "terraform.mesos.tfstate.backup", "terraform.tfvars"])
      write(path);
    mkdirSync(target, { recursive: true });
    writeFileSync(join(target, "of-the-last-time"), "");

    stageProject(source, target);

    expect(readdirSync(target).sort()).toEqual(["cdktf.json", "lib", "main.ts", "node_modules"]);
    expect(readFileSync(join(target, "lib/deep/file.txt"), "utf8")).toBe("lib/deep/file.txt");
    expect(lstatSync(join(target, "node_modules")).isSymbolicLink()).toBe(true);
    expect(existsSync(join(target, "node_modules/cdktf/index.js"))).toBe(true);
  });

  it("forces local state files, and keeps the project's other settings", () => {
    const read = (folder: string) => JSON.parse(readFileSync(join(folder, "cdktf.json"), "utf8"));

    expect(read(target)).toEqual({ language: "typescript", context: { other: 1 } });
    expect(read(source).context.state).toEqual({ backend: "s3" });
  });

  it("copies a project without a context, and with another folder for its stacks", () => {
    write("cdktf.json", '{"output":"lib/stacks"}');
    write("lib/stacks/stacks/mesos/.terraform/terraform.tfstate");

    stageProject(source, target);

    expect(readFileSync(join(target, "cdktf.json"), "utf8")).toBe('{\n  "output": "lib/stacks"\n}\n');
    expect(readdirSync(join(target, "lib"))).toEqual(["deep"]);
  });

  it("keeps relative links, unless their target is not copied", () => {
    const links = { inside: "../main.ts", dangling: "../../nowhere", hidden: "../.env" };
    for (const [name, text] of Object.entries(links)) symlinkSync(text, join(source, "lib", name));

    stageProject(source, target);

    expect(Object.keys(links).map((name) => readlinkSync(join(target, "lib", name)))).toEqual([
      links.inside,
      links.dangling,
      join(source, ".env"),
    ]);
  });

  it("leaves out a submodule's pointer to its repository, and links to a pipe", () => {
    write("theme/.git", "gitdir: ../.git/modules/theme");
    execFileSync("mkfifo", [join(source, "theme/.env")]);

    stageProject(source, target);

    expect(readdirSync(join(target, "theme"))).toEqual([".env"]);
    expect(readlinkSync(join(target, "theme/.env"))).toBe(join(source, "theme/.env"));
  });
});
