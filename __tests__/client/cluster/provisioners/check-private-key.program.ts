import { spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, readdirSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";

import { makeKeyPair } from "../../../../simulation/aws/account/key-pair";
import { fromConda } from "../../../support/conda";
import { KEY_FORMS, makeKeys } from "../../../support/key-forms";
import { Sandbox } from "../../../rootfs/sandbox";
import { environmentFor, runProvisioner, provisionerBundle } from "./support";

const KEYS = makeKeys();
const KEY = KEYS["Ed25519, OpenSSH"] as string;

describe("check-private-key", () => {
  let sandbox: Sandbox;

  beforeEach(() => {
    sandbox = new Sandbox();
    sandbox.command("sleep", "");
  });
  afterEach(() => sandbox.remove());

  function key(name: string, mode = 0o600, content: string | Buffer = KEY): string {
    const path = sandbox.write(name, content as string);
    chmodSync(path, mode);
    return path;
  }

  const check = (file: string, env = {}) => runProvisioner(sandbox, "check-private-key", { file }, env);

  test.each(Object.entries(KEYS))("accepts a key as programs write it: %s", async (_kind, text) => {
    expect(await check(key("demo", 0o600, text))).toEqual({ code: 0, stdout: "", stderr: "" });
  });

  test.each(["RSA, PEM", "Ed25519, OpenSSH"])("accepts a key in every form: %s", async (kind) => {
    const text = KEYS[kind] as string;
    const runs = Object.entries(KEY_FORMS).map(async ([name, { save }]) => [
      name,
      await check(key(name, 0o600, save(text))),
    ]);

    expect(Object.fromEntries(await Promise.all(runs))).toEqual(
      Object.fromEntries(Object.keys(KEY_FORMS).map((name) => [name, { code: 0, stdout: "", stderr: "" }])),
    );
  });

  test("needs no room for a socket below HOME, where OpenSSH 10.1 and newer put it", async () => {
    const programs = dirname(fromConda("openssh", "openssh=10.5p1", "ssh-agent"));
    const home = join(sandbox.directory, "long".repeat(30));
    mkdirSync(home);

    const env = { HOME: home, PATH: `${programs}:${process.env.PATH}` };

    expect(await check(key("demo"), env)).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(readdirSync(home)).not.toContain(".ssh");
  });

  test.each([0o600, 0o400, 0o700])("accepts a key of mode %o", async (mode) => {
    expect(await check(key("my key", mode))).toEqual({ code: 0, stdout: "", stderr: "" });
  });

  test.each([0o644, 0o640, 0o604, 0o620])("refuses a key of mode %o", async (mode) => {
    const path = key("demo", mode);

    expect(await check(path)).toEqual({
      code: 1,
      stdout: "",
      stderr: `the private key file ${path} can be read by others (mode ${mode.toString(8)}); run: chmod 600 '${path}'\n`,
    });
  });

  it("checks the target of a link", async () => {
    symlinkSync(key("secret"), sandbox.path("link"));
    symlinkSync(key("open", 0o644), sandbox.path("open-link"));

    expect((await check(sandbox.path("link"))).code).toBe(0);
    expect((await check(sandbox.path("open-link"))).code).toBe(1);
  });

  it("waits for a key that the same deploy writes", async () => {
    const path = sandbox.path("new");
    sandbox.command("sleep", `install -m 600 '${key("demo")}' '${path}'`);

    expect(await check(path)).toEqual({
      code: 0,
      stdout: "",
      stderr: `waiting 30 seconds for the private key file ${path} to appear\n`,
    });
  });

  it("refuses a path that is not a file", async () => {
    mkdirSync(sandbox.path("directory"));
    spawnSync("mkfifo", ["-m", "600", sandbox.path("pipe")]);

    expect((await check(sandbox.path("nowhere"))).stderr).toContain("does not exist");
    expect((await check(sandbox.path("directory"))).stderr).toContain("is a directory");
    expect((await check(sandbox.path("pipe"))).stderr).toContain("is a pipe or a device");
  });

  test.each([
    ["nothing", "", "is empty"],
    ["a public key", makeKeyPair("").public, "is not in your ssh-agent, and only its public half is on disk"],
    ["another text", "password=x\n", "holds no private key"],
    ["a broken key", KEY.replace(/(?<=\n.+\n).+\n/, ""), "holds a key that ssh cannot use"],
    ["PuTTY's form", "PuTTY-User-Key-File-3: ssh-ed25519\n", "convert it: puttygen /"],
  ])("refuses a file with %s", async (_what, content, message) => {
    expect(await check(key("demo", 0o600, content))).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(message),
    });
  });

  test.each(["OpenSSH", "PEM", "PKCS8"])(
    "accepts a key with a passphrase after the command that it prints: %s",
    async (form) => {
      const path = sandbox.path("locked");
      spawnSync("ssh-keygen", [
        "-q",
        "-a",
        "1",
        "-N",
        "a passphrase",
        "-t",
        "ecdsa",
        ...(form === "OpenSSH" ? [] : ["-m", form]),
        "-f",
        path,
      ]);
      rmSync(`${path}.pub`);
      const { code, stderr } = await check(path);
      const SSH_ASKPASS = key("askpass", 0o700, "#!/bin/sh\necho a passphrase\n");
      const script = `${stderr.split("; run: ")[1]}trap 'kill $SSH_AGENT_PID' EXIT; "$0" "$1"`;
      const env = {
        PATH: process.env.PATH,
        HOME: sandbox.directory,
        ...environmentFor("check-private-key", { file: path }),
        SSH_ASKPASS,
        SSH_ASKPASS_REQUIRE: "force",
      };

      expect([code, stderr]).toEqual([1, expect.stringContaining("is not in your ssh-agent")]);
      expect(
        spawnSync("bash", ["-c", script, process.execPath, provisionerBundle()], { env, encoding: "utf8" }),
      ).toMatchObject({
        status: 0,
      });
    },
  );

  it.each([
    ["has no home", { HOME: "" }, "HOME is not set, and the host keys of machines are recorded there;"],
    ["may not write there", { HOME: "/dev/null" }, "HOME is /dev/null, where you may not write,"],
    [
      "has no name",
      {},
      "ssh does not run: No user exists for uid 1234\nGive this user a name, as root: echo 'deploy:x:",
    ],
  ])("refuses a user who %s, as in some containers", async (_, env, message) => {
    sandbox.command("ssh", "echo No user exists for uid 1234 >&2; exit 255");
    const { code, stderr } = await check(key("demo"), env);

    expect([code, stderr.slice(0, message.length)]).toEqual([1, message]);
  });

  it("leaves no copy of the key", async () => {
    const TMPDIR = sandbox.path("tmp");
    mkdirSync(TMPDIR);
    await check(key("demo"), { TMPDIR });

    expect(readdirSync(TMPDIR)).toEqual([]);
  });
});
