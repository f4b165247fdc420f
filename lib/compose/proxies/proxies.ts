/** Puts the cluster's routers in the place of the proxies of a Compose file. */
import { listeningPorts, networksOf } from "../planning/network";
import type { ComposeService } from "../planning/service";
import { Budget } from "../reading/budget";
import type { Findings } from "../reading/findings";
import type { Project } from "../reading/model";
import type { ReadProject } from "../reading/project";
import { find, plain } from "../reading/tree";
import type { FormerRule } from "../../access/exposure/ways";
import { formerNginxRules, type ServiceRule } from "./former-rules";
import { checkLabels, labelsInFiles, reportOtherLabels, writtenLabels } from "./labels";
import { MountedFiles } from "./mounted-files";
import { readNginxProxy, virtualHostOf } from "./nginx/virtual-hosts";
import { type PlannedRoute, plannedRoutes } from "./planned-routes";
import type { ProxyRule, ReadProxy, Surroundings } from "./proxy-rule";
import { reportProxyUsers } from "./proxy-users";
import { mayBeProxy, proxiesAmong, type Proxy, reaches } from "./recognition";
import { isWritten, Refusal, type Setting, Settings, unlessRefused, variablesOf } from "./settings";
import { formerTraefikRules } from "./traefik/former-routers";
import { readTraefik, traefikRuleOf } from "./traefik/routers";

/** The routes of one service. */
export interface ServiceRoutes {
  readonly routes: readonly PlannedRoute[];
  /** The rules that the proxy has for it, if routes of its own replace them. */
  readonly formerRules: readonly FormerRule[];
  /** The proxy's mail address for certificates, unless it comes from a variable. */
  readonly acmeEmail?: string;
}

/** The ports that a service's image exposes. With `unread`, there may be more. */
export type ImagePorts = (service: ComposeService) => {
  readonly ports: readonly number[];
  readonly unread?: string;
};

const READERS = { traefik: readTraefik, nginx: readNginxProxy };
const FORMER_READERS = { traefik: formerTraefikRules, nginx: formerNginxRules };
const KINDS = ["traefik", "nginx"] as const;

/** The proxies of an application, in its files or outside them. */
export class Proxies {
  /** The proxies and their companions, which do not run. */
  public readonly replaced: ReadonlySet<ComposeService>;
  private readonly all: readonly ComposeService[];
  private readonly proxies: readonly Proxy[];
  private readonly labels = new Map<ComposeService, Settings>();
  private isRefused = false;

  /** @param skipped the services that the user leaves out; their settings may still guard others */
  constructor(
    services: readonly ComposeService[],
    skipped: readonly ComposeService[],
    private readonly read: ReadProject,
    private readonly findings: Findings,
  ) {
    this.all = [...services, ...skipped];
    this.proxies = proxiesAmong(this.all);
    const parts = this.proxies
      .flatMap(({ service, companions }) => [service, ...companions])
      .filter((one) => services.includes(one));
    this.replaced = new Set(parts);
    const reading = { findings, budget: new Budget(), lookup: read.lookup };
    for (const service of this.all) {
      const isRead = !service.options.skip;
      if (isRead) this.attempt(service, () => checkLabels(service));
      const inFiles = isRead ? this.attempt(service, () => labelsInFiles(service, reading)) : [];
      this.labels.set(service, new Settings([...(inFiles ?? []), ...writtenLabels(service)]));
      if (this.replaced.has(service)) this.reportReplaced(service);
      else reportOtherLabels(service);
    }
    reportProxyUsers(
      [...this.replaced],
      services.filter((one) => !this.replaced.has(one)),
    );
    if (services.length > 0 && this.replaced.size === services.length)
      findings.add(
        "refused",
        read.tree.at,
        ["services"],
        "there is only a proxy, whose place the cluster's router takes; use the files of the applications behind it",
      );
  }

  /**
   * Plans the routes. If anything is refused, there are none, so that no route is open without its guard.
   *
   * @param tasks the services that keep running
   */
  public routes(
    tasks: readonly ComposeService[],
    imagePorts: ImagePorts,
  ): (service: ComposeService) => ServiceRoutes {
    const open = tasks.filter(({ options }) => options.routes === undefined);
    const found = KINDS.flatMap((kind) => this.readAll(kind, open, imagePorts));
    const planned = plannedRoutes(
      found.flatMap(({ rules }) => rules),
      this,
      this.read.lookup,
    );
    const email = found.find((one) => one.email !== undefined)?.email;
    const isUsable =
      email && isWritten(email.value, email) && /^[\w.+-]{1,64}@[a-z\d.-]{1,253}$/i.test(email.value);
    // A route must belong to a task, even if it only redirects.
    const first = planned.find(({ service }) => service !== undefined)?.service ?? open[0];
    const former = KINDS.flatMap((kind) => this.readFormer(kind, tasks, imagePorts));
    return (service) => ({
      formerRules: former.filter((rule) => rule.service === service),
      routes: this.isRefused ? [] : planned.filter((one) => (one.service ?? first) === service),
      acmeEmail: isUsable ? email.value : undefined,
    });
  }

  public readonly report: Surroundings["report"] = (level, service, { tree, name }, text, topic) => {
    // Findings about a skipped service are hidden, but its settings concern the others.
    const owner = service === undefined || service.options.skip ? [] : ["services", service.name];
    this.findings.add(level, tree.at, [...owner, name], text, topic);
  };

  public readonly attempt: Surroundings["attempt"] = (service, action) => {
    try {
      return action();
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      this.isRefused = true;
      this.report("refused", service, error.setting, error.message, error.topic);
      return undefined;
    }
  };

  private reportReplaced(service: ComposeService): void {
    const { routes = [], publishedPorts = [] } = service.options;
    const text = this.proxies.some((one) => one.service === service)
      ? "it is left out, because the cluster's router takes its place"
      : "it is left out, because it only helps the proxy";
    if (routes.length + publishedPorts.length === 0) service.report("decided", [], text);
    else service.refuse([], `${text}; give its routes and publishedPorts to the services behind it`);
  }

  private readAll(kind: Proxy["kind"], open: readonly ComposeService[], imagePorts: ImagePorts): ReadProxy[] {
    const requesting = new Map(
      open.flatMap((service) => {
        const origin =
          kind === "nginx" ? virtualHostOf(service) : traefikRuleOf(this.labels.get(service) as Settings);
        return origin === undefined ? [] : [[service, origin] as const];
      }),
    );
    const read = (tasks: readonly ComposeService[], proxy?: Proxy) => {
      const found = this.attempt(undefined, () => READERS[kind](this.surroundings(tasks, imagePorts, proxy)));
      return found === undefined
        ? []
        : [{ ...found, rules: found.rules.map((rule) => this.ifReached(rule, proxy)) }];
    };
    const own = this.proxies.filter((one) => one.kind === kind);
    // The user has written all routes, so the proxy's settings no longer matter.
    if (requesting.size === 0 && this.all.some(({ options }) => options.routes !== undefined)) return [];
    if (own.length > 0) return own.flatMap((proxy) => read(open, proxy));
    const served = [...requesting].filter(([service, origin]) => this.hasOutsideProxy(kind, service, origin));
    return served.length === 0 ? [] : read(served.map(([service]) => service));
  }

  /** Labels count without a proxy in the file too, because the user may have left it out, or run it elsewhere. */
  private readFormer(
    kind: Proxy["kind"],
    tasks: readonly ComposeService[],
    imagePorts: ImagePorts,
  ): ServiceRule[] {
    const routed = tasks.filter(({ options }) => options.routes !== undefined);
    if (routed.length === 0) return [];
    const own = this.proxies.filter((one) => one.kind === kind);
    return (own.length > 0 ? own : [undefined]).flatMap((proxy) =>
      FORMER_READERS[kind]({
        ...this.surroundings(routed, imagePorts, proxy),
        report: () => undefined,
        attempt: (_, action) => unlessRefused(action),
      }),
    );
  }

  /** Without a sign of a proxy, the settings may be for a profile that is not active, or for the application itself, as in Pi-hole. */
  private hasOutsideProxy(kind: Proxy["kind"], service: ComposeService, origin: Setting): boolean {
    const isShared = networksOf(service).some(
      (name) => find(this.read.tree, "networks", name, "external")?.value,
    );
    const isMeant = kind === "traefik" || variablesOf(service).get("letsencrypt_host") !== undefined;
    const isServed = !this.all.some(mayBeProxy) && (isShared || (isMeant && this.read.inactive.length === 0));
    const text = isServed
      ? "the settings of its proxy are not in the file; if that proxy adds a login or is private, give the service the property routes, with password or cidrs"
      : "gives no route, because no proxy is known to read it; to open it, use the property routes";
    this.report("warning", service, origin, text);
    return isServed;
  }

  private ifReached(rule: ProxyRule, proxy: Proxy | undefined): ProxyRule {
    const { service, origin } = rule;
    if (service === undefined || proxy === undefined || reaches(proxy.service, service)) return rule;
    this.report(
      "warning",
      service,
      origin,
      `gives no route, because the service shares no network with ${proxy.service.name}; add one`,
    );
    return { ...rule, routeFor: () => undefined };
  }

  private surroundings(
    tasks: readonly ComposeService[],
    imagePorts: ImagePorts,
    proxy?: Proxy,
  ): Surroundings {
    const { tree, lookup } = this.read;
    return {
      proxy: proxy?.service,
      files: new MountedFiles(
        proxy ? [proxy.service, ...proxy.companions] : [],
        tree,
        plain(tree) as Project,
      ),
      services: this.all,
      projectName: String(find(tree, "name")?.value ?? lookup("COMPOSE_PROJECT_NAME")),
      labelsOf: (service) => this.labels.get(service) as Settings,
      takesRoutes: (service) => tasks.includes(service),
      portsOf(service) {
        const { ports, unread } = imagePorts(service);
        const all = [...new Set([...ports, ...listeningPorts(service)])].sort((one, other) => one - other);
        return all.length === 0 && unread !== undefined ? undefined : all;
      },
      report: this.report,
      attempt: this.attempt,
    };
  }
}
