import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { TerraformStack, Testing, Token } from "cdktf";

import {
  HostCluster,
  type IVolume,
  MesosJob,
  MesosTask,
  type MesosTaskProps,
  SockShop,
  UpdateStrategy,
} from "../../../lib";
import { concurrentResources, type TaskSpec } from "../../../lib/contracts/task-spec";
import { TaskRegistry } from "../../../lib/deployment/task-registry";
import type { TaskInfo } from "../../../lib/contracts/definition-format";
import { provisionerInput } from "../../../client/stacks/template";
import { definitionsOf, sentSpec } from "../../support/connecting";
import { testApp } from "../../support/stacks";

const [NAS, OTHER] = ["nas.home.arpa", "192.168.1.12"];
const FOLDER = "/var/lib/cdktf-mesos-volumes/home";

type Resources = Record<string, { readonly depends_on?: string[] } & Record<string, unknown>>;

function hostCluster(): HostCluster {
  const stack = new TerraformStack(testApp(), "home");
  new NullProvider(stack, "Null");
  return new HostCluster(stack, "Mesos", {
    clusterName: "home",
    masters: [{ host: "192.168.1.11" }],
    agents: [{ host: OTHER }, { host: NAS }],
    ssh: { privateKeyFile: "~/.ssh/id_ed25519", user: "me" },
  });
}

function task(cluster: HostCluster, props: Partial<MesosTaskProps>, id = "Db"): MesosTask {
  return new MesosTask(TerraformStack.of(cluster), id, {
    cluster,
    taskName: id.toLowerCase(),
    image: "app:1",
    ...props,
  });
}

/** All resources, by their logical ids without the hash. */
function resources(cluster: HostCluster): Resources {
  const text = Testing.synth(TerraformStack.of(cluster)).replace(/_[0-9A-F]{8}\b/g, "");
  const { resource } = JSON.parse(text) as { resource: Record<string, Resources> };
  return { ...resource.null_resource, ...resource.terraform_data };
}

describe("a volume on a host of your own", () => {
  it("is a resource that only its agent offers, and a folder there; an update stops its task first", () => {
    const cluster = hostCluster();
    const volumes = [
      { volume: cluster.addVolume("data", { host: NAS }), path: "/var/lib/data" },
      { volume: cluster.addVolume("site", { host: NAS }), path: "/srv", readOnly: true },
    ];
    task(cluster, { volumes });

    const definition = JSON.parse(definitionsOf(resources(cluster).Db ?? {})) as TaskInfo;

    expect(definition.resources.map(({ name }) => name).slice(2)).toEqual([
      `volume-data@${NAS}`,
      `volume-site@${NAS}`,
      "format-7",
    ]);
    expect(definition.container).toMatchObject({
      volumes: [
        { container_path: "/var/lib/data", host_path: `${FOLDER}/data/data`, mode: "RW" },
        { container_path: "/srv", host_path: `${FOLDER}/site/data`, mode: "RO" },
      ],
    });
    expect(definition.labels).toEqual({ labels: [{ key: "cdktf-mesos:update", value: "STOP_FIRST" }] });
  });

  it("gets more users without a change of the first one, whose masters learn who may run beside it", () => {
    const declare = (isShared: boolean) => {
      const cluster = hostCluster();
      const volumes = [{ volume: cluster.addVolume("data", { host: NAS }), path: "/data" }];
      if (isShared) {
        task(cluster, { volumes }, "Web");
        new MesosJob(TerraformStack.of(cluster), "Job", { cluster, jobName: "job", image: "app:1", volumes });
      }
      task(cluster, { volumes });
      return { all: resources(cluster), amendments: TaskRegistry.of(cluster).amendments.text() };
    };
    const [alone, shared] = [declare(false), declare(true)];

    expect(shared.all.Db?.triggers).toEqual(alone.all.Db?.triggers);
    expect(alone.amendments).not.toContain("sharers");
    expect(shared.amendments.match(/^\w+ \{"sharers":\{.*?\}/gm)).toEqual([
      `web {"sharers":{"volume-data@${NAS}":["db","job"]}`,
      `db {"sharers":{"volume-data@${NAS}":["job","web"]}`,
      `job {"sharers":{"volume-data@${NAS}":["db","web"]}`,
    ]);
    for (const { all } of [alone, shared]) {
      expect(all["Mesos_Volumes_Host-nashomearpa_Offer"]?.triggers).toMatchObject({
        volumes: `volume-data@${NAS}:${FOLDER}/data`,
      });
    }
  });

  it("may be mounted twice, within itself, and by several replicas that read it or may write at once", () => {
    const cluster = hostCluster();
    const volume = cluster.addVolume("data", { host: NAS });
    const volumes = [
      { volume, path: "/app", readOnly: true },
      { volume, path: "/app/uploads", subPath: "uploads", allowConcurrentWriters: true },
    ];
    task(cluster, { volumes, replicas: 2, updateStrategy: UpdateStrategy.START_FIRST });

    const all = resources(cluster);
    const definition = JSON.parse(definitionsOf(all.Db ?? {}).split("\n")[0] ?? "") as TaskInfo;

    expect(definition.resources.filter(({ name }) => name.includes("volume-"))).toHaveLength(1);
    expect(definition.container.volumes?.map((mount) => mount.sub_path)).toEqual([undefined, "uploads"]);
    expect(concurrentResources(sentSpec(all.Db ?? {}).spec as TaskSpec)).toEqual([
      "volume-data@nas.home.arpa",
    ]);
  });

  it("is refused for two databases of Sock Shop", () => {
    const cluster = hostCluster();
    const volume = cluster.addVolume("data");
    const volumes = { "carts-db": volume, "orders-db": volume };

    expect(() => new SockShop(TerraformStack.of(cluster), "Shop", { cluster, volumes })).toThrow(
      `'volumes' must differ for each database, got "data" twice`,
    );
  });

  it("is claimed before it can be deleted, offered before its task starts, and removed after that has stopped", () => {
    const cluster = hostCluster();
    task(cluster, { volumes: [{ volume: cluster.addVolume("data", { host: NAS }), path: "/data" }] });
    cluster.addVolume("cache", { deleteOnRemoval: true, useKeptData: true });

    const all = resources(cluster);

    expect(all.Mesos_Volumes_Removal).toMatchObject({
      depends_on: expect.arrayContaining(["terraform_data.Mesos_Volumes_data_Record"]),
      for_each: {
        data: { machine: `${NAS}/${NAS}`, folder: `${FOLDER}/data`, fate: "keep" },
        cache: {
          machine: `${OTHER}/${OTHER}`,
          folder: `${FOLDER}/cache`,
          fate: "delete",
          owner: "${terraform_data.Mesos_Volumes_cache_Record.id}",
        },
      },
      input: { owner: "${each.value.owner}" },
    });
    expect(provisionerInput(all.Mesos_Volumes_Removal, "remove-volume")?.kept).toEqual(["data"]);
    expect(all.Mesos_Volumes_Kept?.for_each).toEqual({
      data: `The data of the volume data is kept on ${NAS}. To delete it, run there: sudo rm -r ${FOLDER}/data\n`,
      cache: "",
    });
    expect(all.Mesos_PrivateKey?.depends_on).toEqual(["terraform_data.Mesos_Volumes_Kept"]);
    // a new value there would remove the volumes of a live cluster, and delete those that may go
    expect(all.Mesos_Volumes_Removal).not.toHaveProperty("triggers_replace");
    expect(all.Db?.triggers).toMatchObject({ volume_host: NAS });
    expect(JSON.stringify(all.Mesos_Volumes_data_Record)).toContain(
      `volumes create ${FOLDER}/data empty \${self.id}"`,
    );
    expect(JSON.stringify(all.Mesos_Volumes_cache_Record)).toContain(
      `volumes create ${FOLDER}/cache kept \${self.id}"`,
    );
    expect(all["Mesos_Volumes_Host-nashomearpa_Offer"]?.depends_on).toContain(
      "terraform_data.Mesos_Volumes_Removal",
    );
    expect(all.Db?.depends_on).toContain("null_resource.Mesos_Volumes_Host-nashomearpa_Offer");
    expect(all.Mesos_Launcher_Teardown_Services?.depends_on).toContain(
      "terraform_data.Mesos_Volumes_Removal",
    );
  });

  it("keeps its host on a live cluster, and its resources when the code is reordered", () => {
    const declare = (...names: string[]) => {
      const cluster = hostCluster();
      for (const name of names) cluster.addVolume(name, { host: NAS });
      return resources(cluster);
    };
    const [first, second] = [declare("a", "b"), declare("b", "a")];

    expect(first.Mesos_Volumes_a_Record?.lifecycle).toEqual({
      ignore_changes: ["input.host"],
      postcondition: [
        {
          condition: `\${self.input.host == ("${NAS}")}`,
          error_message: expect.stringContaining(
            `'host' is ${NAS}, but the volume's data is on \${self.input.host}`,
          ),
        },
      ],
    });
    for (const id of ["Mesos_Volumes_a_Record", "Mesos_Volumes_Host-nashomearpa_Offer"]) {
      expect(second[id]).toEqual(first[id]);
    }
  });

  it.each([
    ["data", NAS, `'volumeName' must be unique on the cluster, got "data" again`],
    ["Data", NAS, "'volumeName' must be lower-case letters"],
    [
      "new",
      "192.168.1.11",
      `'host' of the volume "new" must be one of 'agents', got "192.168.1.11"; keep an agent`,
    ],
    ["new", Token.asString({ resolve: () => NAS }), `'host' of the volume "new" must be known at synth`],
  ])("is refused as %s on %s", (name, host, words) => {
    const cluster = hostCluster();
    cluster.addVolume("data", { host: NAS });

    expect(() => cluster.addVolume(name, { host })).toThrow(`home/Mesos: ${words}`);
  });

  it("is refused for a task that could lose or damage its data", () => {
    const cluster = hostCluster();
    const at = (name: string, path: string, host = NAS) => ({
      volume: cluster.addVolume(name, { host }),
      path,
    });
    const [data, inner, far] = [at("data", "/a"), at("inner", "/a/b"), at("far", "/b", OTHER)];
    const cases: [Partial<MesosTaskProps>, string][] = [
      [{ volumes: [data], replicas: 2 }, "'replicas' must be 1 with 'volumes', got 2"],
      [
        { volumes: [data], updateStrategy: UpdateStrategy.START_FIRST },
        "'updateStrategy' must be STOP_FIRST",
      ],
      [{ volumes: [data, far] }, `'volumes' must be on one agent, got ${NAS} and ${OTHER}`],
      [
        { volumes: [data, { ...inner, path: "/a" }] },
        `'files', 'tmpfs' and 'volumes' must have different paths, got "/a" twice`,
      ],
      [
        { volumes: [{ ...data, readOnly: true }, inner], replicas: 2 },
        `'replicas' must be 1 with 'volumes', got 2; only one replica may write to "/a/b"`,
      ],
      [
        { volumes: [{ ...data, readOnly: true }], replicas: 2, spread: true },
        "'replicas' must be 1 with 'volumes' and 'spread', got 2",
      ],
      [
        {
          volumes: [{ ...data, readOnly: true }],
          updateStrategy: UpdateStrategy.START_FIRST,
          hostPorts: [80],
        },
        "'updateStrategy' must be STOP_FIRST with 'volumes' and 'hostPorts'",
      ],
      [
        { volumes: [{ ...data, allowConcurrentWriters: "false" as unknown as boolean }] },
        `'volumes.allowConcurrentWriters' must be true or false, got "false"`,
      ],
      ...["", "/a", "a/", "../a", "a/../..", ".", "a\tb"].map((subPath): (typeof cases)[number] => [
        { volumes: [{ ...data, subPath }] },
        "'volumes.subPath' must be a folder like",
      ]),
      [{ volumes: [{ ...data, path: "/dev/pts" }] }, `'volumes.path' must not contain "/dev" or be in it`],
      [{ volumes: [{ ...data, path: "/a/../etc" }] }, "'volumes.path' must be a folder like"],
      [{ volumes: [{ ...data, path: "data" }] }, "'volumes.path' must be a folder like"],
      [{ volumes: Array.from({ length: 33 }, () => data) }, "'volumes' must be at most 32, got 33"],
      [
        { volumes: [{ ...data, volume: "data" as unknown as IVolume }] },
        "'volumes.volume' must be a Volume or",
      ],
      [
        { volumes: [{ ...data, volume: hostCluster().addVolume("x", { host: NAS }) }] },
        "'volumes' must belong to 'cluster'",
      ],
    ];

    for (const [index, [props, words]] of cases.entries()) {
      expect(() => task(cluster, props, `Task${index}`)).toThrow(`home/Task${index}: ${words}`);
    }
  });
});
