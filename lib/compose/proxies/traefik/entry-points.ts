/** Finds out who reaches a router of Traefik, and by which protocol. */
import type { ComposeService } from "../../planning/service";
import { isEverywhere, publicPorts } from "../recognition";
import { orLogin, orRoutes, GuardRefusal, OWN_LOGIN, Refusal, type Setting, Settings } from "../settings";
import type { Configuration } from "./configuration";

/** A protocol by which everybody reaches a router. */
export interface Entrance {
  readonly hasTls: boolean;
  /** The lists of middlewares that its entry points put before the router's own. */
  readonly middlewares: readonly Setting[];
}

interface EntryPoint {
  readonly settings: Settings;
  readonly isPublic: boolean;
  /** Whether it has port 80 or 443, in the container or on the host. */
  readonly isUsual: boolean;
}

/** The usual names of the entry points for ports 80 and 443. */
const PLAIN_NAME = /^(?:web|http|(?:web[-_]?)?(?:in|un)secure)$/i;
const SECURE_NAME = /^(?:https|(?:web[-_]?)?secured?|ssl|tls)$/i;

/** The entry points of a Traefik. */
export class EntryPoints {
  private readonly points: ReadonlyMap<string, EntryPoint>;
  private readonly tlsOptions: ReadonlyMap<string, Settings>;

  /** @param proxy none if it runs outside the file */
  constructor(
    { fixed, dynamic }: Configuration,
    private readonly proxy?: ComposeService,
  ) {
    const declared = fixed.below("entrypoints").sections();
    if (declared.size === 0) declared.set("http", new Settings());
    this.points = new Map(
      proxy && [...declared].map(([name, settings]) => [name, entryPoint(settings, proxy)]),
    );
    this.tlsOptions = dynamic.below("tls.options").sections();
  }

  /**
   * The entrances of a router; none if only the host or its containers reach it.
   *
   * @param isForHttp whether it only redirects to another router with TLS
   * @throws Refusal if a route would let in clients that the router does not
   */
  public of(router: Settings, isForHttp: boolean): Entrance[] {
    if (this.proxy === undefined) return this.guessed(router, isForHttp);
    const open = this.named(router).filter(
      ({ isPublic, settings }) => isPublic && !settings.has("http.redirections"),
    );
    const hasUsual = [...this.points.values()].some(({ isPublic, isUsual }) => isPublic && isUsual);
    const used = open.filter(({ isUsual }) => isUsual || !hasUsual);
    if (open.length > 0 && used.length === 0)
      throw new Refusal(
        router.get("entrypoints") ?? (router.first as Setting),
        "its entry point has a port of its own, but routes have only 80 and 443; give the service the property routes, which may be [], and publishedPorts",
        "routes",
      );
    return [true, false].flatMap((hasTls) => {
      const own = used
        .map(({ settings }) => settings)
        .filter((one) => (router.has("tls") || one.has("http.tls")) === hasTls);
      for (const one of hasTls ? own : [])
        this.checkTls(router.get("tls.options") ?? one.get("http.tls.options"));
      return own.length === 0
        ? []
        : {
            hasTls,
            middlewares: own.flatMap((one) =>
              one.below("http").all.filter(({ key }) => /^middlewares/i.test(key)),
            ),
          };
    });
  }

  /** Whether each entry point of a router redirects all requests to another one. */
  public redirects(router: Settings): boolean {
    return this.named(router).every(({ settings }) => settings.has("http.redirections"));
  }

  private named(router: Settings): EntryPoint[] {
    const names = router.list("entrypoints");
    if (names.length === 0) {
      const all = [...this.points].filter(([name]) => name !== "traefik").map(([, point]) => point);
      const defaults = all.filter(({ settings }) => settings.flag("asdefault"));
      return defaults.length > 0 ? defaults : all;
    }
    const found = names.flatMap((name) => this.points.get(name.toLowerCase()) ?? []);
    if (found.length > 0) return found;
    throw orRoutes(
      router.get("entrypoints") as Setting,
      "the proxy has no such entry point; correct the name",
    );
  }

  private guessed(router: Settings, isForHttp: boolean): Entrance[] {
    const names = router.list("entrypoints");
    const isSecure = (names.length === 0 && !isForHttp) || names.some((name) => SECURE_NAME.test(name));
    this.checkTls(router.get("tls.options"));
    if (isSecure || names.length === 0 || names.some((name) => PLAIN_NAME.test(name)))
      return [{ hasTls: router.has("tls") || (isSecure && router.flag("tls") !== false), middlewares: [] }];
    throw new GuardRefusal(
      router.get("entrypoints") as Setting,
      `the proxy is not in the file, and this entry point may be private; if it is public, write web or websecure, or else ${OWN_LOGIN}`,
    );
  }

  private checkTls(option: Setting | undefined): void {
    const name = option?.value.toLowerCase().replace(/@file$/, "") || "default";
    const options = this.tlsOptions.get(name);
    if (options === undefined && name !== "default")
      throw orLogin(
        option as Setting,
        "these options may ask for client certificates, and no file of the proxy has them; remove them",
      );
    const clients = options?.find(/^clientauth\./);
    if (clients !== undefined && options?.get("clientauth.clientauthtype")?.value !== "NoClientCert")
      throw new GuardRefusal(clients, `the cluster's router checks no client certificates; ${OWN_LOGIN}`);
  }
}

function entryPoint(settings: Settings, proxy: ComposeService): EntryPoint {
  const [, address, port] =
    /^(.{0,100}):(\d+)(?:\/tcp)?$/.exec(settings.get("address")?.value ?? (settings.first ? "" : ":80")) ??
    [];
  const published = port !== undefined && isEverywhere(address) ? publicPorts(proxy, Number(port)) : [];
  return {
    settings,
    isPublic: published.length > 0,
    isUsual: [Number(port), ...published].some((one) => one === 80 || one === 443),
  };
}
