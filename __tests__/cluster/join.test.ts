import { TerraformVariable } from "cdktf";

import type { MesosClusterProps } from "../../lib/cluster/aws/cluster-props";
import { ArtifactSource } from "../../lib/machine/artifact-source";
import { runsStep } from "../support/steps";
import { connectingById, connectionOf, keyOf } from "../support/connecting";
import { testCluster, testStack } from "../support/stacks";
import { type Block } from "../support/template";

/** What joins, by the name of its construct. */
function joining(props: Partial<MesosClusterProps> = {}, stack = testStack()): Record<string, Block> {
  testCluster(stack, props);
  const blocks = Object.entries(connectingById(stack));
  return Object.fromEntries(blocks.map(([id, block]) => [/^Cluster_Join_(\w+)_/.exec(id)?.[1], block]));
}

/** `null_resource.Master1` of an address; others as they are. */
function after({ depends_on }: Block): string[] {
  return depends_on.map((address: string) => address.replace(/\.Cluster_(?:Join_)?(\w+)_\w{8}$/, ".$1"));
}

const REACH = [
  "terraform_data.Reachable",
  "terraform_data.MasterCount_Record",
  "aws_route_table_association.Masters_Subnet1_RouteTableAssociation",
  "aws_instance.Masters_Master1_Machine",
];

/** The line that unpacks the files of a machine. */
function receiving(agents: RegExp): unknown {
  const script = "/opt/cdktf-mesos/bin/receive-files";
  const call = `sudo ${script} "\\$HOME/.cdktf-mesos/node-files"${agents.source}`;
  return expect.stringMatching(`^${call}$`);
}

describe("Join", () => {
  it("has one resource for each machine, one for their Node, and one for the cluster", () => {
    expect(Object.keys(joining({ masterCount: 3, agentCount: 2 })).sort()).toEqual([
      "Agent1",
      "Agent2",
      "Master1",
      "Master2",
      "Master3",
      "NodeJs_Update",
      "Ready",
    ]);
  });

  it("sends a master its secrets once it has booted, and waits until it is a node", () => {
    const { Master1 } = joining();
    const connection = {
      host: "${aws_eip.Cluster_Masters_Master1_Address_5774613C.public_ip}",
      user: "ubuntu",
      private_key: keyOf('"~/.ssh/demo"'),
    };

    expect(Master1).toMatchObject({
      triggers: { instance_id: "${aws_instance.Cluster_Masters_Master1_Machine_F7169687.id}" },
      provisioner: [
        {
          "remote-exec": {
            connection,
            inline: [
              "set -eu",
              "find . -maxdepth 1 -name '.cdktf-mesos-*.sh' -mmin +60 -delete",
              "mkdir -p -m 700 .cdktf-mesos",
              "grep -qs '\"errors\": \\[\\]' /run/cloud-init/result.json || " +
                "sudo timeout 900 cloud-init status --wait >/dev/null || [ $? -ne 1 ] || sudo /opt/cdktf-mesos/bin/boot-node",
            ],
          },
        },
        {
          file: {
            connection,
            content: expect.stringMatching(/^WEAVE_PASSWORD=.*\nZOOKEEPER_SECRET=/),
            destination: ".cdktf-mesos/join.env",
          },
        },
        {
          file: {
            connection,
            source: expect.stringMatching(/^assets\/Cluster_Join_MasterFiles_\w+\/\w{16}$/),
            destination: ".cdktf-mesos/node-files",
          },
        },
        runsStep("install-node-js"),
        {
          "remote-exec": {
            connection,
            inline: [
              "set -eu",
              receiving(/( \$\{aws_instance\.Cluster_Agents_Agent\d_\w+\.private_ip\}){3}/),
              expect.stringMatching(/Artifact_Lock_Record.* sudo tee \/etc\/cdktf-mesos\/artifacts\.lock /),
              'sudo /opt/cdktf-mesos/bin/join-node "$HOME/.cdktf-mesos/join.env"',
              "sudo /opt/cdktf-mesos/bin/node-status --wait 900",
            ],
          },
        },
      ],
    });
    expect(Object.keys(Master1.triggers)).toEqual(["instance_id"]);
    expect(after(Master1)).toEqual(REACH);
  });

  it("sends an agent its secrets once the masters have joined", () => {
    const { Agent1 } = joining();

    expect(connectionOf(Agent1.provisioner[0]).host).toBe(
      "${aws_instance.Cluster_Agents_Agent1_701C7305.public_ip}",
    );
    expect(Agent1.triggers).toEqual({
      instance_id: "${aws_instance.Cluster_Agents_Agent1_701C7305.id}",
    });
    expect(Agent1.provisioner[1].file.content).toMatch(/^WEAVE_PASSWORD=.*\nMESOS_AGENT_SECRET=/);
    expect(Agent1.provisioner[4]["remote-exec"].inline[1]).toEqual(receiving(/(?:)/));
    expect(after(Agent1)).toEqual([...REACH, "null_resource.Master1"]);
  });

  it("then waits for the whole cluster, again whenever a machine is added or removed", () => {
    const { Ready } = joining({ masterCount: 3, agentCount: 2 });

    expect(Object.keys(Ready.triggers)).toEqual([
      "agent_1",
      "agent_2",
      "master_1",
      "master_2",
      "master_3",
      "reboots",
    ]);
    expect(Ready.triggers.agent_2).toBe("${aws_instance.Cluster_Agents_Agent2_E7449807.id}");
    expect(Ready.provisioner).toEqual([
      {
        "remote-exec": {
          connection: expect.objectContaining({
            host: "${aws_eip.Cluster_Masters_Master1_Address_5774613C.public_ip}",
          }),
          inline: [
            "set -eu",
            "echo '2 3 02:00-05:00' | sudo tee /etc/cdktf-mesos/reboots >/dev/null",
            "sudo /opt/cdktf-mesos/bin/cluster-status --wait 900 2 3",
          ],
        },
      },
    ]);
    expect(after(Ready)).toEqual(
      ["Master1", "Master2", "Master3", "Agent1", "Agent2", "NodeJs_Update"].map(
        (name) => `null_resource.${name}`,
      ),
    );
  });

  it("uses the configured timeout", () => {
    const blocks = Object.values(joining({ startTimeoutSec: 120 }));
    const text = JSON.stringify(
      blocks.map(({ provisioner }) => provisioner.map((block: Block) => block["remote-exec"]?.inline)),
    );

    expect(text.match(/timeout 120 cloud-init|--wait 120/g)).toHaveLength(4 * 2 + 1);
    expect(text).not.toContain("900");
  });

  it("derives secrets from the given secret, and sends agents credentials for registries", () => {
    const stack = testStack();
    const [clusterSecret, registryAuth] = ["secret", "auth"].map(
      (name) => new TerraformVariable(stack, name, { type: "string", sensitive: true }).stringValue,
    );
    const { Master1, Agent1 } = joining({ clusterSecret, registryAuth }, stack);
    const [master, agent] = [Master1, Agent1].map(({ provisioner }) => provisioner[1].file.content);

    expect(master).toContain(
      '"${sha256("weave:${sensitive(coalesce(local.Cluster_Join_KeyLayout_Secret_F93678DC, var.secret, local.Cluster_Join_KeyLayout_Generated_013FA3DF, sha256(',
    );
    expect(master).not.toContain("var.auth");
    expect(agent).toContain('REGISTRY_AUTH_JSON="${base64encode(var.auth)}"');
  });

  it("sends agents their credentials again when the version of these changes, and masters nothing", () => {
    const changed = ["1", "2"].map((registryAuthVersion) => joining({ registryAuthVersion }));
    const [first, second] = changed.map(({ Master1, Agent1 }) => [Master1.triggers, Agent1.triggers]);

    expect(first?.[0]).toEqual(second?.[0]);
    expect([first?.[1].registry_auth, second?.[1].registry_auth]).toEqual(["1", "2"]);
  });

  it("sends each machine the key of the cluster's authority, unless TLS is off, so that no secret crosses the VPC in clear text", () => {
    const keys = (tls?: boolean) =>
      Object.values(joining({ tls })).filter(({ provisioner }) =>
        provisioner[1]?.file.content.includes("TLS_AUTHORITY_KEY="),
      );

    expect(keys()).toHaveLength(4);
    expect(keys(true)).toHaveLength(4);
    expect(keys(false)).toHaveLength(0);
  });

  it("gives all machines another Node when its checksum changes, once they have joined", () => {
    const [url, sha256] = ["https://example.com/node.tar.gz", "a".repeat(64)];
    const { NodeJs_Update: update } = joining({
      artifacts: { node: [ArtifactSource.download(url, { sha256 })] },
    });
    const access = { machines: [{}, {}, {}, {}] };

    expect(update).toMatchObject({
      triggers: { sha256 },
      provisioner: [runsStep("install-node-js", { access, downloads: { x86_64: [{ url, sha256 }] } })],
    });
    expect(after(update)).toEqual(expect.arrayContaining(["null_resource.Master1", "null_resource.Agent3"]));
  });

  it("keeps secrets out of everything that is printed or stored", () => {
    const blocks = Object.entries(joining()).flatMap(([id, block]) =>
      id === "NodeJs_Update" ? [] : [block],
    );
    const loud = blocks.map(({ triggers, provisioner }) => [
      triggers,
      provisioner.map((block: Block) => block["remote-exec"]?.inline),
    ]);

    expect(blocks).toHaveLength(5);
    expect(JSON.stringify(loud)).not.toMatch(/sha256|sensitive|file\(/);
  });
});
