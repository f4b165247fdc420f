import { createHash } from "node:crypto";
import { chmodSync, readdirSync } from "node:fs";

import { makeKeyPair } from "../../tools/simulation/aws/account/key-pair";
import { readableLine } from "../../tools/cluster-client/ssh/login-shell";
import { shellWord } from "../../tools/terminal/shell-word";
import { BEGINS, inEachLoginShell, sshInto } from "../support/login-shells";
import { Sandbox, shipped } from "./sandbox";

const SCRIPT = shipped("mesos/ssh/local-scripts/bin/on-masters");

const KEY = makeKeyPair("").private;

/** Nothing of the user's own counts: the key is in the agent. */
const OWN_OPTIONS = [
  "KexAlgorithms=-sntrup761x25519-sha512*",
  "IdentityFile=none",
  "GlobalKnownHostsFile=/dev/null",
  "BatchMode=yes",
  "LogLevel=ERROR",
];

const OPTIONS = [
  ...["-p", "22"],
  ...[...OWN_OPTIONS, "ConnectTimeout=15", "ServerAliveInterval=15", "ServerAliveCountMax=4"].flatMap(
    (option) => ["-o", option],
  ),
];

/** Options for a machine nobody knows. */
const NEW = ["StrictHostKeyChecking=accept-new", expect.stringMatching(/^HostKeyAlgorithms=ecdsa-/)];

const HINT = (what: string, hosts: string) =>
  `${what}: none of the masters (${hosts}) could be reached.\n` +
  "Is your address in admin_cidrs?\n" +
  "If the machines are gone: set CDKTF_MESOS_FORGET_CLUSTER=true and destroy again.\n";

describe("on-masters", () => {
  let sandbox: Sandbox;
  let env: Record<string, string>;

  beforeEach(() => {
    sandbox = new Sandbox();
    sandbox.command("sleep", "");
    env = {
      SSH_HOSTS: "10.0.0.4/i-4 10.0.0.5/i-5",
      SSH_USER: "ubuntu",
      SSH_PORT: "22",
      SSH_KEY_FILE: sandbox.write("demo key", KEY, 0o600),
      SSH_BASTION: "",
      SSH_BASTION_PORT: "22",
      LAUNCHER_ROOT: "/opt/cdktf-mesos/launcher",
    };
  });

  afterEach(() => sandbox.remove());

  /** An ssh that ends with these codes, by host. */
  function sshEnds(codes: Record<string, number>): void {
    const cases = Object.entries(codes).map(
      ([host, code]) => `*@${host}*) ${code === 255 ? ":" : BEGINS}; echo "on ${host}" >&2; exit ${code} ;;`,
    );
    sandbox.command("ssh", `case "$*" in ${cases.join(" ")} esac`);
  }

  /** An ssh that runs the command here, and a launcher whose script prints its arguments. */
  function sshRunsHere(ssh = sshInto("sh")): void {
    const home = sandbox.path("home of the user there");
    sandbox.command("ssh", `export HOME='${home}'; mkdir -p "$HOME"; cd\n${ssh}`);
    sandbox.command("sudo", 'exec "$@"');
    sandbox.write("my launcher/bin/stop-task", "#!/usr/bin/env bash\nprintf '<%s>' \"$@\"\n", 0o755);
    Object.assign(env, { SSH_HOSTS: "10.0.0.4/i-4", LAUNCHER_ROOT: sandbox.path("my launcher") });
  }

  it("tries masters that are gone only once, and needs none of them", async () => {
    sandbox.command("ssh", `echo 'Connection refused' >>"$4"; exit 255`);
    const run = await sandbox.run(SCRIPT, ["stop-service", "web"], {
      ...env,
      GONE_HOSTS: "10.0.0.4 10.0.0.5",
    });

    expect(run).toMatchObject({ code: 0, stderr: expect.stringContaining("do not come back") });
    expect(sandbox.calls("ssh")).toHaveLength(2);
  });

  it("runs the script on every master", async () => {
    sshEnds({ "10.0.0.4": 0, "10.0.0.5": 0 });
    const script = "/opt/cdktf-mesos/launcher/bin/stop-task";

    expect(await sandbox.run(SCRIPT, ["stop-task", "web"], env)).toMatchObject({ code: 0, stdout: "" });
    expect(sandbox.calls("ssh")).toEqual(
      ["10.0.0.4", "10.0.0.5"].map((host) => [
        ...["-F", "none", "-E", expect.any(String), ...OPTIONS],
        ...["-o", `HostKeyAlias=i-${host.at(-1)}`],
        ...["-o", `UserKnownHostsFile="${sandbox.path(`.cdktf-mesos/known_hosts.d/i-${host.at(-1)}`)}"`],
        ...NEW.flatMap((option) => ["-o", option]),
        `ubuntu@${host}`,
        readableLine(`if [ -x ${script} ]; then sudo ${script} web; fi`),
      ]),
    );
  });

  it("removes the uploads of its own stack only", async () => {
    sshRunsHere();
    const folder = "home of the user there/.cdktf-mesos";
    for (const id of ["own", "other"]) sandbox.write(`${folder}/web.${id}.secrets`, "");

    await sandbox.run(SCRIPT, ["stop-service", "web"], { ...env, LAUNCHER_OWNER: "own/shop" });

    expect(readdirSync(sandbox.path(folder))).toEqual(["web.other.secrets"]);
  });

  it.each([
    ["stop-service", ["web"], ["launcher/bin/stop-task", "webs.json", "webs.secrets"]],
    ["uninstall-launcher", [], ["web.json", "web.secrets", "webs.json", "webs.secrets"]],
  ])("removes the files that deploys left for %s in the user's home", async (script, args, left) => {
    sshRunsHere();
    for (const file of ["web.json", "web.secrets", "webs.json", "webs.secrets", "launcher/bin/stop-task"])
      sandbox.write(`home of the user there/.cdktf-mesos/${file}`, "");

    expect(await sandbox.run(SCRIPT, [script, ...args], env)).toEqual({ code: 0, stdout: "", stderr: "" });

    const files = readdirSync(sandbox.path("home of the user there/.cdktf-mesos"), {
      recursive: true,
      encoding: "utf8",
    });
    expect(files.filter((file) => /\.|stop-task/.test(file)).sort()).toEqual(left);
  });

  it.each([
    ["names the owner", "web-db:job:shop my-web:job:shop", "release-service", "release-service web 1/blog"],
    [
      "names the stack that declares it now",
      "db:job:shop web:service:shop",
      "release-service",
      "release-service web 1/blog service:shop",
    ],
    ["names neither to a launcher that knows no owners", "web:service:shop", "status", "stop-service web"],
  ])("stops a service, and %s", async (_, elsewhere, script, ran) => {
    sshRunsHere();
    for (const name of ["stop-service", script])
      sandbox.write(`my launcher/bin/${name}`, `#!/bin/sh\necho ${name} "$@"\n`, 0o755);
    Object.assign(env, { LAUNCHER_OWNER: "1/blog", TASKS_ELSEWHERE: elsewhere });

    expect(await sandbox.run(SCRIPT, ["stop-service", "web"], env)).toEqual({
      code: 0,
      stdout: `${ran}\n`,
      stderr: "",
    });
  });

  it.each([
    [["stop-service", "web"], "release-service web 1/blog"],
    [["uninstall-launcher", "1/blog", "web"], "uninstall-launcher 1/blog web"],
  ])("passes the format with %j only to a master that has one", async (args, ran) => {
    sshRunsHere();
    for (const name of ["release-service", "uninstall-launcher"])
      sandbox.write(`my launcher/bin/${name}`, `#!/bin/sh\necho ${name} "$@"\n`, 0o755);
    env.LAUNCHER_OWNER = "1/blog";
    expect((await sandbox.run(SCRIPT, args, env)).stdout).toBe(`${ran}\n`);

    sandbox.write("my launcher/etc/format", "7\n");

    expect((await sandbox.run(SCRIPT, args, env)).stdout).toBe(`${ran} --format=7\n`);
  });

  it("stops a service on all masters at once, and counts each result", async () => {
    const arrived = sandbox.path("arrived");
    sandbox.command(
      "ssh",
      `echo >>${arrived}; until (($(wc -l <${arrived}) == 3)); do :; done
      case "$*" in *@10.0.0.4*) exit 255 ;; *@10.0.0.5*) ${BEGINS}; exit 1 ;; esac; ${BEGINS}`,
    );
    env.SSH_HOSTS += " 10.0.0.6/i-6";

    expect(await sandbox.run(SCRIPT, ["stop-service", "web"], env)).toEqual({
      code: 1,
      stdout: "",
      stderr:
        "stop-service web: not reached: 10.0.0.4; their services are still installed and may start again\n" +
        "stop-service web: failed on 1 of 2 reached masters, see above\n",
    });
  });

  it("leaves no empty directory in the user's home", async () => {
    sshRunsHere();
    sandbox.write("home of the user there/.cdktf-mesos/launcher/etc/master", "");

    expect(await sandbox.run(SCRIPT, ["uninstall-launcher"], env)).toMatchObject({ code: 0, stderr: "" });
    expect(readdirSync(sandbox.path("home of the user there"))).toEqual([]);
  });

  it("gives ssh an agent with this key only, below the home directory too, and leaves no agent", async () => {
    sandbox.command("ssh", `{ ssh-add -L; echo $SSH_AGENT_PID; } >>"$HOME/said"; ${BEGINS}`);
    const pair = makeKeyPair("demo");
    sandbox.write(".ssh/demo", pair.private, 0o600);
    const [SSH_HOSTS, SSH_AUTH_SOCK] = ["10.0.0.4/i-4", "/nowhere/agent"];
    const more = { SSH_HOSTS, SSH_AUTH_SOCK, SSH_KEY_FILE: "~/.ssh/demo", TMPDIR: sandbox.directory };

    expect(await sandbox.run(SCRIPT, ["stop-task", "web"], { ...env, ...more })).toMatchObject({ code: 0 });
    const [key, agent] = sandbox.read("said").split("\n");
    expect(key).toBe(pair.public);
    expect(() => process.kill(Number(agent), 0)).toThrow("ESRCH");
  });

  it("goes through the bastion with the same key and user, and knows it by its address and port", async () => {
    sshEnds({ "10.0.0.4": 0, "10.0.0.5": 0 });
    await sandbox.run(SCRIPT, ["stop-task", "web"], {
      ...env,
      SSH_BASTION: "bastion.example",
      SSH_BASTION_PORT: "2222",
    });
    const proxy = sandbox.calls("ssh")[0]?.find((argument) => argument.startsWith("ProxyCommand="));

    const record = sandbox.path(".cdktf-mesos/known_hosts.d/bastion.example:2222");
    expect(proxy).toMatch(/^ProxyCommand=ssh -F none -E \S+ -p /);
    expect(proxy?.replace(/-E \S+ /, "").replace(/ -o HostKeyAlgorithms=\S+/, "")).toBe(
      `ProxyCommand=ssh -F none -p 2222 ${OWN_OPTIONS.map((option) => `-o ${shellWord(option)}`).join(" ")} ` +
        "-o ConnectTimeout=15 -o HostKeyAlias=bastion.example:2222 " +
        `-o 'UserKnownHostsFile="${record}"' -o StrictHostKeyChecking=accept-new -W %h:%p ubuntu@bastion.example`,
    );
  });

  it("succeeds when one master was reached, and names those that were not", async () => {
    sshEnds({ "10.0.0.4": 255, "10.0.0.5": 0 });

    expect(await sandbox.run(SCRIPT, ["stop-task", "web"], env)).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(
        /\nstop-task web: not reached: 10\.0\.0\.4; their services are still installed and may start again\n$/,
      ),
    });
  });

  it("sends no command to a master that shows another host key than the recorded one, and prints the fix", async () => {
    const refused = "Host key for i-4 has changed and you have requested strict checking.";
    sandbox.write(".cdktf-mesos/known_hosts.d/i-4", "i-4 ssh-ed25519 AAAAC3\n");
    sandbox.command(
      "ssh",
      `[[ $* == *@10.0.0.5* ]] || { echo '${refused}\nHost key verification failed.' >>"$4"; exit 255; }; ${BEGINS}`,
    );

    expect(await sandbox.run(SCRIPT, ["stop-task", "web"], env)).toEqual({
      code: 0,
      stdout: "",
      stderr:
        "i-4 has a different host key than the recorded one; nothing was sent to it.\n" +
        "It was replaced, or its keys were regenerated, or somebody is intercepting your connection.\n" +
        "To check the new key and accept it, run: npx cdktf-mesos accept-host-key i-4\n" +
        "stop-task web: not reached: 10.0.0.4; their services are still installed and may start again\n",
    });
    expect(sandbox.calls("ssh")[0]).toContain("StrictHostKeyChecking=yes");
  });

  it.each([
    ["i-4", "i-9", 0, "i-4 was replaced by i-9, and what it held is gone\n"],
    ["i-4", "i-9 at 10.0.0.4", 0, "i-4 was replaced by i-9, and what it held is gone\n"],
    [
      "i-4",
      "i-9 at 10.0.0.9",
      1,
      expect.stringContaining("\nThe key is that of i-9: if the two have exchanged"),
    ],
    [
      "i-4",
      "10.0.0.9",
      1,
      expect.stringContaining("\nThe key is that of 10.0.0.9: if the two have exchanged"),
    ],
    ["bastion:22", "i-9", 1, expect.stringContaining("bastion:22 has a different host key")],
    ["i-4", "none", 1, expect.stringContaining("i-4 has a different host key")],
  ])(
    "sends no command to a machine that took the place of a master: %s, known as %s",
    async (name, known, code, stderr) => {
      const { public: key } = makeKeyPair("");
      sandbox.write(".cdktf-mesos/known_hosts.d/i-4", `i-4 ${makeKeyPair("").public}\n`);
      const [id, address] = known.split(" at ");
      const heading =
        address === undefined ? "" : `# all host keys, as the machine told them at ${address}\n`;
      if (known !== "none") sandbox.write(`.cdktf-mesos/known_hosts.d/${id}`, `${heading}${id} ${key}\n`);
      const shown = `SHA256:${createHash("sha256")
        .update(Buffer.from(key.split(" ")[1] as string, "base64"))
        .digest("base64")
        .replace(/=$/, "")}.`;
      const said = `${shown}\r\nHost key for ${name} has changed and you have requested strict checking.\nHost key verification failed.`;
      sandbox.command("ssh", `echo '${said}' >>"$4"; exit 255`);

      expect(await sandbox.run(SCRIPT, ["stop-task", "web"], { ...env, SSH_HOSTS: "10.0.0.4/i-4" })).toEqual({
        code,
        stdout: "",
        stderr,
      });
    },
  );

  it("fails with the fix when no master was reached", async () => {
    sshEnds({ "10.0.0.4": 255, "10.0.0.5": 255 });

    expect(await sandbox.run(SCRIPT, ["stop-task", "web"], env)).toEqual({
      code: 1,
      stdout: "",
      stderr: `on 10.0.0.4\non 10.0.0.5\n${HINT("stop-task web", "10.0.0.4 10.0.0.5")}`,
    });
  });

  it.each([
    "kex_exchange_identification: Connection closed by remote host",
    "Connection timed out during banner exchange",
  ])("retries if sshd refuses the connection or times out, as under many logins: %s", async (said) => {
    const turns = sandbox.path("turns");
    const turnedAway = `echo "${said}" >>"$4"; exit 255`;
    sandbox.command(
      "ssh",
      `echo >>'${turns}'; (( $(wc -l <'${turns}') > 2 )) || { ${turnedAway}; }; ${BEGINS}`,
    );

    expect(
      await sandbox.run(SCRIPT, ["stop-task", "web"], { ...env, SSH_HOSTS: "10.0.0.4/i-4" }),
    ).toMatchObject({ code: 0, stderr: "" });
    expect(sandbox.calls("ssh")).toHaveLength(3);
    expect(sandbox.calls("sleep")).toHaveLength(2);
  });

  it("gives up if sshd keeps refusing, and prints ssh's error once", async () => {
    const said = "kex_exchange_identification: read: Connection reset by peer";
    sandbox.command("ssh", `echo '${said}' >>"$4"; exit 255`);

    const { code, stderr } = await sandbox.run(SCRIPT, ["stop-task", "web"], {
      ...env,
      SSH_HOSTS: "10.0.0.4/i-4",
    });

    expect({ code, stderr }).toEqual({ code: 1, stderr: `${said}\n${HINT("stop-task web", "10.0.0.4")}` });
    expect(sandbox.calls("ssh")).toHaveLength(5);
  });

  it("fails when one that was reached failed, after it tried the others", async () => {
    sshEnds({ "10.0.0.4": 7, "10.0.0.5": 0 });

    expect(await sandbox.run(SCRIPT, ["stop-task", "web"], env)).toEqual({
      code: 1,
      stdout: "",
      stderr: "on 10.0.0.4\non 10.0.0.5\nstop-task web: failed on 1 of 2 reached masters, see above\n",
    });
  });

  inEachLoginShell("hands each argument on as it was, and the path too", async (ssh) => {
    sshRunsHere(ssh);
    const args = ["a b", 'c"d', "e'f", "$HOME", "*", "", ";id", "\\", "!", "\\'"];

    const { code, stdout } = await sandbox.run(SCRIPT, ["stop-task", ...args], env);

    expect([code, stdout]).toEqual([0, args.map((text) => `<${text}>`).join("")]);
  });

  it("runs a script without arguments", async () => {
    sshEnds({ "10.0.0.4": 0, "10.0.0.5": 0 });
    await sandbox.run(SCRIPT, ["uninstall-launcher"], env);
    const script = "/opt/cdktf-mesos/launcher/bin/uninstall-launcher";

    expect(sandbox.calls("ssh")[0]?.at(-1)).toMatch(`; if [ -x ${script} ]; then sudo ${script} $(`);
  });

  it("fails if a login succeeds, and the command did not run", async () => {
    sandbox.command("ssh", "echo 'fish: Missing end' >&2");

    expect(await sandbox.run(SCRIPT, ["stop-task", "web"], { ...env, SSH_HOSTS: "10.0.0.4/i-4" })).toEqual({
      code: 1,
      stdout: "",
      stderr:
        "fish: Missing end\ni-4 at 10.0.0.4 let ubuntu log in, but did not run the command; " +
        "give this user an ordinary login shell: chsh\nstop-task web: failed on 1 of 1 reached masters, see above\n",
    });
  });

  it("sends no command to a master without the launcher", async () => {
    sshRunsHere();
    env.LAUNCHER_ROOT = sandbox.path("nowhere");

    expect(await sandbox.run(SCRIPT, ["stop-task", "web"], env)).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(sandbox.calls("sudo")).toEqual([]);
  });

  test.each(["SSH_HOSTS", "SSH_USER", "SSH_PORT", "SSH_KEY_FILE", "LAUNCHER_ROOT"])(
    "fails without %s, and contacts nothing",
    async (name) => {
      sshEnds({});
      const { code, stderr } = await sandbox.run(SCRIPT, ["stop-task", "web"], { ...env, [name]: "" });

      expect([code, stderr]).toEqual([1, expect.stringContaining(`${name}: parameter null or not set`)]);
      expect(sandbox.calls("ssh")).toEqual([]);
    },
  );

  it("takes the key that the stack declares now if that of the last deploy is on another computer", async () => {
    sshEnds({ "10.0.0.4": 0, "10.0.0.5": 0 });
    const key = env.SSH_KEY_FILE as string;
    const moved = { ...env, SSH_KEY_FILE: "/home/runner/key", SSH_KEY_VARIABLE: "TF_VAR_key" };
    const codeWith = async (more: Record<string, string>) =>
      (await sandbox.run(SCRIPT, ["stop-task", "web"], { ...moved, ...more })).code;

    expect(await codeWith({ SSH_KEY_DECLARED: key })).toBe(0);
    expect(await codeWith({ SSH_KEY_DECLARED: "~/default", TF_VAR_key: key })).toBe(0);
    expect(await codeWith({ SSH_KEY_DECLARED: "" })).toBe(1);
  });

  it("reports a missing key instead of an unreachable master, and contacts nothing", async () => {
    sshEnds({});

    expect(await sandbox.run(SCRIPT, ["stop-task", "web"], { ...env, SSH_KEY_FILE: "~/gone" })).toEqual({
      code: 1,
      stdout: "",
      stderr: "the private key file ~/gone does not exist; put it back, or deploy once with its new path\n",
    });
    expect(sandbox.calls("ssh")).toEqual([]);
  });

  test.each([
    [0o644, "-rw-r--r--"],
    [0o620, "-rw--w----"],
    [0o604, "-rw----r--"],
  ])(
    "fails when the key is of mode %o, which ssh would not use, and contacts nothing",
    async (mode, listing) => {
      sshEnds({});
      const key = sandbox.write(".ssh/demo", "");
      chmodSync(key, mode);

      expect(
        await sandbox.run(SCRIPT, ["stop-task", "web"], { ...env, SSH_KEY_FILE: "~/.ssh/demo" }),
      ).toEqual({
        code: 1,
        stdout: "",
        stderr: `the private key file ~/.ssh/demo can be read by others (${listing}); run: chmod 600 '${key}'\n`,
      });
      expect(sandbox.calls("ssh")).toEqual([]);
    },
  );

  it("prints its usage", async () => {
    expect(await sandbox.run(SCRIPT, [], env)).toEqual({
      code: 2,
      stdout: "",
      stderr: "usage: on-masters SCRIPT [ARGUMENT]\n",
    });
  });
});
