import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { apiScript } from "../support/fake-launcher";
import { START_VARIABLE } from "../../lib/contracts/container-spec";
import { temporaryDirectory } from "../tools/simulation/rehearsal/support";

const COMMAND = join(__dirname, "../../tools/bin/sock-shop.js");

const { directory, remove } = temporaryDirectory();
afterAll(remove);

const OUTPUTS = {
  cluster: { value: { ssh_user: "ubuntu", masters: [{ host: "192.0.2.1" }] } },
  agent_addresses: { value: ["192.0.2.7"] },
  exports: { value: "export KEY=key SSH_PORT=22" },
};

const COPIES = ["web", "queue"].map((service) => ({
  task: `${service}-1-20261224030000`,
  service,
  mesos: [{ state: "TASK_RUNNING", agent: "10.0.0.4" }],
}));

/** A launcher whose only sandbox is the project's folder. Its agent misses as many requests as the task's variable `MISSED` says. */
const LAUNCHER = `LAUNCHER_ROOT=$HOME LAUNCHER_SECRETS=$HOME LAUNCHER_RUN=$HOME/run
launcher_lock_offers() { :; }
launcher_unlock_offers() { :; }
mesos_end_frameworks() { :; }
sandbox_url() { echo "./$2"; }
mesos_read() {
  local file offset length
  echo >>requests
  (($(wc -l <requests) > $(jq -r '[.command.environment.variables[] | select(.name == "MISSED").secret.value.data | @base64d][0] // 0' task.json))) || return 28
  IFS='&' read -r file offset length <<<"$1"
  if [[ $2 == .offset ]]; then wc -c <"$file"; else tail -c "+$((\${offset#*=} + 1))" "$file" | head -c "\${length#*=}"; fi
}`;

const NEVER_ANSWERS = "MISSED=1000";
const LOG = "I1224 03:00:00.000000     7 executor.cpp:740]";
const SUBSCRIBED = "Subscribed with ID F-1\n";

function ended(state: string, details: string): string {
  return `${SUBSCRIBED}Submitted task 't' to agent 'A-1'
Received status update TASK_RUNNING for task 't'
Received status update ${state} for task 't'\n  ${details}\n`;
}

/** Runs sock-shop in a folder that is also its master, where mesos-execute prints this log. */
function sockShop(log: string, ...args: string[]) {
  const folder = mkdtempSync(join(directory, "project-"));
  for (const name of ["bin", "lib", "tasks", "jobs"]) mkdirSync(join(folder, name));
  const files = {
    terraform: `echo '${JSON.stringify(OUTPUTS)}'`,
    sudo: 'exec "$@"',
    ssh: `echo "$*" >>calls; [[ $1 == -N ]] || eval "$(sed "s#/opt/cdktf-mesos/launcher#$HOME#g" <<<"\${*: -1}")"`,
    "mesos-execute": `cp "\${2#*file://}" task.json; env >variables; cat log; grep -q Submitted log || exec sleep 30`,
    "bin/is-leading": "",
    "bin/api": apiScript(`
      status*) echo '${JSON.stringify(COPIES)}' ;;
      jobs*) echo '[{"job": "backup"}, {"job": "code"}]' ;;
      describe-task*web*) echo '{"tcpPorts":[80]}' ;;
      describe-task*) echo '{"tcpPorts":[5672,15672]}' ;;`),
  };
  for (const [name, text] of Object.entries(files))
    writeFileSync(join(folder, name), `#!/bin/bash\n${text}\n`, { mode: 0o755 });
  for (const [name, text] of Object.entries({
    log,
    stdout: "out\nno end",
    stderr: `Marked '/' as rslave\n${LOG} Forked command at 9\n${LOG} Killed the following process trees:\n[ \n--- 9 sh\n]\nerr\n`,
    "lib/launcher.sh": LAUNCHER,
    "jobs/backup.job": "",
    "tls.env": '# TLS\nLIBPROCESS_SSL_ENABLED=true\n LIBPROCESS_SSL_CA_FILE = "/my ca.pem"\r\n',
    "lib/mesos.sh": "",
    "lib/sandbox.sh": "",
  }))
    writeFileSync(join(folder, name), text);
  const { status, stdout, stderr } = spawnSync(process.execPath, [COMMAND, ...args], {
    cwd: folder,
    encoding: "utf8",
    env: {
      ...process.env,
      HOME: folder,
      PATH: `${folder}:${process.env.PATH}`,
      OFFER_SEC: "1",
      OUTPUT_SEC: args.includes(NEVER_ANSWERS) ? "0" : undefined,
      TOKEN: "s3cret",
    },
  });
  return { status, stdout, stderr, read: (name: string) => readFileSync(join(folder, name), "utf8") };
}

describe("sock-shop run IMAGE", () => {
  it("runs no image for a typo of a service", () => {
    const run = sockShop("", "run", "wbe", "env");

    expect(run).toMatchObject({ status: 2, stderr: expect.stringContaining("did you mean web?") });
    expect(() => run.read("task.json")).toThrow("ENOENT");
  });

  it("runs an official image, although a job has a similar name", () => {
    const run = sockShop(ended("TASK_FINISHED", ""), "run", "node", "env");

    expect(run).toMatchObject({ status: 0, stderr: expect.stringContaining("runs the image node:latest") });
  });

  it("gives mesos-execute the master's settings for TLS", () => {
    const run = sockShop(ended("TASK_FINISHED", ""), "run", "alpine:3");

    expect(run.read("variables").split("\n")).toEqual(
      expect.arrayContaining(["LIBPROCESS_SSL_ENABLED=true", "LIBPROCESS_SSL_CA_FILE=/my ca.pem"]),
    );
  });

  it("prints both outputs, exits as the command does, and keeps values out of arguments", () => {
    const log = ended("TASK_FAILED", "message: 'Command exited with status 7'");

    const run = sockShop(
      log,
      "run",
      "-e",
      "TOKEN",
      "--time-limit",
      "5",
      "alpine",
      "--",
      "echo",
      "-n",
      "$(id) '",
    );

    expect(run).toMatchObject({
      status: 7,
      stdout: "out\nno end",
      stderr: "sock-shop: no service is named alpine, so this runs the image alpine:latest\nerr\n",
    });
    for (const text of ["s3cret", btoa("s3cret")]) expect(run.read("calls")).not.toContain(text);
    expect(JSON.parse(run.read("task.json"))).toMatchObject({
      command: {
        arguments: ["echo", "-n", "$(id) '"],
        environment: {
          variables: [
            { name: "TOKEN", secret: { value: { data: btoa("s3cret") } } },
            { name: START_VARIABLE, value: '{"seccomp":true}' },
          ],
        },
      },
      container: { mesos: { image: { cached: false } } },
      max_completion_time: { nanoseconds: 5e9 },
    });
  });

  it.each([
    ["no room", SUBSCRIBED, 2, "no agent has room for 0.2 CPUs and 256 MiB"],
    ["the time limit", ended("TASK_FAILED", "reason: REASON_MAX_COMPLETION_TIME_REACHED"), 124, "time limit"],
    ["a lost agent", ended("TASK_LOST", "message: 'Agent removed'"), 2, "TASK_LOST"],
  ])("reports %s", (_, log, status, words) => {
    expect(sockShop(log, "run", "alpine:3")).toMatchObject({
      status,
      stderr: expect.stringContaining(words),
    });
  });

  it("waits for the last output while the agent is busy", () => {
    const run = sockShop(ended("TASK_FINISHED", ""), "run", "-e", "MISSED=4", "alpine:3");

    expect(run).toMatchObject({ status: 0, stdout: "out\nno end", stderr: "err\n" });
  });

  it("warns if the agent never hands over the output", () => {
    const run = sockShop(ended("TASK_FINISHED", ""), "run", "-e", NEVER_ANSWERS, "alpine:3");

    expect(run).toMatchObject({ status: 0, stderr: expect.stringContaining("output may be missing") });
  });

  it("refuses its options for a job", () => {
    expect(sockShop("", "run", "backup", "--cpus", "1")).toMatchObject({
      status: 2,
      stderr: expect.stringContaining("--cpus is for images"),
    });
  });
});

describe("sock-shop connect", () => {
  it("forwards to the only port of a service, and asks if there are several", () => {
    const web = sockShop("", "connect", "web", "--port", "29092");

    expect(web).toMatchObject({ status: 0, stdout: "localhost:29092\nuntil Ctrl-C\n" });
    expect(web.read("calls")).toContain("-L localhost:29092:web.mesos-executeinstance.weave.local:80 ");
    expect(sockShop("", "connect", "queue")).toMatchObject({
      status: 2,
      stderr: "sock-shop: queue declares the ports 5672, 15672; name one: npx sock-shop connect queue PORT\n",
    });
  });
});
