/** The real files of the last release that knew of no format, against a master with the present one. */
import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { checkOutRelease } from "../../../development/package/extract-commit";
import { NODE_JS } from "../../../lib/contracts/file-paths";
import { launcherFolder } from "../../../lib/deployment/launcher-folder";
import { makeKeyPair } from "../../../simulation/aws/account/key-pair";
import { Sandbox, shipped } from "../../rootfs/sandbox";
import { sshInto } from "../../support/login-shells";

const REFUSAL =
  "this master has format 7, which your version of cdktf-mesos does not write, so nothing was changed";
const DEFINITION = JSON.stringify({ task_id: { value: "web-1" }, labels: { labels: [] } });

const sandbox = new Sandbox();
const root = sandbox.path("opt/launcher");
const run = (script: string, args: string[], env: Record<string, string> = {}) =>
  sandbox.run(sandbox.path(script), args, { CDKTF_MESOS_SYSTEM_FOLDER: sandbox.directory, ...env });

function upload(folder: string, name: string): void {
  fs.cpSync(folder, sandbox.path(name), { recursive: true });
  sandbox.write(`${name}/etc/master`, "127.0.0.1:9");
  sandbox.write(`${name}/etc/amendments`, "\n");
}

/** All that the master stores, with the times of the last changes. */
function stored(): string {
  return execFileSync("find", [root, sandbox.path("etc"), "-printf", "%p %s %T@\\n"], { encoding: "utf8" });
}

beforeAll(async () => {
  fs.mkdirSync(sandbox.path("old"));
  checkOutRelease(sandbox.path("old"), "62b1d828");
  execFileSync(process.execPath, ["launcher/bundle.js"], { cwd: sandbox.path("old") });
  upload(sandbox.path("old/lib/mesos/launcher"), "old-upload");
  upload(launcherFolder(), "upload");
  sandbox.write("etc/cdktf-mesos/facts.env", 'NODE_ADDRESS="127.0.0.1"\n');
  for (const folder of ["run", "etc/systemd/system"]) fs.mkdirSync(sandbox.path(folder), { recursive: true });
  for (const name of ["systemctl", "mesos-execute"]) sandbox.command(name, "");
  // No process of the launcher runs here, so each command runs by itself.
  sandbox.command("node", `[[ $* == *' ping' ]] || exec '${process.execPath}' "$@"`);
  sandbox.write(NODE_JS, sandbox.read("bin/node"), 0o755);
  sandbox.relocate("upload/bin/install-launcher", NODE_JS);
  // A deploy uploads into the folder in which a login begins.
  sandbox.command("ssh", `cd '${sandbox.directory}'\n${sshInto("bash")}`);
  sandbox.command("sudo", 'exec "$@"');
  sandbox.write("key", makeKeyPair("").private, 0o600);
  expect(await run("upload/bin/install-launcher", [root, "1"])).toMatchObject({ code: 0 });
  sandbox.write("opt/launcher/tasks/web-1-20260101000000.json", DEFINITION);
  sandbox.write("opt/launcher/tasks/web-1.wanted", "web-1-20260101000000 h1 20260101000000\n");
});

afterAll(() => sandbox.remove());

test("its installer changes nothing, and says why", async () => {
  const [before, calls] = [stored(), sandbox.calls("systemctl")];

  const { code, stderr } = await run("old-upload/bin/install-launcher", [root, "1"]);

  expect([code, stderr]).toEqual([1, expect.stringContaining(REFUSAL)]);
  expect([stored(), sandbox.calls("systemctl")]).toEqual([before, calls]);
});

test.each<[string, string[], Record<string, string>?]>([
  ["start-service", ["web", "20270101000000", "60"]],
  ["start-service", ["web", "20270101000000", "60"], { MESOS_APPLICATION: "blog 1 web=h2" }],
  ["deploy-job", ["install", "report", "20270101000000"]],
  ["declare-aliases", []],
  ["deploy-image", ["cdktf-mesos.local/web:1", "files"]],
  ["drop-former-links", []],
  ["check-agents", [], { AGENT_NEEDS: "[]" }],
  ["on-masters", ["stop-service", "web"]],
  ["on-masters", ["uninstall-launcher", "1/shop", "web"]],
])("its %s %j changes nothing, and says why", async (script, args, env = {}) => {
  const before = stored();

  const { code, stdout, stderr } = await run(`old/lib/mesos/ssh/local-scripts/bin/${script}`, args, {
    SSH_HOSTS: "10.0.0.4/i-4",
    SSH_USER: "ubuntu",
    SSH_PORT: "22",
    SSH_KEY_FILE: sandbox.path("key"),
    SSH_BASTION: "",
    SSH_BASTION_PORT: "22",
    SSH_TIMEOUT_SEC: "5",
    LAUNCHER_ROOT: root,
    LAUNCHER_OWNER: "1/shop",
    DEPLOY_OPTIONS: "--owner=1/shop",
    DEFINITIONS: DEFINITION,
    ...env,
  });

  expect([code, stdout + stderr]).toEqual([1, expect.stringContaining(REFUSAL)]);
  expect(stored()).toBe(before);
});

test("its set-up-router ends before it changes the router", async () => {
  const library = "/opt/cdktf-mesos/lib/node.sh";
  const script = "old/lib/mesos/access/routes/node/bin/set-up-router";
  fs.cpSync(shipped(`machines/rootfs/common${library}`), sandbox.path(library));
  sandbox.relocate(script, library);

  expect(await run(script, ["check"])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("this machine has format 7, so its router was not changed"),
  });
});

test("its repair-host finds no scripts of tasks to replace", () => {
  const repair = sandbox.read("old/lib/machine/rootfs/host/opt/cdktf-mesos/bin/repair-host");
  const [, needed] = /repair_starts\(\) \{[^}]*?\[\[ -e \$ROOT(\S+) .* \|\| return 0/.exec(repair) ?? [];

  expect([needed, fs.existsSync(shipped(`machines/rootfs/agent/opt/cdktf-mesos${needed}`))]).toEqual([
    expect.stringContaining("/images/bin/"),
    false,
  ]);
});

test("the present installer runs again there, and its launcher sees only the real service", async () => {
  expect(await run("upload/bin/install-launcher", [root, "1"])).toMatchObject({ code: 0 });

  const { stdout } = await run("opt/launcher/bin/api", ["declarations"]);

  expect(stdout.match(/"name":"[^"]*"/g)).toEqual(['"name":"web"']);
});
