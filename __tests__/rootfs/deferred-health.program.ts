/** The steps of a deploy around a service that has started, and never becomes healthy. */
import { makeKeyPair } from "../../tools/simulation/aws/account/key-pair";
import { Sandbox, shipped } from "./sandbox";

const COMMANDS = {
  "begin-update": '[ "$1" = db ] || echo deferred db 60',
  "wait-service": 'case "$1 $3" in "db --started") exit 5 ;; db*) exit 1 ;; esac',
  "install-service": "",
  "next-generation": "",
  "defer-wait": "",
  "fail-update": "",
};
const START = ["20261221120000", "60"];

it.each([
  ["its own step defers the wait", ["start-service", "db", ...START], "db", 0, "defer-wait db shop 60"],
  ["a plain dependent starts", ["start-service", "init", ...START], "db", 0, "wait-service init 60"],
  [
    "one that needs its health does not",
    ["start-service", "web", ...START],
    "",
    1,
    "fail-update db shop today",
  ],
  ["the last step fails", ["end-update"], "", 1, "fail-update db shop today"],
])("%s", async (_, [script, ...args], started, code, last) => {
  const sandbox = new Sandbox();
  try {
    for (const [name, text] of Object.entries(COMMANDS))
      sandbox.write(`launcher/bin/${name}`, `#!/bin/sh\necho ${name} "$@" >"$HOME/last"\n${text}\n`, 0o755);
    sandbox.command("ssh", 'exec sh -c "${*: -1}"');
    sandbox.command("sudo", 'exec "$@"');
    const result = await sandbox.run(shipped(`mesos/ssh/local-scripts/bin/${script}`), args, {
      SSH_HOSTS: "192.0.2.1/i-1",
      SSH_USER: "admin",
      SSH_PORT: "22",
      SSH_TIMEOUT_SEC: "0",
      SSH_BASTION: "",
      SSH_BASTION_PORT: "22",
      LAUNCHER_ROOT: sandbox.path("launcher"),
      MESOS_APPLICATION: "shop today db=1",
      MESOS_AWAITED: script === "end-update" ? "" : "db",
      MESOS_STARTED: started,
      SSH_KEY_FILE: sandbox.write("key", makeKeyPair("").private, 0o600),
    });

    expect(result).toMatchObject({ code });
    expect(result.stderr.includes("failed-dependency=db\n")).toBe(code !== 0);
    expect(sandbox.read("last")).toBe(`${last}\n`);
  } finally {
    sandbox.remove();
  }
});
