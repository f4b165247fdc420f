import { type ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import type { TerraformData } from "../private/terraform-data";
import { type ClusterOutputProps } from "./cluster-output";
import type { Outbound } from "../access/firewall/outbound";
import type { Routers } from "../access/routes/routers";
import type { ResolvedSshAccess } from "../ssh/ssh-access";
import { validateProtection } from "../task/properties/protection-checks";
import { Protection } from "../task/properties/protection-options";
import { validatePlainText } from "../task/properties/text-checks";
import { validateFlag, validateLiteral } from "../private/value-checks";
import { type SharedCluster } from "./shared-cluster";

/** Options for launching tasks, on new clusters and existing hosts. */
export interface LauncherOptions {
  /**
   * Directory on the masters for the scripts that launch tasks, an absolute path.
   *
   * @default "/opt/cdktf-mesos"
   */
  readonly directory?: string;
  /**
   * Value to change when tasks need repair, at most 255 printable ASCII characters. A deploy with a new value checks
   * every task again and starts those that do not run as declared. It leaves the others alone. It also replaces damaged files of the launcher.
   *
   * @default ""
   */
  readonly repair?: string;
  /**
   * Protection of the tasks and jobs of this stack that set none themselves. A change restarts no task. On a live cluster, try
   * `Protection.REPORT` first.
   *
   * @default - `ENFORCE`; with `plainMesos`, `OFF`
   */
  readonly protection?: Protection;
  /**
   * Whether the services of this stack have fixed addresses, unless they set `fixedAddress` themselves. A change restarts no task,
   * except the Prometheus of a `Monitoring`.
   *
   * @default - true; with `plainMesos`, false
   */
  readonly fixedAddresses?: boolean;
  /**
   * Whether the masters are gone for good. If so, a destroy contacts no machines.
   *
   * @default false
   */
  readonly forget?: boolean;
  /**
   * Resources, data sources and modules that a deploy completes before it creates or contacts the machines, such as the route to a NAT
   * gateway. A destroy removes them after the machines. Neither a change of this list nor of its entries replaces a machine.
   *
   * @default - none
   */
  readonly dependsOn?: ITerraformDependable[];
}

/** Properties for `TaskRegistry`. */
export interface TaskRegistryProps extends SharedCluster {
  readonly ssh: ResolvedSshAccess;
  readonly options: LauncherOptions;
  /** Resources without which the masters cannot be reached: created before the launcher, and destroyed after it. */
  readonly reach: ITerraformDependable[];
  /** A resource that the stack has in every format, even without tasks. An imported cluster has none. */
  readonly oldest?: TerraformData;
  /** The routers, unless the cluster is imported. */
  readonly routers?: Routers;
  /** Gives this stack's outbound rules, if the agents' security group is known. */
  readonly outbound?: () => Outbound;
  /** Whether the cluster is a plain Mesos although the program does not set `plainMesos`. */
  readonly isPlainByDefault?: boolean;
  /** Set for hosts with `firewall: false`. */
  readonly lacksFirewall?: boolean;
  /** Set for hosts of your own. */
  readonly hasOwnHosts?: true;
  /** Data for the output, which only a cluster that creates its machines has. */
  readonly machines?: Pick<
    ClusterOutputProps,
    "agents" | "nameInGroup" | "addresses" | "outdated" | "rebootHours"
  >;
  /** Data for the output, from the project that creates the cluster. */
  readonly borrowed?: object;
}

/** Checks the options that are given. */
export function validateLauncherOptions(scope: Construct, options: LauncherOptions): void {
  const rule = "an absolute path of letters, digits, dots, hyphens and underscores";
  validateLiteral(scope, "directory", options.directory, /^(?:\/(?!\.{1,2}(?:\/|$))[A-Za-z0-9._-]+)+$/, rule);
  validatePlainText(scope, "repair", options.repair ?? "");
  validateProtection(scope, "protection", options.protection ?? Protection.OFF);
  validateFlag(scope, "fixedAddresses", options.fixedAddresses ?? false);
}
