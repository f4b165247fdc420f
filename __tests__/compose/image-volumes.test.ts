import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Testing } from "cdktf";
import { ComposeApplication, ComposeMount, type ComposeServiceOptions, UpdateStrategy } from "../../lib";
import { withOwnImageVolumes } from "../../machines/launcher/services/volume-mounts";
import { importedCluster, testStack } from "../support/stacks";
import { taskInfo } from "../support/task-info";
import { declare, inspect } from "./application";
import { withKnownImages } from "./known-images";
import { type Files, writeProject } from "./projects";

const [IMAGE, UNREAD] = ["image: with-volume:1", "image: unreadable:1"];
const FOLDER = ["/.image-volumes", "services/web"];

const warningsOf = ({ node }: ComposeApplication) =>
  node.metadata
    .filter(({ type }) => type.includes("warn"))
    .map(({ data }) => `${data}`)
    .filter((text) => text.includes("VOLUME"));

/** The service `web`, with keys in YAML's flow style. */
function planned(keys: string, web: ComposeServiceOptions = {}, { files = {} as Files, others = "" } = {}) {
  const yaml = `services:\n  web: { ${keys} }\n  ${others}`;
  const { application, spec } = declare(yaml, files, { services: { web } });
  const mountsOf = (name: string) => spec(name).volumes.map(({ path, subPath }) => [path, subPath]);
  return {
    application,
    spec: spec("web"),
    mounts: mountsOf("web"),
    mountsOf,
    warnings: warningsOf(application),
  };
}

describe("the VOLUME of an image", () => {
  it("is kept for each service of the case image-volume", () => {
    const { services, findings } = inspect(readFileSync(join(__dirname, "cases/image-volume/compose.yaml")));

    expect(services.flatMap(({ data }) => data.map(({ folder }) => folder))).toEqual([
      "services/maps/var/lib/postgresql/data",
      "services/queue/var/lib/rabbitmq",
      "services/site/var/lib/ghost/content",
    ]);
    expect(findings.warning).toEqual([]);
  });

  it("gives the same definition whether the image is read or not", () => {
    const [read, unread] = [planned(IMAGE), planned(UNREAD)];
    const info = taskInfo(read.spec, "web-1");

    expect(read).toMatchObject({ mounts: [FOLDER], warnings: [] });
    expect(taskInfo({ ...unread.spec, image: read.spec.image }, "web-1")).toEqual(info);
  });

  it("is reported once for all images that are unread, unless the user has chosen", () => {
    expect(planned(UNREAD, {}, { others: `db: { ${UNREAD} }` }).warnings).toEqual([
      expect.stringContaining("web, db: the image's VOLUME cannot be read (the registry does not answer)"),
    ]);
    expect(planned(UNREAD, { keepImageVolumes: true })).toMatchObject({ mounts: [FOLDER], warnings: [] });
  });

  it.each<[string, ComposeServiceOptions]>([
    ["image: app:1", {}],
    [`${IMAGE}, tmpfs: /srv/data/`, {}],
    [IMAGE, { image: "app:1" }],
    [IMAGE, { keepImageVolumes: false }],
    [`${IMAGE}, volumes: [/srv/data]`, { mounts: { "/srv/data": ComposeMount.NONE } }],
  ])("leaves a service stateless: %s %j", (keys, options) => {
    const { application, spec, warnings } = planned(keys, { ...options, routes: [{ port: 80 }] });

    expect([application.volume, spec.updateStrategy, warnings]).toEqual([
      undefined,
      UpdateStrategy.START_FIRST,
      [],
    ]);
  });

  it("needs no folder if the file mounts its path", () => {
    expect(planned(`${IMAGE}, volumes: [/srv/data]`).mounts).toEqual([
      ["/srv/data", "services/web/srv/data"],
    ]);
  });

  it("is not added by the agent where a mount is left out", () => {
    const { spec } = planned(`${UNREAD}, volumes: [/app]`, { mounts: { "/app": ComposeMount.NONE } });

    expect(spec.container.imageVolumes?.unkept).toEqual(["/app"]);
  });

  it.each([
    ["FROM scratch\nVOLUME /data", [FOLDER], 0],
    ["ARG BASE=with-volume:1\nFROM $BASE", [FOLDER], 0],
    ["FROM with-volume:1 AS tools\nFROM app:1", [], 0],
    ["FROM unreadable:1", [FOLDER], 1],
    ["FROM with-trigger:1", [FOLDER], 1],
    ["FROM app:1\nVOLUME $DATA", [FOLDER], 1],
  ])("comes from a Dockerfile and its base: %j", (Dockerfile, expected, count) => {
    const { mounts, warnings } = planned("build: .", {}, { files: { Dockerfile } });

    expect([mounts, warnings.length]).toEqual([expected, count]);
  });

  it("is a folder of its own for each replica", () => {
    const { spec } = planned(`${IMAGE}, scale: 2, volumes: [/shared]`);
    const folders = (number: number) =>
      withOwnImageVolumes(taskInfo(spec, "web"), { number }).container.volumes?.map((one) => one.sub_path);

    expect([1, 2].map(folders)).toEqual([
      ["services/web/shared", "services/web"],
      ["services/web/shared", "services/web@2"],
    ]);
    expect(planned(IMAGE, { replicas: 2 }).mounts).toEqual([FOLDER]);
  });

  it("is kept for a job", () => {
    const { services } = inspect(`services:\n  web: { ${IMAGE} }`, {}, { services: { web: { job: true } } });

    expect(services).toMatchObject([{ isJob: true, data: [{ folder: "services/web/srv/data" }] }]);
  });

  it("is shared by volumes_from", () => {
    const others = `proxy: { ${IMAGE}, volumes_from: ["web:ro"] }\n  last: { image: app:1, volumes_from: [proxy] }`;
    const shared = [["/srv/data", "services/web/srv/data"]];

    expect(["proxy", "last"].map(planned(IMAGE, {}, { others }).mountsOf)).toEqual([shared, shared]);
    expect(planned(UNREAD, {}, { others }).warnings).toEqual([
      expect.stringContaining("volumes_from does not share it"),
    ]);
  });

  it.each<[ComposeServiceOptions, string]>([
    [{ updateStrategy: UpdateStrategy.START_FIRST }, "would both write there"],
    [{ replicas: 2, spread: true }, "on several agents"],
  ])("stops the synth with %j, until it is declared disposable", (options, reason) => {
    for (const image of [IMAGE, "image: unreadable/postgres:17"])
      expect(() => planned(image, options)).toThrow(
        new RegExp(`would lose its data at each restart, .*${reason}.*keepImageVolumes to false`),
      );
    expect(() => planned(IMAGE, { ...options, keepImageVolumes: true })).toThrow(
      "keepImageVolumes cannot be true",
    );
    expect(planned(IMAGE, { ...options, keepImageVolumes: false })).toMatchObject({
      mounts: [],
      warnings: [],
    });
  });

  it("stops the synth in a group of agents, and on an imported cluster without a volume", () => {
    const [stack, yaml] = [testStack(), `services:\n  web: { ${IMAGE} }`];
    const props = { cluster: importedCluster(stack), files: [writeProject({ "compose.yaml": yaml })] };

    expect(() => withKnownImages(() => new ComposeApplication(stack, "Blog", props))).toThrow(
      "its cluster is in another stack",
    );
    expect(inspect(yaml, {}, { services: { web: { agentGroup: "large" } } }).findings.refused).toContainEqual(
      expect.stringContaining("it has an agentGroup"),
    );
  });

  describe("that cannot be kept", () => {
    const OVERLAP = { updateStrategy: UpdateStrategy.START_FIRST };

    it("is left to the agent if the image is unread", () => {
      const { mounts, warnings, spec } = planned(UNREAD, OVERLAP);

      expect([mounts, warnings]).toEqual([[], [expect.stringContaining("fails the deploy")]]);
      expect(spec.container.imageVolumes?.isGuarded).toBe(true);
      expect(planned(UNREAD, { keepImageVolumes: false }).spec.container.imageVolumes).not.toHaveProperty(
        "isGuarded",
      );
    });

    it("is a cache in a Redis that asks for no persistence", () => {
      const redis = "image: unreadable/redis:7";

      expect(planned(redis, OVERLAP).spec.container.imageVolumes?.unkept).toEqual(["/data"]);
      expect(() => planned(`${redis}, command: --appendonly yes`, OVERLAP)).toThrow(
        "VOLUME /data would lose",
      );
    });

    it("stops the synth in a job too, unless that is a database's client", () => {
      const job = (image: string) => {
        const stack = testStack();
        const files = [writeProject({ "compose.yaml": `services: { web: { ${image} } }` })];
        const props = { cluster: importedCluster(stack), files, services: { web: { job: true } } };
        withKnownImages(() => new ComposeApplication(stack, "Blog", props));
        return Testing.synth(stack);
      };

      expect(() => job(IMAGE)).toThrow("would lose its data after each run");
      expect(job("image: postgis/postgis:17-3.5")).toContain("unkept");
      expect(job(UNREAD)).toContain("isGuarded");
    });
  });

  it.each([
    ["image: elasticsearch:9.1.0", "/usr/share/elasticsearch/data"],
    ["image: mcr.microsoft.com/mssql/server:2022-latest", "/var/opt/mssql"],
    ['image: caddy:2, ports: ["443:443"]', "/data"],
  ])("includes the data of %s, which declares none", (keys, path) => {
    expect(planned(keys)).toMatchObject({
      mounts: [FOLDER],
      spec: { container: { imageVolumes: { undeclared: path } } },
    });
    expect(planned(`${keys}, volumes: [${path}]`).mounts).toEqual([[path, `services/web${path}`]]);
    expect(planned(keys, { keepImageVolumes: false }).mounts).toEqual([]);
  });

  it("includes nothing of a Caddy without HTTPS", () => {
    expect(planned("image: caddy:2").mounts).toEqual([]);
  });
});
