/** Reads the routers of Traefik: https://doc.traefik.io/traefik/routing/providers/docker/ */
import type { ProxyRule, ReadProxy, Surroundings } from "../proxy-rule";
import { OWN_ROUTES, Refusal, type Setting, Settings } from "../settings";
import { type Configuration, configurationOf } from "./configuration";
import { Definitions, type Source } from "./definitions";
import { type Entrance, EntryPoints } from "./entry-points";
import { routeAfter, isUpgrade, middlewareOf, type ChainEntry } from "./middlewares";
import { Provider } from "./provider";
import { matchesOf } from "./rule";

const ROUTER_KEYS =
  /^(?:rule|rulesyntax|entrypoints|middlewares|service|priority|tls|tls\.(?:certresolver|options|domains.*)|observability.*)$/;

/** For a whole application. */
const MOST_ROUTERS = 500;

/** Settings of the proxy that are options of the cluster here. */
const OF_CLUSTER: readonly (readonly [RegExp, string])[] = [
  [/\.acme\.dnschallenge/, "names are proved on port 80, unless you set router.dnsProvider of the cluster"],
  [
    /\.acme\.caserver$/,
    "certificates come from Let's Encrypt, unless you set router.acmeServer of the cluster",
  ],
  [
    /^entrypoints\.[^.]+\.(?:forwardedheaders|proxyprotocol)\./,
    "to trust a proxy in front of the cluster, set its router.trustedProxies",
  ],
  [
    /\.certfile$/,
    "public names get certificates from Let's Encrypt; for your own, use the property routes with RouteCertificate.own",
  ],
];

/** The label by which a service asks Traefik for requests, if it has one. */
export function traefikRuleOf(labels: Settings): Setting | undefined {
  if (labels.flag("traefik.enable") === false) return undefined;
  return (
    labels.find(/^traefik\..*\.rule$/) ??
    labels.find(/^traefik\.(?:enable$|port$|(?:http|udp)\.(?:routers|services)\.)/)
  );
}

/** @throws Refusal if the proxy's own settings cannot be read */
export function readTraefik(around: Surroundings): ReadProxy {
  const { proxy, files } = around;
  const configuration = proxy
    ? configurationOf(proxy, files)
    : { fixed: new Settings(), dynamic: new Settings() };
  for (const [key, text] of OF_CLUSTER) {
    const setting = configuration.fixed.find(key) ?? configuration.dynamic.find(key);
    if (setting !== undefined) around.report("warning", proxy, setting, `has no effect: ${text}`);
  }
  return {
    rules: new Routers(configuration, around).rules(),
    email: configuration.fixed.find(/\.acme\.email$/),
  };
}

/** A router with all that it names. */
interface Router {
  readonly settings: Settings;
  readonly rule: Setting;
  readonly source: Source;
  readonly backend: Source;
}

class Routers {
  private readonly provider: Provider;
  private readonly sources: readonly Source[];
  private readonly definitions: Definitions;
  private readonly entryPoints: EntryPoints;
  /** The rules for HTTP that only redirect to HTTPS. */
  private readonly upgrades: Pick<ProxyRule, "service" | "origin">[] = [];

  constructor(
    configuration: Configuration,
    private readonly around: Surroundings,
  ) {
    this.provider = new Provider(configuration, around);
    this.sources = [
      ...around.services.map((one, index) => this.provider.source(one, index)),
      { settings: configuration.dynamic },
    ];
    this.definitions = new Definitions(this.sources, around);
    this.entryPoints = new EntryPoints(configuration, around.proxy);
  }

  public rules(): ProxyRule[] {
    const { attempt, report } = this.around;
    const routers = this.sources
      .filter(({ service }) => !service || this.provider.isEnabled(service))
      .flatMap((source) =>
        (attempt(source.service, () => this.routersOf(source)) ?? []).map((router) => ({ router, source })),
      );
    const extra = routers[MOST_ROUTERS]?.router.first;
    if (extra !== undefined)
      throw new Refusal(
        extra,
        `an application must have at most ${MOST_ROUTERS} routers, got ${routers.length}; ${OWN_ROUTES}`,
        "routes",
      );
    const rules = routers.flatMap(
      ({ router, source }) => attempt(source.service, () => this.rulesOf(router, source)) ?? [],
    );
    const secured = new Set(rules.filter(({ hasTls }) => hasTls).map(({ service }) => service));
    for (const { service, origin } of this.upgrades.filter((one) => one.service && !secured.has(one.service)))
      report(
        "warning",
        service,
        origin,
        "gives no route, because it only redirects to HTTPS; the service also needs a router with tls",
      );
    return rules;
  }

  private routersOf({ service, settings }: Source): Settings[] {
    const routers = [...settings.below("http.routers").sections().values()];
    if (service && service !== this.around.proxy && !this.around.takesRoutes(service))
      return routers.filter((router) => this.definitions.leadsElsewhere(router, service));
    const stream = settings.find(/^(?:tcp|udp)\.routers\./);
    const owners = service ? [service] : this.around.services;
    if (stream !== undefined && owners.every(({ options }) => options.publishedPorts === undefined))
      throw new Refusal(
        stream,
        "routes are only for HTTP; give the service the property publishedPorts, which then replaces this router",
      );
    // A misspelt label may be that of a login.
    settings.below("http").only(/^(?:routers|services|middlewares|serverstransports)(?:$|\.)/);
    const request = settings.find(/^(?:enable$|http\.services\.)/);
    if (routers.length > 0 || !service || service === this.around.proxy || stream || !request) return routers;
    return [new Settings([{ ...request, key: "" }])];
  }

  private rulesOf(settings: Settings, source: Source): ProxyRule[] {
    const { proxy, takesRoutes, report } = this.around;
    const rule = settings.get("rule") ?? (source.service && this.provider.defaultRule(source.service));
    const none = (level: "decided" | "warning", text: string) => {
      report(level, source.service, rule ?? (settings.first as Setting), text);
      return [];
    };
    const backend = this.definitions.backend(settings, source);
    const service = backend.service === proxy ? undefined : backend.service;
    if (service !== undefined && !takesRoutes(service)) return [];
    if (service === undefined && !this.onlyRedirects(settings, source))
      return none("decided", "it is left out with the proxy, whose own page it is");
    if (rule === undefined)
      return none("warning", "gives no route without a rule; add one like Host(`app.example.com`)");
    settings.only(ROUTER_KEYS);
    const entrances = this.entryPoints.of(settings, this.isForHttp(settings, source));
    if (entrances.length === 0 && service !== undefined && !this.entryPoints.redirects(settings))
      return none(
        "warning",
        "gives no route, because the proxy does not publish its entry point on all addresses; to open it, use the property routes",
      );
    const router = { settings, rule, source, backend: { ...backend, service } };
    if (entrances.length === 0) this.upgrades.push({ service, origin: rule });
    return entrances.flatMap((entrance) => this.rulesAt(entrance, router));
  }

  private isForHttp(settings: Settings, source: Source): boolean {
    const { chain, missing } = this.definitions.chain(settings.below("middlewares").all, source);
    const upgrades = missing === undefined && chain.length > 0 && chain.every(isUpgrade);
    return upgrades && source.settings.find(/^http\.routers\.[^.]+\.tls/) !== undefined;
  }

  /** Whether a router that leads to the proxy itself is there for a redirect, and not for its dashboard. */
  private onlyRedirects(settings: Settings, source: Source): boolean {
    if (/^(?!noop@).*@internal$/.test(settings.get("service")?.value ?? "")) return false;
    const { chain } = this.definitions.chain(settings.below("middlewares").all, source);
    return chain.some(({ kind }) => kind.startsWith("redirect"));
  }

  private chainAt(
    { hasTls, middlewares }: Entrance,
    { settings, source, backend: { service } }: Router,
  ): { chain: ChainEntry[]; missing?: Refusal } {
    const { chain, missing } = this.definitions.chain(
      [...middlewares, ...settings.below("middlewares").all],
      source,
    );
    // Without TLS, it is nearly always the redirect to HTTPS. It is refused only if it would get a request.
    if (missing !== undefined && hasTls) throw missing;
    if (missing !== undefined)
      this.around.report(
        "decided",
        service,
        missing.setting,
        "it is not needed where a router with tls has the same requests: HTTP is redirected to HTTPS",
      );
    for (const entry of chain) this.around.attempt(service, () => middlewareOf(entry));
    return { chain, missing };
  }

  private rulesAt(entrance: Entrance, router: Router): ProxyRule[] {
    const [{ hasTls }, { settings, rule, backend }, { service }] = [entrance, router, router.backend];
    const { chain, missing } = this.chainAt(entrance, router);
    // A router for the redirect is often on all entry points, with the same rule as the real one.
    const yields = !settings.has("tls") && chain.length === 1 && chain[0]?.kind === "redirectscheme";
    const upgrades = !hasTls && chain.some(isUpgrade);
    if (upgrades) this.upgrades.push({ service, origin: rule });
    const routeFor: ProxyRule["routeFor"] = (requests) => {
      if (missing !== undefined) throw missing;
      const found = routeAfter(chain, {
        requests,
        hasTls,
        hasService: service !== undefined,
        files: this.around.files,
      });
      if (upgrades) return undefined;
      if (found.redirectTo !== undefined) return found;
      if (service !== undefined)
        return { ...found, ...this.definitions.target(service, backend.settings, rule) };
      if (found.redirects === undefined) return undefined;
      throw new Refusal(
        rule,
        "without a service, a redirect must move one whole host; move its labels to a service",
      );
    };
    const common = {
      service,
      origin: rule,
      hasTls,
      routeFor,
      // A route serves both protocols, and redirects HTTP to HTTPS.
      rank: hasTls ? 1 : 0,
      priority: (Number(settings.get("priority")?.value) || rule.value.length) - (yields && hasTls ? 0.5 : 0),
      parts: chain.flatMap(({ kind, options }) => (kind === "stripprefix" ? options.list("prefixes") : [])),
      isSpare: upgrades || yields || missing !== undefined,
    };
    return matchesOf(rule).map((match) => ({ ...common, match }));
  }
}
