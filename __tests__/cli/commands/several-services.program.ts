import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { FORMAT } from "../../../lib/contracts/format";
import { servesApi } from "../../support/fake-launcher";
import { BEGINS } from "../../support/login-shells";
import { temporaryDirectory } from "../../simulation/rehearsal/support";

const PROGRAM = join(__dirname, "../../../tools/bin/cdktf-mesos.js");

const CLUSTER = {
  name: "blog",
  format: FORMAT,
  ssh_user: "admin",
  ssh_port: 22,
  key_file: "key",
  outdated: [],
  urls: [],
  masters: [{ host: "192.0.2.1" }],
  agents: [{ host: "192.0.2.7" }],
  node_addresses: ["10.0.1.4", "10.0.1.5"],
};

const VOLUMES = { "blog-data": { id: "1", agent: "agent-1", host: "192.0.2.7" } };

const REPLICAS = [
  {
    name: "web",
    mesos: [{ framework: "F", state: "TASK_RUNNING", agent: "10.0.1.5", healthy: true, well: true }],
  },
  { name: "db" },
  { name: "cache", restarts_with: ["blog-db"] },
  { name: "mail", unit: "inactive" },
].map(({ name, ...rest }) => ({
  task: `blog-${name}-1-20260101000000`,
  service: `blog-${name}`,
  application: "blog",
  image: `${name}:1`,
  unit: "active",
  restarts: 0,
  state: "",
  mesos: [],
  ...rest,
}));

const DECLARATIONS = [
  {
    name: "blog-db",
    spec: { container: { archive: "a" } },
    restartsOthers: false,
  },
  { name: "report", isJob: true, isStopped: true },
  { name: "backup", isJob: true, isStopped: true, stoppedFor: { kind: "restore" } },
];

const { directory, remove } = temporaryDirectory();
afterAll(remove);

// This ssh connects nowhere. It records each command, and a restart gives the task a new framework.
beforeAll(() => {
  const program = (name: string, text: string) =>
    writeFileSync(join(directory, name), `#!/bin/bash\n${text}\n`, { mode: 0o755 });
  program(
    "terraform",
    `echo '${JSON.stringify({ mesos_cluster_blog_0123abcd: { value: CLUSTER }, mesos_volumes_blog: { value: VOLUMES } })}'`,
  );
  program(
    "ssh",
    `${BEGINS}; echo "$*" >>calls
    ${servesApi(`
      status*) echo '${JSON.stringify(REPLICAS)}' | sed "s/\\"F\\"/\\"F$(grep -c restart-replica requests)\\"/" ;;
      declarations*) echo '${JSON.stringify(DECLARATIONS)}' ;;
      service-log*'["blog-db"],"lines":10'*) event '${JSON.stringify({ source: "blog-db-1 stdout", lines: Array.from({ length: 10 }, (_, index) => `${index + 1} | x`) })}' ;;
      suspend-starts*) sleep 0.2; echo SUSPENDED >>calls; event '"suspended"' ;;
      jobs*) echo '[{"job":"report"}]' ;;
      stop*) echo STOPPED >>calls ;;`)}
    case $* in
      *192.0.2.7*NODE_ADDRESS*) echo 'Permission denied' >&2; exit 255 ;;
      *kept-logs?blog-*) printf '%s\\n' '3 blog-web-1 stdout | third' '1 blog-web-1 stdout | first' '2 blog-db-1 stdout | second' ;;
    esac`,
  );
});

function start(program: string, args: readonly string[]): SpawnSyncReturns<string> {
  const env = { ...process.env, HOME: directory, PATH: `${directory}:${process.env.PATH}` };
  return spawnSync(program, args, { cwd: directory, env, encoding: "utf8" });
}

/** Runs a command. */
function run(...args: string[]): {
  status: number | null;
  stdout: string;
  stderr: string;
  /** The values of the parameters of each such request. */
  asked: (request: string) => string[];
} {
  for (const file of ["calls", "requests"]) writeFileSync(join(directory, file), "");
  const result = start(process.execPath, [PROGRAM, ...args]);
  return {
    ...result,
    asked: (request) =>
      (
        readFileSync(join(directory, "requests"), "utf8").match(new RegExp(`(?<=^${request} ).*`, "gm")) ?? []
      ).map((params) => Object.values(JSON.parse(params) as object).join(" ")),
  };
}

describe("ps", () => {
  it("lists the named services with the names of their agents, and succeeds although one does not run", () => {
    const { status, stdout } = run("ps", "web", "db");

    expect(status).toBe(0);
    expect(stdout.trimEnd().split("\n")).toEqual([
      "replica     state        health   agent    address  restarts  image",
      "blog-db-1   not running  -        -        -        0         db:1",
      "blog-web-1  running      healthy  agent-1  -        0         web:1",
    ]);
  });

  it.each([[["--cluster", "other", "ps"]], [["ps", "web", "--cluster", "other"]]])(
    "chooses the cluster by %j",
    (args) => {
      expect(run(...args)).toMatchObject({ status: 2, stderr: expect.stringContaining('"other"') });
    },
  );
});

describe("logs", () => {
  it.each([[[]], [["blog"]]])("reads all services for no name, or their application: %j", (names) => {
    expect(run("logs", ...names, "--tail", "5").asked("service-log")).toEqual([
      "blog-cache,blog-db,blog-mail,blog-web 5",
    ]);
  });

  it("says that it shows only 10 lines if more may exist, unless you choose a number", () => {
    expect(run("logs", "db").stderr).toContain("showing the last 10 lines of each log, stdout before stderr");
    expect(run("logs", "-f", "web").stderr).toContain("showing");
    expect(run("logs", "web").stderr).not.toContain("showing");
    expect(run("logs", "db", "--tail", "10").stderr).not.toContain("showing");
  });

  it("asks how the launcher has started only the services that are not healthy", () => {
    expect(run("logs", "web", "db").asked("start-log")).toEqual(["blog-db 10"]);
  });

  it("prints only the text with --no-log-prefix, and reports a limit that was reached", () => {
    const { stdout, stderr, asked } = run("logs", "--no-log-prefix", "db");

    expect([stdout.slice(0, 12), asked("start-log")]).toEqual(["1 | x\n2 | x\n", []]);
    expect(stderr).toContain("add --tail all");
    expect(run("logs", "--no-log-prefix", "-f", "db").stdout).toBe(stdout);
    expect(run("logs", "--no-log-prefix", "-t", "db").stdout).toMatch(/^[\dT:-]+ first\n/);
  });

  it("follows several services over one connection", () => {
    expect(run("logs", "-f", "--tail", "3", "web", "db").asked("service-log")).toEqual([
      "blog-web,blog-db 3 true",
    ]);
  });

  it("prints the last kept lines of each replica in the order of time", () => {
    expect(run("logs", "web", "db", "-t", "-n", "1").stdout.match(/\w+$/gm)).toEqual(["second", "third"]);
  });
});

describe("restart", () => {
  it("takes each service once, after those that it restarts with, and leaves a stopped one alone", () => {
    const { asked, stdout, stderr } = run("restart");

    expect(asked("restart-replica")).toEqual(["blog-db-1", "blog-cache-1", "blog-web-1"]);
    expect(stdout).toContain("blog-mail stays stopped");
    expect(stderr.match(/\S+ keeps the files/g)).toEqual(["blog-db keeps the files"]);
  });

  it("leaves the stopped services of an application alone", () => {
    expect(run("restart", "blog").asked("restart-replica")).toEqual([
      "blog-db-1",
      "blog-cache-1",
      "blog-web-1",
    ]);
  });

  it("asks for the status only at the start, after the stop and at the end, in one session beside that of its lease", () => {
    expect(run("restart", "db", "--no-deps").asked("status")).toHaveLength(3);
    expect(readFileSync(join(directory, "calls"), "utf8").match(/\/bin\/api/g)).toHaveLength(2);
  });

  it("leaves out those that follow with --no-deps", () => {
    expect(run("restart", "db", "--no-deps").asked("restart-replica")).toEqual(["blog-db-1"]);
  });
});

describe("kill", () => {
  it("lets no task start from before it goes to the agent until the service is stopped", () => {
    run("kill", "web");

    expect(
      readFileSync(join(directory, "calls"), "utf8")
        .match(/SUSPENDED|192\.0\.2\.7|STOPPED/g)
        ?.join(" "),
    ).toMatch(/^SUSPENDED (192\S+ )+STOPPED$/);
  });

  it.each([
    [[], 2, [], "use --all"],
    [["-s", "HOP", "db"], 2, [], "a signal like HUP"],
    [["-9", "db"], 2, [], "write -s 9 instead of -9"],
    [["-s", "sighup", "web"], 1, [], "blog-web-1 did not get the signal: cannot log in"],
    [["db"], 0, ["blog-db"], "blog-db does not run"],
  ])("%j exits with %d, and stops %j", (args, code, stopped, message) => {
    const { status, asked, stderr } = run("kill", ...args);

    expect([status, asked("stop"), stderr]).toEqual([code, stopped, expect.stringContaining(message)]);
  });
});

describe("exec", () => {
  it.each([
    ["web", "cannot log in to agent-1: Permission denied"],
    ["mail", "mail is stopped; to start it: npx cdktf-mesos start blog-mail"],
  ])("explains why it cannot enter %s", (name, reason) => {
    expect(run("exec", name, "id")).toMatchObject({ status: 2, stderr: `cdktf-mesos: ${reason}\n` });
  });
});

it("backup takes the short name of a volume, and restore does not guess", () => {
  expect(run("backup", "data", "--to", "").stderr).toContain("backing up blog-data");
  expect(run("restore", "data").stderr).toContain("deployed: blog-data. Use the full name");
});

describe("stop and start", () => {
  it.each([[[]], [["web", "misspelt"]]])("stop %j stops nothing", (names) => {
    const { status, asked } = run("stop", ...names);

    expect([status, asked("stop")]).toEqual([2, []]);
  });

  it("stop accepts several services", () => {
    expect(run("stop", "web", "db").asked("stop")).toEqual(["blog-web", "blog-db"]);
  });

  it.each([
    [["--all"], ["blog-cache", "blog-db", "blog-mail", "blog-web"]],
    [["--jobs"], ["report"]],
    [
      ["--jobs", "web"],
      ["report", "blog-web"],
    ],
  ])("stop %j stops %j", (args, stopped) => {
    expect(run("stop", ...args).asked("stop")).toEqual(stopped);
  });

  it.each([
    [[], ["blog-mail", "report"]],
    [["mail"], ["blog-mail"]],
  ])("start %j starts %j", (names, started) => {
    expect(run("start", ...names).asked("start")).toEqual(started);
  });
});
