/** A repository that git cannot read is an error, and never a project without git. */
import * as fs from "node:fs";
import { join } from "node:path";
import { requireUntracked } from "../../../../cli/commands/change-passwords/secrets-file";
import { SECRETS_FILE } from "../../../../cli/new-project/secrets";
import { signatureOf } from "../../../../client/cluster/provisioners/deploy/release";
import { personIn, readCheckout } from "../../../../client/cluster/releases/checkout";
import { relationTo } from "../../../../client/cluster/releases/repository";
import { ownName } from "../../../../client/cluster/state-copy/holder";
import { BUILDS_VARIABLE } from "../../../../lib/contracts/deploy-provisioners";
import { ignoreInGit } from "../../../../lib/contracts/git-ignore";
import { PERSON_VARIABLE } from "../../../../lib/contracts/release-format";
import { temporaryDirectory } from "../../../simulation/rehearsal/support";
import { commitFiles, gitIn, writeFiles } from "../../../support/repositories";

const { directory, remove } = temporaryDirectory();
afterAll(remove);

let [root, app] = ["", ""];
beforeEach(() => {
  root = fs.realpathSync(fs.mkdtempSync(join(directory, "case-")));
  app = commitFiles(join(root, "app"), { "deploy/main.ts": "" });
  jest.replaceProperty(process, "env", { ...process.env });
});
afterEach(() => jest.restoreAllMocks());

const sources = (folder: string) => ({ project: join(folder, "deploy"), folders: { web: ".." } });
const read = (folder = app) => readCheckout(root, sources(folder)).project;
const write = (files: Record<string, string>) => () => writeFiles(app, files);
const erase = (path: string) => fs.rmSync(join(app, path), { recursive: true });

function replaceGit(script?: string): void {
  process.env.PATH = root;
  if (script) fs.writeFileSync(join(root, "git"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}

/** Git's own switch for this case, which needs no second user. */
const giveAway = () =>
  Object.assign(process.env, {
    GIT_TEST_ASSUME_DIFFERENT_OWNER: "1",
    GIT_CONFIG_GLOBAL: join(root, "gitconfig"),
    GIT_CONFIG_NOSYSTEM: "1",
  });

it.each<[string, () => unknown, string]>([
  ["belongs to another user", giveAway, "git config --global --add safe.directory"],
  ["is read in German", () => Object.assign(giveAway(), { LANGUAGE: "de", LC_ALL: "C.UTF-8" }), "dubious"],
  ["is on a computer without git", () => replaceGit(), "git is not installed"],
  ["makes git crash", () => replaceGit("kill -9 $$"), "SIGKILL"],
  ["has a damaged HEAD", write({ ".git/HEAD": "" }), "not a git repository"],
  ["is damaged within another", () => (commitFiles(root), erase(".git/HEAD")), "its .git is damaged"],
  ["has a damaged branch", write({ ".git/refs/heads/main": "" }), "git symbolic-ref failed"],
  ["has lost its commit", write({ ".git/refs/heads/main": "1".repeat(40) }), "git cat-file failed"],
  ["has a damaged index", write({ ".git/index": "damaged" }), "index"],
  ["has a damaged configuration", write({ ".git/config": "[" }), "bad config"],
  ["has gone from a work tree", () => (erase(".git"), write({ ".git": "gitdir: /gone" })()), "/gone"],
])("a repository that %s is an error", (_, damage, reason) => {
  damage();
  expect(() => read()).toThrow(`the git repository at ${app} cannot be read`);
  expect(() => read()).toThrow(reason);
});

it("reads another user's repository after the advised command", () => {
  giveAway();
  gitIn(root, "config", "--file", join(root, "gitconfig"), "--add", "safe.directory", app);
  expect(read()?.folder).toBe(app);
});

it("a project without git needs no git, also beside an empty .git", () => {
  erase(".git");
  fs.mkdirSync(join(app, ".git"));
  replaceGit();
  expect(read()).toBeUndefined();
  expect(() => requireUntracked(app)).not.toThrow();
});

it("a partial clone that lacks the live commit is no error", () => {
  gitIn(app, "config", "uploadpack.allowFilter", "true");
  gitIn(root, "clone", "--filter=blob:none", `file://${app}`, "partial");
  const live = gitIn(commitFiles(app), "rev-parse", "HEAD");
  const relation = () => relationTo(read(join(root, "partial")) as never, live);

  expect(relation()).toBeUndefined();
  gitIn(join(root, "partial"), "fetch");
  expect(relation()).toBe("older");
});

it("a deploy stops, but a destroy and a manual change go on", () => {
  giveAway();
  const sign = (builds: string) => {
    process.env[BUILDS_VARIABLE] = builds;
    return signatureOf({ stack: "web", sources: sources(app) });
  };
  expect(() => sign("true")).toThrow("safe.directory");
  expect(sign("false").commit).toBeUndefined();
  expect(personIn(app)).not.toBe("");
});

it("a new secret is not saved where git cannot say whether it tracks the file", () => {
  giveAway();
  expect(() => requireUntracked(app)).toThrow("safe.directory");
});

it("the variables of a hook lead to no other repository", () => {
  commitFiles(app, { [SECRETS_FILE]: "" });
  const other = commitFiles(join(root, "other"), { ".git/info/exclude": "*.tfstate\n" });
  Object.assign(process.env, { GIT_DIR: `${other}/.git`, GIT_INDEX_FILE: `${other}/.git/index` });

  expect(() => requireUntracked(app)).toThrow("git rm --cached");
  ignoreInGit(app, ["*.tfstate"]);
  expect(fs.readFileSync(join(app, ".gitignore"), "utf8")).toBe("*.tfstate\n");
});

it("a lock names the person as a release does", () => {
  process.env[PERSON_VARIABLE] = "ann@example.com";
  expect(ownName()).toBe("ann@example.com (a command)");
});
