import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { TerraformStack, Testing, Token } from "cdktf";

import { HostCluster, type IVolume, MesosTask, type MesosTaskProps, UpdateStrategy } from "../../../lib";
import type { TaskInfo } from "../../../lib/mesos/task-definitions/definition-format";
import { definitionsOf } from "../../support/connecting";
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
    ]);
    expect(definition.container).toMatchObject({
      volumes: [
        { container_path: "/var/lib/data", host_path: `${FOLDER}/data/data`, mode: "RW" },
        { container_path: "/srv", host_path: `${FOLDER}/site/data`, mode: "RO" },
      ],
    });
    expect(definition.labels).toEqual({ labels: [{ key: "cdktf-mesos:update", value: "STOP_FIRST" }] });
  });

  it("is claimed before it can be deleted, offered before its task starts, and released after that has stopped", () => {
    const cluster = hostCluster();
    task(cluster, { volumes: [{ volume: cluster.addVolume("data", { host: NAS }), path: "/data" }] });
    cluster.addVolume("cache", { deleteOnRemoval: true, useKeptData: true });

    const all = resources(cluster);

    expect(all.Mesos_Volumes_Removal).toMatchObject({
      depends_on: expect.arrayContaining(["terraform_data.Mesos_Volumes_data_Record"]),
      for_each: {
        data: { machine: `${NAS}/${NAS}`, folder: `${FOLDER}/data`, fate: "keep" },
        cache: { machine: `${OTHER}/${OTHER}`, folder: `${FOLDER}/cache`, fate: "delete" },
      },
    });
    expect(JSON.stringify(all.Mesos_Volumes_Removal)).toContain('"KEPT_VOLUMES":"data"');
    expect(all.Mesos_Volumes_Kept?.for_each).toEqual({
      data: `The data of the volume data is kept on ${NAS}. To delete it, run there: sudo rm -r ${FOLDER}/data\n`,
      cache: "",
    });
    expect(all.Mesos_PrivateKey?.depends_on).toEqual(["terraform_data.Mesos_Volumes_Kept"]);
    // a new value there would release the volumes of a live cluster, and delete those that may go
    expect(all.Mesos_Volumes_Removal).not.toHaveProperty("triggers_replace");
    expect(all.Db?.triggers).toMatchObject({ volume_host: NAS });
    expect(JSON.stringify(all.Mesos_Volumes_data_Record)).toContain(`volumes create ${FOLDER}/data empty"`);
    expect(JSON.stringify(all.Mesos_Volumes_cache_Record)).toContain(`volumes create ${FOLDER}/cache kept"`);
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

  it("is refused for a task that could lose or share its data", () => {
    const cluster = hostCluster();
    const at = (name: string, path: string, host = NAS) => ({
      volume: cluster.addVolume(name, { host }),
      path,
    });
    const [data, inner, far, used] = [
      at("data", "/a"),
      at("inner", "/a/b"),
      at("far", "/b", OTHER),
      at("used", "/c"),
    ];
    task(cluster, { volumes: [used] }, "First");
    const cases: [Partial<MesosTaskProps>, string][] = [
      [{ volumes: [data], replicas: 2 }, "'replicas' must be 1 with 'volumes', got 2"],
      [
        { volumes: [data], updateStrategy: UpdateStrategy.START_FIRST },
        "'updateStrategy' must be STOP_FIRST",
      ],
      [{ volumes: [data, far] }, `'volumes' must be on one agent, got ${NAS} and ${OTHER}`],
      [
        { volumes: [used] },
        `'volumes' must be used once on the cluster, got "used", which the task "first" uses`,
      ],
      [{ volumes: [inner, data] }, `'volumes.path' must not contain "/a/b" or be in it`],
      [{ volumes: [{ ...data, path: "/dev/shm" }] }, `'volumes.path' must not contain "/dev" or be in it`],
      [{ volumes: [{ ...data, path: "/a/../etc" }] }, "'volumes.path' must be a folder like"],
      [{ volumes: [{ ...data, path: "data" }] }, "'volumes.path' must be a folder like"],
      [{ volumes: Array.from({ length: 33 }, () => data) }, "'volumes' must be at most 32, got 33"],
      [
        { volumes: [{ ...data, volume: "data" as unknown as IVolume }] },
        "'volumes.volume' must be a result of addVolume",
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
