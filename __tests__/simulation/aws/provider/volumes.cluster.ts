import type { VolumeProps } from "../../../../lib";
import { CLUSTER_TAG, VOLUME_TAG } from "../../../../lib/contracts/aws-tags";
import type { Plan } from "../../../../client/terraform/plan";
import type { CloudObject } from "../../../../simulation/aws/provider";
import { removedVolumes } from "../../../../client/cluster/volumes/deployed-volumes";
import {
  awsChanges,
  refused,
  source,
  succeeded,
  volumeStack,
  type VolumeStack,
} from "../../../real-provider/volume-stack";
import {
  describeTerraform,
  type StackFolder,
  terraformProject,
  type TerraformProject,
} from "../../../support/terraform";

describeTerraform("volumes in the simulated cloud", () => {
  let project: TerraformProject;
  let terraform: StackFolder;
  let stack: VolumeStack;

  beforeAll(async () => {
    project = await terraformProject();
    terraform = project.stack("test");
  });

  afterAll(() => project.close());

  function declare(volumes: Readonly<Record<string, VolumeProps>>): void {
    stack = volumeStack(project.directory, volumes);
  }

  function newest(type: string): CloudObject {
    return project.cloud.objects(type).at(-1) as CloudObject;
  }

  it("refuses a new volume beside the disk of a lost state, unless it is to start empty", async () => {
    const tags = { [CLUSTER_TAG]: "small", [VOLUME_TAG]: "data" };
    project.cloud.put("aws_ebs_volume", {
      id: "vol-0123",
      region: "eu-west-1",
      size: 2,
      tags,
      tags_all: tags,
    });
    try {
      declare({ data: { sizeGiB: 2 } });
      expect(refused(await terraform.plan())).toContain("its disk vol-0123 still exists");
      declare({ data: { sizeGiB: 2, startEmpty: true } });
      succeeded(await terraform.plan());
    } finally {
      project.cloud.remove("aws_ebs_volume", "vol-0123");
    }
  });

  it("plans no change after a deploy", async () => {
    declare({ data: { sizeGiB: 2 }, scratch: { sizeGiB: 1, deleteOnRemoval: true } });
    succeeded(await terraform.apply());

    expect(succeeded(await terraform.plan())).toContain("No changes.");
  });

  it("refuses a disk that becomes a folder, and kept data that does not exist", async () => {
    declare({ data: { deleteOnRemoval: true }, other: { sizeGiB: 1, useKeptData: true } });
    const errors = refused(await terraform.plan());

    expect(errors).toContain("declared as a folder on agent-1, but it is a disk on agent-1");
    expect(errors).toContain("'useKeptData' is true, but this region has no snapshot");
  });

  it("stops a destroy that would not keep a disk, because no deploy has recorded that", async () => {
    declare({ data: { sizeGiB: 2 }, scratch: { sizeGiB: 1 } });

    expect(refused(await terraform.destroy())).toContain("the last deploy had 'deleteOnRemoval'");
    expect(project.cloud.objects("aws_ebs_volume")).toContainEqual(expect.objectContaining({ size: 1 }));
    declare({ data: { sizeGiB: 2, useKeptData: true }, scratch: { sizeGiB: 1, deleteOnRemoval: true } });
    succeeded(await terraform.apply());
    for (const { id } of project.cloud.objects("aws_ebs_snapshot"))
      project.cloud.remove("aws_ebs_snapshot", id);
  });

  it("attaches a disk to the next machine when one is lost, and deletes a disk that may go", async () => {
    const lost = String(newest("aws_volume_attachment").instance_id);
    project.cloud.remove("aws_instance", lost);
    declare({ data: { sizeGiB: 3 } });
    const changes = awsChanges(succeeded(await terraform.apply()));

    expect(changes.filter((change) => change.includes("volume"))).toEqual([
      "aws_ebs_volume destroyed",
      "aws_ebs_volume updated",
      "aws_volume_attachment created",
    ]);
    expect(project.cloud.objects("aws_volume_attachment")).toMatchObject([
      { instance_id: newest("aws_instance").id },
    ]);
    expect(project.cloud.objects("aws_ebs_snapshot")).toEqual([]);
  });

  it("keeps a snapshot of a volume that leaves the code", async () => {
    declare({});

    expect(removedVolumes((await terraform.planJson()) as Plan)).toEqual(["data"]);
    expect(succeeded(await terraform.apply())).toContain("The data of the volume data is kept as a snapshot");
    expect(project.cloud.objects("aws_ebs_snapshot")).toMatchObject([{ volume_size: 3 }]);
  });

  it("refuses kept data that is larger than the new disk", async () => {
    declare({ data: { sizeGiB: 2, useKeptData: true } });

    expect(refused(await terraform.plan())).toContain("of at most 2 GiB");
  });

  it("starts empty on request, and then refuses to restore the larger snapshot", async () => {
    declare({ data: { sizeGiB: 2, startEmpty: true } });
    succeeded(await terraform.apply());
    const larger = source("data", newest("aws_ebs_snapshot").id);

    expect(newest("aws_ebs_volume").snapshot_id).toBe("");
    expect(refused(await terraform.plan(stack.replaceDisk, larger))).toContain("of at most 2 GiB");
  });

  it("refuses an agent in another zone than its disk", async () => {
    project.cloud.put("aws_ebs_volume", { ...newest("aws_ebs_volume"), availability_zone: "eu-west-1z" });

    expect(refused(await terraform.plan())).toContain("its disk is in eu-west-1z, but its agent");
  });

  it("refuses to replace a lost disk, except from a snapshot", async () => {
    project.cloud.remove("aws_ebs_volume", newest("aws_ebs_volume").id);
    declare({ data: { sizeGiB: 3 } });
    const { id } = newest("aws_ebs_snapshot");

    expect(refused(await terraform.plan())).toContain("npx cdktf-mesos restore data SNAPSHOT");
    succeeded(await terraform.apply(stack.replaceDisk, source("data", id)));
    expect(newest("aws_ebs_volume").snapshot_id).toBe(id);
    expect(succeeded(await terraform.plan())).toContain("No changes.");
  });

  it("moves a disk to another zone only with the options of move-volume", async () => {
    const [{ id }, { availability_zone: oldZone }] = [newest("aws_ebs_snapshot"), newest("aws_ebs_volume")];
    declare({ data: { sizeGiB: 3, agent: 2 } });

    expect(refused(await terraform.plan())).toContain("npx cdktf-mesos move-volume");
    succeeded(await terraform.apply(stack.replaceDisk, stack.replaceRecord, source("data", id)));
    expect(newest("aws_ebs_volume").snapshot_id).toBe(id);
    expect(newest("aws_ebs_volume").availability_zone).not.toBe(oldZone);
    expect(succeeded(await terraform.plan())).toContain("No changes.");
  });

  it("destroys a cluster whose disk is lost", async () => {
    project.cloud.remove("aws_ebs_volume", newest("aws_ebs_volume").id);
    succeeded(await terraform.destroy());

    expect(project.cloud.types()).toEqual(["aws_ebs_snapshot"]);
  });
});
