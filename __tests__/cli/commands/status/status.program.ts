import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { servesApi } from "../../../support/fake-launcher";
import { BEGINS } from "../../../support/login-shells";
import { onTerminal } from "../../../support/on-terminal";
import { temporaryDirectory } from "../../../simulation/rehearsal/support";

const STATUS = [join(__dirname, "../../../../tools/bin/cdktf-mesos.js"), "status"];

const OUTPUTS = {
  cluster: { value: { ssh_user: "ubuntu", masters: [{ host: "192.0.2.1" }] } },
  agent_addresses: { value: ["192.0.2.7"] },
  exports: { value: "export KEY=key SSH_PORT=22" },
};

const RUNNING = { framework: "F-1", state: "TASK_RUNNING", agent: "10.0.1.5", declared: true };

const REPLICAS = [
  { mesos: [{ ...RUNNING, healthy: true, well: true }] },
  { mesos: [{ ...RUNNING, healthy: false, well: false }] },
  { mesos: [{ ...RUNNING, healthy: null, well: false }] },
  { mesos: [], last_state: "TASK_FAILED", why: "it keeps crashing" },
  { mesos: [], why: "no capacity" },
].map((replica, index) => ({
  task: `web-${index + 1}-20260101000000`,
  service: "web",
  image: "web:1",
  unit: "active",
  restarts: 0,
  state: "",
  ...replica,
}));

const { directory, remove } = temporaryDirectory();
afterAll(remove);

// This ssh connects nowhere. It answers for the launcher's status, and prints nothing for any other command.
beforeAll(() => {
  const program = (name: string, text: string) =>
    writeFileSync(join(directory, name), `#!/bin/bash\n${text}\n`, { mode: 0o755 });
  program("terraform", `echo '${JSON.stringify(OUTPUTS)}'`);
  program("ssh", `${BEGINS}; ${servesApi(`status*) echo '${JSON.stringify(REPLICAS)}' ;;`)}`);
});

function run(program: string, args: string[]): { status: number | null; lines: string[] } {
  const { status, stdout } = spawnSync(program, args, {
    cwd: directory,
    env: { ...process.env, HOME: directory, PATH: `${directory}:${process.env.PATH}` },
    stdio: ["ignore", "pipe", "inherit"],
    encoding: "utf8",
  });
  return { status, lines: stdout.trimEnd().split(/\r?\n/) };
}

describe("status", () => {
  it.each<[string, [string, string[]]]>([
    ["on a terminal", onTerminal(process.execPath, ...STATUS)],
    ["in a pipe", [process.execPath, STATUS]],
  ])(
    "prints the same words %s",
    (_where, command) => {
      expect(run(...command)).toEqual({
        status: 1,
        lines: [
          "replica  state        health     agent     address  restarts  image",
          "web-1    running      healthy    10.0.1.5  -        0         web:1",
          "web-2    running      unhealthy  10.0.1.5  -        0         web:1",
          "web-3    running      starting   10.0.1.5  -        0         web:1",
          "web-4    not running  -          -         -        0         web:1",
          "web-5    not running  -          -         -        0         web:1",
          "",
          "web-4 (last state: failed): it keeps crashing",
          "web-5 (never started): no capacity",
          "",
          "1 of 5 replicas are healthy, 4 unhealthy",
        ],
      });
    },
    60_000,
  );

  it("prints the master's JSON unchanged, also on a terminal", () => {
    const { lines } = run(...onTerminal(process.execPath, ...STATUS, "--json"));

    expect(lines).toEqual([JSON.stringify(REPLICAS)]);
  }, 60_000);
});

describe("status of a healthy service", () => {
  const mesos = [{ ...RUNNING, agent: "192.0.2.7", well: true }];
  const healthy = [{ ...REPLICAS[0], mesos, volumes: [{ name: "rows" }] }];

  function answerForVolumes(answer: string): void {
    const ssh = `${servesApi(`status*) echo '${JSON.stringify(healthy)}' ;;`)}case $* in */bin/volumes*) echo ${answer} ;; esac`;
    writeFileSync(join(directory, "ssh"), `#!/bin/bash\n${BEGINS}; ${ssh}\n`);
  }

  it("names lost data in the last line", () => {
    answerForVolumes("rows no-data 0 0 none 0");

    expect(run(process.execPath, STATUS).lines.at(-1)).toBe(
      "1 of 1 replica is healthy; a volume or a disk has a fault, see above",
    );
  }, 60_000);

  it.each([
    ["rows ok 1 1 none 0", [], 0],
    ["rows no-data 0 0 none 0", [], 1],
    [":disk 4096 1000000 0 9000 9000 /var/lib/mesos", ["--json"], 1],
  ])(
    "with %j and %j exits with %d",
    (answer, flags, code) => {
      answerForVolumes(answer);

      expect(run(process.execPath, [...STATUS, ...flags]).status).toBe(code);
    },
    60_000,
  );
});
