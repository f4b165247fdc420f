import { mkdirSync, readFileSync, renameSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

import { TerraformStack } from "cdktf";

import { onNode } from "../../lib/ssh/connection";
import { resolveSshAccess } from "../../lib/ssh/ssh-access";
import { TerraformData } from "../../lib/private/terraform-data";
import { makeKeyPair } from "../../simulation/aws/account/key-pair";
import { describeTerraform } from "../support/terraform";
import { LoopbackHosts, type LoopbackHost } from "./loopback-hosts";
import { bash } from "./running-task";

/** First line of a record without an address. */
const WITHOUT_ADDRESS = "# all host keys, as the machine told them\n";
const INSTALLED = "ls /opt/cdktf-mesos/launcher 2>/dev/null || true";

describeTerraform("the host key of a machine", () => {
  let hosts: LoopbackHosts;
  let host: LoopbackHost;

  beforeAll(async () => {
    hosts = await LoopbackHosts.start();
    host = await hosts.boot("i-first");
    declare("i-first");
  });
  afterAll(() => hosts.close());

  /** Makes the stack know the machine by this id. */
  function declare(instanceId: string, addTo?: (stack: TerraformStack) => void): void {
    hosts.project.synth((app) => {
      const known = new TerraformStack(app, "known");
      hosts.cluster(known, {
        masters: [{ host: host.host, instanceId }],
        ssh: { connectTimeoutSec: 12 },
      });
      addTo?.(known);
    });
  }

  const stack = () => hosts.project.stack("known");
  const heading = () => `${WITHOUT_ADDRESS.trimEnd()} at ${host.host}\n`;
  const record = (id: string) => join(hosts.project.directory, "home/.cdktf-mesos/known_hosts.d", id);
  const shown = () => {
    const [kind, key] = readFileSync(
      join(host.machine.root, "etc/ssh/ssh_host_ed25519_key.pub"),
      "utf8",
    ).split(" ");
    return `${kind} ${key}`.trim();
  };

  /** Brings the launcher again, to a machine that has none. */
  async function deployAnew() {
    await bash(host.machine, "rm -rf /opt/cdktf-mesos");
    const [launcher] = Object.keys(await stack().resources()).filter((name) => /Launcher_Master1/.test(name));
    return stack().apply(...(launcher === undefined ? [] : [`-replace=${launcher}`]));
  }

  /** Records the key of another machine, as it would be when that was seen at this time. */
  function recordAnother(seen: Date, id = "i-first"): void {
    const [kind, key] = makeKeyPair("").public.split(" ");
    writeFileSync(record(id), `${heading()}${id} ${kind} ${key}\n`);
    utimesSync(record(id), seen, seen);
  }

  it("is recorded at the first connection", async () => {
    expect(await stack().apply()).toMatchObject({
      code: 0,
      output: expect.stringContaining("Checking Host Key: true"),
    });

    expect(readFileSync(record("i-first"), "utf8")).toBe(`${heading()}i-first ${shown()}\n`);
  });

  it("may have been recorded without an address: the record is completed, which Terraform 1.13 and newer must not notice", async () => {
    writeFileSync(record("i-first"), `${WITHOUT_ADDRESS}i-first ${shown()}\n`);

    expect(await deployAnew()).toMatchObject({ code: 0 });
    expect(readFileSync(record("i-first"), "utf8")).toBe(`${heading()}i-first ${shown()}\n`);
  });

  it("is verified from the second connection on: a machine with another key gets nothing, and the error has the fix", async () => {
    recordAnother(new Date(Date.now() - 3_600_000));

    const { code, output } = await deployAnew();

    expect(code).toBe(1);
    expect(output).toContain(
      "i-first has a different host key than the recorded one; nothing was sent to it.",
    );
    expect(output).toContain("npx cdktf-mesos accept-host-key i-first");
    expect(output).not.toContain("Connecting to remote host");
    expect(await bash(host.machine, INSTALLED)).toBe("");
  });

  it("is verified by our own SSH client, also when the machine was seen a moment ago", async () => {
    recordAnother(new Date());

    const { code, output } = await deployAnew();

    expect(code).toBe(1);
    expect(output).toContain("Error running command 'install-node-js'");
    expect(output).toContain("i-first has a different host key than the recorded one");
    expect(output).not.toContain("Connecting to remote host");
    expect(await bash(host.machine, INSTALLED)).toBe("");
  });

  it("is verified by Terraform itself, also when the machine was seen a moment ago", async () => {
    declare("i-first", (known) => {
      const { privateKeyFile, sshPort: port } = hosts.rehearsal;
      const ssh = resolveSshAccess(known, { privateKeyFile, port, connectTimeoutSec: 12 }, "ubuntu");
      new TerraformData(known, "Login", {
        provisioners: onNode(known, ssh, { host: host.host, instanceId: "i-first" }, [
          { type: "remote-exec", inline: ["touch /tmp/reached"] },
        ]),
      });
    });
    recordAnother(new Date());

    const { code, output } = await stack().apply("-target=terraform_data.Login");

    expect(code).toBe(1);
    expect(output).toContain("knownhosts: key mismatch");
    expect(await bash(host.machine, "ls /tmp")).not.toContain("reached");
  });

  it("may differ after the machine was replaced", async () => {
    declare("i-second");

    expect(await deployAnew()).toMatchObject({ code: 0 });
    expect(readFileSync(record("i-second"), "utf8")).toBe(`${heading()}i-second ${shown()}\n`);
  });

  it("lets a destroy detect and skip a replaced machine", async () => {
    renameSync(record("i-second"), record("i-third"));
    recordAnother(new Date(), "i-second");

    expect(await stack().destroy()).toMatchObject({
      code: 0,
      output: expect.stringContaining("i-second was replaced by i-third, and what it held is gone"),
    });
    expect(await bash(host.machine, INSTALLED)).not.toBe("");

    renameSync(record("i-third"), record("i-second"));
    expect(await stack().apply()).toMatchObject({ code: 0 });
  });

  it("need not be known to destroy", async () => {
    const home = dirname(dirname(record("")));
    renameSync(home, `${home} of another computer`);
    mkdirSync(home);

    expect(await stack().destroy()).toMatchObject({ code: 0 });
    expect(await bash(host.machine, INSTALLED)).toBe("");
  });
});
