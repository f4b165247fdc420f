import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { eventually } from "../../simulation/aws/account/eventually";
import { makeKeyPair } from "../../simulation/aws/account/key-pair";
import { servesApi } from "../support/fake-launcher";
import { BEGINS } from "../support/login-shells";
import { temporaryDirectory } from "../simulation/rehearsal/support";

const COMMAND = join(__dirname, "../../tools/bin/sock-shop.js");

const { directory, remove } = temporaryDirectory();
afterAll(remove);

const OUTPUTS = {
  cluster: { value: { ssh_user: "ubuntu", masters: [{ host: "192.0.2.1" }, { host: "192.0.2.2" }] } },
  agent_addresses: { value: ["192.0.2.7", "192.0.2.8"] },
  exports: { value: `export KEY="$HOME"'/a key'\nexport SSH_PORT=2222\nexport MASTER=192.0.2.1` },
};

const running = { state: "TASK_RUNNING", healthy: true, well: true, agent: "10.0.0.4", address: "10.32.0.1" };
const unwell = { ...running, well: false };

function copy(name: string, mesos: readonly object[], state = "TASK_RUNNING") {
  const service = name.replace(/-\d+$/, "");
  const image = `weaveworksdemos/${service}:0.4.8`;
  return { task: `${name}-20261125091918`, service, image, unit: "active", restarts: 0, state, mesos };
}

/** The end of an ssh that prints the file `copies`, or `jobs` if it is asked for those and there is one. */
const answerOf = (folder: string, more = "") =>
  `${BEGINS}; ${servesApi(`${more}\nstatus*) cat '${folder}/copies' ;; jobs*) cat '${folder}/jobs' 2>/dev/null || echo '[]' ;;`)}cat '${folder}/copies'`;

let projects = 0;

/** A folder in which Terraform prints these outputs, and ssh to all masters but the first prints this status. */
function project(outputs: object | undefined, copies: readonly object[] = []) {
  const folder = join(directory, `project-${projects++}`);
  mkdirSync(folder);
  const program = (name: string, text: string) =>
    writeFileSync(join(folder, name), `#!/bin/bash\n${text}\n`, { mode: 0o755 });
  writeFileSync(join(folder, "outputs"), JSON.stringify(outputs ?? {}));
  writeFileSync(join(folder, "copies"), JSON.stringify(copies));
  program("terraform", outputs === undefined ? "echo no state >&2; exit 1" : `cat '${folder}/outputs'`);
  program(
    "ssh",
    `printf '%s\\n' "$*" >>'${folder}/calls'; [[ $* != *@192.0.2.1* ]] || { echo gone >&2; exit 255; }; ${answerOf(folder)}`,
  );
  return folder;
}

function sockShop(folder: string, ...args: string[]) {
  return sockShopWith({}, folder, ...args);
}

function sockShopWith(env: Readonly<Record<string, string>>, folder: string, ...args: string[]) {
  const { status, stdout, stderr } = spawnSync(process.execPath, [COMMAND, ...args], {
    cwd: folder,
    env: { ...process.env, HOME: folder, PATH: `${folder}:${process.env.PATH}`, ...env },
    encoding: "utf8",
  });
  return { status, stdout, stderr };
}

describe("the command sock-shop status", () => {
  it("lists every replica, asks the next master when one is gone, and exits with 0", () => {
    const folder = project(OUTPUTS, [
      copy("carts-10", [running]),
      copy("carts-2", [{ ...running, healthy: null }]),
    ]);

    expect(sockShop(folder, "status")).toEqual({
      status: 0,
      stdout: [
        "replica   state    health   agent     address    restarts  image",
        "carts-2   running  -        10.0.0.4  10.32.0.1  0         carts:0.4.8",
        "carts-10  running  healthy  10.0.0.4  10.32.0.1  0         carts:0.4.8",
        "",
        "2 of 2 replicas are healthy",
        "",
      ].join("\n"),
      stderr: "",
    });
    const calls = readFileSync(join(folder, "calls"), "utf8");
    expect(calls).toContain(`-i ${folder}/a key -p 2222`);
    expect(calls).toMatch(/@192\.0\.2\.2 .*\/bin\/api/);
  });

  it("shows the last and the next run of each job, exits with 1 if one has failed, and distinguishes jobs from services", () => {
    const folder = project(OUTPUTS, [copy("carts-1", [running])]);
    const last = {
      state: "TASK_FAILED",
      began: 3600,
      ended: 3612,
      seconds: 12,
      exitCode: 3,
      message: "it broke",
    };
    writeFileSync(
      join(folder, "jobs"),
      JSON.stringify([{ job: "report", last, next: 90_000, failed: true, waits: null }]),
    );

    const { status, stdout } = sockShopWith({ TZ: "UTC" }, folder, "status");

    expect(status).toBe(1);
    expect(stdout).toContain("report  1970-01-01T01:00  failed  3     12 s  1970-01-02T01:00\n");
    expect(stdout).toContain("report has failed: it broke; for its output, run: npx sock-shop logs report\n");
    expect(sockShop(folder, "stop", "report").stderr).toContain("report is a job, not a service");
    expect(sockShop(folder, "run", "report", "now").stderr).toContain(
      "report is a job, which runs as it was deployed",
    );
  });

  it("gives ssh the key from an agent of its own, however the file was saved", () => {
    const folder = project(OUTPUTS, [copy("carts-1", [running])]);
    const { private: key, public: publicKey } = makeKeyPair("");
    writeFileSync(join(folder, "a key"), `\uFEFF${key.replaceAll("\n", "\r\n")}`, { mode: 0o600 });
    writeFileSync(
      join(folder, "ssh"),
      `#!/bin/bash
socket=$(tr '"' '\\n' <<<"$*" | grep '/cdktf-mesos-agent\\.'); SSH_AUTH_SOCK=$socket ssh-add -L >'${folder}/keys'
${answerOf(folder)}`,
      { mode: 0o755 },
    );

    expect(sockShop(folder, "status")).toMatchObject({ status: 0, stderr: "" });
    expect(readFileSync(join(folder, "keys"), "utf8")).toContain(publicKey.trim());
  });

  it.each([
    [
      "is unhealthy",
      [{ ...unwell, healthy: false }],
      "carts-1  running  unhealthy  10.0.0.4  10.32.0.1  0         carts:0.4.8",
    ],
    ["has not started", [], "carts-1  not running  -       -      -        0         carts:0.4.8"],
    [
      "is pulled",
      [{ ...unwell, state: "TASK_STAGING" }],
      "carts-1  staging  healthy  10.0.0.4  10.32.0.1  0         carts:0.4.8",
    ],
    [
      "runs by another definition than the declared one",
      [{ ...unwell, declared: false, image: "weaveworksdemos/carts:0.4.7" }],
      "carts-1  other (running)  healthy  10.0.0.4  10.32.0.1  0         carts:0.4.7",
    ],
    [
      "is on an agent that does not answer",
      [{ ...unwell, reachable: false }],
      "carts-1  unreachable  -       10.0.0.4  10.32.0.1  0         carts:0.4.8",
    ],
    [
      "runs twice",
      [running, running],
      "carts-1  running  healthy  10.0.0.4  10.32.0.1  0         carts:0.4.8",
    ],
  ])("exits with 1 when one %s", (_what, mesos, line) => {
    const { status, stdout } = sockShop(project(OUTPUTS, [copy("carts-1", mesos, "TASK_FAILED")]), "status");

    expect(status).toBe(1);
    expect(stdout.split("\n")).toEqual(
      expect.arrayContaining([
        line,
        `0 of 1 replica is healthy${line.includes(" healthy ") ? "" : ", 1 unhealthy"}`,
      ]),
    );
  });

  it("ends with the number of healthy replicas, also after remarks", () => {
    const { cluster, ...others } = OUTPUTS;
    const outputs = { ...others, cluster: { value: { ...cluster.value, outdated: ["shop-agent-1"] } } };
    const folder = project(outputs, [
      copy("carts-1", [{ ...unwell, reachable: false }]),
      { ...copy("user-1", [], ""), last_state: "TASK_LOST", why: "its agent was lost" },
      { ...copy("user-db-1", [], ""), last_state: "TASK_LOST", why: "its agent was lost" },
      // the master that answers is on standby
      copy("payment-1", [], ""),
    ]);

    const { status, stdout } = sockShop(folder, "status");

    expect(status).toBe(1);
    expect(stdout).toMatch(/^user-1 +not running /m);
    expect(stdout.split("\n").slice(5)).toEqual([
      "",
      "payment-1 (never started): to see why, run: npx sock-shop logs SERVICE",
      "user-1 (last state: lost), user-db-1 (last state: lost): its agent was lost",
      "10.0.0.4 does not answer; if it stays away, its tasks start elsewhere in about a minute",
      "shop-agent-1 is out of date; for the reasons, run: npx sock-shop renew --dry-run",
      "",
      "0 of 4 replicas are healthy, 4 unhealthy",
      "",
    ]);
  });

  it("lists stopped services, and images without their registries", () => {
    const agents = { ...running, agent: "10.0.160.10", address: "10.32.100.13" };
    const registry = "registry.example:5000/mirror/library";
    const folder = project(OUTPUTS, [
      { ...copy("catalogue-db-1", [agents]), image: `${registry}/mysql:5.7.44-oraclelinux` },
      { ...copy("session-db-1", [running]), image: "redis:6.0" },
      { ...copy("carts-1", []), unit: "inactive", image: `${registry}/carts@sha256:0a1b2c3d4e5f60718293` },
      { ...copy("cartsy-1", [running]), image: "carts:1", service: "cartsy" },
      { ...copy("plain-1", [running]), image: null },
    ]);

    const { stdout } = sockShop(folder, "status");

    expect(stdout.split("\n")).toEqual([
      "replica         state    health   agent        address       restarts  image",
      "carts-1         stopped  -        -            -             0         carts@0a1b2c3d4e5f",
      "cartsy-1        running  healthy  10.0.0.4     10.32.0.1     0         carts:1",
      "catalogue-db-1  running  healthy  10.0.160.10  10.32.100.13  0         mysql:5.7.44-oraclelinux",
      "plain-1         running  healthy  10.0.0.4     10.32.0.1     0         -",
      "session-db-1    running  healthy  10.0.0.4     10.32.0.1     0         redis:6.0",
      "",
      "4 of 5 replicas are healthy",
      "",
    ]);
  });

  it("exits with 1 when there is no replica", () => {
    expect(sockShop(project(OUTPUTS), "status")).toMatchObject({ status: 1, stderr: "" });
  });

  it("prints JSON for programs", () => {
    const copies = [copy("carts-1", [running])];
    const { status, stdout } = sockShop(project(OUTPUTS, copies), "status", "--json");

    expect({ status, copies: JSON.parse(stdout) }).toEqual({ status: 0, copies });
  });

  it("keeps running with --watch while no master answers, and prints the changes", async () => {
    const folder = project(OUTPUTS, [copy("carts-1", [])]);
    const child = spawn(process.execPath, [COMMAND, "status", "--watch"], {
      cwd: folder,
      env: { ...process.env, HOME: folder, PATH: `${folder}:${process.env.PATH}` },
    });
    let [stdout, stderr] = ["", ""];
    child.stdout.setEncoding("utf8").on("data", (text: string) => (stdout += text));
    child.stderr.setEncoding("utf8").on("data", (text: string) => (stderr += text));
    const told = (line: string) => eventually(() => stdout.includes(line), 30_000);

    try {
      expect(await told("0 of 1 replica is healthy")).toBe(true);
      writeFileSync(join(folder, "copies"), JSON.stringify([copy("carts-1", [running])]));
      expect(await told("1 of 1 replica is healthy")).toBe(true);
      rmSync(join(folder, "copies"));
      expect(await eventually(() => stderr.includes("sock-shop: no master could be queried"), 30_000)).toBe(
        true,
      );
      writeFileSync(
        join(folder, "copies"),
        JSON.stringify([copy("carts-1", [running]), copy("user-1", [running])]),
      );
      expect(await told("2 of 2 replicas are healthy")).toBe(true);
    } finally {
      child.kill();
    }
    await once(child, "exit");
  });

  it("exits with 2 if no master answers, and names them", () => {
    const alone = {
      ...OUTPUTS,
      cluster: { value: { ssh_user: "ubuntu", masters: [{ host: "192.0.2.1" }] } },
    };

    expect(sockShop(project(alone), "status")).toEqual({
      status: 2,
      stdout: "",
      stderr: "sock-shop: no master could be queried: master-1: gone\n",
    });
  });

  it("exits with 2 if the cluster has no services yet, and prints the fix", () => {
    const folder = project(OUTPUTS);
    const script = `${BEGINS}; exit 127`;
    writeFileSync(join(folder, "ssh"), `#!/bin/bash\n${script}\n`);

    expect(sockShop(folder, "status")).toEqual({
      status: 2,
      stdout: "",
      stderr:
        "sock-shop: no master could be queried: master-1: it has no launcher; deploy the stack of the services first\n",
    });
  });

  it("identifies a machine by its instance id, because a successor at its address has another host key", () => {
    const masters = [{ host: "192.0.2.2", instance_id: "i-0a" }];
    const agents = [{ host: "192.0.2.7", instance_id: "i-0b" }];
    const folder = project({ ...OUTPUTS, cluster: { value: { ssh_user: "ubuntu", masters, agents } } }, []);
    mkdirSync(join(folder, ".cdktf-mesos/known_hosts.d"), { recursive: true });
    writeFileSync(join(folder, ".cdktf-mesos/known_hosts.d/i-0a"), "i-0a ssh-ed25519 AAAAC3\n");
    sockShop(folder, "status");
    sockShop(folder, "ssh", "agent-1", "true");
    sockShop(folder, "ssh", "agent-2", "true");

    const calls = readFileSync(join(folder, "calls"), "utf8").trimEnd().split("\n");
    const known = (call: string) =>
      /StrictHostKeyChecking=(\S+) .* HostKeyAlias=(\S+) .*ubuntu@(\S+)/.exec(call)?.slice(1);
    expect(calls.map(known)).toEqual([
      ["yes", "i-0a", "192.0.2.2"],
      ["accept-new", "i-0b", "192.0.2.7"],
      ["accept-new", "192.0.2.8", "192.0.2.8"],
    ]);
  });

  it("prints Terraform's error without its frame and colours", () => {
    const folder = project(undefined);
    mkdirSync(join(folder, "cdktf.out/stacks/mesos"), { recursive: true });
    writeFileSync(join(folder, "cdktf.out/stacks/mesos/cdk.tf.json"), '{"terraform":{"backend":{"s3":{}}}}');
    rmSync(join(folder, "terraform"));

    const { status, stderr } = sockShop(folder, "status");

    expect(status).toBe(2);
    expect(stderr).toMatch(
      /^connecting to the state of the stack mesos\n.*, got "Error: [^\u001b]*"; run npx cdktf-mesos diff mesos, /,
    );
  });

  it("exits with 2 if nothing is deployed, and prints the fix", () => {
    const folder = project(undefined);

    expect(sockShop(folder, "status")).toEqual({
      status: 2,
      stdout: "",
      stderr: `sock-shop: the stack mesos must be deployed in ${JSON.stringify(folder)}, got "no synthesized stacks"; go to the project's folder, which has a cdktf.json\n`,
    });
  });
});

describe("the command sock-shop", () => {
  it("prints the URL of the shop", () => {
    expect(sockShop(project(OUTPUTS), "open")).toEqual({
      status: 0,
      stdout: "http://192.0.2.7\nhttp://192.0.2.8\n",
      stderr: "",
    });

    const balanced = { ...OUTPUTS, shop_urls: { value: ["https://shop.example.com"] } };
    expect(sockShop(project(balanced), "open")).toMatchObject({ stdout: "https://shop.example.com\n" });
  });

  it("prints the URL in CDKTF_MESOS_URL instead", () => {
    const env = { CDKTF_MESOS_URL: "http://127.0.0.1:8080" };

    expect(sockShopWith(env, project(OUTPUTS), "open")).toMatchObject({ stdout: "http://127.0.0.1:8080\n" });
  });

  it("reads the given stack", () => {
    const { status, stderr } = sockShop(project(undefined), "--stack", "payments", "open");

    expect(status).toBe(2);
    expect(stderr).toContain("the stack payments must be deployed");
  });

  it("forwards to the Mesos web UI through a master that answers", () => {
    const folder = project(OUTPUTS);
    writeFileSync(join(folder, "copies"), 'http://10.0.0.2:5050\nuser = "name:password"\n');

    expect(sockShop(folder, "console", "--port", "1081")).toEqual({
      status: 0,
      stdout: expect.stringMatching(
        /^http:\/\/10\.0\.0\.2:5050\nuser = "name:password"\nSOCKS proxy: localhost:1081, until Ctrl-C\n/,
      ),
      stderr: "",
    });
    const calls = readFileSync(join(folder, "calls"), "utf8").trimEnd().split("\n");
    expect(calls.at(-1)).toMatch(
      /^-N -D localhost:1081 -o ExitOnForwardFailure=yes -i \S+\/a key -p 2222 .* ubuntu@192\.0\.2\.2$/,
    );
  });

  it.each(["0", "65536", "x"])("refuses the port %s", (port) => {
    const { status, stderr } = sockShop(project(OUTPUTS), "console", "--port", port);

    expect(status).not.toBe(0);
    expect(stderr).toContain("It must be a port, from 1 to 65535.");
  });

  it.each([
    "status",
    "logs",
    "events",
    "start",
    "stop",
    "restart",
    "run",
    "exec",
    "connect",
    "ssh",
    "open",
    "console",
    "health",
    "load-test",
    "lost-machines",
  ])("has help for %s, with its exit codes once and the stack, in 80 columns", (name) => {
    const { status, stdout, stderr } = sockShop(directory, name, "--help");

    expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
    expect(stdout.split("\nExit codes:\n  0 ")).toHaveLength(2);
    expect(stdout).toMatch(/^ {2}--stack <name>/m);
    expect(stdout.split("\n").filter((line) => line.length > 80)).toEqual([]);
  });

  it("prints no error when its output is closed", async () => {
    const folder = project(OUTPUTS, [copy("carts-1", [running])]);
    const child = spawn(process.execPath, [COMMAND, "status", "--watch"], {
      cwd: folder,
      env: { ...process.env, HOME: folder, PATH: `${folder}:${process.env.PATH}` },
    });
    let stderr = "";
    child.stderr.setEncoding("utf8").on("data", (text: string) => (stderr += text));
    await once(child.stdout, "data");
    child.stdout.destroy();

    expect(await once(child, "close")).toEqual([0, null]);
    expect(stderr).toBe("");
  });

  it.each([
    [["connect"]],
    [["nothing"]],
    [["logs", "carts", "--tail", "x"]],
    [["logs", "carts", "--since", "yesterday"]],
    [["logs", "carts", "--until", "1h", "--follow"]],
    [["logs", "carts", "--since", "1h", "--runs", "5"]],
    [["status", "--colour"]],
    [["health", "--colour"]],
    [["load-test", "--rate", "x"]],
    [["load-test", "--on-cluster", "--max-errors", "1"]],
  ])("exits with 2 for the arguments %j", (args) => {
    const { status, stdout, stderr } = sockShop(project(OUTPUTS), ...args);

    expect({ status, stdout }).toEqual({ status: 2, stdout: "" });
    expect(stderr).toMatch(/^error: /);
  });

  it.each(["logs", "start", "stop", "restart"])(
    "%s lists the services if it gets an unknown name",
    (name) => {
      const folder = project(OUTPUTS, [copy("user-1", [running]), copy("carts-1", []), copy("carts-2", [])]);

      expect(sockShop(folder, name, "cart")).toEqual({
        status: 2,
        stdout: "",
        stderr:
          'sock-shop: SERVICE must be a deployed service, got "cart"; did you mean carts? deployed: carts, user\n',
      });
    },
  );

  it("restart names the services that restart too", () => {
    const folder = project(OUTPUTS);
    const before = copy("user-db-1", [{ ...running, framework: "F-1" }]);
    writeFileSync(join(folder, "copies"), JSON.stringify([before]));
    const cases = `restart-replica*) sed -i s/F-1/F-2/ copies ;; dependents*) echo '["user","api"]' ;;`;
    writeFileSync(join(folder, "ssh"), `#!/bin/bash\n${answerOf(folder, cases)}`);

    expect(sockShop(folder, "restart", "user-db")).toEqual({
      status: 0,
      stdout:
        "user-db-1 was restarted and is healthy\n" +
        "user restarts too, within half a minute\napi restarts too, within half a minute\n",
      stderr: "  user-db-1: stopping\n",
    });
  });

  it("ssh runs a command on the named node, passes its options on, and returns its exit code", () => {
    const folder = project(OUTPUTS);

    expect(sockShop(folder, "ssh", "agent-2", "--", "ls", "-l")).toMatchObject({ status: 0, stderr: "" });
    expect(sockShop(folder, "ssh", "192.0.2.7", "ls")).toMatchObject({ status: 0, stderr: "" });
    expect(sockShop(folder, "ssh", "master-1", "ls")).toEqual({ status: 255, stdout: "", stderr: "gone\n" });
    const calls = readFileSync(join(folder, "calls"), "utf8").trimEnd().split("\n");
    expect(calls.map((call) => call.replace(/^.* ubuntu@/, ""))).toEqual([
      "192.0.2.8 ls -l",
      "192.0.2.7 ls",
      "192.0.2.1 ls",
      // to see whether its host key has changed
      "192.0.2.1",
    ]);
  });

  it("ssh finds a node by its address within the cluster", () => {
    const folder = project(OUTPUTS);
    writeFileSync(join(folder, "copies"), "10.0.0.5\n");

    expect(sockShop(folder, "ssh", "10.0.0.5", "id")).toMatchObject({ status: 0, stdout: "10.0.0.5\n" });
  });

  it("ssh lists the nodes if it gets an unknown name", () => {
    expect(sockShop(project(OUTPUTS), "ssh", "agent-3")).toEqual({
      status: 2,
      stdout: "",
      stderr:
        "sock-shop: MACHINE must be one of master-1, master-2, agent-1, agent-2 or one of their addresses, " +
        'got "agent-3"\n',
    });
  });

  it("stop stops on every master, and exits with 1 naming one that was not reached", () => {
    const folder = project(OUTPUTS, [copy("carts-1", [running])]);

    expect(sockShop(folder, "stop", "carts")).toEqual({
      status: 1,
      stdout: "carts is stopped\n",
      stderr:
        "sock-shop: not reached: master-1; carts may start again there, so run this command again later\n",
    });
    const calls = readFileSync(join(folder, "calls"), "utf8");
    expect(calls).toContain("ubuntu@192.0.2.1 ");
    expect(readFileSync(join(folder, "requests"), "utf8")).toContain('stop {"name":"carts"}');
  });

  it("logs reports a master that was not reached", () => {
    const folder = project(OUTPUTS, [copy("carts-1", [unwell])]);

    const { status, stderr } = sockShop(folder, "logs", "carts", "--tail", "7");

    expect({ status, stderr }).toEqual({ status: 0, stderr: "sock-shop: master-1: gone\n" });
    expect(readFileSync(join(folder, "requests"), "utf8").match(/^\S+-log .*/gm)).toEqual(
      ["start", "service"].map((kind) => `${kind}-log {"services":["carts"],"lines":7}`),
    );
  });

  /** A folder in which the agents answer like this when they are asked for kept logs. */
  function keeping(first: string, second: string) {
    const folder = project(OUTPUTS, [copy("carts-1", [running])]);
    const text = `#!/bin/bash
printf '%s\\n' "$*" >>'${folder}/calls'
${BEGINS}
case "$*" in
  *@192.0.2.7*) ${first} ;;
  *@192.0.2.8*) ${second} ;;
  *) ${answerOf(folder)} ;;
esac
`;
    writeFileSync(join(folder, "ssh"), text);
    return folder;
  }

  const FOREIGN = "echo 'sudo: /opt/cdktf-mesos/bin/kept-logs: command not found' >&2; exit 1";
  const NO_LOGS = "keeps no logs, because sock-shop has not set it up";

  it("logs --since asks the agents, and names those that keep none", () => {
    const folder = keeping("echo '1766311200.5 carts-1 stdout | one'", FOREIGN);

    const { status, stdout, stderr } = sockShop(folder, "logs", "carts", "--since", "2025-12-21T10:00Z");

    expect({ status, stderr }).toEqual({ status: 0, stderr: `sock-shop: agent-2 ${NO_LOGS}\n` });
    expect(stdout).toMatch(/^2025-12-21T\d\d:\d\d:00 carts-1 stdout \| one\n$/);
    const calls = readFileSync(join(folder, "calls"), "utf8");
    expect(calls).toMatch(
      /ubuntu@192\.0\.2\.7 .* sudo \/opt\/cdktf-mesos\/bin\/kept-logs carts 1766311200 \d+'\n/,
    );
  });

  it.each([
    ["a service that wrote nothing", "carts", "true", 0, /^sock-shop: carts wrote nothing from /],
    ["an unknown service", "cart", "true", 2, /got "cart"; did you mean carts\? deployed: carts\n$/],
    ["agents that keep none", "carts", FOREIGN, 2, /agent-1 keeps no logs.*agent-2 keeps no logs/],
  ])("logs --since reports %s", (_, service, answer, status, words) => {
    expect(sockShop(keeping(answer, answer), "logs", service, "--since", "1h")).toEqual({
      status,
      stdout: "",
      stderr: expect.stringMatching(words) as string,
    });
  });

  it("start reports an unreachable master, and succeeds if the others start the service", () => {
    const folder = project(OUTPUTS, [copy("carts-1", [])]);

    const { status, stdout, stderr } = sockShop(folder, "start", "carts");

    expect(status).toBe(0);
    expect(stdout).toMatch(/carts is healthy\n$/);
    expect(stderr).toContain("sock-shop: not reached: master-1\n");
  });

  /** A folder whose ssh ends by this code where its arguments hold these words, and else prints the copies. */
  function failing(words: string, code: number) {
    const folder = project(OUTPUTS, [copy("carts-1", [running])]);
    writeFileSync(
      join(folder, "ssh"),
      `#!/bin/bash\n[[ $* != *"${words}"* ]] || exit ${code}\n${answerOf(folder, `"${words}"*) false ;;`)}\n`,
    );
    return folder;
  }

  it("start exits with 1 if the service does not become healthy", () => {
    const folder = project(OUTPUTS, [copy("carts-1", [])]);
    const cases = `await-service*) echo '{"outcome":"failed","reason":"it is late"}' ;;`;
    writeFileSync(join(folder, "ssh"), `#!/bin/bash\n${answerOf(folder, cases)}\n`);

    expect(sockShop(folder, "start", "carts")).toEqual({
      status: 1,
      stdout: "",
      stderr: "carts: it is late\n",
    });
  });

  it.each([
    [["start", "carts"], "await-service", 1, 2],
    [["console"], "-N -D", 255, 2],
    [["logs", "carts", "--follow"], "service-log", 1, 2],
    [["logs", "carts"], "service-log", 1, 2],
    [["stop", "carts"], "stop", 1, 2],
    [["ssh", "agent-1", "false"], "false", 1, 1],
  ])("for %j, if %j exits with %d, exits with %d", (args, words, code, status) => {
    expect(sockShop(failing(words, code), ...args)).toMatchObject({
      status,
      stdout: expect.not.stringMatching(/is healthy|is stopped/),
    });
  });
});
