import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";
import { program } from "commander";
import type { DeployedCluster, DeployedProject } from "../../../client/cluster/deployed-cluster";
import { command, restore } from "../../../cli/commands/restore";
import { print, progress, warn } from "../../../client/terminal/print";
import { eventually, Sandbox, shipped } from "../../rootfs/sandbox";
import { createQuickRepository, PASSWORD } from "../../support/quick-repository";

jest.mock("../../../client/terminal/print");
jest.mock("../../../client/cluster/chosen-cluster", () => ({ deployedProject: () => project }));
jest.mock("../../../client/cluster/ssh/ssh-args", () => ({ sshArgs: () => [] }));
// Programs would get the environment of Jest, and not that of this test.
jest.mock("node:child_process", () => {
  const real = jest.requireActual("node:child_process");
  const own = (name: string) => (file: string, args: string[], options: object) =>
    real[name](file, args, { env: process.env, ...options });
  return { ...real, spawn: own("spawn"), spawnSync: own("spawnSync") };
});
jest.setTimeout(120_000);

const { PATH } = process.env;
const [A, E] = ["a".repeat(16), "e".repeat(16)];
const IDENTITY = "home/db/.cdktf-mesos-identity";
const LAUNCHER = "opt/cdktf-mesos/launcher";
const YES = { autoApprove: true };

let box: Sandbox;
let cluster: DeployedCluster;

const project = { cluster: () => Promise.resolve(cluster) } as DeployedProject;
const run = (options: object, id?: string) => restore(project, "db", id, options);
const output = () => [print, progress].flatMap((one) => jest.mocked(one).mock.calls).join("\n");
const rows = () => box.read("home/db/data/rows");
const hasUnpacked = () => fs.readdirSync(box.path("home/db")).some((name) => name.startsWith("incoming"));
/** These are the scripts of an earlier release, with which a restore must work too. backups/site.ts has the present interface. */
const launcher = (name: string, body: string) =>
  box.write(`${LAUNCHER}/bin/${name}`, `#!/bin/bash\n${body}`, 0o755);

function type(line: string): Promise<unknown> {
  for (const option of Object.keys(command.opts())) command.setOptionValue(option, undefined);
  command.exitOverride().configureOutput({ writeErr: () => undefined });
  return command.parseAsync(line.split(" "), { from: "user" });
}

/** Stores a backup, and returns its id. */
function store(text: string, volume?: string): string {
  box.write("source/rows", text);
  const tags = volume ? `--tag volume:${volume},origin:empty,scheduled:nightly` : "";
  const script = `tar -cC source . | restic -r repository backup --json --stdin --stdin-filename db.tar --host home ${tags}`;
  const printed = execFileSync("sh", ["-c", script], { cwd: box.directory, env: process.env });
  return /"snapshot_id":"(\w{8})/.exec(String(printed))?.[1] ?? "";
}

beforeEach(() => {
  jest.clearAllMocks();
  box = new Sandbox();
  const folder = box.path("home/db");
  const volumes = [{ cluster: "home", name: "db", host: "one", folder, resource: "volume-db" }];
  cluster = { masters: ["one"], agents: [], volumes } as unknown as DeployedCluster;
  Object.assign(process.env, {
    PATH: `${box.path("bin")}:${PATH}`,
    HOME: box.directory,
    RESTIC_PASSWORD: PASSWORD,
    RESTIC_REPOSITORY: "",
  });
  createQuickRepository(box.path("repository"));
  // As with sshd, the command has a session and pipes of its own, and outlives its client.
  box.command("ssh", 'set -o pipefail; env -u RESTIC_PASSWORD setsid sh -c "${*: -1}" | cat');
  box.command(
    "sudo",
    '[[ $4 != volume-data ]] || exec bash ~/volume-data "${@:5}"; exec "${@/#\\/opt/$HOME/opt}"',
  );
  fs.copyFileSync(shipped("machines/scripts/backups/bin/volume-data"), box.path("volume-data"));
  for (const path of ["/opt/cdktf-mesos", "/var/lib", "/run/"]) box.relocate("volume-data", path);
  box.write("opt/cdktf-mesos/bin/volumes", "#!/bin/sh\necho db ok 0 0 ok 1000", 0o755);
  box.write("opt/cdktf-mesos/lib/node.sh", "node_settings() { NODE_ADDRESS=agent; }");
  box.write("opt/cdktf-mesos/lib/services.sh", "mesos_get() { echo '{}'; }");
  launcher(
    "status",
    `echo '[{"service": "postgres", "task": "p", "mesos": [], "volumes": [{"name": "db"}]}]'`,
  );
  for (const step of ["pause", "resume", "wait"]) launcher(`${step}-service`, `echo ${step} >>~/steps`);
  const variables = [
    { name: "RESTIC_REPOSITORY", value: box.path("repository") },
    { name: "RESTIC_PASSWORD", secret: { value: { data: btoa(PASSWORD) } } },
  ];
  const job = {
    arguments: ["/bin/back-up-volume", folder, "volume-db", "nightly"],
    environment: { variables },
  };
  box.write(`${LAUNCHER}/jobs/nightly.json`, `${JSON.stringify({ command: job })}\n`);
  box.write("home/db/data/rows", "present");
  box.write("home/db/filled", "");
});
afterEach(() => box.remove());

it("asks for an id after an empty start, restores from the program's repository, and undoes that", async () => {
  const good = store("good", A);
  store("empty site", E);
  box.write(IDENTITY, `${E} empty\n`);

  await expect(run(YES)).rejects.toThrow(new RegExp(`this volume, started empty[^]*restore db ${good}$`));
  await type(`db ${good} --auto-approve`);

  expect([rows(), box.read("steps")]).toEqual(["good", "pause\nresume\nwait\n"]);
  expect(box.read(IDENTITY)).toMatch(new RegExp(`^(?!${A}|${E})\\w{16} ${A}\n$`));
  await type("--list");
  expect(output()).toMatch(new RegExp(`${good} \\* .* min +10 KiB +home +nightly +volume aaaaaa`));
  expect(output() + box.read("ssh.calls")).not.toContain(PASSWORD);

  await type("db --undo --auto-approve");
  expect([rows(), box.read(IDENTITY)]).toEqual(["present", `${E} empty\n`]);
  expect(fs.readdirSync(box.path("home/db/data"))).toEqual(["rows"]);
  await run({ ...YES, undo: true });
  expect(rows()).toBe("good");
});

it("restores the backup of an earlier release without a question, if a repository is named", async () => {
  store("old");
  await run({ from: box.path("repository") });
  expect([rows(), box.read(IDENTITY)]).toEqual(["old", expect.stringMatching(/ untagged\n$/)]);
});

it("advises commands for the environment that it has worked on", async () => {
  store("old");
  program.setOptionValue("stack", "staging");

  await run({ from: box.path("repository") }).finally(() => program.setOptionValue("stack", undefined));

  const time = /data\.before-(\d+)/.exec(fs.readdirSync(box.path("home/db")).join())?.[1];
  expect(output().match(/npx .*/g)).toEqual([
    `npx cdktf-mesos volumes --delete db.before-${time} --stack staging`,
    "npx cdktf-mesos restore db --undo --stack staging",
  ]);
});

it("warns of a mounted folder that the backup lacks", async () => {
  const volumes = ["rows", "new", "never-used"].map((subPath) => ({ name: "db", path: "/d", subPath }));
  launcher("status", `echo '${JSON.stringify([{ service: "postgres", task: "p", mesos: [], volumes }])}'`);
  box.write("home/db/data/new/PG_VERSION", "17");
  store("old");

  await run({ from: box.path("repository") });

  expect(jest.mocked(warn).mock.calls).toEqual([[expect.stringMatching(/no folder new, so postgres/)]]);
});

it.each([
  ["--undo", "missing required argument 'volume'"],
  ["db 4f2a9c1e --undo", "--undo takes no backup"],
  ["db 4f2a9c1e --list", "--list takes no backup"],
  ["db --undo --list", "cannot be used with"],
  ["db --undo --from there", "cannot be used with"],
])("refuses %s", (line, message) => expect(type(line)).rejects.toThrow(message));

it("does not claim that a reinstalled server's volume has no backups", async () => {
  Object.assign(cluster, { nodeAddresses: [] });
  fs.rmSync(box.path(LAUNCHER), { recursive: true });
  box.command("ssh", 'line=${*: -1}; sh -c "${line//\\/etc/$HOME/etc}"');
  await expect(type("--list")).rejects.toThrow(/one has none of the cluster's files.* recover$/);

  box.write("etc/cdktf-mesos/node.env", "");
  await type("--list");
  expect(output()).toContain("db has no deployed VolumeBackup");
});

it("gets one file back as the manual says", () => {
  const manual = fs.readFileSync(join(__dirname, "../../../docs/backups.md"), "utf8");
  const script = [
    "bash volume-data copy ~/home/db volume-db | restic backup --quiet --stdin --stdin-filename notes-data.tar",
    ...(manual.match(/^restic dump .*/gm) ?? []).map((line) => line.replace("4f2a9c1e", "latest")),
  ].join("\n");
  box.write("home/db/data/uploads/logo.png", "picture");
  const env = { ...process.env, RESTIC_REPOSITORY: "repository" };

  const listed = execFileSync("bash", ["-eo", "pipefail", "-c", script], { cwd: box.directory, env });

  expect(String(listed)).toContain("./uploads/logo.png\n");
  expect(box.read("logo.png")).toBe("picture");
});

it("lets a switch that has lost its connection end before it cleans up or starts a service", async () => {
  store("good", A);
  box.command(
    "sync",
    "[[ $1 != --file-system ]] || { : >~/switching; until [[ -e ~/go ]]; do sleep 0.1; done; }",
  );
  box.command(
    "sudo",
    `[[ $4 == volume-data ]] || exec "\${@/#\\/opt/$HOME/opt}"
    case $5 in end-operation) : >~/go ;; esac
    [[ $5 == switch ]] || exec bash ~/volume-data "\${@:5}"
    bash ~/volume-data "\${@:5}" &>/dev/null &
    until [[ -e ~/switching ]]; do sleep 0.1; done; echo connection lost >&2; exit 255`,
  );
  launcher("resume-service", "cp ~/home/db/data/rows ~/seen");

  await expect(run(YES)).rejects.toThrow("connection lost");

  expect([box.read("seen"), rows()]).toEqual(["good", "good"]);
});

it("has the master fetch secrets that AWS keeps, and hides them in errors", async () => {
  fs.renameSync(box.path(LAUNCHER, "jobs/nightly.json"), box.path("fetched"));
  box.write(
    `${LAUNCHER}/jobs/nightly.json`,
    box.read("fetched").replace(/"value":\{.*?\}/, '"type":"REFERENCE"'),
  );
  launcher("fetch-secrets", "cat ~/fetched");
  box.command("restic", 'echo "$RESTIC_PASSWORD is wrong" >&2; exit 1');

  await expect(run(YES)).rejects.toThrow("of the job nightly: one: [RESTIC_PASSWORD] is wrong");
});

it("changes nothing if restic fails at the end, or there is nothing to restore", async () => {
  await expect(run(YES)).rejects.toThrow("has no backup of db");
  await expect(run({ undo: true })).rejects.toThrow("there is nothing to undo");
  const good = store("good", A);
  await expect(run(YES, "12345678")).rejects.toThrow(new RegExp(`with the id "12345678"[^]*\n${good} `));
  box.command("restic", `PATH='${PATH}' restic "$@"; [[ $1 != dump ]] || { echo damaged >&2; exit 1; }`);

  await expect(run(YES)).rejects.toThrow("damaged");

  expect(rows()).toBe("present");
  expect([fs.existsSync(box.path("steps")), hasUnpacked()]).toEqual([false, false]);
});

describe("as a process", () => {
  function start(options: object, variables = {}) {
    const code = `require.cache[require.resolve("./client/cluster/ssh/ssh-args")] = { loaded: true, exports: { sshArgs: () => [] } };
      require("./client/cluster/old-formats").provideOldFormats(() => require("./cli/migration").OLD_FORMATS);
      const cluster = ${JSON.stringify(cluster)};
      require("./cli/commands/restore/files")
        .restoreFiles({ cluster, volume: cluster.volumes[0], services: ["postgres"] }, undefined, ${JSON.stringify(options)})
        .catch((error) => console.error(error.message))`;
    const script = box.write("command", 'cd "$1"; exec "$2" --require tsx/cjs -e "$3"');
    return box.start(script, [join(__dirname, "../../.."), process.execPath, code], variables);
  }

  async function interruptAt(file: string, pid: number): Promise<void> {
    await eventually(() => fs.existsSync(box.path(file)));
    process.kill(-pid, "SIGINT");
  }

  beforeEach(() => void store("good", A));

  it("needs a confirmation for the program's repository", async () => {
    expect((await start({}).ended).stderr).toMatch(
      /has the backup \w{8} of home\/db.* from volume a{6}\n.*add --auto-approve/,
    );
    expect(rows()).toBe("present");
  });

  it("needs one for a repository that only a variable names, and shows its backup's age", async () => {
    const variables = { RESTIC_REPOSITORY: box.path("repository"), RESTIC_PASSWORD: PASSWORD };

    expect((await start({}, variables).ended).stderr).toMatch(
      /repository has the backup \w{8} of home\/db, made .* ago\).*\n.*add --auto-approve/,
    );
    expect(rows()).toBe("present");
  });

  it("starts the services again after Ctrl-C, also after a second one", async () => {
    const hang = "while echo; do sleep 0.1; done";
    launcher("pause-service", `: >~/paused; ${hang}`);
    launcher(
      "resume-service",
      "if mkdir ~/tried; then until [[ -e ~/go ]]; do sleep 0.1; done; else echo resume >~/steps; fi",
    );
    const { pid, ended } = start(YES);

    await interruptAt("paused", pid);
    await interruptAt("tried", pid);
    box.write("go", "");

    expect((await ended).stderr).toMatch(/the data of db is unchanged\ninterrupted\n$/);
    expect([rows(), box.read("steps")]).toEqual(["present", "resume\n"]);
    expect(hasUnpacked()).toBe(false);
  });

  it("ends restic on the agent after Ctrl-C", async () => {
    box.command(
      "restic",
      `[[ $1 == dump ]] || PATH='${PATH}' exec restic "$@"
      trap ': >~/ended; exit 1' TERM; : >~/dumps; while [[ -d ~ ]]; do sleep 0.1; done`,
    );
    const { pid, ended } = start(YES);

    await interruptAt("dumps", pid);

    expect((await ended).stderr).toContain("the data of db is unchanged");
    await eventually(() => fs.existsSync(box.path("ended")) && !hasUnpacked());
  });
});
