import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import * as os from "node:os";
import { join } from "node:path";
import { machineLogin } from "../../../../client/cluster/ssh/login";
import type { DeployedCluster } from "../../../../client/cluster/deployed-cluster";
import type { Bastion } from "../../../../lib/contracts/output-format";
import { recordsFolder } from "../../../../client/cluster/ssh/records";
import { sshArgs } from "../../../../client/cluster/ssh/ssh-args";
import { temporaryDirectory } from "../../../simulation/rehearsal/support";
import { makeKeyPair } from "../../../../simulation/aws/account/key-pair";

jest.mock("node:os", () => ({ ...jest.requireActual<object>("node:os"), homedir: jest.fn() }));

const { directory, remove } = temporaryDirectory();
afterAll(remove);

function usesBastion(host: string, record: string, bastion: Partial<Bastion>): boolean {
  jest.mocked(os.homedir).mockReturnValue(directory);
  fs.mkdirSync(recordsFolder(), { recursive: true });
  for (const [name, key] of Object.entries({ [`${bastion.host ?? host}:22`]: "A", same: "A", other: "B" }))
    fs.writeFileSync(join(recordsFolder(), name), `${name} ssh-ed25519 AAAA${key}\n`);
  const cluster: Partial<DeployedCluster> = {
    user: "me",
    sshPort: "22",
    privateKeyFile: "key",
    instanceIds: new Map([[host, record]]),
    bastion: { host, port: 22, ...bastion },
  };
  return sshArgs(cluster as DeployedCluster, host).some((arg) => arg.startsWith("ProxyCommand="));
}

it("a login does not go through a machine to itself", () => {
  expect(usesBastion("192.0.2.1", "same", {})).toBe(false);
});

it.each<[string, string, string, Partial<Bastion>]>([
  ["another address", "192.0.2.2", "same", { host: "192.0.2.1" }],
  ["an address on loopback", "localhost", "same", {}],
  ["another user", "192.0.2.1", "same", { user: "jump" }],
  ["another private key", "192.0.2.1", "same", { key_file: "jump" }],
  ["another host key", "192.0.2.1", "other", {}],
  ["no recorded host key", "192.0.2.1", "new", {}],
])("a login goes through the bastion to a machine with %s", (_, host, record, bastion) => {
  expect(usesBastion(host, record, bastion)).toBe(true);
});

it("a command demands the key that ~/.ssh/known_hosts has for a host without a record", () => {
  jest.mocked(os.homedir).mockReturnValue(directory);
  const key = makeKeyPair("").public.trim();
  fs.mkdirSync(join(directory, ".ssh"));
  fs.writeFileSync(join(directory, ".ssh/known_hosts"), `nas.example,192.0.2.7 ${key}\n`);
  const cluster: Partial<DeployedCluster> = {
    user: "me",
    sshPort: "22",
    privateKeyFile: "key",
    instanceIds: new Map(),
  };

  const args = sshArgs(cluster as DeployedCluster, "192.0.2.7", "own").join(" ");

  expect(args).toContain("StrictHostKeyChecking=yes");
  expect(fs.readFileSync(/UserKnownHostsFile="(.*?)"/.exec(args)?.[1] ?? "", "utf8")).toBe(
    `192.0.2.7 ${key}\n`,
  );
});

const HOST = {
  user: "me",
  sshPort: "22",
  privateKeyFile: "key",
  instanceIds: new Map(),
} as Partial<DeployedCluster> as DeployedCluster;

it.each(["${a}", 'a"b', "100%", "a\\b c"])(
  "ssh finds its key and the host's record in the folder %s",
  (name) => {
    const home = join(directory, name);
    jest.mocked(os.homedir).mockReturnValue(home);
    fs.mkdirSync(recordsFolder(), { recursive: true });
    const files = [join(home, "key"), join(recordsFolder(), machineLogin(HOST, "192.0.2.1").record)];
    for (const file of files) fs.writeFileSync(file, "x");

    const args = sshArgs({ ...HOST, privateKeyFile: files[0] as string }, "192.0.2.1", "own");
    const settings = execFileSync("ssh", ["-G", "-F", "none", ...args], { encoding: "utf8" });

    const paths = settings.match(/(?<=^(?:identityfile|userknownhostsfile) ).*/gm) ?? [];
    expect(paths.map((path) => fs.realpathSync(path))).toEqual(files.map((file) => fs.realpathSync(file)));
    expect(paths.join()).not.toMatch(/[$%]/);
  },
);

it("no host is trusted as a new one if ~/.ssh/known_hosts cannot be read", () => {
  const home = join(directory, "unmounted");
  jest.mocked(os.homedir).mockReturnValue(home);
  fs.mkdirSync(join(home, ".ssh"), { recursive: true });
  fs.symlinkSync("/no-such-drive/known_hosts", join(home, ".ssh/known_hosts"));

  expect(() => sshArgs(HOST, "192.0.2.1", "own")).toThrow("cannot check the key of 192.0.2.1 against");
});
