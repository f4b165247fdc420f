import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { dirname, join } from "node:path";

import { macosPath } from "../../development/macos/macos-path";
import { METADATA_KEY } from "../../lib/contracts/resource-metadata";
import type { DeployedCluster } from "../../client/cluster/deployed-cluster";
import { withKeyAgents } from "../../client/cluster/ssh/key-agent";
import { sshArgs } from "../../client/cluster/ssh/ssh-args";
import { realSurroundings, type Surroundings } from "../../cli/new-project/surroundings";
import { agentEnvironment } from "../../client/terraform/stack-agent";
import { fromConda } from "../support/conda";
import { freePort } from "../support/free-port";
import { onTerminal } from "../support/on-terminal";
import { describeTerraform, runProgram, type TerraformRun } from "../support/terraform";
import { programFor } from "../cli/new-project/support";
import { linkModules } from "../simulation/rehearsal/small-project";
import { accessTo, environmentFor, provisionerBundle } from "../client/cluster/provisioners/support";

let mockHome = "";
jest.mock("node:os", () => ({ ...jest.requireActual<object>("node:os"), homedir: () => mockHome }));

/** Logs in with the library's scripts and with Terraform, and notes the keys that the machine can use meanwhile. */
const PROGRAM = `
const { App, TerraformStack, TerraformVariable } = require("cdktf");
const { onNode } = require("cdktf-mesos/lib/ssh/connection");
const { TerraformData } = require("cdktf-mesos/lib/private/terraform-data");
const { withMetadata } = require("cdktf-mesos/lib/private/with-metadata");

const app = new App();
const stack = new TerraformStack(app, "demo");
const [privateKeyFile, bastionPrivateKeyFile] = ["key", "bastion_key"].map((name) => new TerraformVariable(stack, name, {}).stringValue);
const ssh = {
  privateKeyFile, user: "machine", port: PORT, connectTimeoutSec: 20,
  bastionPrivateKeyFile, bastionUser: "bastion", bastionPort: PORT, bastionHost: "127.0.0.1",
};
const login = new TerraformData(stack, "Login", {
  provisioners: onNode(stack, ssh, { host: "127.0.0.1" }, [{ type: "remote-exec", inline: ["ssh-add -l >forwarded || true"] }]),
});
withMetadata(login, () => ({ keyFiles: [privateKeyFile, bastionPrivateKeyFile] }));
app.synth();
`;

const PASSPHRASE = "a passphrase";
/** The keys that also have an agent to themselves. */
const ALONE = ["held", "locked"];
const APPLY = ["terraform", "-chdir=cdktf.out/stacks/demo", "apply", "-auto-approve", "-no-color"];
const DEPLOYS = ["cdktf-mesos", "cdktf"].map((name) => [name, "deploy", "--skip-synth", "--auto-approve"]);

describeTerraform(
  "keys that Terraform cannot read, with a real sshd and more keys in the agent than it lets you try",
  () => {
    const servers: ChildProcess[] = [];
    let port: number;
    const at = (name: string) => join(mockHome, name);
    const read = (name: string) => fs.readFileSync(at(name), "utf8");
    const agent = () => ({ SSH_AUTH_SOCK: at("my agent") });
    const keys = (key: string, ofBastion = key) => ({
      TF_VAR_key: `~/${key}`,
      TF_VAR_bastion_key: `~/${ofBastion}`,
    });
    const forwarded = () => read("forwarded").match(/SHA256/g) ?? [];
    const nameAgent = () =>
      fs.writeFileSync(
        at(".ssh/config"),
        `Host box\n  HostName 127.0.0.1\n  IdentityAgent "${at("my agent")}"\n`,
      );
    const optionsWith = (more: object) => ({
      cwd: mockHome,
      env: {
        PATH: `${at("node_modules/.bin")}:${process.env.PATH}`,
        HOME: mockHome,
        CHECKPOINT_DISABLE: "1",
        DISABLE_VERSION_CHECK: "1",
        ...more,
      },
    });
    const run = ([program = "", ...args]: string[], env = {}) => runProgram(program, args, optionsWith(env));
    const succeed = ({ code, output }: TerraformRun) => expect(code === 0 ? "" : output).toBe("");

    async function start(program: string, ...args: string[]): Promise<void> {
      const server = spawn(program, args);
      servers.push(server);
      await Promise.race([once(server.stdout, "data"), once(server.stderr, "data")]);
    }

    function makeKeys(): void {
      const held = [..."1234567", "held", "locked", "jump"];
      for (const name of [...held, "host", "readable", "unloaded"])
        execFileSync("ssh-keygen", [
          "-q",
          "-t",
          name === "jump" ? "rsa" : "ed25519",
          "-N",
          "",
          "-C",
          `key-${name}!`,
          "-f",
          at(name),
        ]);
      execFileSync("ssh-add", ["-q", ...held], optionsWith(agent()));
      for (const name of ALONE)
        execFileSync("ssh-add", ["-q", name], optionsWith({ SSH_AUTH_SOCK: at(`agent of ${name}`) }));
      const accepted = ["held", "locked", "readable", "unloaded"].map((name) => read(`${name}.pub`)).join("");
      fs.writeFileSync(at("machine.keys"), accepted);
      fs.writeFileSync(at("bastion.keys"), accepted + read("jump.pub"));
      for (const name of ["locked", "unloaded"])
        execFileSync("ssh-keygen", ["-p", "-a", "1", "-N", PASSPHRASE, "-f", at(name)]);
      for (const name of ["held", "jump", "locked.pub"]) fs.rmSync(at(name));
    }

    beforeAll(async () => {
      // sshd puts the sockets of forwarded agents there, so the path must be short
      mockHome = fs.mkdtempSync("/tmp/agent-keys-");
      delete process.env.SSH_AUTH_SOCK;
      port = await freePort();
      fs.mkdirSync(at(".ssh"));
      await start("ssh-agent", "-D", "-a", at("my agent"));
      for (const name of ALONE) await start("ssh-agent", "-D", "-a", at(`agent of ${name}`));
      makeKeys();
      const sshd = fromConda("openssh", "openssh=10.5p1", "sshd");
      await start("unshare", "-rm", join(__dirname, "../support/bin/run-sshd"), sshd, mockHome, `${port}`);
      linkModules(at("node_modules"));
      fs.writeFileSync(at("main.js"), PROGRAM.replaceAll("PORT", `${port}`));
      fs.writeFileSync(
        at("cdktf.json"),
        JSON.stringify({ language: "typescript", app: "node -r tsx/cjs main.js", sendCrashReports: "false" }),
      );
      succeed(
        await run(["sh", "-c", "node -r tsx/cjs main.js && terraform -chdir=cdktf.out/stacks/demo init"]),
      );
    });
    beforeEach(() => {
      for (const name of ["terraform.demo.tfstate", "forwarded", ".ssh/config", ".cdktf-mesos"])
        fs.rmSync(at(name), { recursive: true, force: true });
    });
    afterAll(() => {
      for (const server of servers) server.kill();
      fs.rmSync(mockHome, { recursive: true });
    });

    it.each([
      ["held.pub", "held.pub"],
      ["held", "readable"],
      ["locked", "locked"],
    ])(
      "Terraform alone, with the programs of macOS, logs in with %s, through a bastion with %s",
      async (key, ofBastion) => {
        const own = { SSH_AUTH_SOCK: at(`agent of ${key.replace(".pub", "")}`) };
        succeed(await run(APPLY, { ...own, ...keys(key, ofBastion), PATH: macosPath(mockHome) }));

        expect(forwarded()).toHaveLength(1);
      },
    );

    it.each(["held.pub", "locked"])(
      "Terraform alone does not connect with %s, if it would forward other keys",
      async (key) => {
        const { code, output } = await run(APPLY, { ...agent(), ...keys(key) });

        expect(fs.existsSync(at("forwarded"))).toBe(false);
        expect(output).toContain("with 9 keys that this cluster does not use; run npx cdktf deploy");
        expect(code).not.toBe(0);
      },
    );

    it("leaves the agent alone with a readable key", async () => {
      succeed(await run(APPLY, { ...agent(), ...keys("readable") }));

      expect(forwarded()).toEqual([]);
    });

    it("Terraform alone asks for the machine's key in the agent, if the bastion's is there", async () => {
      expect((await run(APPLY, { ...agent(), ...keys("readable", "jump.pub") })).output).toContain(
        `run: ssh-add ${at("readable")}`,
      );
    });

    describe.each(DEPLOYS)("%s deploy", (...command) => {
      it("finds the agent in ssh's configuration, and forwards only the stack's keys", async () => {
        nameAgent();
        succeed(await run(command, keys("readable", "jump.pub")));

        expect(forwarded()).toHaveLength(2);
      });

      it("forwards only the stack's key of SSH_AUTH_SOCK", async () => {
        succeed(await run(command, { ...agent(), ...keys("locked") }));

        expect(forwarded()).toHaveLength(1);
      });

      it("prints the command for a locked key without a terminal", async () => {
        const { code, output } = await run(["setsid", "--wait", ...command], {
          ...agent(),
          ...keys("unloaded"),
        });

        expect(output).toContain(`run: ssh-add ${at("unloaded")}`);
        expect(code).not.toBe(0);
      });

      it("asks for the passphrase on a terminal", async () => {
        const child = spawn(...onTerminal(...command), optionsWith(keys("unloaded")));
        let output = "";
        child.stdout.setEncoding("utf8").on("data", (text: string) => {
          output += text;
          if (text.includes("Enter passphrase")) child.stdin.write(`${PASSPHRASE}\n`);
        });
        const [code] = (await once(child, "close")) as [number];

        succeed({ code, output });
        expect(output).not.toContain(PASSPHRASE);
        expect(forwarded()).toHaveLength(1);
      });
    });

    it.each(["locked", "readable"])(
      "scripts log in with a key that only the state names, if the stack has the %s one",
      async (key) => {
        nameAgent();
        const login = { "//": { [METADATA_KEY]: { keyFiles: [at(key)] } } };
        const template = { resource: { terraform_data: { Login: login } } };
        const removed = { host: "127.0.0.1", record: "removed", keyFile: at("held.pub") };
        const access = accessTo(at(key), [removed], { user: "machine", port: `${port}` });
        const env: Record<string, string> = {
          ...(await agentEnvironment(template, { args: [], destroys: false })),
          ...environmentFor("clean-host", { access, root: at("no-node"), clusters: "" }),
        };
        fs.writeFileSync(at(".cdktf-mesos-left.sh"), "");

        succeed(await run([process.execPath, provisionerBundle()], env));
        expect(fs.existsSync(at(".cdktf-mesos-left.sh"))).toBe(false);
        expect((await run(["ssh-add", "-L"], env)).output).not.toContain("key-held!");
        // Jest runs no exit handlers
        if (env.SSH_AUTH_SOCK) fs.rmSync(dirname(env.SSH_AUTH_SOCK), { recursive: true });
      },
    );

    it("other commands log in", async () => {
      nameAgent();
      const bastion = { host: "127.0.0.1", port, user: "bastion", key_file: "~/jump" };
      const cluster = {
        user: "machine",
        sshPort: `${port}`,
        privateKeyFile: "~/locked",
        bastion,
        instanceIds: new Map(),
      };
      const args = sshArgs(await withKeyAgents(cluster as unknown as DeployedCluster), "127.0.0.1");

      expect(await run(["ssh", ...args, "echo $USER"])).toEqual({ code: 0, output: "machine\n" });
    });

    it("new finds the key that the host accepts, and that of a key pair in AWS", async () => {
      nameAgent();
      const real = realSurroundings(() => undefined, new AbortController().signal);
      const run: Surroundings["run"] = async (program, args) =>
        program === "ssh"
          ? real.run(program, ["-F", at(".ssh/config"), ...args])
          : { stdout: read("jump.pub"), stderr: "" };
      const keyFor = async (...args: string[]) =>
        read(
          /privateKeyFile: "~(.*?)"/.exec(
            await programFor([...args, "--address", "192.0.2.1"], undefined, { run }),
          )?.[1] ?? "",
        );

      expect(await keyFor("--host", `machine@box:${port}`)).toBe(read("held.pub"));
      expect(await keyFor("--key-pair", "mine")).toBe(read("jump.pub"));
    });
  },
);
