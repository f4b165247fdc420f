import { basename } from "node:path";

import { TerraformStack, Testing } from "cdktf";

import { type MesosCluster, MesosTask, SockShop, Volume, type VolumeProps } from "../../lib";
import { serviceSpecs } from "../support/step-inputs";
import { importedCluster, testCluster, testStack } from "../support/stacks";

type Resources = Record<string, Record<string, unknown>>;

/** All resources, by their logical ids without the hash. */
function resources(stack: TerraformStack): Resources {
  const text = Testing.synth(stack, true).replace(/_[0-9A-F]{8}\b/g, "");
  return Object.assign({}, ...Object.values((JSON.parse(text) as { resource: Resources }).resource));
}

function withGroups(): MesosCluster {
  const cluster = testCluster(testStack(), { agentCount: 2 });
  cluster.addAgentGroup("Spot", { agentType: "t3.large", spot: true });
  cluster.addScalingGroup("Burst", { agentType: "t3.large", maxCount: 2 });
  return cluster;
}

// __tests__/real-provider/volumes.cluster.ts has what Terraform does with them
describe("a volume on AWS", () => {
  it("is an encrypted disk that leaves a snapshot, and stays as it is when the code around it changes", () => {
    const declare = (agentCount: number, ...names: string[]) => {
      const stack = testStack();
      const cluster = testCluster(stack, { agentCount });
      for (const name of names) cluster.addVolume(name, { sizeGiB: 20, deleteOnRemoval: name === "cache" });
      return resources(stack);
    };
    const own = (all: Resources) => Object.entries(all).filter(([id]) => id.includes("_Volumes_db_"));
    const [before, after] = [declare(1, "db"), declare(3, "cache", "db")];

    expect(before.Cluster_Volumes_db_Disk).toMatchObject({ size: 20, encrypted: true, final_snapshot: true });
    expect(after.Cluster_Volumes_cache_Disk).toMatchObject({ final_snapshot: false });
    expect(after.Cluster_Volumes_Kept?.for_each).toEqual({
      cache: "",
      db: expect.stringContaining("Name=tag:cdktf-mesos:volume,Values=db "),
    });
    expect(own(before)).toHaveLength(5);
    expect(own(after)).toEqual(own(before));
  });

  it.each<[VolumeProps, string]>([
    [{}, `'sizeGiB' of the volume "db" must be given, got nothing`],
    [{ deleteOnRemoval: true, agentGroup: "Spot" }, "must be given on a spot instance"],
    [{ deleteOnRemoval: true, useKeptData: true }, "must be given with 'useKeptData'"],
    [{ sizeGiB: 1, agent: 3 }, "'agent' of the volume \"db\" must be at most 2, the number of agents, got 3"],
    [{ sizeGiB: 1, agentGroup: "Burst" }, "agents whose number AWS changes hold no volumes"],
    [{ sizeGiB: 1, useKeptData: true, startEmpty: true }, "at most one of 'useKeptData' and 'startEmpty'"],
    [{ sizeGiB: 1, startEmpty: "true" as unknown as boolean }, 'must be true or false, got "true"'],
    [{ sizeGiB: 1, deviceName: "/dev/xvdaa" }, 'got "/dev/xvdaa" for both; set it to "/dev/xvdab"'],
  ])("is refused with %j", (props, words) => {
    const cluster = withGroups();
    cluster.addVolume("first", { sizeGiB: 1, deviceName: "/dev/xvdaa" });

    expect(() => cluster.addVolume("db", props)).toThrow(words);
  });

  it("is refused for tasks that could never run on its agent", () => {
    const cluster = withGroups();
    const stack = TerraformStack.of(cluster);
    const task = (taskName: string, agentGroup?: string) => {
      const volumes = [{ volume: cluster.addVolume(taskName, { sizeGiB: 1 }), path: "/data" }];
      return new MesosTask(stack, taskName, {
        cluster,
        taskName,
        image: "db:1",
        cpus: 1.5,
        agentGroup,
        volumes,
      });
    };

    expect(() => task("a", "Spot")).toThrow(`'agentGroup' must be that of agent-1, which holds 'volumes'`);
    for (const name of ["b", "c"]) task(name);
    expect(() => resources(stack)).toThrow("the tasks with volumes on agent-1 must fit on it, got 3 cpus");
  });

  it("gives a task in another stack the same definition, but cannot be added there", () => {
    const own = withGroups();
    const volume = own.addVolume("db", { sizeGiB: 1, agentGroup: "Spot" });
    const imported = importedCluster(testStack());

    const { resource, folder } = Volume.fromId(imported, volume.volumeId)._place;

    expect(volume._place).toMatchObject({ resource, folder });
    expect(resource).toBe("volume-db@agent-spot-1");
    expect(() => (imported as MesosCluster).addVolume("x")).toThrow("must have known agents");
    expect(() => Volume.fromId(own, volume.volumeId)).toThrow("must be imported");
    expect(() => Volume.fromId(imported, "db@agent-2")).toThrow("must name one agent for each volume");
  });

  it("holds the data of Sock Shop's customers", () => {
    const stack = testStack();
    const cluster = testCluster(stack, { router: { cidrs: [] } });
    const orders = cluster.addVolume("orders", { sizeGiB: 5 });
    new SockShop(stack, "Shop", { cluster, volumes: { "orders-db": orders } });
    const mounts = serviceSpecs(stack).flatMap(({ volumes = [] }) => volumes);

    expect(mounts.map(({ folder, path }) => `${basename(folder)} ${path}`).sort()).toEqual([
      "carts-db /data/db",
      "orders /data/db",
      "session-db /data",
      "user-db /data/db-users",
    ]);
  });
});
