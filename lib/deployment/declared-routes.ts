import { type ITerraformDependable, Token } from "cdktf";
import type { IConstruct } from "constructs";
import { ValidationError } from "../errors";
import { ROUTER_PORTS } from "../contracts/ports";
import type { RouterOptions } from "../machine/setup/router-options";
import { isRouted } from "../task/definition/routing";
import { hasPublicName, hostOf, RouteProtocol, type TaskRoute, titleOf } from "../task/properties/task-route";
import type { TaskSettings } from "../task/properties/task-rules";
import { redirectLoop } from "./redirect-loop";
import { directPortWarnings, webPortProblems } from "./direct-ports";
import type { DeclaredRoute } from "../access/exposure/exposure-checks";
import type { Routers } from "../access/routes/routers";
import { warnAtSynth } from "../private/synth-output";

/** The routes of all clusters in a program. Those of one cluster may be in several stacks. */
const inApp = new WeakMap<IConstruct, DeclaredRoutes[]>();

/** The routes of a cluster's tasks in one stack, and the checks that concern several tasks or the routers. */
export class DeclaredRoutes {
  /** By their titles. */
  public readonly routes = new Map<string, DeclaredRoute>();
  /** The first route of each host name. */
  private readonly hosts = new Map<string, DeclaredRoute>();
  /** A task that has a port of the routers. */
  private rival?: string;

  /** @param routers unknown on an imported cluster, whose masters check the same at a deploy */
  constructor(
    cluster: IConstruct,
    private readonly routers?: Routers,
  ) {
    const { root } = cluster.node;
    inApp.set(root, [...(inApp.get(root) ?? []), this]);
    // A load balancer may be added after the tasks.
    cluster.node.addValidation({
      validate: () => [
        ...this.loops(inApp.get(root) ?? []),
        ...this.problems(),
        ...this.exposedPasswords(),
        ...this.http2Problems(),
        ...(routers ? webPortProblems(routers) : []),
      ],
    });
    if (routers) warnAtSynth(cluster, () => directPortWarnings(routers));
  }

  /**
   * Registers the routes and published ports of a task.
   *
   * @returns the dependencies of its resource
   * @throws ValidationError when a route or a port is taken, or the cluster has no routers
   */
  public add(scope: IConstruct, spec: TaskSettings): ITerraformDependable[] {
    const { taskName, routes, hostPorts } = spec;
    if (ROUTER_PORTS.some(({ port }) => hostPorts.includes(port))) this.rival ??= taskName;
    for (const route of routes) this.take(scope, { route, taskName, path: scope.node.path });
    const [first] = this.routes.values();
    if (first !== undefined && this.rival !== undefined) {
      throw new ValidationError(
        scope,
        `'hostPorts' must not have 80 or 443 on a cluster with 'routes', got the task "${this.rival}" with such a port and ` +
          `"${first.taskName}" with routes; give "${this.rival}" a route instead`,
      );
    }
    this.publish(scope, spec);
    if (!isRouted(spec) || this.routers === undefined) return [];
    this.routers.hasRoutes = true;
    if (this.routers.options !== undefined) return this.routers.installed;
    throw new ValidationError(
      scope,
      "'routes' must be on a cluster with 'router', got one without; " +
        'name the networks that may use them there, like router: { cidrs: ["0.0.0.0/0"] }',
    );
  }

  private publish(scope: IConstruct, spec: TaskSettings): void {
    const { routers, rival } = this;
    if (spec.publishedPorts.length > 0 && routers?.options === undefined) {
      throw new ValidationError(
        scope,
        routers === undefined
          ? "'publishedPorts' must be in the stack that creates the cluster, got an imported cluster; declare this task in that " +
              "stack, which has the firewall and the load balancer"
          : "'publishedPorts' must be on a cluster with 'router', got one without; add router: { cidrs: [] } to the cluster, " +
              "which opens no other port",
      );
    }
    routers?.published.add(scope, spec);
    const first = routers?.published.all[0];
    if (first === undefined || rival === undefined) return;
    throw new ValidationError(
      scope,
      `'hostPorts' must not have 80 or 443 on a cluster with 'publishedPorts', got the task "${rival}" with such a port and ` +
        `"${first.taskName}" with published ports; the routers answer health checks there, so give "${rival}" a route instead`,
    );
  }

  private take(scope: IConstruct, declared: DeclaredRoute): void {
    const title = titleOf(declared.route);
    const other = this.routes.get(title);
    if (other !== undefined) {
      throw new ValidationError(
        scope,
        `'routes' must be unique on the cluster, got ${JSON.stringify(title)}, which the task "${other.taskName}" has already; ` +
          "give it another host name or path",
      );
    }
    const host = hostOf(declared.route) ?? "";
    const first = this.hosts.get(host) ?? declared;
    if (host !== "" && certificateOf(first.route) !== certificateOf(declared.route)) {
      throw new ValidationError(
        scope,
        `'routes.certificate' must be the same for all routes of ${host}, got another one for ${title} than for ` +
          `${titleOf(first.route)} of the task "${first.taskName}"; give both routes the same`,
      );
    }
    this.routes.set(title, declared);
    this.hosts.set(host, first);
  }

  private exposedPasswords(): string[] {
    const { options, balancer, plainBalancer } = this.routers ?? {};
    if (options === undefined) return [];
    return [...this.routes].flatMap(([title, { route, path }]) => {
      if ((route.password ?? route.htpasswd) === undefined || route.certificate?._kind === "none") return [];
      const hasCertificate = route.certificate?._kind === "own" || isOrdered(route, options);
      if (balancer?.proxies === undefined ? hasCertificate : plainBalancer === undefined) return [];
      const fix = plainBalancer
        ? `the LoadBalancer a 'certificateArn' or a 'listener' with HTTPS (${plainBalancer} has neither)`
        : "it a public host name or a certificate of your own";
      return (
        `${path}: 'routes' must have a certificate if they have a password, got none for ${title}, so browsers would send it in ` +
        `clear text; give ${fix}, or accept that with certificate: RouteCertificate.none(), or by removing TLS from a proxy's labels`
      );
    });
  }

  private http2Problems(): string[] {
    if (this.routers?.balancer?.proxies === undefined) return [];
    return [...this.routes]
      .filter(([, { route }]) => route.protocol === RouteProtocol.HTTP2)
      .map(
        ([title, { path }]) =>
          `${path}: 'routes.protocol' must be HTTP1 behind a LoadBalancer, which sends HTTP/1.1 to the routers, got HTTP2 for ${title}; ` +
          "use a NetworkLoadBalancer",
      );
  }

  private loops(others: readonly DeclaredRoutes[]): string[] {
    const find = (title: string) =>
      [this, ...others].find(({ routes }) => routes.has(title))?.routes.get(title)?.route;
    return [...this.routes.values()].flatMap(({ route, path }) => {
      const loop = redirectLoop(route, find);
      if (loop === undefined) return [];
      return (
        `${path}: 'routes.redirectTo' must not cause a redirect loop, got ${JSON.stringify(route.redirectTo)}, ` +
        `which leads back to ${loop.join(", ")}; a redirect keeps the whole path, so add a route for the target in this program, ` +
        "or let the application redirect"
      );
    });
  }

  private problems(): string[] {
    const { options, balancer } = this.routers ?? {};
    if (options === undefined || balancer?.proxies !== undefined) return [];
    return [...this.hosts.values()].flatMap(({ route, path }) => {
      const dnsProblem = this.routers?.dnsProblem;
      if (dnsProblem !== undefined && isOrdered(route, options)) return `${path}: ${dnsProblem}`;
      const why = whyNotOrdered(route, options);
      if (why === undefined) return [];
      const open = route.host?.startsWith("*")
        ? ""
        : `add "0.0.0.0/0" to it (the route's own 'cidrs' can keep the site private), or `;
      return (
        `${path}: 'routes.host' must be a name for which a certificate can be ordered, got ${JSON.stringify(route.host)}, ${why}; ` +
        `${open}set 'router.dnsProvider' of the cluster (DNS-01), or 'certificate' of the route to RouteCertificate.own(…) or .none()`
      );
    });
  }
}

/** All chains that only Terraform knows count as the same, because each use of a variable gives another token. */
function certificateOf({ certificate }: TaskRoute): string {
  const chain = certificate?._chain;
  return `${certificate?._kind ?? "automatic"} ${Token.isUnresolved(chain) ? "token" : chain}`;
}

function isOrdered(route: TaskRoute, { acmeServer }: RouterOptions): boolean {
  const isAutomatic = (route.certificate?._kind ?? "automatic") === "automatic" && route.host !== undefined;
  return isAutomatic && (acmeServer !== undefined || hasPublicName(route));
}

/** The reason why HTTP-01 cannot prove the name of a route that needs it. */
function whyNotOrdered(route: TaskRoute, options: RouterOptions): string | undefined {
  const { cidrs, acmeServer, dnsProvider } = options;
  if (!isOrdered(route, options) || dnsProvider !== undefined) return undefined;
  if (route.host?.startsWith("*")) return "which is a wildcard";
  // Let's Encrypt does not publish its addresses.
  const mayBeOpen = cidrs.length === 0 || Token.isUnresolved(cidrs) || cidrs.some(mayBeEverybody);
  return mayBeOpen || acmeServer !== undefined
    ? undefined
    : "but 'router.cidrs' closes port 80 to Let's Encrypt";
}

function mayBeEverybody(cidr: string): boolean {
  return cidr === "0.0.0.0/0" || Token.isUnresolved(cidr);
}
