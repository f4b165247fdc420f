import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { TerraformStack, Testing } from "cdktf";
import { Construct } from "constructs";

import {
  type ClusterVolumeProps,
  ComposeApplication,
  HostCluster,
  type IMesosCluster,
  type IVolume,
  MesosCluster,
  MesosTask,
  TaskSecret,
  Volume,
  VolumeBackup,
} from "../../lib";
import { belongingsOf } from "../../cli/deploy/leftovers/rules";
import { resourcesOf } from "../../cli/deploy/summary/changes";
import { findCluster } from "../../client/cluster/deployed-cluster";
import { provisionerInput } from "../../client/stacks/template";
import { writeProject } from "../compose/projects";
import { otherProject } from "../support/other-project";
import { importedCluster, testCluster, testStack } from "../support/stacks";
import type { Block } from "../support/template";

function hosts(stack: TerraformStack): HostCluster {
  const [one, nas] = [{ host: "192.0.2.1" }, { host: "192.0.2.2", name: "nas", port: 2222 }];
  const ssh = { privateKeyFile: "/keys/demo" };
  return new HostCluster(stack, "Hosts", { clusterName: "demo", masters: [one], agents: [nas, one], ssh });
}

function beside(construct: Construct, id = "shop"): TerraformStack {
  const stack = new TerraformStack(construct.node.root, id);
  new AwsProvider(stack, "Aws", { region: "eu-west-1" });
  return stack;
}

const imported = (cluster: IMesosCluster, id?: string) =>
  MesosCluster.fromCluster(beside(cluster, id), "Mesos", cluster);

function volume(cluster: IMesosCluster, props: Partial<ClusterVolumeProps> = {}): Volume {
  const { volumeName = "data" } = props;
  return new Volume(TerraformStack.of(cluster), volumeName, { cluster, volumeName, ...props });
}

function mount(cluster: IMesosCluster, data: IVolume): void {
  const volumes = [{ volume: data, path: "/data" }];
  new MesosTask(TerraformStack.of(cluster), "Db", { cluster, taskName: "db", image: "app:1", volumes });
}

/** The configuration of a cluster's stack, without the hashes in its logical ids. */
function synth(cluster: IMesosCluster): Block {
  return JSON.parse(Testing.synth(TerraformStack.of(cluster), true).replace(/_[0-9A-F]{8}\b/g, ""));
}

describe("a Volume", () => {
  it("changes nothing if it replaces addVolume, or is wrapped", () => {
    const declare = (add: (cluster: MesosCluster) => IVolume) => {
      const cluster = testCluster(testStack(), { agentCount: 1 });
      mount(cluster, add(cluster));
      return Testing.synth(TerraformStack.of(cluster));
    };
    const wrapped = (cluster: MesosCluster) =>
      new Volume(new Construct(TerraformStack.of(cluster), "Part"), "Any", {
        cluster,
        volumeName: "data",
        sizeGiB: 5,
      });

    expect(declare(wrapped)).toBe(declare((cluster) => cluster.addVolume("data", { sizeGiB: 5 })));
  });

  it("refuses a cluster that cannot hold it, and the options of the other kind", () => {
    const own = hosts(testStack());

    expect(() => volume(importedCluster(testStack()))).toThrow("test/data: 'cluster' must have known agents");
    expect(() => new Volume(beside(own), "Data", { cluster: own, volumeName: "data" })).toThrow(
      "import it into this stack with MesosCluster.fromCluster",
    );
    expect(() => volume(own, { sizeGiB: 1 })).toThrow("'sizeGiB' is not a property of HostVolumeProps");
    expect(() => volume(testCluster(testStack()), { host: "nas" })).toThrow(
      "'host' is not a property of VolumeProps",
    );
  });
});

describe.each([
  ["fromCluster", (create: (stack: TerraformStack) => IMesosCluster) => imported(create(testStack()))],
  [
    "fromProject",
    (create: (stack: TerraformStack) => IMesosCluster) =>
      MesosCluster.fromProject(testStack(), "Mesos", otherProject(create)),
  ],
])("a Volume on a cluster from %s", (kind, refer) => {
  it("belongs to a stack whose claims say whether its program creates the cluster", () => {
    const cluster = refer(hosts);
    mount(cluster, volume(cluster));

    expect(JSON.stringify(synth(cluster))).toContain(kind === "fromCluster" ? "--project=" : "--importer=");
  });

  it("belongs to a stack that a destroy can recognize without a state", () => {
    const cluster = refer(hosts);
    mount(cluster, volume(cluster));

    expect(belongingsOf(resourcesOf(TerraformStack.of(cluster).toTerraform()), [])?.owner).toMatchObject({
      id: "",
      project: "cdktf-mesos",
    });
  });

  it("is a folder that its own stack creates before the task, and removes after it", () => {
    const cluster = refer(hosts);
    const data = volume(cluster);
    mount(cluster, data);
    const backup = { schedule: "03:00", timeZone: "UTC", keep: 1, repository: "/backups" };
    const stack = TerraformStack.of(cluster);
    new VolumeBackup(stack, "Backup", {
      ...backup,
      volume: data,
      password: TaskSecret.fromVariable(stack, "password"),
    });

    const { null_resource: scripts, terraform_data: records } = synth(cluster).resource;

    expect(data.volumeId).toBe("data@nas");
    expect(provisionerInput(records.Mesos_Volumes_data_Record, "on-node")).toMatchObject({
      access: { machines: [{ host: "192.0.2.2", port: "2222" }] },
      after: [expect.stringContaining("check-name volume-data@nas"), expect.stringContaining(" create ")],
    });
    expect(scripts.Db.depends_on).toContain("null_resource.Mesos_Volumes_Host-nas_Offer");
    expect(records.Mesos_Launcher_Teardown_Services.depends_on).toContain(
      "terraform_data.Mesos_Volumes_Removal",
    );
    expect(JSON.stringify(scripts["Mesos_Volumes_Host-nas_Scripts"]).includes("so nas is not found")).toBe(
      kind === "fromProject",
    );
  });

  it("is a disk of its own stack on AWS, and never a folder", () => {
    const cluster = refer((stack) => {
      const own = testCluster(stack, { agentCount: 1 });
      own.addAgentGroup("Big", { agentType: "t3.large", agentCount: 2 });
      return own;
    });

    expect(() => volume(cluster, { volumeName: "cache", deleteOnRemoval: true })).toThrow(
      "must be given outside the cluster's stack",
    );
    expect(volume(cluster, { sizeGiB: 5, agentGroup: "Big", agent: 2 }).volumeId).toBe("data@agent-big-2");
    const { resource, output } = synth(cluster);
    expect(Object.values(resource.aws_ebs_volume)).toMatchObject([{ size: 5, final_snapshot: true }]);
    expect(output.mesos_volumes_demo.value.data).toMatchObject({
      machine: "demo-agent-big-2",
      stack: TerraformStack.of(cluster).node.id,
    });
  });

  it("is added for a Compose application with data or uploads, but not for a cache", () => {
    const volumeOf = (service: string) => {
      const cluster = refer(hosts);
      const files = [writeProject({ "compose.yaml": `services: { web: { ${service} } }`, "site/a": "1" })];
      new ComposeApplication(TerraformStack.of(cluster), "Blog", { cluster, files });
      return synth(cluster).output.mesos_volumes_demo?.value["blog-data"].agent;
    };

    expect(volumeOf("image: app:1, volumes: [./site:/site]")).toBe("192.0.2.1");
    expect(volumeOf("image: postgres:16")).toBe("192.0.2.1");
    expect(volumeOf("image: redis:7")).toBeUndefined();
  });
});

describe("the volumes of several stacks", () => {
  it("must differ in their names, and on AWS in their devices", () => {
    const own = testCluster(testStack(), { agentCount: 1 });
    const disk = { sizeGiB: 1, deviceName: "/dev/xvdaa" };
    volume(imported(own), disk);

    expect(() => own.addVolume("data", { sizeGiB: 1 })).toThrow(`got "data", which shop/Mesos has too`);
    expect(() => volume(imported(own, "blog"), { ...disk, volumeName: "posts" })).toThrow(
      `differ from that of "data"`,
    );
    expect(volume(hosts(beside(own, "namesake"))).volumeName).toBe("data");
  });

  it("give a task the spec that it had with Volume.fromId", () => {
    const spec = (declare: (cluster: IMesosCluster) => IVolume) => {
      const cluster = imported(hosts(testStack()));
      mount(cluster, declare(cluster));
      return synth(cluster).resource.null_resource.Db.triggers.spec;
    };

    expect(spec(volume)).toBe(spec((cluster) => Volume.fromId(cluster, "data@nas")));
  });

  it("do not start empty on another host when they return to the cluster's stack", () => {
    const commands = (props: Partial<ClusterVolumeProps>) => {
      const own = hosts(testStack());
      volume(own, props);
      return JSON.stringify(synth(own).resource.terraform_data.Hosts_Volumes_data_Record);
    };

    expect(commands({})).toMatch(/check-name volume-data@nas \S+ empty.* create /);
    expect(commands({ startEmpty: true })).not.toContain("check-name");
  });

  it("are known to the stack that they may have left, which then deletes no folder", () => {
    const remove = (own: IMesosCluster, props: Partial<ClusterVolumeProps>) => {
      const cluster = imported(own);
      volume(cluster, { ...props, useKeptData: true });
      volume(cluster, { ...props, volumeName: "new", startEmpty: true });
      const { terraform_data: records } = synth(own).resource;
      return provisionerInput(records[`${own.node.id}_Volumes_Removal`], "remove-volume");
    };

    expect(remove(hosts(testStack()), { deleteOnRemoval: true })?.kept).toEqual(["data"]);
    expect(remove(testCluster(testStack()), { sizeGiB: 1 })?.successors).toEqual([
      { name: "data", stack: "shop", usesKeptData: true },
    ]);
  });

  it("are all found by the commands, with the logins of their agents", () => {
    const project = otherProject((stack) => {
      const own = hosts(stack);
      own.addVolume("base");
      volume(imported(own));
    });
    for (const name of ["machines", "shop"]) {
      const file = join(project, "out/stacks", name, "cdk.tf.json");
      const template = JSON.parse(readFileSync(file, "utf8"));
      const path = (template.terraform.backend.local.path = join(project, `${name}.tfstate`));
      writeFileSync(file, JSON.stringify(template));
      writeFileSync(path, JSON.stringify({ version: 4, outputs: template.output }));
    }
    const names = (stack: string) => findCluster(project, stack).volumes?.map((one) => [one.name, one.stack]);

    expect(names("machines")).toEqual([
      ["base", undefined],
      ["data", "shop"],
    ]);
    expect(names("shop")).toEqual([["data", "shop"]]);
    expect(findCluster(project, "shop").ownLogins?.get("192.0.2.2")).toMatchObject({ port: 2222 });
  });
});
