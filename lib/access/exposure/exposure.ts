import { TerraformStack } from "cdktf";
import type { IConstruct } from "constructs";
import type { SharedWay, Way } from "../../contracts/exposure";
import type { RoutingContext } from "../../task/definition/routing";
import type { TaskSettings } from "../../task/properties/task-rules";
import type { Routers } from "../routes/routers";
import { bypassProblems, type Checked, rivalProblems, unnamedAudienceProblems } from "./exposure-checks";
import {
  hostPortIngress,
  listed,
  type Opening,
  type RouteAccess,
  routeAccess,
  routerIngress,
  withoutTokens,
} from "./ingress";
import { sharedWays } from "./shared-ways";
import { type FileService, waysTo } from "./ways";

/** Properties for `Exposure`. */
export interface ExposureProps {
  /** The routers, unless the cluster is imported. */
  readonly routers?: Routers;
  /** Set for hosts with `firewall: false`. */
  readonly lacksFirewall?: boolean;
  /** Gives the access to the routes of an imported cluster, if that is known. */
  readonly routeAccess?: () => RouteAccess | undefined;
}

/** Collects what a program opens on a cluster, and gives the ways to the tasks of one stack. Read it at synth, when all is declared. */
export class Exposure {
  /** The services of Compose files, by the names of their tasks. */
  public readonly services = new Map<string, FileService>();
  private readonly openings: Opening[] = [];

  constructor(
    private readonly cluster: IConstruct,
    private readonly tasks: { readonly specs: readonly TaskSettings[] },
    private readonly routes: Checked["routes"],
    private readonly props: ExposureProps,
  ) {
    cluster.node.addValidation({ validate: () => this.problems() });
  }

  /** Notes that a construct opens a port of the agents. */
  public open(scope: IConstruct, opening: Opening): void {
    const cidrs = listed(opening.cidrs);
    const isOwn = TerraformStack.of(scope) === TerraformStack.of(this.cluster);
    this.openings.push({ ...opening, cidrs: isOwn ? cidrs : withoutTokens(cidrs) });
  }

  /** The table of exposure. */
  public get ways(): Way[] {
    const { routers, lacksFirewall } = this.props;
    return waysTo(this.tasks.specs, {
      routes: this.routeAccess,
      services: this.services,
      publishedPort: ({ port, protocol, cidrs }) => [
        ...routerIngress(cidrs, routers),
        // A `LoadBalancer` connects from the VPC, for visitors of its own.
        ...hostPortIngress(port, this.openings).filter(
          ({ via }) => protocol === "tcp" && via === "load balancer",
        ),
      ],
      hostPort: (port) => routers && hostPortIngress(port, this.openings, lacksFirewall),
    });
  }

  /** The ways that the tasks of any stack can use; none on an imported cluster. */
  public get sharedWays(): SharedWay[] {
    const { routers, lacksFirewall } = this.props;
    return sharedWays(routers?.options && this.routeAccess, this.openings, lacksFirewall);
  }

  /** The facts about a task's routes that come from beyond the task. */
  public routingFor(taskName: string): RoutingContext {
    const { routers } = this.props;
    const upstreams = this.services.get(taskName)?.proxy?.upstreams.map(({ task }) => task) ?? [];
    return {
      routeCidrs: routers ? undefined : this.routeAccess?.routeCidrs,
      upstreams: [...new Set(upstreams)],
    };
  }

  /** The access to the routes, for other stacks and projects. */
  public get shared(): RouteAccess | undefined {
    const access = this.routeAccess;
    return (
      access && {
        ...access,
        ingress: access.ingress.map((one) => ({ ...one, cidrs: withoutTokens(one.cidrs) })),
        routeCidrs: access.routeCidrs && withoutTokens(access.routeCidrs),
      }
    );
  }

  private problems(): string[] {
    const { ways, routes, routeAccess: access, services } = this;
    const checked = { ways, routes, access, services };
    return [...rivalProblems(checked), ...bypassProblems(checked), ...unnamedAudienceProblems(checked)];
  }

  private get routeAccess(): RouteAccess | undefined {
    const { routers, lacksFirewall, routeAccess: imported } = this.props;
    return routers ? routeAccess(routers, this.openings, lacksFirewall) : imported?.();
  }
}
