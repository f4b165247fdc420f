import { existsSync, readdirSync, readFileSync, rmSync, utimesSync } from "node:fs";

import type { DeclaredAccess, MachineAccess } from "../../../../lib/contracts/provisioner-access";
import { makeKeyPair } from "../../../../simulation/aws/account/key-pair";
import { BEGINS } from "../../../support/login-shells";
import { Sandbox } from "../../../rootfs/sandbox";
import { accessTo, runProvisioner } from "./support";

const PAIR = makeKeyPair("");
const RECORDS = ".cdktf-mesos/known_hosts.d";
const HEADING = "# all host keys, as the machine told them at 203.0.113.5\n";
const [ECDSA, ED25519, RSA] = ["ecdsa-sha2-nistp256 AAAAE2==", "ssh-ed25519 AAAAC3", "ssh-rsa AAAAB3"];

/** What an ssh does that is shown a key, and records it where it is told to. */
const SHOWN = (key: string) =>
  `for option; do case $option in UserKnownHostsFile=*) file=\${option#*\\"} ;; HostKeyAlias=*) name=\${option#*=} ;; esac; done
  [[ -s \${file%\\"} ]] || echo "$name ${key}" >"\${file%\\"}"`;

describe("check-host-keys", () => {
  let sandbox: Sandbox;

  beforeEach(() => {
    sandbox = new Sandbox();
    sandbox.command("sleep", "");
    sandbox.write("key", PAIR.private, 0o600);
  });
  afterEach(() => sandbox.remove());

  const run = (
    machines: (string | MachineAccess)[] = ["203.0.113.5/i-1"],
    more: Partial<DeclaredAccess> = {},
    env = {},
  ) => runProvisioner(sandbox, "check-host-keys", { access: accessTo("~/key", machines, more) }, env);
  const record = (name = "i-1") => readFileSync(sandbox.path(`${RECORDS}/${name}`), "utf8");

  /** A machine that tells these keys to who has logged in. */
  function machineTells(...keys: string[]): void {
    sandbox.command(
      "ssh",
      `${SHOWN(ECDSA)}\n${BEGINS}\nprintf '%s root@machine\\n' ${keys.map((key) => `'${key}'`).join(" ")}`,
    );
  }

  it("records all keys of a new machine, in a fixed order", async () => {
    machineTells(RSA, ED25519, ECDSA);

    expect(await run()).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(record()).toBe(`${HEADING}i-1 ${ECDSA}\ni-1 ${ED25519}\ni-1 ${RSA}\n`);
    expect(readdirSync(sandbox.path(RECORDS))).toEqual(["i-1"]);
    expect(sandbox.calls("ssh")).toEqual([
      expect.arrayContaining(["StrictHostKeyChecking=accept-new", "HostKeyAlias=i-1", "ubuntu@203.0.113.5"]),
    ]);
  });

  it("checks a host against the record that the second release named by its instanceId, until that is removed", async () => {
    const name = "203.0.113.5_2";
    const host = [`203.0.113.5/${name}`];
    sandbox.write(`${RECORDS}/2`, `# all host keys, as the machine told them\n2 ${ED25519}\n`);
    sandbox.command(
      "ssh",
      `echo 'Host key for ${name} has changed and you have requested strict checking.' >>"$4"; exit 255`,
    );

    expect((await run(host)).code).toBe(1);
    expect(sandbox.calls("ssh")[0]).toContain("StrictHostKeyChecking=yes");
    expect(record(name)).toBe(`${name} ${ED25519}\n`);

    rmSync(sandbox.path(RECORDS, name));
    machineTells(ECDSA);
    expect((await run(host)).code).toBe(0);
    expect(record(name)).toBe(`${HEADING}${name} ${ECDSA}\n`);
  });

  it("gives no host the old record of another one with the same instanceId", async () => {
    sandbox.write(`${RECORDS}/2`, `2 ${ED25519}\n`);
    sandbox.write(`${RECORDS}/203.0.113.5_2`, `${HEADING}203.0.113.5_2 ${ED25519}\n`);
    machineTells(ECDSA);

    expect((await run(["203.0.113.6/203.0.113.6_2", "203.0.113.5/203.0.113.5_2"])).code).toBe(0);
    expect(record("203.0.113.6_2")).not.toContain(ED25519);
  });

  it("logs in to each machine and to the bastion with its own user and port, and offers only its key", async () => {
    const [own, jump] = [makeKeyPair(""), makeKeyPair("")];
    const file = (name: string, text: string) => sandbox.write(name, text, 0o600);
    const list =
      'for option; do [[ $option != IdentityAgent=* ]] || SSH_AUTH_SOCK=$(cut -d\\" -f 2 <<<"$option") ssh-add -L >>~/offered; done';
    sandbox.command("ssh", `${list}\n${SHOWN(ECDSA)}`);

    expect(
      await run(
        [
          {
            host: "203.0.113.5",
            record: "nas",
            user: "ops",
            port: "2201",
            keyFile: file("own key", own.private),
          },
          "203.0.113.5/i-1",
        ],
        { bastion: { host: "127.0.0.1", port: "22", user: "jumper", keyFile: file("jump", jump.private) } },
      ),
    ).toEqual({ code: 0, stdout: "", stderr: "" });
    const [bastion = [], nas = [], plain = []] = sandbox.calls("ssh");
    const proxy = nas.find((word) => word.startsWith("ProxyCommand="));
    expect(bastion).toEqual(expect.arrayContaining(["22", "jumper@127.0.0.1"]));
    expect(nas).toEqual(expect.arrayContaining(["2201", "ops@203.0.113.5"]));
    expect(plain).toEqual(expect.arrayContaining(["22", "ubuntu@203.0.113.5"]));
    expect(proxy).toMatch(/ -p 22 .* jumper@127\.0\.0\.1$/);
    const agentIn = (text = "") => /IdentityAgent="(.*?)"/.exec(text)?.[1];
    expect(agentIn(proxy)).toBe(agentIn(bastion.join()));
    expect(sandbox.read("offered").match(/AAAA\S+/g)).toEqual(
      [jump, own, PAIR].map((key) => key.public.split(" ")[1]?.trim()),
    );
    expect(record("nas")).toMatch(/^# .* at 203\.0\.113\.5 port 2201\n/);
  });

  it("asks a machine that was just seen again once it has another address", async () => {
    machineTells(ECDSA);
    await run();
    await run(["203.0.113.6/i-1"]);

    expect(sandbox.calls("ssh")[1]).toEqual(
      expect.arrayContaining(["StrictHostKeyChecking=yes", "ubuntu@203.0.113.6"]),
    );
  });

  it("records the keys even if the login may run no command, as on a bastion", async () => {
    sandbox.command("ssh", `${SHOWN(ECDSA)}\necho 'This account is not available.'; exit 1`);

    expect(await run()).toMatchObject({ code: 0 });
    expect(record()).toBe(`${HEADING}i-1 ${ECDSA}\n`);
  });

  it.each([
    ["127.0.0.1", "a bastion that greets does no harm", 0],
    ["203.0.113.5", "fails at once for a machine that greets, as no file could be uploaded", 1],
  ])("%s: %s", async (host, _what, code) => {
    const greets = `[[ $* != *@${host}" exec "* ]] || echo 'Welcome!'`;
    sandbox.command("ssh", `${SHOWN(ECDSA)}\n${greets}\n${BEGINS}\necho '${ED25519}'`);

    const { code: ended, stderr } = await run(undefined, { bastion: { host: "127.0.0.1", port: "2222" } });

    expect([ended, stderr.split("\n")[0]]).toEqual([
      code,
      code === 0
        ? ""
        : "i-1 prints a greeting before each command, with which no file can be uploaded: Welcome!",
    ]);
    expect(readdirSync(sandbox.path(RECORDS)).includes("i-1")).toBe(code === 0);
  });

  it("makes connections to a machine take turns if its firewall limits them", async () => {
    sandbox.command("ssh", `${SHOWN(ECDSA)}\n${BEGINS}\necho limits connections`);

    expect(await run()).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(await run()).toEqual({
      code: 0,
      stdout: "",
      stderr: expect.stringMatching(/^i-1 limits connections by ufw: waiting \d+ s to connect;/) as string,
    });
    expect(sandbox.calls("sleep")).toHaveLength(1);
    expect(record()).toBe(`${HEADING}i-1 ${ECDSA}\n`);
  });

  it("verifies a key that was recorded beforehand, and completes the record", async () => {
    machineTells(ECDSA, ED25519);
    sandbox.write(`${RECORDS}/i-1`, `i-1 ${ED25519}\n`);

    expect(await run()).toMatchObject({ code: 0 });
    expect(sandbox.calls("ssh")).toEqual([expect.arrayContaining(["StrictHostKeyChecking=yes"])]);
    expect(record()).toBe(`${HEADING}i-1 ${ECDSA}\ni-1 ${ED25519}\n`);
  });

  it("asks a machine again only when it was not seen for ten minutes", async () => {
    machineTells(ECDSA);
    await run();
    await run();
    expect(sandbox.calls("ssh")).toHaveLength(1);

    const longAgo = Date.now() / 1000 - 11 * 60;
    utimesSync(sandbox.path(`${RECORDS}/i-1`), longAgo, longAgo);
    await run();
    await run();
    expect(sandbox.calls("ssh")).toHaveLength(2);
  });

  it.each([
    "Host key for i-1 has changed and you have requested strict checking.",
    "No ECDSA host key is known for i-1 and you have requested strict checking.",
  ])("fails at once for a machine that shows another key, and prints the fix: %s", async (said) => {
    sandbox.command("ssh", `printf '%s\\r\\n' '${said}' 'Host key verification failed.' >>"$4"; exit 255`);
    sandbox.write(`${RECORDS}/i-1`, `i-1 ${ED25519}\n`);

    expect(await run()).toEqual({
      code: 1,
      stdout: "",
      stderr:
        "i-1 has a different host key than the recorded one; nothing was sent to it.\n" +
        "It was replaced, or its keys were regenerated, or somebody is intercepting your connection.\n" +
        "To check the new key and accept it, run: npx cdktf-mesos accept-host-key i-1\n",
    });
    expect(sandbox.calls("ssh")).toHaveLength(1);
    expect(record()).toBe(`i-1 ${ED25519}\n`);
  });

  it("waits for a booting machine, prints each reason once, and records nothing before the login succeeds", async () => {
    const turns = sandbox.path("turns");
    sandbox.command(
      "ssh",
      `echo >>'${turns}'
      case $(wc -l <'${turns}') in
        1 | 2) echo 'Connection refused' >>"$4"; exit 255 ;;
        3) ${SHOWN(RSA)}; echo 'Permission denied (publickey).' >>"$4"; exit 255 ;;
        *) ${SHOWN(ECDSA)} ;;
      esac`,
    );

    expect(await run()).toEqual({
      code: 0,
      stdout: "",
      stderr:
        "waiting for i-1 at 203.0.113.5: Connection refused\n" +
        "waiting for i-1 at 203.0.113.5: Permission denied (publickey).\n",
    });
    expect(record()).toBe(`${HEADING}i-1 ${ECDSA}\n`);
  });

  it("keeps naming the refused key when sshd closes connections as a penalty for it", async () => {
    const turns = sandbox.path("turns");
    sandbox.command(
      "ssh",
      `echo >>'${turns}'
      case $(wc -l <'${turns}') in
        1) echo 'Permission denied (publickey).' >>"$4"; exit 255 ;;
        2) : >>"$4"; exit 255 ;;
        3) echo 'kex_exchange_identification: read: Connection reset by peer' >>"$4"; exit 255 ;;
        *) ${SHOWN(ECDSA)} ;;
      esac`,
    );

    expect((await run()).stderr).toBe("waiting for i-1 at 203.0.113.5: Permission denied (publickey).\n");
  });

  it("gives up when the time is over, with the last reason, and leaves no record", async () => {
    sandbox.command("ssh", `echo 'Connection refused' >>"$4"; exit 255`);

    expect(await run(undefined, { timeoutSec: "0" })).toEqual({
      code: 1,
      stdout: "",
      stderr: "i-1 could not be reached at 203.0.113.5 within 0 s: Connection refused\n",
    });
    expect(readdirSync(sandbox.path(RECORDS))).toEqual([]);
  });

  it("checks the bastion first, with its own port and record", async () => {
    machineTells(ECDSA);

    expect(await run(undefined, { bastion: { host: "127.0.0.1", port: "2222" } })).toMatchObject({ code: 0 });
    const [first, second] = sandbox.calls("ssh");
    expect(first).toEqual(expect.arrayContaining(["-p", "2222", "HostKeyAlias=127.0.0.1:2222"]));
    expect(first?.join(" ")).not.toContain("ProxyCommand");
    expect(second).toEqual(
      expect.arrayContaining(["-p", "22", "HostKeyAlias=i-1", expect.stringMatching(/^ProxyCommand=ssh /)]),
    );
    expect(record("127.0.0.1:2222")).toContain(ECDSA);
  });

  it("records nothing if ssh was ended before it was shown a key", async () => {
    sandbox.command("ssh", "exit 143");

    expect(await run(undefined, { timeoutSec: "0" })).toMatchObject({ code: 1 });
    expect(readdirSync(sandbox.path(RECORDS))).toEqual([]);
  });

  it("reports it if there is no ssh", async () => {
    expect(await run(undefined, {}, { PATH: sandbox.path("bin") })).toEqual({
      code: 1,
      stdout: "",
      stderr: "there is no ssh-add on PATH; install an OpenSSH client where Terraform runs\n",
    });
  });

  it("fails for a key that ssh would not use, and contacts nothing", async () => {
    machineTells(ECDSA);

    expect(await run(undefined, { keyFile: "~/gone" })).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("the private key file ~/gone does not exist"),
    });
    expect(existsSync(sandbox.path(RECORDS))).toBe(false);
  });
});
