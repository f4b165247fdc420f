import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { servesApi } from "../../../support/fake-launcher";
import { BEGINS } from "../../../support/login-shells";
import { temporaryDirectory } from "../../../simulation/rehearsal/support";

const COMMAND = join(__dirname, "../../../../tools/bin/sock-shop.js");

const { directory, remove } = temporaryDirectory();
afterAll(remove);

const OUTPUTS = {
  cluster: { value: { ssh_user: "ubuntu", masters: [{ host: "192.0.2.1" }] } },
  agent_addresses: { value: ["192.0.2.7", "192.0.2.8"] },
  exports: { value: "export KEY=key SSH_PORT=22" },
};

const CHECKS = JSON.stringify(["carts", "user"].map((service) => ({ service, port: 80, path: "/health" })));

/**
 * A folder whose ssh reaches all machines but these, lists the health checks when asked for them, and
 * runs any other command locally. The services' answers are what curl prints.
 */
function project(name: string, { gone, curl }: { gone: string; curl: string }) {
  const folder = join(directory, name);
  mkdirSync(folder);
  const program = (file: string, text: string) =>
    writeFileSync(join(folder, file), `#!/bin/bash\n${text}\n`, { mode: 0o755 });
  writeFileSync(join(folder, "outputs"), JSON.stringify(OUTPUTS));
  program("terraform", `cat '${folder}/outputs'`);
  program("curl", curl);
  program(
    "ssh",
    `if [[ $* == *@192.0.2.${gone}* ]]; then echo "no route" >&2; exit 255; fi\n` +
      `[[ $* != */bin/api* ]] || { ${BEGINS}; }; ${servesApi(`health-checks*) echo '${CHECKS}' ;;`)}` +
      'while [[ $1 != ubuntu@* ]]; do shift; done\nexec bash -c "$2"',
  );
  return folder;
}

async function health(folder: string, ...args: string[]) {
  const child = spawn(process.execPath, [COMMAND, "health", ...args], {
    cwd: folder,
    env: { ...process.env, HOME: folder, PATH: `${folder}:${process.env.PATH}` },
  });
  let [stdout, stderr] = ["", ""];
  child.stdout.setEncoding("utf8").on("data", (text: string) => (stdout += text));
  child.stderr.setEncoding("utf8").on("data", (text: string) => (stderr += text));
  const [code] = (await once(child, "close")) as [number];
  return { code, stdout, stderr };
}

describe("the command sock-shop health", () => {
  it("skips an agent that is gone, prints a line for each service, and sets the exit code", async () => {
    // some services answer after 10 seconds while their database is away
    const patient = '[[ $* == *"--max-time 15 "* ]] || exit 28';
    const healthy = `${patient}; printf '{"health":[{"service":"x","status":"OK"}]}\\n200\\t'`;
    const unhealthy = `[[ $* != *//user.* ]] || { printf '\\n000\\tno such host'; exit 6; }; ${healthy}`;
    const [all, one, none] = await Promise.all([
      health(project("all", { gone: "7", curl: healthy })),
      health(project("one", { gone: "9", curl: unhealthy }), "--timeout", "0"),
      health(project("none", { gone: "[78]", curl: healthy })),
    ]);

    expect(all).toEqual({
      code: 0,
      stdout:
        "service  health   because\ncarts    healthy\nuser     healthy\n\n2 of 2 services are healthy\n",
      stderr: "",
    });
    expect(one).toEqual({
      code: 1,
      stdout:
        "service  health     because\ncarts    healthy\nuser     unhealthy  no answer: no such host\n\n1 of 2 services are healthy\n",
      stderr: "",
    });
    expect(none).toEqual({
      code: 2,
      stdout: "",
      stderr: "sock-shop: no machine could be reached: agent-1: no route; agent-2: no route\n",
    });
  });

  it("checks only the unhealthy services again, until all are healthy", async () => {
    const healthy = `printf '{}\\n200\\t'`;
    // each is asked by a process of its own; the first time user is unhealthy
    const curl = `echo "\${*: -1}" >>asked; [[ $* != *//user.* || $(grep -c //user. asked) -gt 1 ]] || exit 7; ${healthy}`;
    const folder = project("again", { gone: "9", curl });
    const { code, stdout } = await health(folder, "--timeout", "30");

    expect({ code, last: stdout.trimEnd().split("\n").at(-1) }).toEqual({
      code: 0,
      last: "2 of 2 services are healthy",
    });
    const asked = readFileSync(join(folder, "asked"), "utf8").trimEnd().split("\n");
    expect(asked.map((url) => /\w+(?=\.mesos)/.exec(url)?.[0]).sort()).toEqual(["carts", "user", "user"]);
  });
});
