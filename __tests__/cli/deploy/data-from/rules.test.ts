import { basename } from "node:path";
import { serverFlags } from "../../../../cli/deploy/data-from/databases";
import { planCopy } from "../../../../cli/deploy/data-from/rules";
import type { Source } from "../../../../cli/deploy/data-from/source";
import type { Target } from "../../../../cli/deploy/data-from/target";
import type { DeployedCluster } from "../../../../client/cluster/deployed-cluster";
import type { CopyJob, CopyPolicy } from "../../../../lib/contracts/copy-policy";
import type { ServiceData } from "../../../../lib/contracts/data-losses";
import { databaseOf } from "../../../../lib/contracts/database-images";
import { nameIn } from "../../../../lib/contracts/environment-format";
import type { TaskSpec } from "../../../../lib/contracts/task-spec";

const NAMES = ["staging", "pr-*"];
const OWNER = { id: "1", stack: "blog" };
const DIGEST = `sha256:${"a".repeat(64)}`;
const [BUILT, OTHER_BUILD] = ["images/web:0123456789abcdef", "images/web:fedcba9876543210"];

/** A service, with its mounts as `VOLUME/FOLDER:PATH`. */
type Service = Partial<TaskSpec> & { readonly mounts?: readonly string[] };
type Services = Readonly<Record<string, Service>>;

const POSTGRES: Service = { image: "postgres:17", mounts: ["data/db:/var/lib/postgresql/data"] };
const MONGO: Service = {
  image: "mongo:8",
  mounts: ["data/mongo:/data/db"],
  secrets: { MONGO_INITDB_ROOT_PASSWORD: { from: "upload" } },
};
const BLOG: Services = { db: POSTGRES, web: { image: BUILT, mounts: ["data/files:/files"] } };

function specsIn(environment: string, services: Services): TaskSpec[] {
  return Object.entries(services).map(([name, { mounts = [], ...spec }]) => ({
    name: nameIn(environment, name),
    cpus: 1,
    memoryMiB: 64,
    killGraceSec: 1,
    ...spec,
    volumes: mounts.map((mount) => {
      const [own = "", subPath, path = ""] = /^(\w+)\/(\w+):(.*)$/.exec(mount)?.slice(1) ?? [];
      const volume = nameIn(environment, own);
      return { path, subPath, folder: `/volumes/${volume}`, resource: `volume-${volume}@${own}-agent` };
    }),
  }));
}

function dataOf({ name, image = "", volumes = [] }: TaskSpec): ServiceData {
  const mounts = volumes.map(({ path, folder, subPath = "" }) => {
    return { path, kind: "volume", volume: basename(folder), folder: subPath } as const;
  });
  const data = { task: name, mounts, imagePaths: [], otherPaths: [] };
  return { ...data, database: databaseOf({ name: image }, data) };
}

function production(services: Services, policy?: Partial<CopyPolicy>, more: Partial<Source> = {}): Source {
  const specs = specsIn("production", services);
  const owners = [{ ...OWNER, kind: "service" } as const];
  const copies = policy && { environments: NAMES, clusters: [], jobs: [], secretFiles: [], ...policy };
  return {
    name: "production",
    cluster: { scope: { names: NAMES, chosen: "production" } } as Partial<DeployedCluster> as DeployedCluster,
    isBeside: true,
    declarations: new Map(
      specs.map((spec) => [
        spec.name,
        { name: spec.name, generation: 1, isStopped: false, spec, image: spec.image, owners },
      ]),
    ),
    manifests: [{ owner: OWNER, serial: 1, services: specs.map(dataOf), copies }],
    pins: [
      {
        name: "db",
        tag: "postgres:17",
        digest: DIGEST,
        isJob: false,
        generation: 1,
        running: [],
        versions: [],
      },
    ],
    ...more,
  };
}

function target(environment: string, services: Services): Target {
  const tasks = specsIn(environment, services);
  const volumes = tasks
    .flatMap((spec) => spec.volumes ?? [])
    .map(({ folder, resource }) => {
      const name = basename(folder);
      return [name, { name, agent: resource.replace(/.*@/, ""), uploads: [] }] as const;
    });
  return {
    environment,
    stack: environment,
    clusterName: "new",
    scope: environment === "production" ? undefined : { names: NAMES, chosen: environment },
    volumes: [...new Map(volumes).values()],
    tasks,
    data: tasks.map(dataOf),
  };
}

const withJob = (job: CopyJob, services = BLOG, more?: Partial<Source>) =>
  production(services, { jobs: [job] }, more);

describe("the permission", () => {
  it.each([
    ["staging", undefined, /staging may not get .* allows nobody to get.* environments: \["staging"\]/],
    ["pr-7", { environments: ["staging"] }, /allows staging to get.* environments: \["pr-\*"\]/],
    ["pr-7", { environments: ["pr-70"] }, /pr-7 may not get/],
    ["staging", { environments: [], clusters: ["new"] }, /staging may not get/],
    ["production", {}, /the production of new may not get .* clusters: \["new"\]/],
  ])("is refused to %s with the policy %j", (environment, policy, message) => {
    expect(() => planCopy(production(BLOG, policy), target(environment, BLOG))).toThrow(message);
  });

  it.each([
    ["staging", { environments: ["staging"] }, "staging-data"],
    ["pr-fix-login", { environments: ["pr-*"] }, "pr-fix--login-data"],
    ["pr-7", { environments: ["pr-7"] }, "pr-7-data"],
    ["production", { clusters: ["new"] }, "data"],
  ])("is given to %s with the policy %j", (environment, policy, name) => {
    const { volumes } = planCopy(production(BLOG, policy), target(environment, BLOG));

    expect(volumes).toMatchObject([
      { from: { name: "data", agent: "data-agent" }, to: { name }, isInUse: true },
    ]);
  });

  it("does not come from the policy of another stack, such as the branch's own", () => {
    const source = production(BLOG);
    const [branch] = production(BLOG, {}).manifests;
    const manifests = [
      ...source.manifests,
      { ...branch, owner: { id: "2", stack: "pr-7" } },
    ] as Source["manifests"];

    expect(() => planCopy({ ...source, manifests }, target("pr-7", BLOG))).toThrow("allows nobody");
  });
});

describe("the volumes", () => {
  it("are matched by their names, and the others are listed", () => {
    const source = production({ ...BLOG, old: { mounts: ["old/a:/a"] } }, {});
    const plan = planCopy(source, target("staging", { ...BLOG, added: { mounts: ["added/a:/a"] } }));

    expect(plan).toMatchObject({ onlyInSource: ["old"], onlyInTarget: ["staging-added"] });
  });

  it("lose the files that the source names as its secrets", () => {
    const secretFiles = [
      { volume: "data", path: "binds/app/prod.env" },
      { volume: "other", path: "key" },
    ];

    expect(planCopy(production(BLOG, { secretFiles }), target("staging", BLOG)).volumes).toMatchObject([
      { secretFiles: ["binds/app/prod.env"] },
    ]);
  });

  it("must have a name in common", () => {
    expect(() =>
      planCopy(production(BLOG, {}), target("staging", { db: { mounts: ["other/a:/a"] } })),
    ).toThrow("production has the volumes data, but this program has staging-other");
  });

  it("need no pause if their services are stopped", () => {
    const source = production(BLOG, {});
    const declarations = new Map(
      [...source.declarations].map(([name, one]) => [name, { ...one, isStopped: true }]),
    );

    expect(planCopy({ ...source, declarations }, target("staging", BLOG)).volumes[0]?.isInUse).toBe(false);
  });
});

describe("a database", () => {
  it("opens with the source's digest, also in a service of another name", () => {
    const { databases } = planCopy(production(BLOG, {}), target("staging", { postgres: POSTGRES }));

    expect(databases).toMatchObject([
      { task: "staging-postgres", sourceTask: "db", image: `postgres:17@${DIGEST}` },
    ]);
  });

  it("is left alone if it is new, and has no data in the copy", () => {
    const added = { ...POSTGRES, mounts: ["data/new:/var/lib/postgresql/data"] };

    expect(planCopy(production(BLOG, {}), target("staging", { db: added })).databases).toEqual([]);
  });

  it("is refused with another major version of PostgreSQL", () => {
    const older = target("staging", { db: { ...POSTGRES, image: "postgres:16" } });

    expect(() => planCopy(production(BLOG, {}), older)).toThrow(/staging-db is PostgreSQL 16, .* version 17/);
  });

  it.each([
    ["MongoDB", MONGO],
    ["PostgreSQL", { ...POSTGRES, command: ["own-entrypoint"], environment: { POSTGRES_PASSWORD: "a" } }],
  ])("whose passwords only a job can set needs one: %s", (program, db) => {
    expect(() => planCopy(production({ db }, {}), target("staging", { db }))).toThrow(
      new RegExp(`would keep the passwords of production.*taskName: "db".*start ${program} without a login`),
    );
    const plan = planCopy(withJob({ task: "db", command: ["reset"] }, { db }), target("staging", { db }));
    expect(plan).toMatchObject({ databases: [], jobs: [{ task: "staging-db", databases: [] }] });
  });

  it("needs no such job without a password, or for a production", () => {
    const open = { db: { ...MONGO, secrets: undefined } };

    expect(planCopy(production(open, {}), target("staging", open)).jobs).toEqual([]);
    expect(
      planCopy(production({ db: MONGO }, { clusters: ["new"] }), target("production", { db: MONGO })).jobs,
    ).toEqual([]);
  });

  it.each([
    [undefined, []],
    [
      ["postgres", "-c", "wal_level=logical"],
      ["-c", "wal_level=logical"],
    ],
    [["--lower-case-table-names=1"], ["--lower-case-table-names=1"]],
    [["/usr/sbin/mysqld", "--a"], ["--a"]],
    [["sh", "-c", "exec postgres"], []],
  ])("with the arguments %j keeps the flags %j", (args, flags) => {
    expect(serverFlags(args)).toEqual(flags);
  });
});

describe("a job", () => {
  const [SQL, COMMAND] = [
    { task: "db", sql: "DELETE FROM users" },
    { task: "web", command: ["scrub"] },
  ];
  const branch = { ...BLOG, web: { ...BLOG.web, image: OTHER_BUILD } };

  it("has the source's image and not the branch's, and the databases beside it", () => {
    expect(planCopy(withJob(COMMAND), target("pr-7", branch)).jobs).toMatchObject([
      {
        task: "pr-7-web",
        image: BUILT,
        command: ["scrub"],
        agent: "data-agent",
        databases: [{ task: "pr-7-db" }],
      },
    ]);
  });

  it("runs on the agent of its database if it has no volume", () => {
    const services = { files: { mounts: ["files/a:/a"] }, db: POSTGRES, web: { image: BUILT } };

    expect(planCopy(withJob(COMMAND, services), target("pr-7", services)).jobs[0]?.agent).toBe("data-agent");
  });

  it("does not run for a production", () => {
    const source = production(BLOG, { clusters: ["new"], jobs: [SQL] });

    expect(planCopy(source, target("production", BLOG)).jobs).toEqual([]);
  });

  it.each([
    ["removed its service", COMMAND, { db: POSTGRES }, "this program lacks that service"],
    [
      "mounted another folder",
      COMMAND,
      { ...BLOG, web: { mounts: ["data/new:/files"] } },
      "the same folder at /files",
    ],
    ["removed its database", SQL, { web: BLOG.web as Service }, "has no such database"],
  ])("cannot be skipped by a branch that has %s", (_, job, services, message) => {
    expect(() => planCopy(withJob(job), target("pr-7", services))).toThrow(message);
  });

  it("needs the same build on another cluster, if its image is from a folder", () => {
    const source = withJob(COMMAND, BLOG, { isBeside: false });

    expect(planCopy(source, target("staging", BLOG)).jobs).toMatchObject([{ image: undefined }]);
    expect(() => planCopy(source, target("staging", branch))).toThrow("needs its image of web");
  });

  it("is refused beside two databases with the same port, unless it runs in one of them", () => {
    const services = { ...BLOG, second: { ...POSTGRES, mounts: ["data/second:/var/lib/postgresql/data"] } };

    expect(() => planCopy(withJob(COMMAND, services), target("staging", services))).toThrow(
      "have the same port",
    );
    expect(planCopy(withJob(SQL, services), target("staging", services)).jobs[0]?.databases).toHaveLength(1);
  });
});
