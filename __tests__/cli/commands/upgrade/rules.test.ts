import { execFileSync } from "node:child_process";
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { breakingLines, isOlder } from "../../../../cli/commands/upgrade/changelog";
import { chooseSource, forGit, gitUrl, withoutLogins } from "../../../../cli/commands/upgrade/source";
import { DOCUMENTED_RELEASE, extractCommit } from "../../../../development/package/extract-commit";

const REPOSITORY = join(__dirname, "../../../..");

describe("the breaking changes", () => {
  const release = (name: string, ...entries: string[]) =>
    `## ${name}\n\n### Breaking\n\n${entries.map((entry) => `- ${entry}\n`).join("")}\n### Added\n\n- more\n\n`;
  const third = release("0.3.0 - 2026-12-29", "old");

  it("leave out earlier releases, and entries that the project had before their release", () => {
    const after =
      release("Unreleased", "**Mind** [this](docs/a.md)\n  - part") +
      release("0.4.0 - 2027", "seen", "new") +
      release("0.3.0", "reworded");

    expect(breakingLines(release("Unreleased", "seen") + third, after)).toEqual([
      ...["Breaking changes (Unreleased):", "- Mind this (docs/a.md)\n  - part"],
      ...["Breaking changes (0.4.0):", "- new"],
    ]);
  });

  it("are none for the same version, and all for an unknown one", () => {
    expect(breakingLines(third, third)).toEqual(["There are no breaking changes since your version."]);
    expect(breakingLines("", third)).toEqual(["Breaking changes (0.3.0):", "- old"]);
  });

  it("are found in our changelog", () => {
    const lines = breakingLines("## 0.1.0\n", readFileSync(join(REPOSITORY, "CHANGELOG.md"), "utf8"));

    expect(lines).toContain("Breaking changes (0.3.0):");
  });

  // Users run the upgrade of their installed version, which reads the changelog of the new one.
  it("reach the users of the last release, with the words that their scripts must replace", () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), "old-upgrade-"));
    const file = "cli/commands/upgrade/changelog.ts";
    extractCommit(REPOSITORY, DOCUMENTED_RELEASE, [file, "CHANGELOG.md"], folder.path);
    const script = `
      const changelogs = process.argv.slice(1).map((root) => fs.readFileSync(root + "/CHANGELOG.md", "utf8"));
      require("./${file}").breakingLines(...changelogs).join("\\n")`;

    const printed = execFileSync(process.execPath, ["-p", script, folder.path, REPOSITORY], {
      cwd: folder.path,
      encoding: "utf8",
    });

    expect(printed).toMatch(/^- In a pipe or a file, `status` .*`--json`[^]*`sick`.*`unhealthy`/m);
  });
});

it("versions are ordered by their numbers, with a release after its previews", () => {
  const versions = ["0.3.0", "0.4.0-dev.0", "0.4.0", "0.4.1", "0.10.0", "1.0.0"];

  versions.forEach((version, index) =>
    expect(versions.filter((one) => isOlder(one, version))).toEqual(versions.slice(0, index)),
  );
});

describe("the source", () => {
  const own = "/blog/node_modules/cdktf-mesos";
  const from = (dependency: string) => ({
    project: "/blog",
    home: "/blog",
    root: "/blog",
    isClone: false,
    declared: { "cdktf-mesos": dependency },
  });

  it("defaults to another cdktf-mesos that runs the command, and else to the project's URL or upstream", () => {
    const project = from("git+file:///repository");

    expect(chooseSource(undefined, project, "/clone")).toEqual({ kind: "folder", place: "/clone" });
    expect(chooseSource(undefined, project, own)).toEqual({ kind: "git", place: "git+file:///repository" });
    expect(chooseSource(undefined, { ...project, isClone: true }, "/blog").kind).toBe("upstream");
  });

  it.each([
    [undefined, "not installed from git"],
    ["latest", 'got "latest"; correct the path'],
    [__dirname, "to upgrade the project in that folder, write --project"],
  ])("is never looked up in a registry (%#)", (written, message) => {
    expect(() => chooseSource(written, from("file:vendor/a.tgz"), own)).toThrow(message);
  });

  it.each([
    ["git+file:///a/b", "file:///a/b", "HEAD"],
    ["https://example.com/a.git#v1", "https://example.com/a.git", "v1"],
    ["git@example.com:a/b.git", "git@example.com:a/b.git", "HEAD"],
    ["ssh://git@example.com:2222/a.git", "ssh://git@example.com:2222/a.git", "HEAD"],
    ["github:a/b#main", "https://github.com/a/b", "main"],
  ])("%s is fetched from %s", (written, ...expected) => {
    expect(forGit(gitUrl(written) ?? "")).toEqual(expected);
  });

  it("is printed without its token", () => {
    expect(withoutLogins("from git+https://me:t@ken@example.com/a@b")).toBe(
      "from git+https://example.com/a@b",
    );
  });
});
