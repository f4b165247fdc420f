/** Finds the middlewares and services that a router of Traefik names. */
import { RouteProtocol, type TaskRoute } from "../../../task/properties/task-route";
import { mostReplicasOf } from "../../planning/resources";
import type { ComposeService } from "../../planning/service";
import type { Surroundings } from "../proxy-rule";
import { isWritten, listOf, orLogin, orRoutes, Refusal, type Setting, Settings } from "../settings";
import { portFrom } from "../values";
import type { ChainEntry } from "./middlewares";

/** The labels of a service without `traefik.`, or without a service the settings of the file provider. */
export interface Source {
  readonly service?: ComposeService;
  readonly settings: Settings;
}

/** Chains may contain each other. */
const MOST_MIDDLEWARES = 100;

/** The middlewares and services of all sources. */
export class Definitions {
  private readonly byName = new Map<string, Source[]>();
  private readonly ambiguous: ReadonlySet<string>;

  constructor(
    sources: readonly Source[],
    private readonly around: Surroundings,
  ) {
    for (const { service, settings: all } of sources)
      for (const kind of ["middlewares", "services"])
        for (const [name, settings] of all.below(`http.${kind}`).sections()) {
          const key = keyOf(kind, name, service);
          this.byName.set(key, [...(this.byName.get(key) ?? []), { service, settings }]);
        }
    const text = ({ settings }: Source) =>
      JSON.stringify(settings.all.map(({ key, value }) => `${key.toLowerCase()}=${value}`).sort());
    this.ambiguous = new Set(
      [...this.byName].flatMap(([key, all]) => (new Set(all.map(text)).size > 1 ? key : [])),
    );
  }

  /**
   * The middlewares in some lists, with chains written out. The first that nothing defines is returned as a refusal.
   *
   * @throws Refusal if one has two definitions, or there are too many
   */
  public chain(lists: readonly Setting[], from: Source): { chain: ChainEntry[]; missing?: Refusal } {
    const found: { chain: ChainEntry[]; missing?: Refusal } = { chain: [] };
    let count = 0;
    const add = (list: Setting, { service }: Source) => {
      for (const name of listOf(list)) {
        if (++count > MOST_MIDDLEWARES)
          throw new Refusal(
            list,
            `a router must have at most ${MOST_MIDDLEWARES} middlewares; look for a chain that contains itself`,
          );
        const definition = this.middleware(name, list, service);
        if (definition === undefined)
          found.missing ??= orLogin(
            list,
            `${quoted(name, list)} may be a login, and no label or mounted file defines it; define it with labels`,
          );
        for (const [kind, options] of definition?.settings.sections() ?? []) {
          const origin = options.find(/./) ?? (options.first as Setting);
          if (kind === "chain") for (const inner of options.all) add(inner, definition as Source);
          else found.chain.push({ kind, options, origin });
        }
      }
    };
    for (const list of lists) add(list, from);
    return found;
  }

  /**
   * The service behind a router, and its settings. It has no service if Traefik answers itself.
   *
   * @throws Refusal if that is no service of the file
   */
  public backend(router: Settings, from: Source): Source {
    const name = router.get("service");
    if (name?.value.endsWith("@internal")) return { settings: new Settings() };
    const own = from.settings.below("http.services").sections();
    if (!name?.value) {
      if (own.size <= 1 && from.service) return { ...from, settings: [...own.values()][0] ?? new Settings() };
      throw new Refusal(
        router.first as Setting,
        "its router must name one of several services; add the label service to it",
      );
    }
    const all = this.byName.get(keyOf("services", name.value, from.service)) ?? [];
    const found = all.find(({ service }) => service === from.service) ?? all[0];
    if (found !== undefined) return found.service ? found : this.byUrl(found.settings);
    const usual = `${from.service?.name}-${this.around.projectName}`.replace(/_/g, "-");
    if (name.value.replace(/@docker$/, "") === usual) return { ...from, settings: new Settings() };
    throw orRoutes(
      name,
      "nothing defines this service; add the label traefik.http.services.NAME.loadbalancer.server.port",
    );
  }

  /** Whether a router in the labels of one service is for another, which it may guard. */
  public leadsElsewhere(router: Settings, from: ComposeService): boolean {
    const all = this.byName.get(keyOf("services", router.get("service")?.value ?? "", from));
    return all?.every(({ service }) => service !== from) === true;
  }

  /** @throws Refusal if the routers cannot send requests as Traefik would */
  public target(
    service: ComposeService,
    settings: Settings,
    rule: Setting,
  ): Pick<TaskRoute, "port" | "protocol"> {
    const isH2c = settings.get("loadbalancer.server.scheme")?.value === "h2c";
    return { port: this.port(service, settings, rule), ...(isH2c && { protocol: RouteProtocol.HTTP2 }) };
  }

  private port(service: ComposeService, settings: Settings, rule: Setting): number {
    settings.only(
      /^loadbalancer(?:$|\.(?:server\.(?:port|scheme)$|passhostheader$|sticky|healthcheck|responseforwarding))/,
    );
    const balancer = settings.below("loadbalancer");
    const [port, scheme, check] = [
      balancer.get("server.port"),
      balancer.get("server.scheme"),
      balancer.find(/^healthcheck/),
    ];
    if (scheme !== undefined && !["http", "h2c"].includes(scheme.value))
      throw new Refusal(
        scheme,
        "the cluster's router sends only plain HTTP or h2c; use a port that serves that, or give the service routes: [] and publishedPorts",
      );
    if (balancer.flag("passhostheader") === false)
      throw new Refusal(
        balancer.get("passhostheader") as Setting,
        "the cluster's router passes the host on; remove it, or set Host with customrequestheaders",
      );
    if (balancer.has("sticky") && mostReplicasOf(service) > 1)
      throw new Refusal(
        balancer.find(/^sticky/) as Setting,
        "the cluster's router has no sticky sessions; remove it, or run one replica",
      );
    if (check !== undefined)
      this.around.report("no effect", service, check, "the router follows the service's healthcheck");
    if (port !== undefined) return portFrom(port);
    const ports = this.around.portsOf(service);
    const fix =
      "name the port in the label traefik.http.services.NAME.loadbalancer.server.port, or in expose";
    if (ports?.length === 0)
      throw new Refusal(rule, `neither the service nor its image exposes a port; ${fix}`);
    if (ports === undefined)
      this.around.report(
        "warning",
        service,
        rule,
        `the ports of its image are not known, so the route uses 80; ${fix}`,
      );
    return ports?.[0] ?? 80;
  }

  private middleware(name: string, list: Setting, service?: ComposeService): Source | undefined {
    const key = keyOf("middlewares", name, service);
    if (this.ambiguous.has(key))
      throw new Refusal(list, `several services define ${quoted(name, list)}, in different ways; rename one`);
    return this.byName.get(key)?.find(({ settings }) => settings.find(/./));
  }

  /** The file provider names a service by a URL. */
  private byUrl(settings: Settings): Source {
    const [url, second] = settings.all.filter(({ key }) => /^loadbalancer\.servers\.\d+\.url$/i.test(key));
    const [, host, port = "80"] = /^http:\/\/([\w.-]+)(?::(\d+))?\/?$/.exec(url?.value ?? "") ?? [];
    const service = this.around.services.find(
      ({ name, keys }) => host && [name, keys.container_name].includes(host),
    );
    if (url === undefined || second !== undefined || service === undefined)
      throw new Refusal(
        url ?? (settings.first as Setting),
        "must be one service of the Compose file, like http://web:3000; correct it, or remove its router",
      );
    const others = settings.all.filter(({ key }) => !/^loadbalancer\.servers/i.test(key));
    return {
      service,
      settings: new Settings([...others, { ...url, key: "loadbalancer.server.port", value: port }]),
    };
  }
}

/** A name without `@` belongs to the provider of the setting that has it. */
function keyOf(kind: string, name: string, service: ComposeService | undefined): string {
  const whole = name.includes("@") ? name : `${name}@${service ? "docker" : "file"}`;
  return `${kind} ${whole.toLowerCase().replace(/@swarm$/, "@docker")}`;
}

function quoted(name: string, list: Setting): string {
  return isWritten(name, list)
    ? `the middleware ${JSON.stringify(name.slice(0, 80))}`
    : "a middleware in this list";
}
