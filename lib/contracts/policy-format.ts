/**
 * The format in which constructs tell the launcher which connections a task may open. This file is part of the launcher's bundle, so it
 * imports nothing.
 */

/** The part of a task's amendment from which the launcher computes its rules. */
export interface Policy {
  /** None if the task is not protected. */
  readonly mode?: "report" | "enforce";
  readonly links?: readonly PolicyLink[];
  /** Each is `APPLICATION/NAME`. */
  readonly networks?: readonly string[];
  /** The ports of the cluster's machines that it may reach, besides DNS. */
  readonly access?: readonly Access[];
  /** Its `hostPorts`, if it is protected. Other tasks get rules for them before it starts. */
  readonly hostPorts?: readonly number[];
  /** Whether it may connect to nothing outside the cluster. Only a task with the mode `enforce` has this. */
  readonly isOffline?: true;
  /** Whether it belongs to the cluster, as the monitoring does. Protected tasks then need a link to it, even if it is not protected. */
  readonly isInternal?: true;
  /** Whether its deploy ends with `drop-former-links`. Until then, replicas of the former version keep the links that they had. */
  readonly keepsFormer?: true;
  /** Name of the stack that declares it. No rule depends on it, or on `origin`. */
  readonly stack?: string;
  /** Absent if the user has declared the task itself. */
  readonly origin?: Origin;
}

/** How the user changes a task that a construct such as `ComposeApplication` declares. */
export interface Origin {
  /** The properties that take its `links`, such as `services["web"] of the ComposeApplication`. */
  readonly place: string;
  /** Another fix for a refused connection. */
  readonly alternative?: string;
  /** Name of its service in a Compose file. */
  readonly composeName?: string;
  /** For `cp`: each folder that it mounts because of `dataFolders`, with the one that it would have without. */
  readonly folderKeys?: readonly (readonly [folder: string, key: string])[];
}

/** A port of the service or job named `to`. */
export interface PolicyLink {
  readonly to: string;
  readonly protocol: "tcp" | "udp";
  readonly port: number;
}

/** A value of `ClusterAccess`. */
export type Access = "routes" | "metrics" | "machines";

/** Label of a task that a command starts: the names of the tasks that it may reach on all ports, with blanks between, or `*` for all. */
export const VISITS_LABEL = "cdktf-mesos:visits";
