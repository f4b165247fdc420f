import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { withDisks } from "../../simulation/aws/account/disks";
import { receiveMachineReports } from "../../simulation/aws/moto/machine-reports";
import { startMoto } from "../../simulation/aws/moto/moto";
import { recordingStore } from "../simulation/aws/account/recording-store";

it("moto reports disks as the simulated provider does, but no root volumes", async () => {
  const folder = mkdtempSync(join(tmpdir(), "cdktf-mesos-disks-"));
  const calls: string[] = [];
  const reports = await receiveMachineReports(withDisks({}, recordingStore(calls)));
  const moto = await startMoto(join(folder, "calls.log"), { MACHINES_URL: reports.url });
  const create = async (prefix: string, action: string, parameters: Record<string, string>) =>
    new RegExp(`>(${prefix}-\\w+)<`).exec(await moto.ec2(action, parameters))?.[1] ?? "";
  try {
    const zone = { AvailabilityZone: "eu-west-1a" };
    const machine = { ImageId: "ami-0a1b2c3d4e5f60717", MinCount: "1", MaxCount: "1" };
    const InstanceId = await create("i", "RunInstances", {
      ...machine,
      "Placement.AvailabilityZone": "eu-west-1a",
    });
    const VolumeId = await create("vol", "CreateVolume", { ...zone, Size: "2" });
    const attachment = { VolumeId, InstanceId, Device: "/dev/xvdaa" };
    await moto.ec2("AttachVolume", attachment);
    const SnapshotId = await create("snap", "CreateSnapshot", { VolumeId });
    await moto.ec2("ModifyVolume", { VolumeId, Size: "3" });
    await moto.ec2("DetachVolume", attachment);
    await moto.ec2("AttachVolume", attachment);
    await moto.ec2("TerminateInstances", { "InstanceId.1": InstanceId });
    await moto.ec2("DeleteVolume", { VolumeId });
    const next = await create("vol", "CreateVolume", { ...zone, SnapshotId });
    await moto.ec2("DeleteSnapshot", { SnapshotId });

    const [attach, detach] = [`attach ${VolumeId} ${InstanceId}`, `detach ${VolumeId}`];
    expect(calls).toEqual([
      ...[`create ${VolumeId} 2`, attach, `snapshot ${VolumeId} ${SnapshotId}`, `grow ${VolumeId} 3`],
      ...[
        detach,
        attach,
        detach,
        `remove ${VolumeId}`,
        `create ${next} 2 ${SnapshotId}`,
        `remove ${SnapshotId}`,
      ],
    ]);
  } finally {
    await moto.close();
    reports.close();
    rmSync(folder, { recursive: true });
  }
});
