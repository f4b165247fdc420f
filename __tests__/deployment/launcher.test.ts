import { TerraformStack, TerraformVariable } from "cdktf";
import type { Construct } from "constructs";

import type { DownloadRoute } from "../../lib/contracts/artifact-route";
import { NODE_JS_DOWNLOADS } from "../../lib/machine/artifacts";
import { directoryHash } from "../../lib/machine/script-directory";
import type { MesosClusterAttributes } from "../../lib/cluster/imported/imported-cluster";
import { MesosCluster } from "../../lib/cluster/aws/mesos-cluster";
import { launcherFolder } from "../../lib/deployment/launcher-folder";
import { MesosTask } from "../../lib/workloads/mesos-task";
import { sha256 } from "../../lib/contracts/hash";
import { connectingById, connectionTo } from "../support/connecting";
import { importedCluster, testCluster, testStack } from "../support/stacks";
import { allResources, type Block, configurationOf } from "../support/template";
import { readTemplate } from "../support/terraform-template";
import { runsStep } from "../support/steps";

const FILES = directoryHash(launcherFolder());

/** The step that gives a master of another stack's cluster its Node. */
const installsNode = (prefix = "https://") => {
  const from = ({ url, sha256 }: DownloadRoute) => [{ url: url.replace("https://", prefix), sha256 }];
  const downloads = { x86_64: from(NODE_JS_DOWNLOADS.x86_64), aarch64: from(NODE_JS_DOWNLOADS.aarch64) };
  return runsStep("install-node-js", { downloads, isGuest: true });
};

function uploads(attributes: Partial<MesosClusterAttributes> = {}): Block[] {
  const stack = testStack();
  importedCluster(stack, attributes);
  return Object.values(connectingById(stack));
}

describe("Launcher", () => {
  it("uploads its files to every master", () => {
    const url = "zk://10.0.0.4:2181,10.0.0.20:2181/mesos";

    expect(uploads()).toEqual(
      ["1", "2"].map((number) => ({
        lifecycle: number === "1" ? { precondition: [expect.anything()] } : undefined,
        triggers: {
          files: FILES,
          instance_id: `i-${number}`,
          master_url: url,
          root: "/opt/cdktf-mesos/launcher",
          node: NODE_JS_DOWNLOADS.x86_64.sha256,
          launchers: "2",
          amendments: sha256(""),
        },
        depends_on: [
          "terraform_data.Cluster_Launcher_Teardown_Launcher_0346662B",
          "terraform_data.Cluster_Launcher_Format_0EA264FA",
        ],
        provisioner: [
          installsNode(),
          runsStep("on-node", {
            access: { machines: [{ host: `198.51.100.${number}`, record: `i-${number}` }] },
            before: [
              "find . -maxdepth 1 -name '.cdktf-mesos-*.sh' -mmin +60 -delete",
              "rm -rf .cdktf-mesos/launcher",
              "mkdir -p -m 700 .cdktf-mesos .cdktf-mesos/launcher",
            ],
            files: [{ destination: "launcher", source: `assets/Cluster_Launcher_Files_240A2028/${FILES}` }],
            after: [
              "mkdir -p -m 700 .cdktf-mesos/launcher/etc",
              "echo --owner=${terraform_data.Cluster_Launcher_Teardown_Launcher_0346662B.id}/test --importer=cdktf-mesos >.cdktf-mesos/launcher/etc/owner",
            ],
          }),
          {
            file: {
              connection: connectionTo(number),
              content: url,
              destination: ".cdktf-mesos/launcher/etc/master",
            },
          },
          {
            file: {
              connection: connectionTo(number),
              content: "\n",
              destination: ".cdktf-mesos/launcher/etc/amendments",
            },
          },
          {
            "remote-exec": {
              connection: connectionTo(number),
              inline: [
                expect.stringContaining("the upload is damaged"),
                `sudo bash .cdktf-mesos/launcher/bin/install-launcher /opt/cdktf-mesos/launcher 2`,
              ],
            },
          },
        ],
      })),
    );
  });

  it("identifies a host by its address if it has no other id", () => {
    expect(uploads({ masters: [{ host: "mesos.example" }] })[0].triggers.instance_id).toBe("mesos.example");
  });

  it("installs into the configured directory", () => {
    const [upload] = uploads({ directory: "/srv/cdktf_mesos-1.0" });

    expect(upload.triggers.root).toBe("/srv/cdktf_mesos-1.0/launcher");
    expect(upload.provisioner.at(-1)["remote-exec"].inline.at(-1)).toBe(
      `sudo bash .cdktf-mesos/launcher/bin/install-launcher /srv/cdktf_mesos-1.0/launcher 2`,
    );
  });

  it("is installed again for a repair, which replaces its damaged files", () => {
    expect(uploads({ repair: "${today}" })[0].triggers.repair).toBe("$${today}");
  });

  it("downloads Node from the mirror of a cluster in another stack", () => {
    const home = testStack();
    const cluster = testCluster(home, { artifactMirror: "https://mirror.example/files/" });
    const stack = new TerraformStack(home.node.root as Construct, "application");
    MesosCluster.fromCluster(stack, "Cluster", cluster);

    expect(Object.values(connectingById(stack))[0]?.provisioner[0]).toEqual(
      installsNode("https://mirror.example/files/"),
    );
  });

  it("writes the master's URL as it was given", () => {
    const [upload] = uploads({ masterUrl: "zk://${x}:2181/%{y}" });

    expect(upload.triggers.master_url).toBe("zk://$${x}:2181/%%{y}");
    expect(upload.provisioner[2].file.content).toBe("zk://$${x}:2181/%%{y}");
  });

  it("follows a master's URL that Terraform knows", () => {
    const stack = testStack();
    importedCluster(stack, { masterUrl: new TerraformVariable(stack, "url", {}).stringValue });
    const [upload]: Block[] = Object.values(connectingById(stack));

    expect([upload.triggers.master_url, upload.provisioner[2].file.content]).toEqual([
      "${var.url}",
      "${var.url}",
    ]);
  });

  it("uploads the amendments of definitions, and again only when they change", () => {
    const upload = (...others: string[]): Block => {
      const stack = testStack();
      const cluster = importedCluster(stack, { masters: [{ host: "mesos.example" }], plainMesos: true });
      const links = [{ taskName: "db", port: 1, restartAfter: true }];
      new MesosTask(stack, "Api", { cluster, taskName: "api", image: "nginx", links });
      for (const taskName of ["db", ...others])
        new MesosTask(stack, taskName, { cluster, taskName, image: "nginx", ports: [1] });
      return Object.values(connectingById(stack)).find(({ triggers }) => "amendments" in triggers) as Block;
    };

    const [two, three] = [upload(), upload("other")];
    expect(readTemplate(two.provisioner[3].file.content)).toBe(
      'api {"mayMove":true}\ndb {"restarts":["api"],"mayMove":true}\n',
    );
    expect(three.provisioner[3].file.content).toContain("\nother {");
    expect(three.triggers).not.toEqual(two.triggers);
    expect(upload().triggers).toEqual(two.triggers);
  });

  it("is uploaded to existing hosts even without a task", () => {
    expect(uploads()).toHaveLength(2);
  });

  it("is uploaded to a cluster that the library creates with its first task, and once", () => {
    const [empty, used] = [testStack(), testStack()];
    testCluster(empty);
    const cluster = testCluster(used, { masterCount: 3 });
    for (const taskName of ["a", "b"]) new MesosTask(used, taskName, { cluster, taskName, image: "nginx" });

    const uploaded = (stack: TerraformStack) =>
      Object.keys(connectingById(stack)).filter((id) => id.includes("Launcher_Master"));
    expect(uploaded(empty)).toEqual([]);
    expect(uploaded(used)).toHaveLength(3);
  });

  it.each(["é", "a\nb", "\0", "x".repeat(256)])("fails when repair is %j", (repair) => {
    expect(() => importedCluster(testStack(), { repair })).toThrow(
      new Error(
        `test/Cluster/Launcher: 'repair' must be at most 255 printable ASCII characters, got ${JSON.stringify(repair)}`,
      ),
    );
  });

  describe("validateDirectory", () => {
    test.each(["opt", "/", "", "/opt/", "/opt/my dir", "/opt//x", "/opt;id", "/opt\n", "/opt/${x}"])(
      "fails when directory is %j",
      (directory) => {
        expect(() => importedCluster(testStack(), { directory })).toThrow(
          new Error(
            `test/Cluster/Launcher: 'directory' must be an absolute path of letters, digits, dots, hyphens and ` +
              `underscores, got ${JSON.stringify(directory)}`,
          ),
        );
      },
    );
  });
});

describe("MesosCluster.fromAttributes", () => {
  it("returns the given attributes, and creates nothing in AWS", () => {
    const stack = testStack();
    const cluster = importedCluster(stack);

    expect(cluster).toMatchObject({
      clusterName: "demo",
      masterUrl: "zk://10.0.0.4:2181,10.0.0.20:2181/mesos",
      masters: [
        { host: "198.51.100.1", instanceId: "i-1" },
        { host: "198.51.100.2", instanceId: "i-2" },
      ],
    });
    expect(allResources(stack).filter(({ type }) => type.startsWith("aws_"))).toEqual([]);
    expect(configurationOf(stack).data).toBeUndefined();
  });

  it("keeps the host keys of masters with the same instanceId apart", () => {
    const masters = ["2", "2", "3"].map((instanceId, index) => ({
      host: `198.51.100.${index + 1}`,
      instanceId,
    }));
    const stack = testStack();
    importedCluster(stack, { masters });

    expect(JSON.stringify(configurationOf(stack))).toContain(
      "198.51.100.1/198.51.100.1_2 198.51.100.2/198.51.100.2_2 198.51.100.3/3",
    );
  });

  it("fails when it names no master", () => {
    expect(() => importedCluster(testStack(), { masters: [] })).toThrow(
      new Error("test/Cluster: 'masters' must name at least one host, got []"),
    );
  });
});
