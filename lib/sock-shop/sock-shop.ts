import type { ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import { ValidationError } from "../errors";
import type { IMesosCluster } from "../task/i-mesos-cluster";
import { MesosTask } from "../workloads/mesos-task";
import type { MesosTaskProps } from "../task/properties/mesos-task-props";
import { ROUTER_PORTS } from "../contracts/ports";
import type { TaskRoute } from "../task/properties/task-route";
import type { IVolume } from "../task/volumes/volume";
import { Monitoring } from "../monitoring/monitoring";
import type { MonitoringOptions } from "../monitoring/monitoring-props";
import { validateKind } from "../private/property-kinds";
import { ownProps, checkedProps } from "../private/checked-props";
import { fqnOfAll } from "../private/dependable";
import { SOCK_SHOP_CHARTS } from "./charts";
import { imageName, storingSessions, SESSION_DB, SOCK_SHOP_SERVICES, type SockShopService } from "./services";
import { type SockShopServiceOptions, validateServices } from "./service-options";
import { EDGE_ROUTER, FRONT_END, shopRoutes } from "./shop-routes";
import { shopVolumes } from "./shop-volumes";
import { TaskRegistry } from "../deployment/task-registry";
import { validateWholeNumber } from "../private/value-checks";
import { validateRegistry } from "../private/docker-image";

/** Properties for `SockShop`. */
export interface SockShopProps {
  /** The cluster that runs the services. */
  readonly cluster: IMesosCluster;
  /**
   * Resources, data sources and modules that a deploy completes before it starts or updates its tasks. A change restarts none of them.
   *
   * @default - none
   */
  readonly dependsOn?: ITerraformDependable[];
  /**
   * Registry for all images, with a path if the images are below one: `registry.example:5000/mirror`. The repositories must
   * have their full names there: `weaveworksdemos/carts`, `library/mongo`.
   *
   * @default - Docker Hub
   */
  readonly registry?: string;
  /**
   * Whether to name images by digest instead of by tag, if the digest is known.
   *
   * @default false
   */
  readonly pinDigests?: boolean;
  /**
   * CPUs of each replica of a service, except the edge router.
   *
   * @default 0.2
   */
  readonly cpus?: number;
  /**
   * Number of replicas of each service that keeps no data, on different agents. With 2 replicas, the shop stays open while one
   * of their agents is replaced.
   *
   * @default 1
   */
  readonly copies?: number;
  /**
   * Environment variables of every service. They override the service's own.
   *
   * @default - none
   */
  readonly environment?: Record<string, string>;
  /**
   * Seconds that each service may take to start, including the pull of its image.
   *
   * @default 900
   */
  readonly startTimeoutSec?: number;
  /**
   * Whether `Monitoring` watches the services. `npx sock-shop open --monitoring` then opens its page.
   *
   * @default false
   */
  readonly monitoring?: boolean;
  /**
   * Alerts, a route and a volume for the monitoring. This includes `monitoring`.
   *
   * @default - those of `Monitoring`
   */
  readonly monitoringOptions?: MonitoringOptions;
  /**
   * The same as `monitoring`.
   *
   * @default false
   */
  readonly clusterMetrics?: boolean;
  /**
   * Settings for single services, by the name of the service.
   *
   * @default - none
   */
  readonly services?: Record<string, SockShopServiceOptions>;
  /**
   * Volumes for the databases `carts-db`, `orders-db`, `user-db` and `session-db`, by these names. To give one to a live database with
   * its data, run `sock-shop move-data` instead of a deploy.
   *
   * @default - folders on the first agent, which a destroy deletes; none on an imported cluster. `session-db` gets none if `user-db`
   * has a volume of yours
   */
  readonly volumes?: Record<string, IVolume>;
  /**
   * Routes to `front-end`, like `[{ host: "shop.example.com" }]`; their `port` is 8079. The cluster needs `router`, and the shop then
   * runs no edge router. With an empty list, it has neither.
   *
   * @default - one for all names and addresses. None on a cluster without `router`, on a plain Mesos, or if `services` sets `enabled` of
   * `edge-router`
   */
  readonly routes?: TaskRoute[];
}

/** Default time limit for the start of a service, in seconds: longer than the Java services may take on a busy agent. */
const START_TIMEOUT_SEC = 900;

/** The Sock Shop microservices, which every agent serves: by routes, or by the shop's own edge router. */
export class SockShop extends Construct implements ITerraformDependable {
  /** The volumes of the shop's databases, by the names of their services, for a `VolumeBackup`. Empty if they have none. */
  public readonly volumes: Record<string, IVolume>;
  /** Names of the enabled services. */
  public readonly serviceNames: string[];
  /** For cdktf: an element with the shop in `dependsOn` waits for all its tasks. */
  public readonly fqn: string;

  constructor(scope: Construct, id: string, props: SockShopProps) {
    super(scope, id);
    props = checkedProps(this, "SockShopProps", props);
    const routes = shopRoutes(this, props.cluster, props.services ?? {}, props.routes);
    const services: Record<string, SockShopServiceOptions> = {
      ...props.services,
      ...(routes && { [EDGE_ROUTER]: { enabled: false } }),
    };
    validateServices(this, services);
    validateRegistry(this, props.registry);
    validateWholeNumber(this, "copies", props.copies ?? 1, [1, 1000]);
    refuseTooManyReplicas(this, props);
    const enabled = SOCK_SHOP_SERVICES.filter(({ name }) => services[name]?.enabled !== false);
    this.serviceNames = enabled.map(({ name }) => name);
    this.volumes = shopVolumes(this, props.cluster, this.serviceNames, props.volumes, services);
    const shop = { ...props, routes, volumes: this.volumes };
    for (const service of enabled)
      this.#createTask(adapted(service, shop), shop, services[service.name] ?? {});
    const { monitoring, clusterMetrics, monitoringOptions } = props;
    if (monitoring === true || clusterMetrics === true || monitoringOptions !== undefined)
      this.#monitor(enabled, props);
    this.fqn = fqnOfAll(this);
  }

  #monitor(services: readonly SockShopService[], shop: SockShopProps): void {
    const { cluster, registry, startTimeoutSec, dependsOn } = shop;
    const props = {
      ...shop.monitoringOptions,
      cluster,
      registry,
      startTimeoutSec,
      dependsOn,
      charts: [...SOCK_SHOP_CHARTS],
      tasks: services.map(({ name: taskName, metricsPort }) => ({ taskName, metricsPort })),
    };
    new Monitoring(this, "Monitoring", ownProps(props));
  }

  #createTask(service: SockShopService, shop: SockShopProps, options: SockShopServiceOptions): void {
    const { name, onEveryAgent, hostPorts = [], dataPath } = service;
    validateKind(this, `services.${name}.links`, options.links, { kind: "objects" });
    const volume = shop.volumes?.[name];
    const routes = name === FRONT_END ? shop.routes : undefined;
    const { policies, servedPorts } = TaskRegistry.of(shop.cluster);
    // The demo shop has no settings for single services.
    const alternative = "set protection to report";
    policies.setOrigin(name, { place: `services["${name}"] of the SockShop`, alternative });
    if (onEveryAgent) for (const port of hostPorts) servedPorts.add(port);
    if (routes?.length) servedPorts.add(ROUTER_PORTS[0].port);
    const props: MesosTaskProps = {
      cpus: shop.cpus,
      startTimeoutSec: shop.startTimeoutSec ?? START_TIMEOUT_SEC,
      // The edge router edits its settings, which belong to root.
      user: "root",
      // `SOCK_SHOP_SERVICES` lists what is disposable. We know nothing of another image.
      keepImageVolumes: options.image === undefined ? false : undefined,
      ...service,
      ...given(options),
      ...replicasOf(service, shop),
      ...(options.autoscaling && { replicas: undefined }),
      cluster: shop.cluster,
      dependsOn: shop.dependsOn,
      taskName: name,
      routes,
      links: [...(service.links ?? []), ...(options.links ?? [])],
      volumes: volume === undefined || dataPath === undefined ? undefined : [{ volume, path: dataPath }],
      image: options.image ?? imageName(service, shop),
      environment: { ...service.environment, ...shop.environment, ...options.environment },
    };
    new MesosTask(this, pascalCase(name), ownProps(props));
  }
}

/** A service with the settings that depend on the shop's volumes. */
function adapted(service: SockShopService, { volumes, services }: SockShopProps): SockShopService {
  if (service.name !== SESSION_DB || volumes?.[SESSION_DB] === undefined) return service;
  return storingSessions(service, given(services?.[SESSION_DB] ?? {}).memoryMiB);
}

/** The options that have a value. The others must not replace those of the service. */
function given(options: SockShopServiceOptions): SockShopServiceOptions {
  return Object.fromEntries(
    Object.entries(options).filter(([, value]) => value !== undefined && value !== null),
  );
}

/** Otherwise each service would be refused on its own. */
function refuseTooManyReplicas(scope: Construct, { cluster, copies = 1 }: SockShopProps): void {
  const { agentCount = Infinity } = TaskRegistry.of(cluster);
  if (copies === 1 || copies <= agentCount) return;
  throw new ValidationError(
    scope,
    `'copies' must be at most the number of agents, ${agentCount}, as each replica runs on its own, got ${copies}; ` +
      "use fewer replicas, or more agents",
  );
}

function replicasOf(
  { onEveryAgent, storesData }: SockShopService,
  { cluster, copies = 1 }: SockShopProps,
): { readonly replicas?: number; readonly spread?: boolean } {
  if (onEveryAgent) return { replicas: TaskRegistry.of(cluster).agentCount ?? 1 };
  return storesData || copies === 1 ? {} : { replicas: copies, spread: true };
}

function pascalCase(name: string): string {
  return name.replace(/(?:^|-)([a-z])/g, (_, letter: string) => letter.toUpperCase());
}
