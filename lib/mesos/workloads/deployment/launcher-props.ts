import { type ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import { ValidationError } from "../../../errors";
import type { TerraformData } from "../../../private/terraform-data";
import { type AgentPool } from "../placement/agent-pool";
import { type ClusterOutputProps } from "./cluster-output";
import type { OpenPort } from "../../../contracts/ports";
import type { Routers } from "../../access/routes/routers";
import type { ResolvedSshAccess } from "../../ssh/ssh-access";
import { type MesosHost } from "../../ssh/mesos-host";
import { type DefaultsVersion, validateDefaultsVersion } from "../task-properties/defaults-version";
import { validateFlag } from "../task-properties/flag-check";
import { validateProtection } from "../task-properties/protection-checks";
import { Protection } from "../task-properties/protection-options";
import { validatePlainText } from "../task-properties/text-checks";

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
   * Has no effect.
   *
   * @default - none
   */
  readonly defaultsVersion?: DefaultsVersion;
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

/** Properties for `Launcher`. */
export interface LauncherProps {
  readonly clusterName: string;
  readonly hosts: MesosHost[];
  readonly ssh: ResolvedSshAccess;
  /** Address by which `mesos-execute --master` finds the leading master. */
  readonly masterUrl: string;
  readonly options: LauncherOptions;
  /** Prefix for the URL from which a master may download Node. */
  readonly mirror?: string;
  /** Resources without which the masters cannot be reached: created before the launcher, and destroyed after it. */
  readonly reach: ITerraformDependable[];
  /** A resource that the stack has in every format, even without tasks. An imported cluster has none. */
  readonly oldest?: TerraformData;
  /** The agents, which run the tasks. */
  readonly agents: AgentPool;
  /** Instance type of the masters, if known. */
  readonly masterType?: string;
  /** ARN of the masters' IAM role, if known. */
  readonly masterRoleArn?: string;
  /** Gives the ARNs of the IAM roles of all agents, or of those of a group, if they have any. */
  readonly agentRoleArns?: (agentGroup?: string) => readonly string[];
  /** The routers, unless the cluster is imported. */
  readonly routers?: Routers;
  /** Set for a Mesos that this library has not set up. */
  readonly isPlainMesos?: boolean;
  /** Set for hosts with `firewall: false`. */
  readonly lacksFirewall?: boolean;
  /** Ports of the agents that are open to networks, if no security group in the stack lists them. */
  readonly openPorts?: readonly OpenPort[];
  /** Data for the output, which only a cluster that creates its machines has. */
  readonly machines?: Pick<ClusterOutputProps, "agents" | "addresses" | "outdated" | "rebootHours">;
  /** Data for the output, from the project that creates the cluster. */
  readonly borrowed?: object;
}

/**
 * The options with their defaults.
 *
 * @throws ValidationError
 */
export function launcherSettings(
  scope: Construct,
  { options, isPlainMesos = false }: LauncherProps,
): Required<Omit<LauncherOptions, "defaultsVersion" | "dependsOn">> & { readonly isPlainMesos: boolean } {
  const { directory = "/opt/cdktf-mesos", repair = "", forget = false } = options;
  const protection = options.protection ?? (isPlainMesos ? Protection.OFF : Protection.ENFORCE);
  const fixedAddresses = options.fixedAddresses ?? !isPlainMesos;
  validateDirectory(scope, directory);
  validatePlainText(scope, "repair", repair);
  validateDefaultsVersion(scope, options.defaultsVersion);
  validateProtection(scope, "protection", protection);
  validateFlag(scope, "fixedAddresses", fixedAddresses);
  return { directory, repair, forget, isPlainMesos, protection, fixedAddresses };
}

function validateDirectory(scope: Construct, directory: string): void {
  if (!/^(?:\/(?!\.{1,2}(?:\/|$))[A-Za-z0-9._-]+)+$/.test(directory)) {
    throw new ValidationError(
      scope,
      `'directory' must be an absolute path of letters, digits, dots, hyphens and underscores, got ${JSON.stringify(directory)}`,
    );
  }
}
