import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { servesApi } from "../support/fake-launcher";
import { START_VARIABLE } from "../../lib/contracts/container-spec";
import { BEGINS } from "../support/login-shells";
import { temporaryDirectory } from "../simulation/rehearsal/support";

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

const FINISHED = { state: "TASK_FINISHED" };

/** Runs sock-shop with a master on which each task prints two lines, and ends like this. */
function sockShop(ending: object, ...args: string[]) {
  const folder = mkdtempSync(join(directory, "project-"));
  const files = {
    terraform: `echo '${JSON.stringify(OUTPUTS)}'`,
    ssh: `echo "$*" >>calls; [[ $1 != -N ]] || exit 0; ${BEGINS}; ${servesApi(`
      status*) echo '${JSON.stringify(COPIES)}' ;;
      jobs*) echo '[{"job": "backup"}, {"job": "code"}]' ;;
      describe-task*web*) echo '{"tcpPorts":[80]}' ;;
      describe-task*) echo '{"tcpPorts":[5672,15672]}' ;;
      run-once*)
        jq .definition <<<"$params" >task.json
        event '{"kind":"stdout","text":"out\\nno end"}'; event '{"kind":"stderr","text":"err\\n"}'
        echo '${JSON.stringify({ kind: "ended", ...ending })}' ;;`)}`,
  };
  for (const [name, text] of Object.entries(files))
    writeFileSync(join(folder, name), `#!/bin/bash\n${text}\n`, { mode: 0o755 });
  const { status, stdout, stderr } = spawnSync(process.execPath, [COMMAND, ...args], {
    cwd: folder,
    encoding: "utf8",
    env: { ...process.env, HOME: folder, PATH: `${folder}:${process.env.PATH}`, TOKEN: "s3cret" },
  });
  return { status, stdout, stderr, read: (name: string) => readFileSync(join(folder, name), "utf8") };
}

describe("sock-shop run IMAGE", () => {
  it("runs no image for a typo of a service", () => {
    const run = sockShop(FINISHED, "run", "wbe", "env");

    expect(run).toMatchObject({ status: 2, stderr: expect.stringContaining("did you mean web?") });
    expect(() => run.read("task.json")).toThrow("ENOENT");
  });

  it("runs an official image, although a job has a similar name", () => {
    const run = sockShop(FINISHED, "run", "node", "env");

    expect(run).toMatchObject({ status: 0, stderr: expect.stringContaining("runs the image node:latest") });
  });

  it("prints both outputs, exits as the command does, and keeps values out of arguments", () => {
    const ending = { state: "TASK_FAILED", message: "Command exited with status 7" };

    const run = sockShop(
      ending,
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

  it("refuses its options for a job", () => {
    expect(sockShop(FINISHED, "run", "backup", "--cpus", "1")).toMatchObject({
      status: 2,
      stderr: expect.stringContaining("--cpus is for images"),
    });
  });
});

describe("sock-shop connect", () => {
  it("forwards to the only port of a service, and asks if there are several", () => {
    const web = sockShop(FINISHED, "connect", "web", "--port", "29092");

    expect(web).toMatchObject({ status: 0, stdout: "localhost:29092\nuntil Ctrl-C\n" });
    expect(web.read("calls")).toContain("-L localhost:29092:web.mesos-executeinstance.weave.local:80 ");
    expect(sockShop(FINISHED, "connect", "queue")).toMatchObject({
      status: 2,
      stderr: "sock-shop: queue declares the ports 5672, 15672; name one: npx sock-shop connect queue PORT\n",
    });
  });
});
