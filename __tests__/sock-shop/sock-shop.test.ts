import { execFileSync } from "node:child_process";
import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { Fn, Testing } from "cdktf";

import type { MesosClusterAttributes } from "../../lib/cluster/imported/imported-cluster";
import { TaskRegistry } from "../../lib/deployment/task-registry";
import { TaskSecret } from "../../lib/task/properties/task-secret";
import { SOCK_SHOP_SERVICES } from "../../lib/sock-shop/services";
import { SockShop, type SockShopProps } from "../../lib/sock-shop/sock-shop";
import { provisionerInput } from "../../client/stacks/template";
import { inputsIn } from "../support/step-inputs";
import { definitionsOf } from "../support/connecting";
import { expectGolden } from "../support/golden";
import { DISPOSABLE, shopOn } from "../support/shop-volumes";
import { importedCluster, testCluster, testStack, warningsOf } from "../support/stacks";
import { type Block, configurationOf, resourcesById } from "../support/template";
import { readTemplate } from "../support/terraform-template";

/** Three agents of the default size. */
const AGENTS = {
  agentCount: 3,
  agentResources: { cpus: 2, memoryMiB: 6144 },
};

const NAMES = SOCK_SHOP_SERVICES.map(({ name }) => name);

type ShopProps = Omit<SockShopProps, "cluster">;

/** A shop with volumes and all services, the edge router included. */
function sockShop(props: ShopProps = {}, agents: Partial<MesosClusterAttributes> = AGENTS) {
  const stack = testStack();
  const cluster = importedCluster(stack, agents);
  const edgeRouter = { enabled: true, ...props.services?.["edge-router"] };
  const services = { ...props.services, "edge-router": edgeRouter };
  return { stack, cluster, shop: new SockShop(stack, "Shop", { ...shopOn(cluster), ...props, services }) };
}

/** The reconcile resource of each service, by name. */
function services(props: ShopProps = {}, agents?: Partial<MesosClusterAttributes>): Record<string, Block> {
  const { stack, shop } = sockShop(props, agents);
  const resources = Object.values(resourcesById(stack, NullResource));
  return Object.fromEntries(
    shop.serviceNames.map((name) => [
      name,
      resources.find((resource) => definitionsOf(resource).startsWith(`{"name":"${name}"`)),
    ]),
  );
}

/** The definitions of a service's replicas. */
function definitions(service: Block): Block[] {
  return definitionsOf(service)
    .split("\n")
    .map((line: string) => JSON.parse(readTemplate(line)));
}

/** One thing of every service's definition, by name. */
function each(all: Record<string, Block>, pick: (info: Block) => unknown): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(all).map(([name, service]) => [name, pick(definitions(service)[0])]),
  );
}

const image = (info: Block) => info.container.mesos.image.docker.name;
const cpus = (info: Block) => info.resources[0].scalar.value;
const memory = (info: Block) => info.resources[1].scalar.value;

function variables(info: Block): Record<string, string> {
  const list: { name: string; value: string }[] = info.command.environment.variables;
  return Object.fromEntries(list.map(({ name, value }) => [name, value]));
}

function refusal(props: ShopProps): unknown {
  try {
    sockShop(props);
  } catch (error) {
    return (error as Error).message;
  }
  return undefined;
}

describe("SockShop", () => {
  const all = services();

  it("names its services", () => {
    expect(sockShop().shop.serviceNames).toEqual([
      "catalogue-db",
      "carts-db",
      "orders-db",
      "user-db",
      "session-db",
      "rabbitmq",
      "catalogue",
      "carts",
      "orders",
      "shipping",
      "queue-master",
      "payment",
      "user",
      "front-end",
      "edge-router",
    ]);
  });

  // A changed file restarts the service on every live cluster.
  test.each(NAMES)("declares %s as in its golden file", (name) => {
    const [definition] = definitions(all[name]);

    expectGolden(`tasks/${name}.json`, `${JSON.stringify(definition, undefined, 2)}\n`);
    expect(readTemplate(definitionsOf(all[name]).split("\n")[0] ?? "")).toBe(JSON.stringify(definition));
  });

  it("declares all but the front end in the same way when it has routes", () => {
    const routed = services({ routes: [{}] });
    const hashes = (some: Record<string, Block>) =>
      NAMES.filter((name) => !["front-end", "edge-router"].includes(name)).map(
        (name) => some[name].triggers.spec,
      );

    expect(hashes(routed)).toEqual(hashes(all));
  });

  it("gives the launchers its links and addresses as in their golden file", () => {
    const upload = Object.values(resourcesById(sockShop().stack, NullResource)).flatMap(({ provisioner }) =>
      provisioner.flatMap(({ file }: Block) =>
        file?.destination.endsWith("/etc/amendments") ? file.content : [],
      ),
    )[0];

    expectGolden("amendments", readTemplate(upload).replace(/^.* \{\}\n/gm, ""));
  });

  it("has the edge router forward to the front end, and keep its API to its own agent", () => {
    const directory = mkdtempSync(join(tmpdir(), "traefik-"));
    const file = join(directory, "traefik.toml");
    copyFileSync(
      join(__dirname, "../../simulation/images/weaveworksdemos/edge-router/etc/traefik/traefik.toml"),
      file,
    );
    const { shellCommand = "" } = SOCK_SHOP_SERVICES.find(({ name }) => name === "edge-router") ?? {};
    const edit = shellCommand
      .replace("/etc/traefik/traefik.toml", file)
      .replace("exec traefik", `cat ${file}`);

    const edited = execFileSync("/bin/sh", ["-c", edit], { encoding: "utf8" });

    rmSync(directory, { recursive: true });
    expect(edited.match(/(?<=^(address|url) = ").*(?=")/gm)).toEqual([
      ":80",
      "127.0.0.1:8080",
      "http://front-end.mesos-executeinstance.weave.local:8079",
    ]);
  });

  it("starts services after their databases, and waits for nothing else", () => {
    const after = Object.entries(all).map(([name, { depends_on }]) => [
      name,
      depends_on
        .filter((id: string) => id.includes(".Shop_"))
        .map((id: string) => id.replace(/^null_resource\.Shop_(.*)_Resource_.*$/, "$1")),
    ]);

    expect(Object.fromEntries(after.filter(([, ids]) => ids.length > 0))).toEqual({
      catalogue: [expect.stringMatching(/Shop_CatalogueDb_[0-9A-F]{8}$/)],
      carts: [expect.stringMatching(/Shop_CartsDb_[0-9A-F]{8}$/)],
      orders: [expect.stringMatching(/Shop_OrdersDb_[0-9A-F]{8}$/)],
      user: [expect.stringMatching(/Shop_UserDb_[0-9A-F]{8}$/)],
      "front-end": [expect.stringMatching(/Shop_SessionDb_[0-9A-F]{8}$/)],
    });
  });

  it("lets one service run without the seccomp filter", () => {
    const filters = each(
      services({ services: { carts: { seccomp: false } } }),
      (info) => info.container_spec?.seccomp,
    );

    expect(NAMES.filter((name) => name in filters && filters[name] === undefined)).toEqual(["carts"]);
  });

  it("has the edge router on every agent, as far as their number is known", () => {
    const ids = (agents?: Partial<MesosClusterAttributes>) =>
      definitions(services({}, agents)["edge-router"]).map(({ task_id }) => task_id.value);

    expect(ids()).toEqual(["edge-router-1", "edge-router-2", "edge-router-3"]);
    expect(ids({ agentCount: 4 })).toHaveLength(4);
    expect(ids({})).toEqual(["edge-router-1"]);
  });

  it("has replicas of services without data, on different agents", () => {
    const copies = Object.entries(services({ copies: 2 })).map(([name, service]) => {
      const infos = definitions(service);
      return `${infos.length} ${name}${infos[0]?.resources.some(({ name }: Block) => name === "spread") ? " apart" : ""}`;
    });

    expect(
      copies
        .filter((text) => text.startsWith("1 "))
        .map((text) => text.slice(2))
        .sort(),
    ).toEqual(["carts-db", "catalogue-db", "orders-db", "rabbitmq", "session-db", "user-db"]);
    expect(copies.filter((text) => text.endsWith(" apart"))).toHaveLength(8);
    expect(refusal({ copies: 0 })).toMatch(/'copies' must be/);
  });

  it("links every service to those it talks to, all of which are there", () => {
    expect(() => Testing.synth(sockShop().stack, true)).not.toThrow();
  });

  it("fits on the agents that are the default, without a warning", () => {
    expect(warningsOf(sockShop().stack)).toEqual([]);
  });

  it("makes a launcher on each master, two checks and a resource for each service, and nothing else that runs", () => {
    const { stack } = sockShop();

    expect(Object.keys(resourcesById(stack, NullResource))).toHaveLength(2 + 2 + NAMES.length);
    expect(Object.keys(configurationOf(stack).resource).sort()).toEqual(["null_resource", "terraform_data"]);
  });

  it("stops every service when all is destroyed", () => {
    const { terraform_data: data } = configurationOf(sockShop().stack).resource;

    expect(data.Cluster_Launcher_Teardown_Services_305ADF24.for_each).toEqual(
      Object.fromEntries(NAMES.map((name) => [name, name])),
    );
  });

  describe("images", () => {
    it("are named by tag", () => {
      expect(each(all, image)).toMatchObject({
        carts: "weaveworksdemos/carts:0.4.8",
        "carts-db": "mongo:3.4",
        "session-db": "redis:6.0.17-alpine",
      });
    });

    it("accept secrets for a single service", () => {
      const { stack, shop } = sockShop({
        services: {
          carts: {
            secrets: { KEY: TaskSecret.fromTerraform(Fn.sensitive("x") as string) },
            secretsVersion: "7",
          },
        },
      });

      expect(shop.serviceNames).toHaveLength(NAMES.length);
      expect(inputsIn(stack, "stage-secrets")).toMatchObject([{ name: "carts" }]);
      const specs = inputsIn(stack, "install-service").flatMap(({ spec }) => spec);
      expect(specs.join("")).toContain('"secretsVersion":"7"');
    });

    it("come from another registry under their full names", () => {
      expect(each(services({ registry: "registry.example:5000/mirror" }), image)).toMatchObject({
        carts: "registry.example:5000/mirror/weaveworksdemos/carts:0.4.8",
        "carts-db": "registry.example:5000/mirror/library/mongo:3.4",
      });
    });

    it("are named by digest where one is known", () => {
      const pinned = each(services({ pinDigests: true }), image);
      const byTag = Object.entries(pinned).filter(
        ([, name]) => !/@sha256:[0-9a-f]{64}$/.test(name as string),
      );

      expect(byTag).toEqual([["edge-router", "weaveworksdemos/edge-router:0.1.1"]]);
      expect(pinned["carts-db"]).toBe(
        "mongo@sha256:4e4db7a2f5b2c3c11c905830bb4098ffc8ca5fcfae919974f5e2ef50b8feee58",
      );
    });
  });

  describe("the options for all services", () => {
    const changed = services({ cpus: 0.3, environment: { TZ: "UTC", JAVA_OPTS: "-Xmx64m" } });

    it("set their cpus, except for the edge router", () => {
      expect(new Set(Object.values(each(all, cpus)))).toEqual(new Set([0.2, 0.1]));
      expect(each(changed, cpus)).toEqual({
        ...Object.fromEntries(NAMES.map((name) => [name, 0.3])),
        "edge-router": 0.1,
      });
    });

    it("override their own environment variables", () => {
      expect(each(changed, variables)).toMatchObject({
        carts: { JAVA_OPTS: "-Xmx64m", TZ: "UTC" },
        "catalogue-db": { MYSQL_DATABASE: "socksdb", TZ: "UTC" },
        "edge-router": { TZ: "UTC" },
      });
    });

    it("set their start timeout", () => {
      const seconds = (all: Record<string, Block>) =>
        new Set(Object.values(all).map((block) => provisionerInput(block, "install-service")?.limitSec));

      expect(seconds(all)).toEqual(new Set([900]));
      expect(seconds(services({ startTimeoutSec: 30 }))).toEqual(new Set([30]));
    });
  });

  describe("the configuration of one service", () => {
    const changed = services({
      registry: "registry.example",
      cpus: 0.3,
      environment: { TZ: "UTC" },
      services: {
        carts: { image: "me/carts:1", cpus: 0.5, memoryMiB: 300, environment: { TZ: "CET", A: "1" } },
        "edge-router": { cpus: 0.2 },
        shipping: { memoryMiB: undefined },
      },
    });

    it("overrides the options for all services, and its defaults", () => {
      const [carts] = definitions(changed.carts);

      expect([image(carts), cpus(carts), memory(carts)]).toEqual(["me/carts:1", 0.5, 300]);
      expect(variables(carts)).toMatchObject({ TZ: "CET", A: "1", JAVA_OPTS: expect.any(String) });
      expect(cpus(definitions(changed["edge-router"])[0])).toBe(0.2);
    });

    it("changes no other service", () => {
      const others = services({ registry: "registry.example", cpus: 0.3, environment: { TZ: "UTC" } });
      const same = NAMES.filter((name) => changed[name].triggers.spec === others[name].triggers.spec);

      expect(NAMES.filter((name) => !same.includes(name))).toEqual(["carts", "edge-router"]);
    });

    it("may remove it, together with the services that need it", () => {
      const off = { enabled: false };
      const { shop, stack } = sockShop({ services: { "edge-router": off, "front-end": off } });

      expect(shop.serviceNames).toEqual(NAMES.filter((name) => !["edge-router", "front-end"].includes(name)));
      expect(() => Testing.synth(stack, true)).not.toThrow();
    });

    it("fails when there is no such service", () => {
      expect(refusal({ services: { carts: {}, cart: {} } })).toBe(
        `test/Shop: 'services' must name services of Sock Shop, got "cart"; there are ${NAMES.join(", ")}`,
      );
    });

    it("fails when it removes a service that another one needs", () => {
      expect(refusal({ services: { payment: { enabled: false } } })).toMatch(
        /test\/Shop: 'services' must not disable.*got "payment", which "orders"/,
      );
    });

    it("fails with the service's path for an invalid task property", () => {
      expect(refusal({ services: { carts: { image: "me/carts:" } } })).toBe(
        'test/Shop/Carts: \'image\' must be a Docker image like "weaveworksdemos/catalogue:0.3.5", got "me/carts:"',
      );
    });
  });

  it.each(["", "a b", "$(id)", "https://registry.example"])("fails when the registry is %j", (registry) => {
    expect(() => services({ registry })).toThrow(
      `test/Shop: 'registry' must be a Docker registry like "registry.example:5000/mirror", got ${JSON.stringify(registry)}`,
    );
  });
});

describe("the data of SockShop", () => {
  function onAws(ownVolumes: string[] = []) {
    const stack = testStack();
    const cluster = testCluster(stack);
    const volumes = Object.fromEntries(
      ownVolumes.map((name) => [name, cluster.addVolume(name, { sizeGiB: 1, agent: 2 })]),
    );
    const shop = new SockShop(stack, "Shop", { cluster, volumes, routes: [] });
    return { launcher: TaskRegistry.of(cluster), shop };
  }

  it("is on volumes of the first agent, and all else is disposable", () => {
    const { launcher } = onAws();
    const mounts = launcher.specs.flatMap(({ volumes }) =>
      volumes.map(({ volume, path }) => `${volume.volumeId} ${path}`),
    );

    expect(mounts).toEqual([
      "carts-db@agent-1 /data/db",
      "orders-db@agent-1 /data/db",
      "user-db@agent-1 /data/db-users",
      "session-db@agent-1 /data",
    ]);
  });

  it("may be in any VOLUME of an image of your own, unless you declare that disposable", () => {
    const withQueue = (rabbitmq: object) => () => sockShop({ services: { rabbitmq } });
    const guarded = each(
      services({ services: { carts: { image: "me/carts:1" } } }),
      (info) => info.container_spec?.imageVolumes?.isGuarded === true,
    );

    expect(Object.keys(guarded).filter((name) => guarded[name])).toEqual(["carts"]);
    expect(withQueue({ image: "rabbitmq:4.1" })).toThrow("must keep the image's VOLUME /var/lib/rabbitmq");
    expect(withQueue({ image: "rabbitmq:4.1", keepImageVolumes: false })).not.toThrow();
  });

  it("includes the sessions, and lets the services without data move", () => {
    const { launcher, shop } = onAws();

    expect(launcher.specs.find(({ taskName }) => taskName === "session-db")?.args?.join(" ")).toBe(
      "redis-server --dir /data --appendonly yes --maxmemory 64mb --maxmemory-policy allkeys-lru",
    );
    expect(launcher.tasks.waitingFor("session-db")).toEqual(["front-end"]);
    expect(launcher.amendments.text().match(/^\S+(?= .*"mayMove")/gm)).toEqual(
      shop.serviceNames.filter((name) => !/-db$|rabbitmq/.test(name)),
    );
  });

  it("is refused on an imported cluster without volumes, unless its data is disposable", () => {
    const services = DISPOSABLE;

    expect(() => sockShop({ volumes: {} })).toThrow(
      "'volumes' must have carts-db, orders-db, user-db, session-db, or each restart deletes their data",
    );
    expect(warningsOf(sockShop({ volumes: {}, services }).stack)).toEqual([]);
    const plain = { ...AGENTS, plainMesos: true };
    expect(() => sockShop({ volumes: {} }, plain)).toThrow(
      "each restart deletes the data of carts-db, orders-db, user-db, session-db",
    );
    expect(warningsOf(sockShop({ volumes: {}, services }, plain).stack)).toEqual([]);
  });

  it("needs a volume for the sessions too, if user-db has a volume of the user's", () => {
    expect(() => onAws(["user-db"])).toThrow("'volumes' must have session-db, or");
  });
});

describe("SOCK_SHOP_SERVICES", () => {
  it("have names of their own", () => {
    expect(new Set(NAMES).size).toBe(NAMES.length);
  });

  it("name each image by a tag that does not move", () => {
    expect(SOCK_SHOP_SERVICES.filter(({ tag }) => !/^\d+\.\d/.test(tag))).toEqual([]);
  });

  it("name every service a command or variable of theirs mentions as a link", () => {
    const silent = SOCK_SHOP_SERVICES.flatMap(({ name, command = [], shellCommand = "", links = [] }) => {
      const text = [...command, shellCommand].join(" ");
      const named = [...text.matchAll(/([a-z-]+)\.mesos-executeinstance/g)].map(([, other]) => other);
      return named.filter((other) => other !== name && !links.some(({ taskName }) => taskName === other));
    });

    expect(silent).toEqual([]);
  });
});
