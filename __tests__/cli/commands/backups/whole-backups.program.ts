import { eventually } from "../../../rootfs/sandbox";
import { createQuickRepository } from "../../../support/quick-repository";
import { outputOf, Site } from "./site";

/** Cuts an archive between two files, where tar sees no error. */
const AT_HEADER = `head -c ${512 * 2 + 7 * (512 + 8704)}`;
const IN_FILE = "head -c 51200";

let site: Site;
beforeEach(() => {
  site = new Site();
  site.fill("good");
});
afterEach(() => site.remove());

it("does not count the backup of a command that was killed", async () => {
  await site.succeed("backup --to repository");
  site.fill("later");
  const cut = `head -c 102400; : >~/sent; while [[ -e ~/sent ]]; do sleep 0.05; done`;
  site.program("bin/cat", `if [[ -e /dev/fd/4 ]]; then ${cut}; else exec /bin/cat "$@"; fi`);
  // If the command dies before it has passed on any data, restic stores nothing.
  const input = "if [[ $1 == backup ]]; then exec < <(head -c 51200; : >~/received; exec /bin/cat); fi";
  site.program("bin/restic", `${input}; PATH=\${PATH#*:} exec restic "$@"`);
  const { pid } = site.type("backup --to repository");
  await eventually(() => site.has("sent") && site.has("received"));
  process.kill(pid, "SIGKILL");
  await eventually(() => site.shell("ls repository/snapshots | wc -l") === "2\n");
  site.shell("rm sent bin/cat");

  await site.succeed("restore db");

  expect(site.content()).toBe("good");
  expect(await site.succeed("restore --list")).toMatch(/cut off.*\n\w{8} \* /);
});

it("does not count an archive that is complete, but lacks its seal", async () => {
  await site.succeed("backup --to repository");
  site.fill("written to during the copy");
  const id = site.storeUnsealed("cat", "--tag sealed");

  expect(outputOf(await site.type(`restore db ${id}`).ended)).toContain(`the backup ${id} is cut off`);
  await site.succeed("restore db");

  expect(site.content()).toBe("good");
});

it("proves that a backup is whole although the sizes of all cannot be listed", async () => {
  const id = site.storeSealed();
  site.fill("present");
  site.program("bin/restic", `[[ $1 != find || $* != *--path* ]] && PATH=\${PATH#*:} exec restic "$@"`);

  expect(await site.succeed(`restore db ${id}`)).toContain("size unknown");

  expect(site.content()).toBe("good");
});

describe("a backup of an earlier release that is cut off", () => {
  it.each([
    ["restore db", AT_HEADER, "restore db "],
    ["restore db --from repository", IN_FILE, "restore db "],
    ["recover --from repository", AT_HEADER, "--backup db="],
    ["recover", IN_FILE, "--backup db="],
  ])("is refused by %s after %s, which names the newest whole one", async (line, cut, advice) => {
    const good = site.storeUnsealed();
    site.fill("present");
    site.storeUnsealed(AT_HEADER);
    const id = site.storeUnsealed(cut);
    if (line.startsWith("recover")) site.lose();
    const before = site.content();

    const run = await site.type(line).ended;

    expect([run.code === 0, site.content()]).toEqual([false, before]);
    expect(run.stderr).toContain(`the backup ${id} is cut off, so it was not restored`);
    expect(run.stderr).toContain(`${advice}${good}`);
    expect(site.shell("ls home/db")).not.toContain("incoming");
  });
});

it("makes a backup wait for a restore, also if no master grants leases", async () => {
  site.storeUnsealed();
  site.fill("present");
  site.launcherScript("stop", ": >~/stopped-$1; until [[ -e ~/go ]]; do sleep 0.05; done");
  const restore = site.type("restore db");
  await eventually(() => site.has("stopped-import"));

  const backup = site.type("backup --to repository");
  await eventually(() => site.steps().filter((step) => step === "lock-session").length > 2);
  site.write("go", "");

  expect([(await restore.ended).code, (await backup.ended).code, site.content()]).toEqual([0, 0, "good"]);
  expect((await backup.ended).stderr).toContain("waiting for a running restore of db");
  expect(site.shell("restic dump latest /db.tar | tar -xO ./rows | uniq")).toBe("good\n");
});

it("fails if it cannot find out which jobs to start again", async () => {
  site.storeUnsealed();
  site.launcherScript(
    "jobs",
    `[[ ! -e ~/stopped-import ]] && echo '[{"job": "import", "volumes": [{"name": "db"}]}]'`,
  );

  const { code, stderr } = await site.type("restore db").ended;

  expect([code, site.stopped()]).toEqual([2, ["import"]]);
  expect(stderr).toContain("no master has listed the jobs that use db; run this command again");
});

describe("--undo", () => {
  /** Presses Ctrl-C while the service starts on its new data. */
  async function interrupt(line: string): Promise<void> {
    site.launcherScript("wait-service", ": >~/waits; while echo >&9; do sleep 0.05; done");
    const { pid, ended } = site.type(line);
    await eventually(() => site.has("waits"));
    process.kill(-pid, "SIGINT");
    await ended;
    site.launcherScript("wait-service", "true");
  }

  beforeEach(() => {
    site.storeUnsealed();
    site.fill("original");
  });

  it("reaches the original data after a restore was interrupted and repeated", async () => {
    await interrupt("restore db");
    site.fill("after the first try");
    await site.succeed("restore db");

    const printed = await site.succeed("restore db --undo");

    expect(printed).toMatch(/the undo gives db the data that it had until .*\n {2}for its other data, /);
    expect(site.content()).toBe("original");
    await site.succeed(/restore db data\.before-\S+ --undo/.exec(printed)?.[0] ?? "");
    expect(site.content()).toBe("after the first try");
  });

  it("does not swap back if it is itself interrupted and repeated", async () => {
    await site.succeed("restore db");
    await interrupt("restore db --undo");

    await site.succeed("restore db --undo");

    expect(site.content()).toBe("original");
  });

  it("does not swap back if its wait for the service is killed, and it is repeated", async () => {
    await site.succeed("restore db");
    site.launcherScript("wait-service", "exit 137");
    const killed = await site.type("restore db --undo").ended;
    site.launcherScript("wait-service", "true");

    await site.succeed("restore db --undo");

    expect([killed.code, site.content()]).toEqual([2, "original"]);
  });
});

it("prefers later backups to one that is dated a year ahead", async () => {
  const future = `--time '${new Date().getFullYear() + 2}-01-01 00:00:00'`;
  site.storeUnsealed("cat", future);
  site.fill("later");
  site.storeUnsealed();
  site.fill("present");

  const printed = await site.succeed("restore db");

  expect(site.content()).toBe("later");
  expect(printed).toContain("is dated in the future");
  expect(await site.succeed("restore --list")).toMatch(/-01-01 00:00 +unknown /);
});

it("prefers a later backup in a second repository, although the first has one that is dated ahead", async () => {
  site.storeUnsealed("cat", `--time '${new Date().getFullYear() + 2}-01-01 00:00:00'`);
  await site.succeed("backup --to repository");
  site.fill("later");
  createQuickRepository(site.path("second"));
  await site.succeed("backup --to second");
  site.shell(`cd opt/cdktf-mesos/launcher/jobs; sed 's|/repository|/second|' nightly.json >other.json`);
  site.fill("present");

  await site.succeed("restore db");

  expect(site.content()).toBe("later");
});

it("needs an id if one of two repositories cannot be read", async () => {
  const id = site.storeUnsealed();
  site.shell(`cd opt/cdktf-mesos/launcher/jobs; sed 's|/repository|/gone|' nightly.json >other.json`);

  expect((await site.type("restore db").ended).stderr).toMatch(
    /gone of the job nightly may have a newer one/,
  );
  await site.succeed(`restore db ${id}`);
});

it.each([
  ["recover", "good"],
  ["recover --start-empty db", "none"],
])("starts the services that a killed %s has left stopped", async (line, content) => {
  site.storeUnsealed();
  site.lose();
  site.launcherScript("start", "if mkdir ~/tried 2>/dev/null; then sleep 1; else rm ~/stopped-$1; fi");
  const { pid, ended } = site.type(line);
  await eventually(() => site.has("tried"));
  process.kill(pid, "SIGKILL");
  await ended;

  await site.succeed("recover");

  expect([site.content(), site.stopped()]).toEqual([content, []]);
});

it("records the time of the backup that it has recovered, for status and alerts", async () => {
  site.storeUnsealed("cat", `--time "$(date --date=@1700000000 '+%F %T')"`);
  site.lose();
  site.program(
    "opt/cdktf-mesos/bin/volumes",
    'echo db no-data 0 0 none 0; [[ $1 != note-backup ]] || echo "$*" >~/noted',
  );

  await site.succeed("recover");

  expect(site.shell("cat noted")).toBe("note-backup db ok 1700000000\n");
});
