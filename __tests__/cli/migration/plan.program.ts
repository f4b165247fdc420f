// Recorded clusters with edited programs and other answers of their machines.
import { MIGRATION_FOLDER } from "../../../cli/migration/facts";
import { parseFiles, readFacts, type Survey } from "../../../cli/migration/read-facts";
import type { Files } from "../../../cli/migration/read-tasks";
import { planLines } from "../../../cli/migration/plan-text";
import { forgottenSettings, otherRegion } from "../../../cli/migration/shop-settings";
import { type Edits, firstOf, planOf, upgraded, type Upgraded, withFiles } from "./recorded";
import { Killed, World } from "./world";

const [SERVER, OLD_COMPOSE, TASKS] = ["62b1d828/compose", "77708a9c/compose", "c8bdaba4/tasks"];
const ROOT = "/opt/cdktf-mesos/launcher";
const DIGEST = `sha256:${"a".repeat(64)}`;

const edit = (file: string, from: string | RegExp, to: string): Edits => ({
  files: { [file]: (text) => text.replace(from, to) },
});
const plainWith = (properties: string) => edit("main.ts", 'taskName: "plain",', `$& ${properties},`);
const pathOf = (files: Files, pattern: RegExp) => Object.keys(files).find((path) => pattern.test(path)) ?? "";
const without = (pattern: RegExp) => (files: Files) =>
  Object.fromEntries(Object.entries(files).filter(([path]) => !pattern.test(path)));

/** Changes the definition of a service on the masters. */
function withDefinition(cluster: Upgraded, name: string, change: (text: string) => string): Upgraded {
  return withFiles(cluster, "masters", (files) => {
    const path = pathOf(files, new RegExp(`/tasks/${name}-1-\\d+\\.json$`));
    return { ...files, [path]: change(files[path] ?? "") };
  });
}

const withSecret = (name: string, value: string) => (text: string) => {
  const secret = { type: "VALUE", value: { data: Buffer.from(value).toString("base64") } };
  return text.replace('"variables":[', `$&${JSON.stringify({ name, type: "SECRET", secret })},`);
};

describe("the data in the VOLUME of a task", () => {
  it("stops the migration unless the program keeps it or gives it up", async () => {
    expect((await planOf(upgraded(SERVER))).refusals).toEqual([
      "plain would lose its data in /shared, because no volume keeps this VOLUME of its image; set 'keepImageVolumes: true' to keep it, or false to give it up",
    ]);
    expect(await planOf(upgraded(SERVER, plainWith("keepImageVolumes: false")))).toMatchObject({
      refusals: [],
      copies: [],
    });
  });

  it("moves into a volume that the task gets", async () => {
    const cluster = upgraded(
      SERVER,
      plainWith('volumes: [{ volume: cluster.addVolume("own"), path: "/shared" }]'),
    );
    const one = withFiles(withFiles(cluster, "agents", without(/plain-2/)), "masters", without(/^mesos/));

    expect(await planOf(one)).toMatchObject({
      refusals: [],
      copies: [{ path: "/shared", to: { volume: "own", folder: "" } }],
    });
    // The recorded service was scaled to two replicas.
    expect((await planOf(cluster)).refusals).toEqual([
      expect.stringMatching(
        /^plain would lose its data in \/shared, because the volume own has other data there; .* add "plain:\/shared" to its 'abandonedData'$/,
      ),
    ]);
  });

  it("includes the index of Elasticsearch, also if its service had a folder for an unread image", async () => {
    const path = "/usr/share/elasticsearch/data";
    const cluster = upgraded(SERVER, edit("compose.yaml", /box:1(?=\s+user)/, "elasticsearch:9"));
    const store = {
      container_path: "/.image-volumes",
      host_path: "/v/app-data/data",
      sub_path: "services/db",
    };
    const withStore = withDefinition(cluster, "app-db", (text) =>
      text.replace('"volumes":[', `$&${JSON.stringify(store)},`),
    );

    for (const { copies } of [await planOf(cluster), await planOf(withStore)])
      expect(copies).toMatchObject([{ path, to: { folder: `services/db${path}` } }]);
  });

  describe("that mounts one volume twice", () => {
    const plan = (subPath: string) => {
      const mounts = `[{ volume, path: "/shared"${subPath} }, { volume, path: "/var/backups" }]`;
      const cluster = upgraded(
        SERVER,
        plainWith(`volumes: ((volume) => ${mounts})(cluster.addVolume("own"))`),
      );
      return planOf(
        withFiles(withFiles(cluster, "agents", without(/plain-2/)), "masters", without(/^mesos/)),
      );
    };

    it("fills the whole volume before a folder in it", async () => {
      const { copies } = await plan(', subPath: "db"');

      expect(copies.flatMap(({ to }) => (to?.volume === "own" ? [to.folder] : []))).toEqual(["", "db"]);
    });

    it("is refused if one copy would replace the other", async () => {
      expect((await plan("")).refusals).toEqual([
        expect.stringMatching(/^plain has data in \/shared and in \/var\/backups, .* 'subPath'/),
      ]);
    });
  });

  describe("that keeps it", () => {
    let cluster: Upgraded;
    beforeAll(() => {
      cluster = upgraded(SERVER, plainWith("keepImageVolumes: true"));
    });

    it("needs room on the agent", async () => {
      const plan = await planOf(cluster, (_, folders) =>
        Promise.resolve([...folders.map(() => 2 ** 20), 2 ** 21]),
      );

      expect(plan.refusals).toEqual([
        "the copies need 2304 MiB on 10.47.255.240, which has 2048 MiB free; delete files there, or grow its disk",
      ]);
    });

    it("is not copied from a container without that folder", async () => {
      expect(
        (await planOf(cluster, (_, folders) => Promise.resolve(folders.map(() => undefined)))).copies,
      ).toEqual([]);
    });

    it("stops the migration if nothing shows the paths", async () => {
      const unread = withFiles(cluster, "agents", (files) => ({
        ...files,
        [pathOf(files, /container\/plain-1/)]: "",
      }));

      expect((await planOf(unread)).refusals).toEqual([
        expect.stringContaining("neither its agent nor a registry shows them"),
      ]);
    });
  });

  it("cannot be copied on an agent that AWS scales", async () => {
    const shop = withFiles(upgraded("62b1d828/shop"), "agents", without(/^container\/carts-db/));

    expect((await planOf(shop)).refusals).toEqual([
      expect.stringMatching(
        /^carts-db would lose its data in \/data\/db, because it runs on an agent that AWS scales/,
      ),
    ]);
  });

  it("stays on the agent if the task has left the program", async () => {
    const plan = await planOf(upgraded(SERVER, edit("main.ts", /^new MesosTask.*\n/m, "")));

    expect(plan.removed).toMatchObject([{ name: "plain" }]);
    expect(planLines(plan, { masters: ["10.47.255.240"], agents: [] })).toContain(
      "  Data      /shared of plain (48 MiB) is saved on master-1",
    );
  });
});

describe("a migration that was interrupted before any service started", () => {
  const mounting = (volume: string) =>
    upgraded(OLD_COMPOSE, {
      files: {
        "compose.yaml": (text) =>
          `${text.replace("    ports:", `    volumes: ["${volume}:/shared"]\n$&`)}  ${volume}:\n`,
      },
    });

  /** Kills the first run once something is true. */
  async function interrupted(cluster: Upgraded, isReached: (world: World) => boolean): Promise<World> {
    for (let moment = 0; ; moment++) {
      const world = new World(cluster, moment);
      await expect(world.deploy()).rejects.toThrow(Killed);
      if (isReached(world)) return world;
    }
  }

  it("fills the folder that the program names by now", async () => {
    const journalOf = ({ survey }: World) => JSON.stringify([...survey.masters.values()]);
    const world = await interrupted(mounting("first"), (one) => journalOf(one).includes("filled app-web"));
    await world.deploy(mounting("second"));

    expect(world.volumes.get("app-data/volumes/second")).toBe("/shared of app-web");
  });

  it("is refused if the program would mount another folder than the one that was saved", async () => {
    const at = (path: string) =>
      upgraded(
        SERVER,
        plainWith(
          `keepImageVolumes: false, volumes: [{ volume: cluster.addVolume("own"), path: "${path}" }]`,
        ),
      );
    const { survey } = await interrupted(at("/shared"), ({ archives }) => archives.size > 0);

    expect((await planOf({ ...at("/shared/inner"), survey })).refusals).toEqual([
      expect.stringMatching(
        /^plain would start without its data, which was saved from \/shared, and not from \/shared\/inner; /,
      ),
    ]);
  });

  it("is refused if the agent with a copy is gone, and finds one that has another address", async () => {
    const cluster = mounting("first");
    const { survey, archives } = await interrupted(cluster, (world) => world.archives.size > 0);
    const on = (agents: Survey["agents"]) => planOf({ ...cluster, survey: { ...survey, agents } });
    const files = { [`${MIGRATION_FOLDER}/${[...archives.keys()].join()}`]: "" };

    expect((await on(new Map())).refusals).toEqual([
      expect.stringMatching(/^the copy of \/shared of app-web was on .*, which is no agent any more/),
    ]);
    expect(await on(new Map([["other", files]]))).toMatchObject({
      refusals: [],
      copies: [{ container: { host: "other" } }],
    });
  });
});

it("data that does not fit on its new disk is refused", async () => {
  const shop = upgraded(
    TASKS,
    edit(
      "main.ts",
      'path: "/shared" }',
      '$&, { volume: cluster.addVolume("logs", { sizeGiB: 1 }), path: "/logs" }',
    ),
  );
  const plan = await planOf(shop, () => Promise.resolve([3 * 2 ** 20, 10 * 2 ** 20]));

  expect(plan.refusals).toEqual([
    "the volume logs has 1 GiB, and its data needs 3 GiB; use a volume with a greater 'sizeGiB'",
  ]);
});

it("a running service without ports, a check or a restart policy goes on restarting", async () => {
  const { servers } = await planOf(upgraded(SERVER, edit("compose.yaml", /^ +healthcheck:.*rows.*\n/m, "")));

  expect(servers.map(({ name }) => name)).toEqual([expect.stringMatching(/-db$/)]);
});

describe("a Compose file from before version 10", () => {
  const withPassword = (value: string) =>
    edit("compose.yaml", "    user: root\n", `$&    environment: { DB_PASSWORD: "${value}" }\n`);

  it("is refused if a volume would be another folder", async () => {
    const plan = await planOf(upgraded(OLD_COMPOSE, edit("compose.yaml", /\bdata:/g, "other:")));

    expect(plan.refusals).toEqual([
      expect.stringContaining("app-db would no longer find its data at /shared"),
    ]);
  });

  it("is refused if a password would have another value, which the plan does not show", async () => {
    const plan = (value: string) =>
      planOf(
        withDefinition(
          upgraded(OLD_COMPOSE, withPassword(value)),
          "app-db",
          withSecret("DB_PASSWORD", "3.1e+21"),
        ),
      );
    const changed = await plan("0x1111111111111111111");

    expect(changed.refusals).toEqual([
      expect.stringMatching(/^app-db would get another value in DB_PASSWORD, /),
    ]);
    expect(JSON.stringify([changed.facts, changed.refusals, changed.differences])).not.toMatch(
      /3\.1e|My4xZS|0x1111/,
    );
    expect((await plan("3.1e+21")).refusals).toEqual([]);
  });

  it("is refused if it would pull an image that was built", async () => {
    const built = (text: string) =>
      text.replace("registry.example/test/box:1", "cdktf-mesos.local/app-web:0123456789abcdef");

    expect((await planOf(withDefinition(upgraded(OLD_COMPOSE), "app-web", built))).refusals).toEqual([
      expect.stringContaining("write 'pull_policy: build'"),
    ]);
  });

  it.each([
    ["echo migrated", "echo other"],
    ["echo migrated", "echo migrated twice"],
    ["echo migrated", "$&\n    environment: [NEW=1]"],
    [/(migrate:\n.*box:)1/, "$12"],
  ])("runs a job again if %s becomes %j", async (from, to) => {
    const plan = await planOf(upgraded(OLD_COMPOSE, edit("compose.yaml", from, to)));

    expect(plan).toMatchObject({ finished: [], repeated: [{ name: "app-migrate" }] });
  });
});

describe("an unprotected cluster", () => {
  /** The monitoring connects to `database`, whose clients see the address as IPv6. */
  function connected(cluster: Upgraded): Upgraded {
    const sockets = "LISTEN 0 244 *:5432 *:*\nESTAB 0 0 [::ffff:10.32.0.2]:5432 [::ffff:10.32.0.3]:41000\n";
    return withFiles(cluster, "agents", (files) => {
      const [database = "", monitoring = ""] = ["database", "monitoring"].map((name) =>
        pathOf(files, new RegExp(`^container/${name}-`)).replace(/image$/, ""),
      );
      return {
        ...files,
        [`${database}addresses`]: "1: lo inet 127.0.0.1/8\n7: eth0 inet 10.32.0.2/12",
        [`${database}sockets`]: sockets,
        [`${monitoring}addresses`]: "9: eth0 inet 10.32.0.3/12",
      };
    });
  }

  it("is refused with the link for a connection that is open, unless it only reports", async () => {
    expect((await planOf(connected(upgraded(TASKS)))).refusals).toEqual([
      expect.stringMatching(
        /^monitoring connects to port 5432 of database, which protection would block; .*'protection' to REPORT/,
      ),
    ]);
    const reporting = upgraded(
      TASKS,
      edit("main.ts", "agentCount: 1,", '$& protection: require(\"cdktf-mesos\").Protection.REPORT,'),
    );
    expect((await planOf(connected(reporting))).refusals).toEqual([]);
  });

  it("is refused if a task connects to a port of a machine, unless it has that access", async () => {
    const plan = (edits?: Edits) =>
      planOf(
        withFiles(upgraded(TASKS, edits), "agents", (files) => {
          const address = /NODE_ADDRESS="(.*)"/.exec(files["/etc/cdktf-mesos/facts.env"] ?? "")?.[1];
          // The executor, DNS, a client of the task, and a database on the machine.
          const sockets = [5051, 53, 45000, 5432].map(
            (port) => `ESTAB 0 0 10.32.0.2:41000 ${address}:${port}\n`,
          );
          const database = pathOf(files, /^container\/database-/).replace(/image$/, "");
          return { ...files, [`${database}sockets`]: sockets.join("") };
        }),
      );
    const access = '$& clusterAccess: [require("cdktf-mesos").ClusterAccess.MACHINES],';

    expect((await plan()).refusals).toEqual([
      expect.stringMatching(/^database connects to port 5432 of a machine .* ClusterAccess.MACHINES; /),
    ]);
    expect((await plan(edit("main.ts", 'taskName: "database",', access))).refusals).toEqual([]);
  });

  it("is refused if a task has the host name of another in a secret, unless it links to that", async () => {
    const named = (cluster: Upgraded) =>
      planOf(
        withDefinition(
          cluster,
          "plain",
          withSecret("URL", "postgres://me:pw@database.mesos-executeinstance.weave.local/db"),
        ),
      );
    const linked = upgraded(TASKS, {
      files: {
        "main.ts": (text) =>
          text
            .replace('taskName: "plain",', '$& links: [{ taskName: "database", port: 5432 }],')
            .replace('taskName: "database",', "$& ports: [5432],"),
      },
    });

    expect((await named(upgraded(TASKS))).refusals).toEqual([
      expect.stringMatching(/^plain has the host name of database, /),
    ]);
    expect((await named(linked)).refusals).toEqual([]);
  });
});

it("services that need more memory than the agents offer are refused", async () => {
  const cluster = upgraded(SERVER, plainWith("keepImageVolumes: false, memoryMiB: 2000"));
  const small = withFiles(cluster, "agents", (files) => ({
    ...files,
    "/etc/cdktf-mesos/facts.env": 'MESOS_RESOURCES="cpus:2;mem:1024"',
  }));

  expect((await planOf(small)).refusals).toEqual([
    expect.stringMatching(/the agents offer 1024 MiB; set a lower 'memoryMiB' \(plain had 768\)$/),
  ]);
});

it("a container whose definition is damaged is refused", async () => {
  const plan = await planOf(withDefinition(upgraded(OLD_COMPOSE), "app-web", () => ""));

  expect(plan.refusals).toEqual([
    expect.stringMatching(/^app-web-1-\d+ runs, but no master has its definition/),
  ]);
});

describe("the records of the masters", () => {
  let cluster: Upgraded;
  beforeAll(() => {
    cluster = upgraded(SERVER, plainWith("keepImageVolumes: false"));
  });
  const taskIn = (one: Upgraded, name: string) =>
    readFacts(one.survey).tasks.find((task) => task.name === name);

  it("give the pin of a tag, also from the file of a definition", () => {
    const hash = /"cdktf-mesos:definition","value":"(\w+)"/;
    const old = withFiles(cluster, "masters", (files) => ({
      ...without(/\/pins\//)(files),
      [`${ROOT}/pins/plain/${hash.exec(files[pathOf(files, /plain-1-\d+\.json/)] ?? "")?.[1]}`]: DIGEST,
    }));

    expect(taskIn(cluster, "plain")?.pin).toEqual({
      tag: "registry.example/test/box:1",
      digest: expect.stringMatching(/^sha256:/) as string,
      isPulled: false,
    });
    expect(taskIn(old, "plain")?.pin?.digest).toBe(DIGEST);
  });

  it("give a completion only if it holds", () => {
    const completed = (holds: boolean) =>
      withFiles(cluster, "masters", (files) => ({
        ...files,
        [pathOf(files, /app-db-1-\d+\.json/).replace(/json$/, "completion")]: JSON.stringify({
          task: "t",
          framework: "f",
          agent: "a",
          holds,
        }),
      }));

    expect(taskIn(completed(true), "app-db")?.completions).toEqual({
      1: { task: "t", framework: "f", agent: "a" },
    });
    expect(taskIn(completed(false), "app-db")?.completions).toEqual({});
  });

  it("count as the latest deploy has left them, on whichever master", () => {
    const [files = {}] = cluster.survey.masters.values();
    const stale = {
      ...without(/\.scale$/)(files),
      [`${ROOT}/tasks/plain-1.wanted`]: `${files[`${ROOT}/tasks/plain-1.wanted`]?.split(" ")[0]} hash 20200101000000`,
    };
    const masters = new Map([
      ["first", files],
      ["second", stale],
    ]);

    expect(taskIn({ ...cluster, survey: { ...cluster.survey, masters } }, "plain")?.scale).toBe(2);
  });

  it("are read from lines in base64, among any others", () => {
    expect(parseFiles("Welcome!\n/a b dGV4dA==\n/link \n")).toEqual({ "/a b": "text", "/link": "" });
  });
});

describe("a stack that only uses its cluster", () => {
  let shop: Upgraded;
  beforeAll(() => {
    shop = upgraded("62b1d828/shop");
  });
  const part = (index: number) => ({ stacks: shop.stacks.slice(index, index + 1), isOwn: index === 0 });

  it("must wait for the project with the machines", async () => {
    await expect(planOf({ ...shop, ...part(1) })).rejects.toThrow(
      "belong to another project, which must migrate them first",
    );
  });

  it("gets the data that this project has saved for it", async () => {
    const world = new World(shop);
    await world.deploy(part(0));
    expect([world.started.size, world.archives.size]).toEqual([0, 9]);

    await world.deploy(part(1));
    expect(world.volumes.get("carts-db/")).toBe("/data/db of carts-db");
    expect(world.started.size).toBe(14);
  });

  it.each([
    ["to", "other", "front-end"],
    ["from", "front-end", "other"],
  ])("is refused if a connection %s a migrated project would be blocked", async (_, to, from) => {
    const world = new World(shop);
    await world.deploy(part(0));
    const plan = (policy: object) => {
      const migrated = withFiles({ ...shop, survey: world.survey }, "masters", (files) => ({
        ...files,
        [`${MIGRATION_FOLDER}/facts.json`]: JSON.stringify({
          ...(JSON.parse(files[`${MIGRATION_FOLDER}/facts.json`] ?? "") as object),
          connections: [{ from, to, port: 8079 }],
        }),
        [`${ROOT}/tasks/other-1.wanted`]: "other-1-20270101000000",
        [`${ROOT}/tasks/other-1-20270101000000.json`]: "{}",
        [`${ROOT}/tasks/other.amendment`]: JSON.stringify({ policy }),
      }));
      return planOf({ ...migrated, ...part(1) });
    };

    expect((await plan({ mode: "enforce" })).refusals).toEqual([
      expect.stringContaining(`${from} connects to port 8079 of ${to}, which protection would block`),
    ]);
    expect((await plan({ mode: "report", links: [{ to: "front-end", port: 8079 }] })).refusals).toEqual([]);
  });

  it("replaces only the launcher on a Mesos that we did not set up", async () => {
    const plain = withFiles(shop, "masters", without(/^\/etc\/cdktf-mesos|^mesos/));
    const plan = await planOf({ ...plain, ...part(1), survey: { ...plain.survey, agents: new Map() } });

    expect(plan).toMatchObject({ renewal: "launcher", copies: [], refusals: [] });
  });
});

describe("TLS", () => {
  const ON_AWS = "62b1d828/shop";
  const OFF = {
    env: { CDKTF_MESOS_AGENT_COUNT: "1", CDKTF_MESOS_AGENT_TYPE: "t3.2xlarge", CDKTF_MESOS_TLS: "false" },
  };
  const having = (cluster: Upgraded, role: keyof Survey, path: string, text = "") =>
    withFiles(cluster, role, (files) => ({ ...files, [path]: text }));
  const isNamed = async (cluster: Upgraded) =>
    planLines(await planOf(cluster), { masters: [], agents: [] }).some((line) =>
      line.includes("encrypt the traffic of Mesos"),
    );

  it("is named in the plan of a cluster on AWS that gets it, and in no other", async () => {
    const cluster = upgraded(ON_AWS);
    const withTls = having(
      cluster,
      "masters",
      "/etc/cdktf-mesos/secrets/tls.env",
      "LIBPROCESS_SSL_ENABLED=true",
    );

    expect(await isNamed(cluster)).toBe(true);
    for (const other of [withTls, upgraded(ON_AWS, OFF), upgraded(SERVER)])
      expect(await isNamed(other)).toBe(false);
  });

  it("is refused for a Mesos that was built without it", async () => {
    const refusalsOf = async (cluster: Upgraded) =>
      (await planOf(having(cluster, "agents", "mesos/without-tls"))).refusals;

    expect(await refusalsOf(upgraded(ON_AWS))).toEqual([
      expect.stringMatching(/was built without TLS.*set 'tls' to false$/),
    ]);
    expect(await refusalsOf(upgraded(ON_AWS, OFF))).toEqual([]);
  });

  it("is not compared with the old default in the shop's record, which would refuse every plan", () => {
    const { template } = firstOf(upgraded(ON_AWS).stacks);

    expect(JSON.stringify(template.resource?.terraform_data?.Settings)).not.toMatch(/input\.tls\b/);
  });
});

describe("the shop's settings that an old state has not recorded", () => {
  it("are derived from the resources of the first release", () => {
    expect(forgottenSettings(upgraded("561a810/shop", { env: {} }).stacks)).toEqual([
      'agentCount is not set, so this deploy would change it; add this line to "context" in cdktf.json: "agentCount": 1',
      'agentType is not set, so this deploy would change it; add this line to "context" in cdktf.json: "agentType": "t3.2xlarge"',
    ]);
  });

  it("include the monitoring", () => {
    expect(forgottenSettings(upgraded("5f41f44/shop", { env: {} }).stacks)).toEqual([
      expect.stringMatching(/^monitoring is not set, .*"monitoring": true$/),
    ]);
  });

  it("include the system and the region of the machines", () => {
    const env = {
      CDKTF_MESOS_AGENT_COUNT: "1",
      CDKTF_MESOS_AGENT_TYPE: "t3.2xlarge",
      CDKTF_MESOS_MACHINE_SYSTEM: "debian-12",
    };
    const { stacks } = upgraded("561a810/shop", { env });

    expect(forgottenSettings(stacks)).toEqual([expect.stringContaining("the machines run Ubuntu")]);
    expect(otherRegion(firstOf(stacks), "ap-south-1")).toEqual([
      expect.stringMatching(/^the cluster is in [\w-]+, but aws_region is ap-south-1/),
    ]);
  });
});
