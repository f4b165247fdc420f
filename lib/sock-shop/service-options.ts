import type { Construct } from "constructs";
import { ValidationError } from "../errors";
import { invalid } from "../private/value-checks";
import type { ClusterAccess } from "../task/properties/protection-options";
import type { TaskAutoscaling } from "../task/properties/task-autoscaling";
import type { ITaskRole } from "../task/properties/i-task-role";
import type { TaskLink } from "../task/properties/task-link";
import type { TaskSecret } from "../task/properties/task-secret";
import { SOCK_SHOP_SERVICES } from "./services";

/** Settings for one service of Sock Shop. By default a service runs as its authors built it. */
export interface SockShopServiceOptions {
  /**
   * Whether the service runs.
   *
   * @default - true, except for the edge router of a shop with routes
   */
  readonly enabled?: boolean;
  /**
   * Container image of the service: registry, repository, and tag or digest.
   *
   * @default - the image of its authors, from the shop's `registry`
   */
  readonly image?: string;
  /**
   * User that runs the service, for an image of your own: a name or number of the image, such as `app` or `1000`.
   *
   * @default - root
   */
  readonly user?: string;
  /**
   * Whether a seccomp filter refuses risky system calls. Turn it off for an image of your own that needs them.
   *
   * @default - as for a `MesosTask`
   */
  readonly seccomp?: boolean;
  /**
   * Whether each `VOLUME` of an image of your own is kept, as for a `MesosTask`. `false` declares its data disposable, and lets
   * a database run without a volume.
   *
   * @default - as for a `MesosTask` if you set `image`; else false, as the shop's `volumes` have all data of customers
   */
  readonly keepImageVolumes?: boolean;
  /**
   * Data without which the service may start, as a refused deploy names it. Remove the entries after the deploy.
   *
   * @default - a deploy stops if the service would no longer find its data
   */
  readonly abandonedData?: string[];
  /**
   * CPUs of each replica.
   *
   * @default - `cpus` of the shop; 0.1 for the edge router
   */
  readonly cpus?: number;
  /**
   * Memory of each replica, in MiB.
   *
   * @default - the service's own value, listed in docs/reference/sock-shop.md
   */
  readonly memoryMiB?: number;
  /**
   * Limits and targets by which its replicas follow the load. Services that keep data, and the edge router, cannot have it. If the shop has
   * several `copies`, each replica needs an agent of its own.
   *
   * @default - the shop's `copies`
   */
  readonly autoscaling?: TaskAutoscaling;
  /**
   * Environment variables of the service. They override those of the shop and the service's own.
   *
   * @default - none
   */
  readonly environment?: Record<string, string>;
  /**
   * Environment variables with secret values, which neither the Terraform configuration nor the state contains.
   *
   * @default - none
   */
  readonly secrets?: Record<string, TaskSecret>;
  /**
   * Version of the secrets: any text. Change it to restart the service with the current secrets.
   *
   * @default - none
   */
  readonly secretsVersion?: string;
  /**
   * IAM role of the service, for an image of your own that calls AWS.
   *
   * @default - none
   */
  readonly role?: ITaskRole;
  /**
   * Links in addition to the service's own, for an image or settings that connect to other tasks.
   *
   * @default - none
   */
  readonly links?: TaskLink[];
  /**
   * Ports of the cluster's machines that a protected service may reach, such as those of the routes.
   *
   * @default - only DNS
   */
  readonly clusterAccess?: ClusterAccess[];
}

/** @throws ValidationError when a name is that of no service, or a service is disabled that another one needs */
export function validateServices(scope: Construct, services: Record<string, SockShopServiceOptions>): void {
  const known = SOCK_SHOP_SERVICES.map(({ name }) => name);
  const unknown = Object.keys(services).find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw invalid(scope, "services", "name services of Sock Shop", unknown, `there are ${known.join(", ")}`);
  const fixed = SOCK_SHOP_SERVICES.find(
    (one) => (one.storesData || one.onEveryAgent) && services[one.name]?.autoscaling,
  );
  if (fixed !== undefined) {
    throw new ValidationError(
      scope,
      `'services.${fixed.name}.autoscaling' must be left out, as that service ${fixed.storesData ? "keeps data in its only replica" : "runs on every agent"}`,
    );
  }
  const off = (name: string) => services[name]?.enabled === false;
  for (const { name, links = [] } of SOCK_SHOP_SERVICES.filter((service) => !off(service.name))) {
    const missing = links.find(({ taskName }) => off(taskName));
    if (missing !== undefined) {
      throw new ValidationError(
        scope,
        `'services' must not disable what an enabled service needs, got ${JSON.stringify(missing.taskName)}, which ` +
          `${JSON.stringify(name)} needs; enable it, or disable ${JSON.stringify(name)} too`,
      );
    }
  }
}
