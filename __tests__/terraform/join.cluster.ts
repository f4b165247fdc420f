import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { TerraformStack, TerraformVariable } from "cdktf";

import { startRehearsal, type Rehearsal } from "../../simulation/rehearsal";
import type { Machine } from "../../simulation/rehearsal/machine";
import { hostPath } from "../../simulation/rehearsal/machine-path";
import type { CloudHooks } from "../../simulation/aws/provider";
import { testCluster } from "../support/stacks";
import { describeTerraform, type TerraformProject, terraformProject } from "../support/terraform";
import { bash } from "./running-task";

const CLOUD_INIT = "/usr/local/bin/cloud-init";
const BOOT_NODE = "/opt/cdktf-mesos/bin/boot-node";

describeTerraform("machines join their cluster", () => {
  const directory = mkdtempSync(join(tmpdir(), "cdktf-mesos-join-"));
  let rehearsal: Rehearsal;
  let project: TerraformProject;
  /** Scripts that machines have instead of their own, by path. */
  let scripts: Record<string, string> = {};

  beforeAll(async () => {
    rehearsal = await startRehearsal({ directory });
    project = await terraformProject(equipping(rehearsal.hooks));
    project.synth((app) => {
      const stack = new TerraformStack(app, "nodes");
      new AwsProvider(stack, "Aws", { region: "eu-west-1" });
      new NullProvider(stack, "Null");
      const ssh = { privateKeyFile: rehearsal.privateKeyFile, port: rehearsal.sshPort };
      const clusterSecret = new TerraformVariable(stack, "secret", { sensitive: true, default: "" })
        .stringValue;
      testCluster(stack, { agentCount: 1, ssh, adminCidrs: ["127.0.0.0/8"], clusterSecret });
    });
  });
  afterAll(async () => {
    await project.close();
    await rehearsal.close();
    rmSync(directory, { recursive: true });
  });

  /** Makes every machine get the scripts before anybody can reach it. */
  function equipping(hooks: CloudHooks): CloudHooks {
    return {
      updated: (...args) => hooks.updated?.(...args) as Promise<void>,
      deleted: (...args) => hooks.deleted?.(...args) as Promise<void>,
      created: async (type, object) => {
        const answer = await hooks.created?.(type, object);
        if (type === "aws_instance") equip(object.id);
        return answer;
      },
    };
  }

  function equip(id: string): void {
    const { root } = rehearsal.machine(id) as Machine;
    for (const [path, text] of Object.entries(scripts)) {
      writeFileSync(hostPath(root, path.replace("/usr/local", "/local")), `#!/bin/sh\n${text}\n`, {
        mode: 0o755,
      });
    }
  }

  function equipAll(with_: Record<string, string>): void {
    scripts = with_;
    rehearsal.machines().forEach(({ id }) => equip(id));
  }

  function onMachines(script: string): Promise<string[]> {
    const machines = rehearsal.machines().sort((a, b) => (a.name < b.name ? 1 : -1));
    return Promise.all(machines.map(({ id }) => bash(rehearsal.machine(id) as Machine, script)));
  }

  const apply = (...args: string[]) => project.stack("nodes").apply(...args);
  const HANDED = "ls ~ubuntu/.cdktf-mesos/join.env /etc/cdktf-mesos/secrets/joined 2>/dev/null; true";

  /** A checksum of those a machine was handed. */
  const PASSWORDS = "cat /etc/cdktf-mesos/secrets/joined";

  it("not after a failed boot, which is retried and explained, and gets no secret", async () => {
    equipAll({
      [CLOUD_INIT]: "exit 1",
      [BOOT_NODE]: "echo 'failed   weave      wrong checksum of /tmp/weave'; exit 1",
    });

    expect(await apply()).toMatchObject({
      code: 1,
      output: expect.stringMatching(
        /Lock_Master1_\w+ \(remote-exec\): failed   weave      wrong checksum of \/tmp\/weave/,
      ),
    });
    expect(await onMachines(HANDED)).toEqual(["", ""]);
  });

  it("in the next deploy, once the boot succeeds", async () => {
    const before = rehearsal.machines().map(({ id }) => id);
    equipAll({ [CLOUD_INIT]: "exit 1", [BOOT_NODE]: "echo mended" });

    expect(await apply()).toMatchObject({
      code: 0,
      output: expect.stringMatching(/Join_Agent1_\w+ \(remote-exec\): mended/),
    });
    expect(await onMachines(HANDED)).toEqual(Array(2).fill("/etc/cdktf-mesos/secrets/joined\n"));
    expect(rehearsal.machines().map(({ id }) => id)).toEqual(before);
  });

  it("despite warnings of cloud-init, and at any parallelism of Terraform", async () => {
    await project.stack("nodes").destroy();
    equipAll({ [CLOUD_INIT]: "exit 2", [BOOT_NODE]: "exit 1" });

    expect(await apply("-parallelism=1")).toMatchObject({ code: 0 });
    expect(await onMachines(HANDED)).toEqual(Array(2).fill("/etc/cdktf-mesos/secrets/joined\n"));
  });

  it("again after a replacement, and the deploy then waits for all", async () => {
    const addresses = Object.keys(await project.stack("nodes").resources());
    const agent = addresses.find((address) => address.startsWith("aws_instance.Cluster_Agents_Agent1_"));

    const { code, output } = await apply(`-replace=${agent}`);

    expect({ code, output }).toMatchObject({
      code: 0,
      output: expect.stringContaining("4 added, 0 changed, 4 destroyed"),
    });
    expect(output).toMatch(/Join_Ready_\w+ \(remote-exec\): ok       cluster    1 master, 1 agent/);
    expect(output).not.toMatch(/Join_Master1_\w+ \(remote-exec\)/);
  });

  it("with their old passwords after the secret has changed, and with new ones only on request", async () => {
    const other = ["-var", "secret=another"];
    const before = await onMachines(PASSWORDS);

    expect((await apply(...other)).output).toContain("0 added, 0 changed, 0 destroyed");
    expect(await onMachines(PASSWORDS)).toEqual(before);

    const addresses = Object.keys(await project.stack("nodes").resources());
    const joins = addresses.filter((address) => /^null_resource\.Cluster_Join_(?!NodeJs)/.test(address));
    const { output } = await apply(...other, ...joins.map((address) => `-replace=${address}`));
    const after = await onMachines(PASSWORDS);

    expect(output).toContain("3 added, 0 changed, 3 destroyed");
    expect(output.search(/Join_Master1_\w+: Creation complete/)).toBeLessThan(
      output.search(/Join_Agent1_\w+: Creating/),
    );
    expect(new Set([...before, ...after]).size).toBe(4);
  });
});
