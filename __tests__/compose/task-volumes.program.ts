/** The `VOLUME` of a `MesosTask`'s image. It is beside the tests of Compose services, which have the same rules and the same registry. */
import { Testing } from "cdktf";
import { oneOffDefinition } from "../../machines/launcher/commands/one-off/definition";
import {
  HostCluster,
  type IMesosCluster,
  type MesosCluster,
  MesosJob,
  type MesosJobProps,
  MesosTask,
  type MesosTaskProps,
  TaskImage,
  UpdateStrategy,
} from "../../lib";
import { dataLosses, lossText, type ServiceData } from "../../lib/contracts/data-losses";
import type { OneOffRequest } from "../../machines/protocol/one-off-format";
import { TaskRegistry } from "../../lib/deployment/task-registry";
import type { TaskSettings } from "../../lib/task/properties/task-rules";
import { DataRecord } from "../../lib/workloads/image-volumes/data-record";
import { importedCluster, testCluster, testStack, warningsOf } from "../support/stacks";
import { taskInfo } from "../support/task-info";
import { allResources } from "../support/template";
import { withKnownImages } from "./known-images";
import { writeProject } from "./projects";

type Props = Partial<MesosTaskProps>;
type Given = Props | ((cluster: MesosCluster) => Props);
type Stack = ReturnType<typeof testStack>;

const { START_FIRST, STOP_FIRST } = UpdateStrategy;
const [IMAGE, UNREAD, REDIS] = ["with-volume:1", "unreadable:1", "unreadable/redis:7"];
const STORE = "image-volumes/services/db at /.image-volumes";

const DISPOSABLE = { keepImageVolumes: false };

const plainMesos = (stack: Stack) => importedCluster(stack, { plainMesos: true });

/** The task `db`, by default with `IMAGE`. */
function declared(given: Given = {}, clusterOf: (stack: Stack) => IMesosCluster = testCluster) {
  const stack = testStack();
  const cluster = clusterOf(stack);
  const props = typeof given === "function" ? given(cluster as MesosCluster) : given;
  withKnownImages(() => new MesosTask(stack, "Db", { cluster, taskName: "db", image: IMAGE, ...props }));
  const spec = TaskRegistry.of(cluster).specs[0] as TaskSettings;
  const mounts = spec.volumes.map(
    ({ volume, subPath = "", path }) => `${volume.volumeName}/${subPath} at ${path}`,
  );
  return { stack, cluster, spec, mounts };
}

const mountAt =
  (path: string, more = {}) =>
  (cluster: MesosCluster) => ({
    volumes: [{ volume: cluster.addVolume("own", { sizeGiB: 1, ...more }), path }],
  });

/** A task whose image has no `VOLUME`, with a volume at `/data`. */
const withVolume =
  (name: string, mount = {}, props: Props = {}) =>
  (cluster: MesosCluster) => ({
    image: "app:1",
    volumes: [{ volume: cluster.addVolume(name, { sizeGiB: 1 }), path: "/data", ...mount }],
    ...props,
  });

function recordOf(cluster: IMesosCluster): ServiceData[] {
  return [...DataRecord.of(TaskRegistry.of(cluster)).services.values()];
}

describe("a task whose image has a VOLUME", () => {
  it("gets a folder on a disk that a destroy keeps, and that takes over the data of an earlier one", () => {
    const { stack, spec, mounts } = declared();

    expect([mounts, spec.updateStrategy]).toEqual([[STORE], STOP_FIRST]);
    expect(allResources(stack).filter(({ type }) => type === "aws_ebs_volume")).toMatchObject([
      { block: { size: 20, final_snapshot: true, snapshot_id: expect.stringContaining(".ids[0], null") } },
    ]);
  });

  it("gets it on the first agent of your own", () => {
    const hosts = {
      masters: [{ host: "192.0.2.1" }],
      agents: [{ host: "192.0.2.2" }, { host: "192.0.2.3" }],
    };
    const { spec } = declared(
      {},
      (stack) =>
        new HostCluster(stack, "Hosts", { clusterName: "home", ssh: { privateKeyFile: "/key" }, ...hosts }),
    );

    expect(spec.volumes.map(({ volume }) => volume.volumeId)).toEqual(["image-volumes@192.0.2.2"]);
  });

  it("uses the volume image-volumes of the program, which must come first", () => {
    const { spec } = declared(
      (cluster) => cluster.addVolume("image-volumes", { sizeGiB: 99, agent: 2 }) && {},
    );

    expect(spec.volumes.map(({ volume }) => volume.volumeId)).toEqual(["image-volumes@agent-2"]);
    expect(() => (declared().cluster as MesosCluster).addVolume("image-volumes")).toThrow(
      "add it before the tasks",
    );
  });

  it.each<[string, Props]>([
    ["several replicas", { replicas: 2 }],
    ["a well-known image that is unread", { image: "unreadable/mariadb:11" }],
    ["a plain Redis", { image: REDIS }],
    ["an unread image and keepImageVolumes", { image: UNREAD, keepImageVolumes: true }],
  ])("gets the folder with %s", (_, props) => {
    expect(declared(props).mounts).toEqual([STORE]);
  });

  it.each([
    ["FROM app:1\nVOLUME /data", [STORE]],
    [`FROM ${IMAGE}`, [STORE]],
    ["FROM unreadable/postgres:17", [STORE]],
    [`FROM ${UNREAD}`, []],
    ["FROM app:1\nVOLUME /tmp", []],
  ])("is known by the Dockerfile %j", (Dockerfile, mounts) => {
    expect(declared({ image: TaskImage.fromFolder(writeProject({ Dockerfile })) }).mounts).toEqual(mounts);
  });

  it.each([
    [IMAGE, "/srv/data"],
    [IMAGE, "/srv"],
    ["unreadable/postgres:17", "/var/lib/postgresql/data"],
    ["unreadable/postgres:alpine", "/var/lib/postgresql/data"],
    ["unreadable/postgres:18", "/var/lib/postgresql"],
    ["unreadable/mongo:8", "/data/db"],
  ])("needs no folder for %s with a volume at %s", (image, path) => {
    expect(declared((cluster) => ({ image, ...mountAt(path)(cluster) })).mounts).toEqual([`own/ at ${path}`]);
  });

  it("leaves a VOLUME in the volume around it, also if it has the folder", () => {
    const { spec, mounts } = declared((cluster) => ({ keepImageVolumes: true, ...mountAt("/srv")(cluster) }));

    expect([mounts, spec.container.imageVolumes?.unkept]).toEqual([["own/ at /srv", STORE], ["/srv/data"]]);
  });

  it.each<Props>([
    { keepImageVolumes: false },
    { tmpfs: [{ path: "/srv/data" }] },
    { image: REDIS, args: ["--save", ""] },
    { image: REDIS, replicas: 2 },
  ])("stays stateless with %j", (props) => {
    expect(declared(props).spec).toMatchObject({ volumes: [], updateStrategy: START_FIRST });
  });

  it.each<[string, Given, ((stack: Stack) => IMesosCluster)?]>([
    ["its old and its new version would both write there", { updateStrategy: START_FIRST }],
    ["its replicas are on several agents; remove spread", { replicas: 2, spread: true }],
    ["its replicas are on several agents; remove hostPorts", { replicas: 2, hostPorts: [80] }],
    ["it has an agentGroup", { agentGroup: "large" }],
    ["it runs on the agent of its own volumes", mountAt("/other", { agent: 2 })],
    ["its cluster is in another stack", {}, importedCluster],
    ["a plain Mesos has no volumes", {}, plainMesos],
  ])("stops the synth because %s", (cause, props, clusterOf = testCluster) => {
    expect(() => declared(props, clusterOf)).toThrow(
      `test/Db: 'volumes' must keep the image's VOLUME /srv/data, got no mount there; each restart would lose its data, because ${cause}`,
    );
  });

  it("may declare its data disposable where nothing can be kept, and not the reverse", () => {
    expect(declared({ keepImageVolumes: false }, importedCluster).mounts).toEqual([]);
    expect(() => declared({ image: UNREAD, keepImageVolumes: true }, importedCluster)).toThrow(
      /'keepImageVolumes' must be possible.*another stack/,
    );
  });
});

describe("a database whose image has no VOLUME", () => {
  it.each([
    ["docker.elastic.co/elasticsearch/elasticsearch:9.1.0", "/usr/share/elasticsearch/data"],
    ["unreadable/opensearch:2", "/usr/share/opensearch/data"],
    ["mcr.microsoft.com/mssql/server:2022-latest", "/var/opt/mssql"],
  ])("keeps its data too: %s", (image, path) => {
    const { spec, mounts } = declared({ image });

    expect([mounts, spec.container.imageVolumes?.undeclared]).toEqual([[STORE], path]);
    expect(() => declared({ image }, importedCluster)).toThrow(path);
  });

  it.each(["/var/opt", "/var/opt/mssql", "/var/opt/mssql/data"])(
    "needs no folder with a volume at %s",
    (path) => {
      const { mounts } = declared((cluster) => ({ image: "azure-sql-edge:1", ...mountAt(path)(cluster) }));

      expect(mounts).toEqual([`own/ at ${path}`]);
    },
  );
});

describe("a job", () => {
  function job(given: Given = {}, clusterOf: (stack: Stack) => IMesosCluster = testCluster) {
    const stack = testStack();
    const cluster = clusterOf(stack);
    const props = typeof given === "function" ? given(cluster as MesosCluster) : given;
    withKnownImages(
      () => new MesosJob(stack, "Job", { cluster, jobName: "job", image: IMAGE, ...props } as MesosJobProps),
    );
    return { record: recordOf(cluster), text: Testing.synth(stack) };
  }

  it("keeps the VOLUME of its image, or is refused", () => {
    expect(job().record).toMatchObject([{ store: { volume: "image-volumes", folder: "services/job" } }]);
    expect(() => job({}, importedCluster)).toThrow("VOLUME /srv/data, got no mount there; each run would");
    expect(() => job({ keepImageVolumes: false }, importedCluster)).not.toThrow();
  });

  it("leaves an unread image to the agent's check", () => {
    expect(job({ image: UNREAD }).text).toContain("isGuarded");
  });

  it.each(["postgis/postgis:17-3.5", "unreadable/postgres:alpine"])("is only a client with %s", (image) => {
    const { record, text } = job({ image }, importedCluster);

    expect(record).toMatchObject([{ imagePaths: [] }]);
    expect(text).toContain("/var/lib/postgresql/data");
  });

  it("does not start empty in a renamed volume", () => {
    const text = lossText(dataLosses(job(withVolume("data")).record, job(withVolume("other")).record));

    expect(text).toContain('add this to the job job:\n  abandonedData: ["data"]');
    expect(text).not.toContain("move-data");
  });
});

describe("a Redis that cannot keep its data", () => {
  it.each<Props>([
    {},
    { args: ["--maxmemory", "1gb", "--appendonly", "no"] },
    { command: ["/usr/local/bin/redis-server"] },
  ])("is a cache with %j", (props) => {
    expect(declared({ image: REDIS, ...props }, importedCluster).spec.container.imageVolumes?.unkept).toEqual(
      ["/data"],
    );
    expect(warningsOf(declared({ image: REDIS, ...props }, plainMesos).stack)).toEqual([]);
  });

  it.each<Props>([
    { args: ["--appendonly", "yes"] },
    { shellCommand: "redis-server --save 60 1" },
    { args: ["/etc/redis.conf"] },
    { command: ["redis-server", "/etc/settings"] },
  ])("is refused with %j", (props) => {
    expect(() => declared({ image: REDIS, ...props }, importedCluster)).toThrow("VOLUME /data");
  });
});

describe("the agent's check", () => {
  it("stands in for the folder of an unread image, so the task may run anywhere", () => {
    const { spec, stack } = declared({ image: UNREAD, replicas: 2, spread: true });

    expect([spec.volumes, spec.container.imageVolumes, warningsOf(stack)]).toEqual([
      [],
      { isGuarded: true },
      [],
    ]);
  });

  it("is not for disposable data or the command run", () => {
    const { stack, spec } = declared({ keepImageVolumes: false });
    const plan = { id: "run", entrypointWords: 0, readOnly: [], place: [] };
    const oneOff = oneOffDefinition(
      taskInfo(declared().spec, "db-1"),
      { command: [] } as unknown as OneOffRequest,
      plan,
    );

    expect(
      [spec.container, Testing.synth(stack), oneOff].map((one) => JSON.stringify(one)).join(),
    ).not.toContain("isGuarded");
  });

  describe("is missing on a plain Mesos", () => {
    afterEach(() => jest.restoreAllMocks());

    it("so the synth refuses an unread image without consent", () => {
      jest.replaceProperty(process, "env", { ...process.env, CDKTF_OUTDIR: "out" });

      expect(() => declared({ image: UNREAD }, plainMesos)).toThrow("'image' must be readable");
      expect(() => declared({ image: UNREAD, ...DISPOSABLE }, plainMesos)).not.toThrow();
      expect(() => declared({ image: REDIS }, plainMesos)).not.toThrow();
    });

    it("except in a unit test, which looks nothing up", () => {
      expect(warningsOf(declared({ image: UNREAD }, plainMesos).stack)).toEqual([]);
    });
  });
});

describe("an edit of a live task", () => {
  function recorded(given?: Given): ServiceData[] {
    return recordOf(declared(given).cluster);
  }

  function refusal(before: Given, after: Given): string {
    const losses = dataLosses(recorded(before), recorded(after));
    return losses.length === 0 ? "" : lossText(losses);
  }

  it.each<[string, Given, Given]>([
    ["an image without the VOLUME", {}, { image: "app:1" }],
    ["an image that cannot be read", {}, { image: UNREAD }],
    ["another database", {}, { image: "unreadable/mysql:8" }],
    ["a volume at that path", {}, mountAt("/srv/data")],
    ["a Redis that becomes a cache", { image: REDIS }, { image: REDIS, updateStrategy: START_FIRST }],
    ["a removed volume at that path", mountAt("/srv/data"), {}],
    ["a removed volume at another path", mountAt("/other"), {}],
    ["a renamed volume", withVolume("data"), withVolume("other")],
    ["another subPath", withVolume("data", { subPath: "old" }), withVolume("data", { subPath: "new" })],
    [
      "a renamed task with a renamed volume",
      withVolume("data", {}, { taskName: "old" }),
      withVolume("other"),
    ],
    [
      "a renamed volume beside a disposable VOLUME",
      withVolume("data", {}, DISPOSABLE),
      withVolume("other", {}, DISPOSABLE),
    ],
    ["a removed volume beside a disposable VOLUME", withVolume("data", {}, DISPOSABLE), DISPOSABLE],
    ["a volume for data that was disposable", DISPOSABLE, mountAt("/srv/data")],
  ])("is refused until its data is named: %s", (_, before, after) => {
    const [, list = ""] =
      /add this to the task db:\n {2}abandonedData: (.*)/.exec(refusal(before, after)) ?? [];
    const abandonedData = JSON.parse(list) as string[];

    expect(
      refusal(before, (cluster) => ({
        ...(typeof after === "function" ? after(cluster) : after),
        abandonedData,
      })),
    ).toBe("");
  });

  it("advises move-data for a renamed volume", () => {
    expect(refusal(withVolume("data"), withVolume("other"))).toContain("move-data --with-edits");
  });

  it("keeps the folder under a new name with dataFolders", () => {
    const dataFolders = { "services/db": "services/old" };

    expect(refusal({ taskName: "old" }, {})).toContain(
      'add this to the task db:\n  dataFolders: { "services/db": "services/old" }',
    );
    expect(refusal({ taskName: "old" }, { dataFolders })).toBe("");
    expect(declared({ dataFolders }).spec.volumes).toMatchObject([{ subPath: "services/old" }]);
  });

  it("refuses dataFolders with another key, or with the folder of another task", () => {
    const { stack, cluster } = declared({ dataFolders: { "services/db": "services/old" } });

    expect(() => declared({ dataFolders: { db: "services/old" } })).toThrow(
      `'dataFolders' must have only the key "services/db", got "db"`,
    );
    expect(() => new MesosTask(stack, "Old", { cluster, taskName: "old", image: "mysql:8" })).toThrow(
      /'dataFolders' must.*got "services\/old" for db/,
    );
  });

  it.each<[string, Given, Given]>([
    ["keepImageVolumes: false", {}, { keepImageVolumes: false }],
    [
      "an image whose VOLUME contains the old one",
      { image: "unreadable/postgres:17" },
      { image: "unreadable/postgres:18" },
    ],
    ["a volume at another path", {}, mountAt("/other")],
    ["another path for a volume", withVolume("data"), withVolume("data", { path: "/other" })],
    ["a renamed task with the same volume", withVolume("data", {}, { taskName: "old" }), withVolume("data")],
    ["a first VOLUME", { image: UNREAD }, {}],
  ])("needs no consent for %s", (_, before, after) => {
    expect(refusal(before, after)).toBe("");
  });
});
