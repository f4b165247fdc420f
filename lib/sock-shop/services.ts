import { HealthCheck, type HealthCheckOptions } from "../task/properties/health-check";
import { TASK_DOMAIN } from "../contracts/task-domain";
import { UpdateStrategy } from "../task/properties/update-strategy";
import type { MesosTaskProps } from "../task/properties/mesos-task-props";

/** Properties of a task that the shop chooses, not the service. */
type ChosenByShop = "cluster" | "taskName" | "image" | "replicas" | "spread" | "volumes" | "routes";

/** One service of Sock Shop, as its authors built it: what it declares as a task, its image, and facts about it. */
export interface SockShopService extends Omit<MesosTaskProps, ChosenByShop> {
  readonly name: string;
  /** Full name of the repository on Docker Hub. */
  readonly repository: string;
  readonly tag: string;
  /** SHA-256 of the image's amd64 manifest; `undefined` if we do not know it. */
  readonly digest?: string;
  readonly memoryMiB: number;
  readonly healthCheck: HealthCheck;
  /** Port with the metric `request_duration_seconds`, at `/metrics`. */
  readonly metricsPort?: number;
  /** Whether it has data of its own, which a second replica would not share. */
  readonly storesData?: true;
  /** Folder in which it keeps data of customers. With a volume, that outlives the task. */
  readonly dataPath?: string;
  /** Whether a replica runs on every agent, so that its `hostPorts` answer at each of them. */
  readonly onEveryAgent?: true;
}

/** Seconds in which failed health checks of a Java service do not count. It needs 51 CPU seconds to start: over 4 minutes on a busy agent. */
const JAVA_GRACE_SEC = 600;

/** The same for the message queue, which first creates its database. */
const QUEUE_GRACE_SEC = 120;

/** For services that take up to 10 seconds to answer a health check while their database is away. */
const LONG_TIMEOUT = { timeoutSec: 15 };

/** Seconds that a database may take to shut down, because it still writes its data. */
const DATABASE_GRACE_SEC = 15;

const JAVA_OPTIONS =
  "-Xms64m -Xmx128m -XX:+UseG1GC -Djava.security.egd=file:/dev/urandom -Dspring.zipkin.enabled=false";

/** MongoDB sizes its cache by the machine's memory, not by the container's. */
const MONGO = {
  repository: "library/mongo",
  tag: "3.4",
  digest: "4e4db7a2f5b2c3c11c905830bb4098ffc8ca5fcfae919974f5e2ef50b8feee58",
  args: ["mongod", "--wiredTigerCacheSizeGB=0.25"],
  dataPath: "/data/db",
  memoryMiB: 512,
  ...database(27017),
};

/** Edit of the edge router's configuration: the name by which it finds the front end from its agent's network. */
const FRONT_END_ROUTE = `s|//front-end:8079|//${host("front-end")}:8079|`;

/** Another edit: Traefik's API takes new routes without a password. */
const PRIVATE_API = 's|^address = ":8080"|address = "127.0.0.1:8080"|';

/**
 * The services of Sock Shop. Each gets the DNS names of the others through settings of its own. Its memory is the limit that
 * its authors set on Kubernetes, or our own if they set none.
 *
 * Only `dataPath` has data of customers. Every other `VOLUME` of these images is disposable:
 *
 * - `/var/lib/mysql` of `catalogue-db` has the socks, which it loads from its image at each start and never changes.
 * - `/var/lib/rabbitmq` has no messages, as the shop's queue is not durable.
 * - `/data/configdb` of MongoDB stays empty without shards, and so does `/data/db` of `user-db`.
 *
 * @see https://github.com/microservices-demo/microservices-demo/blob/master/deploy/kubernetes/complete-demo.yaml
 */
export const SOCK_SHOP_SERVICES: readonly SockShopService[] = [
  {
    name: "catalogue-db",
    repository: "weaveworksdemos/catalogue-db",
    tag: "0.3.0",
    digest: "7ba74ec9adf88f6625b8d85d3323d1ee5232b39877e1590021ea485cf9457251",
    environment: { MYSQL_ALLOW_EMPTY_PASSWORD: "true", MYSQL_DATABASE: "socksdb" },
    memoryMiB: 512,
    ...database(3306),
  },
  { name: "carts-db", ...MONGO },
  { name: "orders-db", ...MONGO },
  {
    name: "user-db",
    repository: "weaveworksdemos/user-db",
    tag: "0.3.0",
    digest: "695bc22c11396c7ae747118c56e619f3b3295d9d4cbec999d30230b3f399a389",
    // `dbpath` in its /etc/mongodb.conf. The image has some customers there.
    dataPath: "/data/db-users",
    memoryMiB: 512,
    ...database(27017),
  },
  {
    name: "session-db",
    repository: "library/redis",
    tag: "6.0.17-alpine",
    digest: "1a3f1d22b72656df6e7444e1f0b76ca08602981ebfc72ffc77bd023af0b18055",
    dataPath: "/data",
    memoryMiB: 128,
    ...database(6379),
  },
  {
    name: "rabbitmq",
    repository: "library/rabbitmq",
    tag: "3.6.8",
    digest: "6b0fe7a3a89f29e4ec21b159a8a39590886872c8ba5fb8447b4eb4d42a45617d",
    memoryMiB: 512,
    ...database(5672),
    healthCheck: HealthCheck.tcp(5672, { graceSec: QUEUE_GRACE_SEC }),
  },
  {
    name: "catalogue",
    repository: "weaveworksdemos/catalogue",
    tag: "0.3.5",
    digest: "0147a65b7116569439eefb1a6dbed455fe022464ef70e0c3cab75bc4a226b39b",
    command: [
      "/app",
      "-port=80",
      `-DSN=catalogue_user:default_password@tcp(${host("catalogue-db")}:3306)/socksdb`,
    ],
    memoryMiB: 200,
    ports: [80],
    metricsPort: 80,
    healthCheck: HealthCheck.http(80, "/health"),
    links: [{ taskName: "catalogue-db", port: 3306, startAfter: true }],
  },
  {
    name: "carts",
    repository: "weaveworksdemos/carts",
    tag: "0.4.8",
    digest: "434d2f5a6e0e8beef1f253fe96f45b8437a703125fc003434c5282ecf8969a4f",
    ...java([`--db=${host("carts-db")}`], LONG_TIMEOUT),
    metricsPort: 80,
    links: [{ taskName: "carts-db", port: 27017, startAfter: true }],
  },
  {
    name: "orders",
    repository: "weaveworksdemos/orders",
    tag: "0.4.7",
    digest: "b622e40e83433baf6374f15e076b53893f79958640fc6667dff597622eff03b9",
    ...java([`--db=${host("orders-db")}`, `--domain=${TASK_DOMAIN}`], LONG_TIMEOUT),
    metricsPort: 80,
    links: [
      { taskName: "orders-db", port: 27017, startAfter: true },
      ...["carts", "payment", "shipping", "user"].map((taskName) => ({ taskName, port: 80 })),
    ],
  },
  {
    name: "shipping",
    repository: "weaveworksdemos/shipping",
    tag: "0.4.8",
    digest: "983305c948fded487f4a4acdeab5f898e89d577b4bc1ca3de7750076469ccad4",
    ...java([`--spring.rabbitmq.host=${host("rabbitmq")}`]),
    metricsPort: 80,
    links: [{ taskName: "rabbitmq", port: 5672 }],
  },
  {
    name: "queue-master",
    repository: "weaveworksdemos/queue-master",
    tag: "0.3.1",
    digest: "6292d3095f4c7aeed8d863527f8ef6d7a75d3128f20fc61e57f398c100142712",
    ...java([`--spring.rabbitmq.host=${host("rabbitmq")}`]),
    links: [{ taskName: "rabbitmq", port: 5672 }],
  },
  {
    name: "payment",
    repository: "weaveworksdemos/payment",
    tag: "0.4.3",
    digest: "5ab1c9877480a018d4dda10d6dfa382776e6bca9fc1c60bacbb80903fde8cfe0",
    command: ["/app", "-port=80"],
    memoryMiB: 200,
    ports: [80],
    metricsPort: 80,
    healthCheck: HealthCheck.http(80, "/health"),
  },
  {
    name: "user",
    repository: "weaveworksdemos/user",
    tag: "0.4.7",
    digest: "2ffccc332963c89e035fea52201012208bf62df43a55fe461ad6598a5c757ab7",
    command: ["/user", "-port=80", `-link-domain=${host("user")}`, `-mongo-host=${host("user-db")}:27017`],
    environment: { USER_DATABASE: "mongodb" },
    memoryMiB: 200,
    ports: [80],
    metricsPort: 80,
    healthCheck: HealthCheck.http(80, "/health", LONG_TIMEOUT),
    // It creates the unique index of customers only at its own start, and no longer starts once there are duplicates. The other services
    // need no restart when their database comes back empty: they have no index, and declare the queue with each new connection.
    links: [{ taskName: "user-db", port: 27017, startAfter: true, restartAfter: true }],
  },
  {
    name: "front-end",
    repository: "weaveworksdemos/front-end",
    tag: "0.3.12",
    digest: "26a2d9b6b291dee2dca32fca3f5bff6c2fa07bb5954359afcbc8001cc70eac71",
    shellCommand: `cd /usr/src/app && exec npm start -- --domain=${TASK_DOMAIN}`,
    environment: { SESSION_REDIS: "true" },
    memoryMiB: 1000,
    ports: [8079],
    metricsPort: 8079,
    healthCheck: HealthCheck.http(8079, "/"),
    links: [
      ...["carts", "catalogue", "orders", "user"].map((taskName) => ({ taskName, port: 80 })),
      // It crashes at a login while that is away, and at an order whose session is gone.
      { taskName: "session-db", port: 6379, startAfter: true },
    ],
  },
  {
    name: "edge-router",
    repository: "weaveworksdemos/edge-router",
    tag: "0.1.1",
    shellCommand: `sed -i '${FRONT_END_ROUTE}; ${PRIVATE_API}' /etc/traefik/traefik.toml && exec traefik`,
    cpus: 0.1,
    memoryMiB: 64,
    hostPorts: [80],
    onEveryAgent: true,
    // not HTTP: it answers 404 and 502 for failures that are not its own
    healthCheck: HealthCheck.tcp(80),
    links: [{ taskName: "front-end", port: 8079 }],
  },
];

function host(service: string): string {
  return `${service}.${TASK_DOMAIN}`;
}

function java(options: readonly string[], check: HealthCheckOptions = {}) {
  return {
    command: ["/usr/local/bin/java.sh", "-jar", "/usr/src/app/app.jar", "--port=80", ...options],
    environment: { JAVA_OPTS: JAVA_OPTIONS },
    memoryMiB: 500,
    ports: [80],
    healthCheck: HealthCheck.http(80, "/health", { graceSec: JAVA_GRACE_SEC, ...check }),
  };
}

/** Settings that the databases and the message queue share. They are healthy if they accept connections. */
function database(port: number) {
  return {
    ports: [port],
    storesData: true as const,
    healthCheck: HealthCheck.tcp(port),
    killGraceSec: DATABASE_GRACE_SEC,
    updateStrategy: UpdateStrategy.STOP_FIRST,
  };
}

/** The service that has the sessions, and its volume. */
export const SESSION_DB = "session-db";

/** `session-db` for a volume. It drops the least recently used sessions in time, because a restart does not free its memory. */
export function storingSessions(redis: SockShopService, memoryMiB = redis.memoryMiB): SockShopService {
  const limit = ["--maxmemory", `${Math.ceil(memoryMiB / 2)}mb`, "--maxmemory-policy", "allkeys-lru"];
  return { ...redis, args: ["redis-server", "--dir", `${redis.dataPath}`, "--appendonly", "yes", ...limit] };
}

/**
 * Name of a service's image. Docker Hub's official images are below `library/`, which is left out if no registry is given,
 * because Mesos then adds it.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/uri/fetchers/docker.cpp
 */
export function imageName(
  { repository, tag, digest }: SockShopService,
  { registry, pinDigests }: { readonly registry?: string; readonly pinDigests?: boolean },
): string {
  const name = registry === undefined ? repository.replace(/^library\//, "") : `${registry}/${repository}`;
  return pinDigests === true && digest !== undefined ? `${name}@sha256:${digest}` : `${name}:${tag}`;
}
