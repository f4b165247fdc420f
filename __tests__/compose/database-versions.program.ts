import { summarize } from "../../cli/deploy/summary";
import { checkPulledDatabases } from "../../cli/deploy/pulled-databases";
import { refuseLostData } from "../../cli/deploy/data-guard";
import { plannedCommits } from "../../cli/deploy/planned-commits";
import { resourcesOf } from "../../cli/deploy/summary/changes";
import { type ComposeApplicationProps, MesosTask, type MesosTaskProps, TaskImage } from "../../lib";
import { knownServices, type ServiceData } from "../../lib/contracts/data-losses";
import { postgresVersionIn } from "../../lib/contracts/database-images";
import { refuseVersions, versionChanges, versionWarnings } from "../../machines/protocol/database-versions";
import { DataRecord } from "../../lib/workloads/image-volumes/data-record";
import { readConfiguration } from "../../lib/contracts/lookup/image-configuration";
import { planOf, summaryOf, synthesized } from "../cli/deploy/summary/plans";
import { testCluster } from "../support/stacks";
import { declare } from "./application";
import { withKnownImages } from "./known-images";
import { writeProject } from "./projects";

jest.mock("../../cli/deploy/planned-commits");

const [HOME, DATA] = ["/var/lib/postgresql", "/var/lib/postgresql/data"];
const DIGEST = `sha256:${"a".repeat(64)}`;

type Keys = Readonly<Record<string, unknown>>;

const db = (image: string, volumes = [`old:${DATA}`], more: Keys = {}): Keys => ({
  db: { image, volumes, ...more },
});

function recorded(services: Keys, props: Partial<ComposeApplicationProps> = {}): ServiceData[] {
  const { stack } = declare(JSON.stringify({ services, volumes: { old: {}, new: {} } }), {}, props);
  return stack.node.findAll().flatMap((one) => (one instanceof DataRecord ? [...one.services.values()] : []));
}

/** The refusal or the warnings of the last of several deploys. */
function verdict(...records: ServiceData[][]): string {
  const earlier = records.slice(0, -1);
  const known = knownServices(earlier.flat());
  const changes = versionChanges(earlier.at(-1) ?? [], records.at(-1) ?? [], known);
  try {
    refuseVersions(changes);
    return versionWarnings(changes)
      .map((line) => `WARNING ${line}`)
      .join("\n");
  } catch (error) {
    return `REFUSED ${(error as Error).message}`;
  }
}

const after = (...deploys: Keys[]) => verdict(...deploys.map((one) => recorded(one)));

it.each([
  ["postgres:15", "15"],
  ["postgres:15-alpine3.20", "15"],
  ["postgres:15.4-bookworm", "15"],
  ["postgres:18beta1", "18"],
  ["postgres:9.5.25", "9.5"],
  ["postgres:9", "9.6"],
  [`localhost:5000/postgres:16@${DIGEST}`, "16"],
  ["postgis/postgis:15-3.4", "15"],
  ["pgvector/pgvector:0.8.0-pg16", "16"],
  ["timescale/timescaledb:2.17.2-pg14-oss", "14"],
  ["tensorchord/pgvecto-rs:pg14-v0.2.0", "14"],
  ["bitnami/postgresql:16.4.0-debian-12-r3", "16"],
  ["postgres", undefined],
  ["postgres:alpine3.20", undefined],
  [`postgres@${DIGEST}`, undefined],
  ["example.com/postgres:2026-01-05", undefined],
  ["example.com/postgres:15ab34c", undefined],
  ["timescale/timescaledb:10.1", undefined],
  ["postgrest/postgrest:12.2", undefined],
])("the tag of %s names the version %s", (image, version) => {
  expect(postgresVersionIn(image)).toBe(version);
});

it("a lookup keeps PG_MAJOR, and no other variable", () => {
  expect(readConfiguration({ Env: ["TOKEN=1", "PG_MAJOR=17"] })).toEqual({
    volumes: [],
    ports: [],
    postgresMajor: "17",
  });
  expect(readConfiguration({ Env: ["PG_MAJOR=$x"] })).toEqual({ volumes: [], ports: [] });
});

describe("another major version of PostgreSQL", () => {
  const ownPath = { environment: { PGDATA: "/data/postgres" } };
  const dumps = { command: ["sh", "-c", "pg_dump -U postgres"] };

  it.each<[string, Keys, Keys]>([
    ["a later one", db("postgres:15"), db("postgres:17")],
    ["an earlier one", db("postgres:17"), db("postgres:15")],
    ["before 10", db("postgres:9.5"), db("postgres:9.6")],
    ["with an extension", db("postgres:15"), db("pgvector/pgvector:pg17")],
    ["latest", db("postgres:15"), db("postgres:latest", [`old:${HOME}`])],
    ["an image of any name", db("from-postgres:1"), db("from-postgres:2")],
    ["18 beside the old mount", db("unreadable/postgres:17"), db("unreadable/postgres:18")],
    ["18 with the moved mount", db("postgres:17"), db("postgres:18", [`old:${HOME}`])],
    ["after 18", db("postgres:18", [`old:${HOME}`]), db("postgres:19", [`old:${HOME}`])],
    ["only in the image's VOLUME", db("postgis/postgis:17-3.5", []), db("postgres:latest", [])],
    ["with PGDATA", db("postgres:15", ["old:/data"], ownPath), db("postgres:17", ["old:/data"], ownPath)],
    ["under a new name", db("postgres:15"), { pg: db("postgres:17").db }],
    ["an earlier one that converts", db("postgres:17"), db("pgautoupgrade/pgautoupgrade:16-alpine")],
  ])("is refused until the printed line is added: %s", (_, old, edited) => {
    const text = after(old, edited);
    const abandonedData = JSON.parse(/abandonedData: (.*)/.exec(text)?.[1] ?? "") as string[];

    expect(text).toMatch(/^REFUSED .*PostgreSQL \d.*PostgreSQL \d[^]*upgrade-postgresql\.md/);
    expect(verdict(recorded(old), recorded(edited, { abandonedData }))).toBe("");
  });

  it.each<[string, Keys, Keys]>([
    ["a minor version", db("postgres:15.4"), db("postgres:15.8-bookworm")],
    ["the version of latest", db("postgres:latest", [`old:${HOME}`]), db("postgres:18", [`old:${HOME}`])],
    ["a version for an unknown one", db("unreadable/postgres"), db("unreadable/postgres:17")],
    [
      "a new folder",
      db("postgres:15", [`old:${DATA}`, "./dumps:/dumps"]),
      db("postgres:17", [`new:${DATA}`, "./dumps:/dumps"]),
    ],
    ["a new folder for 18", db("unreadable/postgres:17"), db("unreadable/postgres:18", [`new:${HOME}`])],
    [
      "a new folder with PGDATA",
      db("unreadable/postgres:15", ["old:/data"], ownPath),
      db("unreadable/postgres:17", ["new:/data"], ownPath),
    ],
    ["a client", db("unreadable/postgres:15", [], dumps), db("unreadable/postgres:17", [], dumps)],
    ["a tool that starts from the image", db("from-postgres:1", []), db("from-postgres:2", [])],
    ["a read-only mount", db("postgres:15", [`old:${DATA}:ro`]), db("postgres:17", [`old:${DATA}:ro`])],
  ])("is no change of the data: %s", (_, old, edited) => {
    expect(after(old, edited)).toBe("");
  });

  it.each<[string, Keys]>([
    ["its removal", { web: { image: "app:1" } }],
    ["an unknown version", db("unreadable/postgres")],
    ["another folder", db("postgres:17", [`new:${DATA}`])],
  ])("is still refused after %s, and the first version is not", (_, between) => {
    expect(after(db("postgres:15"), between, between, db("postgres:17"))).toMatch(/^REFUSED/);
    expect(after(db("postgres:15"), between, between, db("postgres:15"))).toBe("");
  });

  it("counts as the version of the data once it is deployed", () => {
    const removed = { web: { image: "app:1" } };

    expect(after(db("postgres:15"), db("postgres:17"), removed, db("postgres:17"))).toBe("");
    expect(after(db("postgres:15"), db("postgres:17"), removed, db("postgres:15"))).toMatch(/^REFUSED/);
  });
});

it.each([
  ["mysql:5.7", "mysql:8.0.36", "/var/lib/mysql", /MySQL 8\.0.*MySQL 5\.7/],
  ["mariadb:10.6", "mariadb:10.11-jammy", "/var/lib/mysql", /MariaDB 10\.11.*MariaDB 10\.6/],
  ["mysql:8.4", "mariadb:11.8", "/var/lib/mysql", /MariaDB 11\.8.*MySQL 8\.4/],
  ["mongo:6", "mongo:8.0", "/data/db", /MongoDB 8.*MongoDB 6/],
  ["postgres:15", "unreadable/postgres", DATA, /unknown version.*name 15/],
  ["postgres:15", "pgautoupgrade/pgautoupgrade:17-alpine", DATA, /PostgreSQL 17.*backup/],
  ["mysql:8.0.36", "mysql:8.0.40", "/var/lib/mysql", undefined],
  ["mongo:7", "mongo:7.0.14", "/data/db", undefined],
])("a deploy from %s to %s may only warn, and only once", (from, to, path, warning) => {
  const [old, edited] = [db(from, [`old:${path}`]), db(to, [`old:${path}`])];

  expect(after(old, edited)).toMatch(warning ? new RegExp(`^WARNING .*${warning.source}`) : /^$/);
  expect(after(old, edited, edited)).toBe("");
});

describe("the plan of a task", () => {
  const stackWith = (image: string, path = DATA, props: Partial<MesosTaskProps> = {}) =>
    synthesized((stack) => {
      const cluster = testCluster(stack);
      const volumes = [{ volume: cluster.addVolume("data", { sizeGiB: 1 }), path }];
      withKnownImages(
        () => new MesosTask(stack, "Db", { cluster, taskName: "db", image, volumes, ...props }),
      );
    });
  const refusal = (from: string, to: string, props?: Partial<MesosTaskProps>) =>
    refuseLostData({
      name: "test",
      folder: "",
      lines: [],
      ...planOf(stackWith(from, DATA, props), stackWith(to, DATA, props)),
    });
  const builtFrom = (base: string) => TaskImage.fromFolder(writeProject({ Dockerfile: `FROM ${base}\n` }));

  it("is refused for its commit instead, if the clone is behind", async () => {
    jest.mocked(plannedCommits).mockResolvedValueOnce({ commits: [], warnings: [], refusal: "older" });

    await expect(refusal("postgres:17", "postgres:15")).rejects.toThrow(/^older$/);
  });

  it("is refused, also for an image from a folder, or without a lookup", async () => {
    await expect(refusal("postgres:15", "postgres:17")).rejects.toThrow(
      /the task db[^]*"PostgreSQL 15 in data"/,
    );
    await expect(refusal(builtFrom("postgres:15"), builtFrom("postgres:latest"))).rejects.toThrow(
      "PostgreSQL 18",
    );
    await expect(refusal("postgres:15", "postgres:17", { keepImageVolumes: false })).rejects.toThrow(
      "PostgreSQL 17",
    );
  });

  it("names the folder that an upgrade leaves", () => {
    const [old, edited] = ["15", "17"].map((subPath) =>
      synthesized((stack) => {
        const cluster = testCluster(stack);
        const volumes = [{ volume: cluster.addVolume("data", { sizeGiB: 1 }), path: DATA, subPath }];
        new MesosTask(stack, "Db", { cluster, taskName: "db", image: `postgres:${subPath}`, volumes });
      }),
    );

    expect(summaryOf(planOf(old, edited)).data).toMatchObject([{ name: "data/15", action: "keep" }]);
    expect(summaryOf(planOf(old, old)).data).toEqual([]);
  });

  it("has the warning", async () => {
    const [old, edited] = ["mysql:8.0", "mysql:8.4"].map((image) => stackWith(image, "/var/lib/mysql"));
    const planned = { name: "test", folder: "", lines: [], ...planOf(old, edited) };

    const { warnings } = summarize({ ...planned, warnings: await refuseLostData(planned) });

    expect(warnings).toEqual([expect.stringContaining("MySQL 8.4")]);
  });

  describe("with --pull", () => {
    function pull(tag: string, majors: (string | undefined)[], path = HOME): string[] {
      const changes = resourcesOf(stackWith(tag, path));
      const cluster = changes.find((one) => one.metadata.keepsManifest)?.cluster;
      const pulls = [{ name: "db", cluster, from: "sha256:old", to: "sha256:new" }];
      const pins = [{ name: "db", tag, digest: "sha256:new", isPulled: true }];
      const lookUp = (images: readonly string[]) => images.map((one) => majors[one.endsWith("old") ? 0 : 1]);
      return checkPulledDatabases(changes, [{ pulls, pins }], lookUp);
    }

    it("is refused if latest has moved to another version", () => {
      expect(() => pull("postgres:latest", ["17", "19"])).toThrow("from PostgreSQL 17 to 19");
      expect(() => pull("postgres:latest", [undefined, "19"])).toThrow("from PostgreSQL 18 to 19");
    });

    it("has a note only if the new version is not known", () => {
      expect([pull("postgres:latest", ["18", "18"]), pull("postgres:18", [])]).toEqual([[], []]);
      expect([...pull("postgres:latest", []), ...pull("mysql", [], "/var/lib/mysql")]).toHaveLength(2);
    });
  });
});
