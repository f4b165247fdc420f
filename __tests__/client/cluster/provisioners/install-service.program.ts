/** The wiring of the steps that talk to launchers, with the real ssh. `__tests__/launcher/simulation` has their rules. */
import { existsSync } from "node:fs";
import type { Socket } from "node:net";
import type { Connection } from "ssh2";
import { PINS_VARIABLE } from "../../../../lib/contracts/deploy-provisioners";
import { eventIn, EVENTS_VARIABLE } from "../../../../machines/protocol/provisioner-events";
import type { ProvisionerInputs } from "../../../../lib/contracts/provisioner-inputs";
import { makeKeyPair } from "../../../../simulation/aws/account/key-pair";
import { eventually, Sandbox } from "../../../rootfs/sandbox";
import { apiScript } from "../../../support/fake-launcher";
import { SshServer } from "./ssh-server";
import { accessTo, runProvisioner } from "./support";

let sandbox: Sandbox;
let server: SshServer;

beforeEach(async () => {
  sandbox = new Sandbox();
  sandbox.command("sudo", 'exec "$@"');
  sandbox.command("sleep", "");
  sandbox.write("key", makeKeyPair("").private, 0o600);
  server = await new SshServer(sandbox).listen();
  answer("");
});

afterEach(() => {
  server.close();
  sandbox.remove();
});

function answer(cases: string): void {
  const usual = `begin-provisioner*) echo '{"pending":[],"generation":20300101000000}' ;;
    install-service*) echo '{"isLeading":true}' ;;
    await-update*) echo '{"outcome":"running"}' ;;
    report-failure*) echo '{"others":[]}' ;;`;
  sandbox.write(
    "there/my launcher/bin/api",
    `#!/usr/bin/env bash\n${apiScript(`${cases}\n${usual}`)}`,
    0o755,
  );
}

function start(more: Partial<ProvisionerInputs["install-service"]> = {}, env: Record<string, string> = {}) {
  const access = accessTo(sandbox.path("key"), ["127.0.0.1/i-1"], { port: server.port, timeoutSec: "60" });
  const task = {
    name: "web",
    owner: { id: "1", stack: "shop" },
    spec: ['{"args":', '["$HOME \' "]}'],
    secretFiles: [],
    stack: "shop",
    sources: { project: ".", folders: { web: "." } },
  };
  return runProvisioner(
    sandbox,
    "install-service",
    { access, root: sandbox.path("there/my launcher"), ...task, limitSec: 60, ...more },
    env,
  );
}

const requests = () => sandbox.read("there/requests").match(/^\S+/gm);
const installed = (): unknown =>
  JSON.parse(/^install-service (.*)/m.exec(sandbox.read("there/requests"))?.[1] ?? "");

it("sends all that belongs to a service in one session, and none of it in a command", async () => {
  const commands: string[] = [];
  server.onCommand = (command) => void commands.push(command);
  const secret = "a\0\n".repeat(100);
  const secretFiles = [
    ['"file 1"', sandbox.write("one", secret)],
    ['"a\\"b"', sandbox.write("two", "")],
  ] as const;
  const more = { secretFiles, archiveFile: sandbox.write("files", "H4sI") };

  const run = await start(more, { [PINS_VARIABLE]: '{"my-web":["a.1"],"web":["a.2"]}' });

  expect(run).toEqual({ code: 0, stdout: "", stderr: "" });
  expect(installed()).toMatchObject({
    generation: 20300101000000,
    pulls: ["a.2"],
    upload: { spec: { args: ["$HOME ' "] }, archive: "H4sI", secrets: { "file 1": btoa(secret), 'a"b': "" } },
  });
  expect(commands.filter((command) => !command.includes("ssh_host_"))).toEqual([
    expect.not.stringContaining("web"),
  ]);
});

it("sends nothing if a secret cannot be read", async () => {
  const { code, stderr } = await start({ secretFiles: [['"A"', "missing"]] });

  expect([code, stderr]).toEqual([1, expect.stringContaining('the secret "A" cannot be read')]);
  expect(existsSync(sandbox.path("there/requests"))).toBe(false);
});

it.each([
  ["is closed", (connection: Connection) => connection.end()],
  [
    "is reset",
    (connection: Connection) => (connection as unknown as { _sock: Socket })._sock.resetAndDestroy(),
  ],
])("waits again if the connection %s during the wait, and reports no failure", async (_, breakIt) => {
  answer(
    `await-update*) [[ -e ~/waits ]] && echo '{"outcome":"running"}' || { : >~/waits; while [[ -e ~/waits ]]; do command -p sleep 0.05; done; } ;;`,
  );
  const broken = eventually(() => existsSync(sandbox.path("there/waits"))).then(() =>
    server.open.forEach((one) => breakIt(one)),
  );

  const [{ code }] = await Promise.all([start(), broken]);

  expect([code, requests()]).toEqual([
    0,
    ["begin-provisioner", "install-service", "await-update", "await-update"],
  ]);
});

it("fails with the launcher's message if the installation does, and waits for nothing", async () => {
  answer("install-service*) echo refused; false ;;");

  expect(await start()).toMatchObject({ code: 1, stderr: "refused\n" });
  expect(requests()).toEqual(["begin-provisioner", "install-service"]);
});

it("fails without a rollback if a router does not serve the service, also where its start would be enough", async () => {
  answer(
    `await-update*) event '{"kind":"routed","text":"a line"}'; echo '{"outcome":"unfinished","reason":"no router"}' ;;`,
  );
  const application = { name: "shop", deploy: "1", versions: {}, awaited: [], started: ["web"] };

  expect(await start({ application })).toMatchObject({ code: 1, stderr: "a line\nweb: no router\n" });
  expect(requests()).toEqual(["begin-provisioner", "install-service", "await-update"]);

  const { stderr } = await start({}, { [EVENTS_VARIABLE]: "json" });
  expect(eventIn(stderr.trimEnd().split("\n").at(-1) ?? "")?.failure).toMatchObject({
    service: "web",
    reason: "no router",
  });
});
