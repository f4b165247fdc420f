import { diskLink, withDisks } from "../../../../simulation/aws/account/disks";
import type { CloudObject } from "../../../../simulation/aws/provider";
import { DATA_SOURCES } from "../../../../simulation/aws/provider/aws/data-sources";
import type { Fields } from "../../../../simulation/aws/provider/value";
import { TestCloud } from "../../../support/cloud";
import { recordingStore } from "./recording-store";

let aws: TestCloud;
let calls: string[];
let machine: CloudObject;

beforeEach(async () => {
  calls = [];
  const deleted = async (type: string) => void (type === "aws_instance" && calls.push("terminate"));
  aws = new TestCloud(withDisks({ deleted }, recordingStore(calls)));
  machine = await aws.create("aws_instance", {
    ami: "ami-1",
    instance_type: "t3.small",
    subnet_id: "subnet-1",
  });
});

afterEach(() => aws.close());

function volume(config: Fields = {}): Promise<CloudObject> {
  return aws.create("aws_ebs_volume", { availability_zone: "eu-west-1a", size: 2, ...config });
}

function attach({ id }: CloudObject, device = "/dev/xvdaa"): Promise<CloudObject> {
  return aws.create("aws_volume_attachment", { volume_id: id, instance_id: machine.id, device_name: device });
}

function read(type: string, config: Fields) {
  return DATA_SOURCES[type]?.(config, { region: "eu-west-1", defaultTags: null }, aws.cloud);
}

describe("disks of the simulated account", () => {
  it("have the names of EBS volumes", () => {
    expect(diskLink("vol-0123")).toBe("nvme-Amazon_Elastic_Block_Store_vol0123");
  });

  it("follow a volume from its creation to its final snapshot", async () => {
    const kept = { final_snapshot: true, tags: { Name: "data" } };
    const disk = await volume(kept);
    const attachment = await attach(disk);
    const grown = await aws.update("aws_ebs_volume", disk, { ...kept, size: 3 });
    await aws.remove("aws_volume_attachment", attachment);
    await aws.remove("aws_ebs_volume", grown);
    const [snapshot] = aws.cloud.objects("aws_ebs_snapshot") as [CloudObject];
    const next = await volume({ size: 3, snapshot_id: snapshot.id });

    expect(snapshot).toMatchObject({ volume_size: 3, tags: { Name: "data" } });
    expect(calls).toEqual([
      ...[`create ${disk.id} 2`, `attach ${disk.id} ${machine.id}`, `grow ${disk.id} 3`, `detach ${disk.id}`],
      ...[`snapshot ${disk.id} ${snapshot.id}`, `remove ${disk.id}`, `create ${next.id} 3 ${snapshot.id}`],
    ]);
  });

  it("are detached before their machine is terminated", async () => {
    const disk = await volume();
    const attachment = await attach(disk);
    await aws.remove("aws_instance", machine);

    expect(calls.slice(2)).toEqual([`detach ${disk.id}`, "terminate"]);
    expect(aws.read("aws_volume_attachment", attachment)).toBeUndefined();
  });

  it("are refused where AWS refuses them", async () => {
    const disk = await volume();
    await attach(disk);
    const snapshot = await aws.create("aws_ebs_snapshot", { volume_id: disk.id });

    await expect(aws.update("aws_ebs_volume", disk, { size: 1 })).rejects.toThrow("cannot be smaller");
    await expect(aws.remove("aws_ebs_volume", disk)).rejects.toThrow("VolumeInUse");
    await expect(attach(disk, "/dev/xvdab")).rejects.toThrow("VolumeInUse");
    await expect(attach(await volume())).rejects.toThrow("/dev/xvdaa is already in use");
    await expect(attach(await volume({ availability_zone: "eu-west-1b" }))).rejects.toThrow("ZoneMismatch");
    await expect(volume({ size: 1, snapshot_id: snapshot.id })).rejects.toThrow("smaller than snapshot");
    await expect(volume({ snapshot_id: "snap-1" })).rejects.toThrow("InvalidSnapshot.NotFound");
  });

  it("are found by data sources", async () => {
    const { id } = await volume();
    const snapshot = (Name: string) => aws.create("aws_ebs_snapshot", { volume_id: id, tags: { Name } });
    const [first, , last] = [await snapshot("data"), await snapshot("other"), await snapshot("data")];

    expect(read("aws_ebs_snapshot_ids", { filter: [{ name: "tag:Name", values: ["data"] }] })).toMatchObject({
      ids: [last.id, first.id],
      region: "eu-west-1",
    });
    expect(read("aws_ebs_snapshot", { snapshot_ids: [first.id] })).toMatchObject({ state: "completed" });
    expect(read("aws_ebs_volume", { filter: [{ name: "volume-id", values: [id] }] })?.size).toBe(2);
    expect(read("aws_subnet", { id: "subnet-1" })?.availability_zone).toBe(machine.availability_zone);
  });
});
