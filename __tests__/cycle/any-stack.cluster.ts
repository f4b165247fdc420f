import { spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { programs } from "../../development/package/documented";
import { type NamespaceMode, namespaceMode } from "../../simulation/aws/account/namespace";
import { describeTerraform } from "../support/terraform";
import { linkModules } from "../simulation/rehearsal/small-project";
import { temporaryDirectory } from "../simulation/rehearsal/support";

const REPOSITORY = join(__dirname, "../..");
const COMMAND = join(REPOSITORY, "tools/bin/cdktf-mesos-tools.js");
const OWN_NETWORK = join(__dirname, "own-network");
const NOTHING_LEFT = "nothing is left: no process, no listener, no mount, no namespace, no file";

describeTerraform("any stack, on a computer with an SSH server", () => {
  const { directory, remove } = temporaryDirectory();
  let mode: NamespaceMode;
  beforeAll(async () => (mode = await namespaceMode()));
  afterAll(remove);

  /** Makes a project, with the modules installed in this repository. */
  function project(name: string, app: string, context = {}): string {
    const folder = join(directory, name);
    mkdirSync(folder);
    writeFileSync(join(folder, "cdktf.json"), JSON.stringify({ language: "typescript", app, context }));
    return folder;
  }

  /** Runs a command of ours in a network whose port 22 is the test's own, with a home that holds nothing. */
  function run(folder: string, args: readonly string[], env: Record<string, string> = {}) {
    const home = join(folder, "home");
    mkdirSync(home, { recursive: true });
    const log = join(folder, "port-22.log");
    const namespaces = mode.unshare.filter((option) => !["--pid", "--uts"].includes(option));
    const command = [process.execPath, COMMAND, ...args];
    const { status, stdout, stderr } = spawnSync(
      "unshare",
      [...namespaces, "--", "bash", join(OWN_NETWORK, "run.sh"), log, ...command],
      {
        cwd: folder,
        encoding: "utf8",
        env: { ...process.env, HOME: home, SSH_AUTH_SOCK: join(home, "no-agent"), ...env },
      },
    );
    return { status, output: stdout + stderr, called: readFileSync(log, "utf8") };
  }

  it("is rehearsed as the README describes, without that key", () => {
    const readme = programs(readFileSync(join(REPOSITORY, "README.md"), "utf8"));
    const folder = project("readme", "node --require tsx/cjs main.ts");
    writeFileSync(join(folder, "main.ts"), readme.find((program) => program.includes('"payments"')) ?? "");
    linkModules(join(folder, "node_modules"));

    const { status, output, called } = run(folder, ["rehearse", "payments"]);

    expect(output).toMatch(/^payment-1 +running +\S+ +agent-\d /m);
    expect(output).toContain(NOTHING_LEFT);
    expect({ status, called }).toEqual({ status: 0, called: "listening\n" });
  });

  it("reaches its machines by literals, variables, expressions, bastions and scripts, and nothing else", () => {
    const folder = project("works", "node --require tsx/cjs stacks.ts", { scenario: "works" });
    copyFileSync(join(OWN_NETWORK, "stacks.ts"), join(folder, "stacks.ts"));
    symlinkSync(join(REPOSITORY, "node_modules"), join(folder, "node_modules"));

    const { status, output, called } = run(folder, ["rehearse", "any"], {
      TF_VAR_key_path: "~/keys/mine.pem",
    });

    expect(output).toContain(NOTHING_LEFT);
    expect(output).toContain(
      "refused a connection to 127.0.0.1, port 22: no machine of this rehearsal has that address",
    );
    expect({ status, called }).toEqual({ status: 0, called: "listening\n" });
  });

  it("is refused before Terraform runs when a connection leads elsewhere", () => {
    const folder = project("refused", "node --require tsx/cjs stacks.ts", { scenario: "refused" });
    copyFileSync(join(OWN_NETWORK, "stacks.ts"), join(folder, "stacks.ts"));
    symlinkSync(join(REPOSITORY, "node_modules"), join(folder, "node_modules"));

    const { status, output: printed, called } = run(folder, ["rehearse", "any"]);

    // cdktf adds the names of constructs to addresses
    const output = printed.replace(/ \([\w-]+\)(?=: connection)/g, "");
    expect(output).toContain(
      `any: null_resource.elsewhere: connection 'host' must be a machine of the stack, got "198.51.100.7"`,
    );
    expect(output).toContain(
      `any: null_resource.by-variable: connection 'host' must be a machine of the stack, got "db.example.com"`,
    );
    expect(output).toContain(`any: null_resource.windows: connection 'type' must be "ssh", got "winrm"`);
    expect(output).not.toContain("other resources");
    expect({ status, called }).toEqual({ status: 1, called: "listening\n" });
  });

  it("is reached by the ssh, scp and ssh-keyscan of a guide, and this computer is not", () => {
    const folder = project("guide", "node --require tsx/cjs stacks.ts", { scenario: "reachable" });
    copyFileSync(join(OWN_NETWORK, "stacks.ts"), join(folder, "stacks.ts"));
    copyFileSync(join(OWN_NETWORK, "guide.md"), join(folder, "guide.md"));
    symlinkSync(join(REPOSITORY, "node_modules"), join(folder, "node_modules"));

    const { status, output, called } = run(folder, ["guide", "guide.md", "--rehearse"]);

    expect(output.match(/^done: .*/gm)).toEqual([
      "done: ssh to i-machine",
      "done: ssh by a bastion to i-machine",
      "done: scp",
      "done: ssh-keyscan",
      "done: this computer is out of reach",
    ]);
    expect({ status, called }).toEqual({ status: 0, called: "listening\n" });
  });
});
