/** The guard against older commits, with real repositories and the launcher's own records. */
import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";

import { newSignature, readCheckout, withCommits } from "../../../../client/cluster/releases/checkout";
import { evaluateCommits } from "../../../../client/cluster/releases/older-commit";
import { generationAt } from "../../../../machines/protocol/generation";
import { ALLOW_OLDER_VARIABLE, PERSON_VARIABLE } from "../../../../lib/contracts/release-format";
import { Master } from "../../../launcher/services/master";
import { specOf } from "../../../launcher/support/mesos-state";
import { temporaryDirectory } from "../../../simulation/rehearsal/support";

const { directory, remove } = temporaryDirectory();
afterAll(remove);

let [root, seconds] = ["", 0];
let master: Master;

function git(clone: string, ...args: string[]): string {
  const date = `${1_800_000_000 + ++seconds} +0000`;
  const identity = ["-c", "user.name=A", "-c", "user.email=a@example.com", "-c", "commit.gpgsign=false"];
  const env = { ...process.env, GIT_COMMITTER_DATE: date, GIT_AUTHOR_DATE: date };
  return execFileSync("git", [...identity, ...args], {
    cwd: join(root, clone),
    env,
    encoding: "utf8",
    stdio: "pipe",
  }).trim();
}

function commit(clone: string, count = 1): void {
  for (let index = 0; index < count; index++)
    git(clone, "commit", "--allow-empty", "-m", `Change ${seconds}`);
}

const clone = (name: string, ...options: string[]) =>
  git(".", "clone", ...options, `file://${root}/main`, name);

const checkoutIn = (project: string, web = ".") => readCheckout(root, { project, folders: { web } });

/** Does what a deploy does, and returns the verdict of the guard. */
async function deploy(project: string, folder?: string): Promise<string> {
  const checkout = checkoutIn(project, folder);
  const { result } = await master.request("live-commits", { names: ["web"] });
  const { refusal, warnings } = evaluateCommits(checkout, [{ tasks: [], older: {}, returned: [] }, result]);
  if (refusal !== undefined) return "refused";
  const image = `cdktf-mesos.local/web:${(checkout.tasks.get("web")?.commit.id ?? "0".repeat(16)).slice(0, 16)}`;
  const upload = { spec: { ...specOf({ image }), replicas: 1 } };
  const by = withCommits(newSignature(root), checkout);
  await master.request("install-service", { name: "web", upload, generation: await later(), by });
  return warnings.length > 0 ? "warned" : "deployed";
}

async function later(): Promise<number> {
  await master.clock.until(master.clock.sleep(10));
  return generationAt(master.clock.now());
}

beforeEach(() => {
  [root, master] = [fs.realpathSync(fs.mkdtempSync(join(directory, "case-"))), new Master()];
  git(".", "init", "--initial-branch=main", "main");
  commit("main", 2);
  clone("behind");
});
afterEach(() =>
  [ALLOW_OLDER_VARIABLE, PERSON_VARIABLE, "GIT_DIR"].forEach((name) =>
    Reflect.deleteProperty(process.env, name),
  ),
);

it("warns before it undoes the uncommitted changes of a colleague, but not one's own", async () => {
  fs.writeFileSync(join(root, "main/edit"), "");
  process.env[PERSON_VARIABLE] = "a@example.com";
  expect([await deploy("main"), await deploy("main")]).toEqual(["deployed", "deployed"]);

  process.env[PERSON_VARIABLE] = "b@example.com";
  expect([await deploy("behind"), await deploy("behind")]).toEqual(["warned", "deployed"]);
});

describe("a clone that is two commits behind", () => {
  beforeEach(() => commit("main", 2));

  it("is refused before and after a fetch, and accepted after a pull", async () => {
    await deploy("main");
    expect(await deploy("behind")).toBe("refused");
    git("behind", "fetch");
    expect(await deploy("behind")).toBe("refused");
    git("behind", "merge", "origin/main");
    expect(await deploy("behind")).toBe("deployed");
  });

  it("learns who has deployed what, and how to go on", async () => {
    process.env[PERSON_VARIABLE] = "b@example.com\u001b[2J";
    await deploy("main");
    const { result } = await master.request("live-commits", { names: ["web"] });
    const { refusal } = evaluateCommits(checkoutIn("behind"), [result]);

    for (const part of [
      git("main", "rev-parse", "--short=7", "HEAD"),
      "by b@example.com at",
      "git pull",
      "--allow-older",
    ])
      expect(refusal).toContain(part);
  });

  it("goes back if the user says so, and is the live one afterwards", async () => {
    await deploy("main");
    process.env[ALLOW_OLDER_VARIABLE] = "true";
    expect(await deploy("behind")).toBe("warned");
    process.env[ALLOW_OLDER_VARIABLE] = "false";
    expect([await deploy("behind"), await deploy("main"), await deploy("behind")]).toEqual([
      "deployed",
      "deployed",
      "refused",
    ]);
  });

  it("gets a warning if it has a commit of its own", async () => {
    await deploy("main");
    commit("behind");
    expect(await deploy("behind")).toBe("warned");
  });

  it("is refused after a shallow clone has deployed, if its commit was live before", async () => {
    await deploy("behind");
    clone("ci", "--depth=1");
    expect([await deploy("ci"), await deploy("behind")]).toEqual(["deployed", "refused"]);
  });

  it("is refused if it has never deployed, but a commit in between has", async () => {
    await deploy("main");
    commit("main");
    clone("ci", "--depth=1");
    expect([await deploy("ci"), await deploy("behind")]).toEqual(["deployed", "refused"]);
  });

  it("may deploy the commit to which a rollback has returned, even if other services are newer", async () => {
    await deploy("behind");
    const image = (await master.request("status", {})).result[0]?.image ?? "";
    await deploy("main");
    const by = withCommits(newSignature(root), checkoutIn("main"));
    const upload = { spec: { ...specOf({ name: "db" }), replicas: 1 } };
    await master.request("install-service", { name: "db", upload, generation: await later(), by });
    const verdict = async () =>
      evaluateCommits(checkoutIn("behind"), [
        (await master.request("live-commits", { names: ["web", "db"] })).result,
      ]).refusal;
    expect(await verdict()).toBeDefined();

    await master.request("set-image", {
      name: "web",
      image,
      generation: await later(),
      by: newSignature(root),
    });
    expect(await verdict()).toBeUndefined();
    expect(await deploy("main")).toBe("deployed");
    expect(await verdict()).toBeDefined();
  });

  it("is refused as the application of a project in another repository, and as such a project", async () => {
    git(".", "init", "other");
    commit("other");
    await deploy("other", "../main");
    expect([await deploy("other", "../behind"), await deploy("other", "../main")]).toEqual([
      "refused",
      "deployed",
    ]);

    await deploy("main", "../other");
    expect(await deploy("behind", "../other")).toBe("refused");
  });
});

it("shallow clones follow each other, but an old job cannot run again", async () => {
  for (const name of ["one", "two", "three"]) {
    commit("main", 3);
    clone(name, "--depth=1");
    expect(await deploy(name)).toBe("deployed");
  }
  expect([await deploy("three"), await deploy("one")]).toEqual(["deployed", "refused"]);
});

it("a rebased or amended branch, and another branch, are accepted", async () => {
  git("behind", "switch", "--create", "feature");
  commit("behind", 2);
  await deploy("behind");
  commit("main");
  git("behind", "pull", "--rebase", "origin", "main");
  expect(await deploy("behind")).toBe("warned");
  git("behind", "commit", "--amend", "--allow-empty", "-m", "Better");
  expect(await deploy("behind")).toBe("warned");

  commit("main");
  clone("ci", "--depth=1");
  expect([await deploy("ci"), await deploy("behind")]).toEqual(["deployed", "warned"]);
});

it("a folder without git, without a commit, or that its repository ignores, is accepted", async () => {
  git(".", "init", "empty");
  for (const folder of ["plain", "behind/ignored"]) fs.mkdirSync(join(root, folder));
  fs.writeFileSync(join(root, "behind/.gitignore"), "ignored/\n");
  commit("main");
  for (const folder of ["plain", "empty", "behind/ignored", "missing"]) {
    await deploy("main");
    expect([checkoutIn(folder).project, await deploy(folder)]).toEqual([undefined, "deployed"]);
  }
});

it("an untracked file makes a tree dirty, whatever git is set to show", () => {
  git("main", "config", "status.showUntrackedFiles", "no");
  expect(checkoutIn("main").project?.commit).toMatchObject({ isDirty: false, branch: "main" });
  fs.writeFileSync(join(root, "main/notes"), "");
  expect(checkoutIn("main").project?.commit.isDirty).toBe(true);
});

it("a subject is one short line of plain text, and a hook's repository does not count", () => {
  git("main", "commit", "--allow-empty", "-m", `$(x) \u001b[31m${"é".repeat(500)}\nmore\n\nparent 0000`);
  process.env.GIT_DIR = join(root, "behind/.git");
  const { commit: head, ancestry } = checkoutIn("main").project ?? {};

  expect([head?.subject, ancestry?.ancestors.length]).toEqual([`$(x) ${"é".repeat(95)}`, 2]);
});
