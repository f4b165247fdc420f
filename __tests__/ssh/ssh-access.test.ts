import { createHash } from "node:crypto";

import { TerraformVariable } from "cdktf";

import { resolveSshAccess, type SshAccess } from "../../lib/ssh/ssh-access";
import { connectingById, connectionOf, credentialsOf, keyOf } from "../support/connecting";
import { importedCluster, testCluster, testStack } from "../support/stacks";

/** A key whose private half nobody has: no text whose hash is its public half tells one. */
const NOBODY = `sk-ssh-ed25519@openssh.com ${Buffer.concat(
  [
    Buffer.from("sk-ssh-ed25519@openssh.com"),
    createHash("sha256").update("nobody").digest(),
    Buffer.from("ssh:"),
  ].flatMap((part) => [Buffer.from([0, 0, 0, part.length]), part]),
).toString("base64")}`;

function connection(ssh: SshAccess, stack = testStack()) {
  importedCluster(stack, { ssh });
  return connectionOf(Object.values(connectingById(stack))[0]?.provisioner.at(-1));
}

/** The lines of known_hosts that a record is made into. */
function recorded(record: string, host: string, port: number): string {
  const keys = `regexall("[a-z][a-z0-9@.-]+ AAAA[0-9A-Za-z+/=]+", try(file(pathexpand(format(${record}))), ""))`;
  return `\${join("", formatlist("\\n@cert-authority [%s]:%s %s", "${host}", ${port}, ${keys}))}`;
}

describe("sshConnection", () => {
  it("has defaults for existing hosts", () => {
    expect(connection({ privateKeyFile: "~/.ssh/demo" })).toEqual({
      type: "ssh",
      host: "198.51.100.1",
      user: "ubuntu",
      port: 22,
      host_key: NOBODY + recorded('"~/.cdktf-mesos/known_hosts.d/%s", "i-1"', "198.51.100.1", 22),
      ...credentialsOf('"~/.ssh/demo"'),
      timeout: "900s",
      script_path: "./.cdktf-mesos-%RAND%.sh",
    });
  });

  it("uses the given props", () => {
    const ssh = {
      privateKeyFile: "/k/my key é",
      user: "core",
      port: 2222,
      bastionHost: "bastion.example",
      bastionPort: 22,
      connectTimeoutSec: 60,
    };
    const keys =
      NOBODY +
      recorded('"~/.cdktf-mesos/known_hosts.d/%s", "i-1"', "198.51.100.1", 2222) +
      recorded('"~/.cdktf-mesos/known_hosts.d/%s:%s", "bastion.example", 22', "bastion.example", 22);

    expect(connection(ssh)).toEqual({
      type: "ssh",
      host: "198.51.100.1",
      user: "core",
      port: 2222,
      host_key: keys,
      ...credentialsOf('"/k/my key é"'),
      bastion_host: "bastion.example",
      bastion_port: 22,
      bastion_host_key: keys,
      timeout: "60s",
      script_path: "./.cdktf-mesos-%RAND%.sh",
    });
  });

  it("reads the key only when Terraform connects", () => {
    const stack = testStack();
    const path = new TerraformVariable(stack, "key", { type: "string" }).stringValue;

    expect(connection({ privateKeyFile: path }, stack).private_key).toEqual(keyOf("var.key"));
  });
});

describe("validateHost", () => {
  test.each(["10.0.0.4", "bastion.example", "fe80::1", "a"])("accepts %j", (host) => {
    expect(connection({ privateKeyFile: "/k", bastionHost: host })).toMatchObject({ bastion_host: host });
  });

  test.each(["", "a b", "*", "-oProxyCommand=x", "a${b}", "é"])("fails for %j", (host) => {
    expect(() => connection({ privateKeyFile: "/k", bastionHost: host })).toThrow(
      `'ssh.bastionHost' must be an address or a host name, got ${JSON.stringify(host)}`,
    );
    expect(() => importedCluster(testStack(), { masters: [{ host }] })).toThrow(
      `'masters.host' must be an address or a host name, got ${JSON.stringify(host)}`,
    );
  });
});

describe("resolveSshAccess", () => {
  test.each(["", "a b", "-l", "a${b}"])("fails for the user %j", (user) => {
    expect(() => resolveSshAccess(testStack(), { privateKeyFile: "/k", user }, "ubuntu")).toThrow(
      `'ssh.user' must be the name of a user, got ${JSON.stringify(user)}`,
    );
  });

  test.each([0, 65536, 2.5])("fails for the port %d", (port) => {
    expect(() => resolveSshAccess(testStack(), { privateKeyFile: "/k", port }, "ubuntu")).toThrow(
      `'ssh.port' must be a whole number from 1 to 65535, got ${port}`,
    );
  });

  it("refuses an invalid port of a bastion", () => {
    expect(() => resolveSshAccess(testStack(), { privateKeyFile: "/k", bastionPort: 0 }, "ubuntu")).toThrow(
      "'ssh.bastionPort' must be a whole number from 1 to 65535, got 0",
    );
  });

  test.each([0, 86401, 2.5])("fails for the time-out %d", (connectTimeoutSec) => {
    expect(() =>
      resolveSshAccess(testStack(), { privateKeyFile: "/k", connectTimeoutSec }, "ubuntu"),
    ).toThrow(`'ssh.connectTimeoutSec' must be a whole number from 1 to 86400, got ${connectTimeoutSec}`);
  });

  it("accepts a port and a time-out that only Terraform knows", () => {
    const stack = testStack();
    const number = (name: string) => new TerraformVariable(stack, name, { type: "number" }).numberValue;
    const ssh = { privateKeyFile: "/k", port: number("port"), connectTimeoutSec: number("sec") };

    expect(connection(ssh, stack)).toMatchObject({
      port: "${var.port}",
      timeout: "${var.sec}s",
    });
  });

  it("defaults to the image's user, port 22 and 15 minutes", () => {
    expect(resolveSshAccess(testStack(), { privateKeyFile: "/k" }, "admin")).toEqual({
      privateKeyFile: "/k",
      user: "admin",
      port: 22,
      bastionPort: 22,
      connectTimeoutSec: 900,
    });
  });

  test.each([
    "demo.pem",
    "",
    "./k",
    "~k",
    "~",
    '/a"b',
    "/a\\b",
    "/a$b",
    "/a%b",
    "/a\nb",
    "/a\n",
    "/e\u0301",
    "/\ud83e",
  ])("fails when the key's path is %j", (privateKeyFile) => {
    expect(() => testCluster(testStack(), { ssh: { privateKeyFile } })).toThrow(
      new Error(
        `test/Cluster: 'ssh.privateKeyFile' must be an absolute path or begin with "~/", without quotes, backslashes, ` +
          `$, %, control characters and decomposed letters, got ${JSON.stringify(privateKeyFile)}`,
      ),
    );
  });
});
