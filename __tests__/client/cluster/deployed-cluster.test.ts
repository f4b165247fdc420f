import { chmodSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { machineLogin } from "../../../client/cluster/ssh/login";
import { findCluster } from "../../../client/cluster/deployed-cluster";
import { findProgram } from "../../../client/terminal/find-program";
import { temporaryDirectory } from "../../simulation/rehearsal/support";

const OUTPUTS = {
  cluster: { value: { ssh_user: "ubuntu", masters: [{ host: "203.0.113.1", instance_id: "i-1" }] } },
  agent_addresses: { value: ["203.0.113.2"] },
  exports: { value: "KEY=/key SSH_PORT=22" },
};

/** The output that a cluster writes, with a master at 203.0.113.NUMBER. */
function outputOf(name: string, number: number, keyFile = "/key"): object {
  const masters = [{ host: `203.0.113.${number}`, instance_id: `i-${number}` }];
  const login = { ssh_user: "admin", ssh_port: 2222, key_file: keyFile };
  const value = { name, path: `mesos/${number}`, ...login, masters, agents: [], outdated: [], urls: [] };
  return { [`mesos_cluster_${name}_0000000${number}`]: { value } };
}

describe("findCluster", () => {
  const { directory, remove } = temporaryDirectory();
  const before = { ...process.env };

  beforeAll(() => {
    const bare = join(directory, "bin");
    const stack = join(directory, "cdktf.out/stacks/mesos");
    for (const folder of [bare, stack]) mkdirSync(folder, { recursive: true });
    writeFileSync(join(stack, "cdk.tf.json"), "{}");
    for (const name of ["bash", "sh", "cat", "uname"]) symlinkSync(findProgram(name), join(bare, name));
    process.env.PATH = bare;
    process.env.XDG_CACHE_HOME = join(directory, "cache");
  });
  afterEach(() => delete process.env.TERRAFORM_BINARY_NAME);
  afterAll(() => {
    Object.assign(process.env, before);
    remove();
  });

  /** A program that prints a stack's outputs. */
  function terraform(folder: string, outputs: object = OUTPUTS): string {
    const file = join(directory, folder, "terraform");
    mkdirSync(join(directory, folder), { recursive: true });
    writeFileSync(file, `#!/bin/sh\ncat <<'EOF'\n${JSON.stringify(outputs)}\nEOF\n`);
    chmodSync(file, 0o755);
    return file;
  }

  it("distinguishes hosts at one address by their names, also as the place of a volume", () => {
    const host = "203.0.113.7";
    const masters = [{ host, instance_id: host }];
    const agents = [{ host, instance_id: "nas_2", name: "nas", port: 2202, user: "ops", key_file: "/nas" }];
    process.env.TERRAFORM_BINARY_NAME = terraform("shared", {
      ...OUTPUTS,
      cluster: { value: { ssh_user: "ubuntu", masters, agents } },
      agent_addresses: { value: [host] },
      mesos_volumes_home: { value: { data: { id: "1", agent: "nas", host } } },
    });
    const cluster = findCluster(directory, "mesos");

    expect(cluster).toMatchObject({
      masters: [host],
      agents: ["nas"],
      volumes: [{ host: "nas" }],
      fronts: [`http://${host}`],
    });
    expect([host, "nas"].map((one) => machineLogin(cluster, one))).toEqual([
      { address: host, port: "22", user: "ubuntu", keyFile: "/key", record: host },
      { address: host, port: "2202", user: "ops", keyFile: "/nas", record: "nas_2" },
    ]);
  });

  it("asks the Terraform that cdktf runs", () => {
    process.env.TERRAFORM_BINARY_NAME = terraform("own");

    expect(findCluster(directory, "mesos")).toMatchObject({
      user: "ubuntu",
      masters: ["203.0.113.1"],
      agents: ["203.0.113.2"],
      privateKeyFile: "/key",
      sshPort: "22",
    });
  });

  it("takes the only cluster, the named one, or the one that the program describes itself", () => {
    const masterIn = (outputs: object, wanted?: string) => {
      process.env.TERRAFORM_BINARY_NAME = terraform("own", outputs);
      return findCluster(directory, "mesos", wanted).masters[0];
    };
    const two = { ...outputOf("blue", 5), ...outputOf("green", 6) };

    expect(masterIn(outputOf("blue", 5))).toBe("203.0.113.5");
    expect(masterIn({ ...OUTPUTS, cluster: { value: "my own" }, ...outputOf("blue", 5) })).toBe(
      "203.0.113.5",
    );
    expect(masterIn({ ...OUTPUTS, ...two })).toBe("203.0.113.1");
    expect(masterIn({ ...OUTPUTS, ...two }, "green")).toBe("203.0.113.6");
    expect(() => masterIn(two)).toThrow("--cluster must be one of blue, green, got none");
    expect(() => masterIn({ ...two, ...outputOf("blue", 7) }, "blue")).toThrow(
      "one of mesos/5, mesos/6, mesos/7,",
    );
    expect(masterIn({ ...two, ...outputOf("blue", 7) }, "mesos/7")).toBe("203.0.113.7");
  });

  it("gives a cluster none of the volumes of another", () => {
    const volumes = {
      mesos_volumes_green: { value: { data: { id: "1", agent: "agent-1", host: "203.0.113.9" } } },
    };
    process.env.TERRAFORM_BINARY_NAME = terraform("own", {
      ...outputOf("blue", 5),
      ...outputOf("green", 6),
      ...volumes,
    });

    expect(["blue", "green"].map((name) => findCluster(directory, "mesos", name).volumes?.length)).toEqual([
      undefined,
      1,
    ]);
  });

  it("finds the key where this computer has it, if another one has deployed", () => {
    process.env.TERRAFORM_BINARY_NAME = terraform("own", outputOf("blue", 5, "/home/runner/key"));
    const [one, other] = [join(directory, "one"), join(directory, "other")] as const;
    for (const file of [one, other]) writeFileSync(file, "");
    const keyWith = (declared: string) => {
      const template = { output: outputOf("blue", 5, declared), variable: { deploy_key: { default: one } } };
      writeFileSync(join(directory, "cdktf.out/stacks/mesos/cdk.tf.json"), JSON.stringify(template));
      return findCluster(directory, "mesos").privateKeyFile;
    };

    expect([other, "${var.deploy_key}", "/missing"].map(keyWith)).toEqual([other, one, "/home/runner/key"]);
    process.env.TF_VAR_deploy_key = other;
    expect(keyWith("${var.deploy_key}")).toBe(other);
    delete process.env.TF_VAR_deploy_key;
  });

  it("asks the private copy if PATH has no Terraform", () => {
    terraform("cache/cdktf-mesos/terraform/1.15.5");

    expect(findCluster(directory, "mesos").masters).toEqual(["203.0.113.1"]);
  });
});
