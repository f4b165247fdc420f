/** The spec of a service or a job. Its construct makes it, the state records it, the masters store it, and a plan compares two of them. */
import type { ContainerSpec } from "./container-spec";
import type { Forwarding } from "./summary-format";

/** A service or a job. A change of the fields that it adds to `TaskVersion` restarts no task. */
export interface TaskSpec extends TaskVersion {
  /** Of a service. With `autoscaling`, it is the maximum. */
  readonly replicas?: number;
  readonly autoscaling?: LoadPolicy;
  readonly canary?: CanaryPolicy;
  readonly routing?: Routing;
}

/** All that a task gets at its start. It has no secret. A field is absent if it has nothing to say, so equal versions have equal JSON. */
export interface TaskVersion {
  readonly name: string;
  /** Absent with `agentResource`. */
  readonly image?: string;
  /** At most one of these three is present. */
  readonly shellCommand?: string;
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  readonly secrets?: Readonly<Record<string, SecretSource>>;
  readonly secretsVersion?: string;
  /** Short, slow hashes of the values that a deploy uploads: of those that the synth has read, and of those that Terraform knows. */
  readonly secretsHash?: string;
  readonly terraformSecretsHash?: string;
  readonly labels?: Readonly<Record<string, string>>;

  readonly cpus: number;
  readonly memoryMiB: number;
  /** Only present if it is above `memoryMiB`. */
  readonly memoryLimitMiB?: number;
  readonly agentGroup?: string;
  readonly spread?: true;
  /** It runs on the agent that offers this resource, with that agent's files and network. */
  readonly agentResource?: string;
  readonly volumes?: readonly VolumeSpec[];
  /** A hash of the uploaded files that it sees in its volumes. */
  readonly uploads?: string;

  readonly ports?: readonly number[];
  /** With these, it uses its agent's network. */
  readonly hostPorts?: readonly number[];
  /** Only present if it has `routing`. */
  readonly served?: ServedPorts;
  readonly localHostName?: string;
  readonly application?: string;
  /** Sorted, and in lower case. */
  readonly aliases?: readonly string[];

  readonly healthCheck?: CheckSpec;
  readonly killGraceSec: number;
  /** Of a service. */
  readonly updateStrategy?: "START_FIRST" | "STOP_FIRST";
  /** Only present if it restarts at Docker's pace. */
  readonly restart?: RestartLimit;
  /** The version of each service or job in its `restartWith`, by name. */
  readonly follows?: Readonly<Record<string, string>>;
  /** Only a job has this. */
  readonly job?: JobSettings;
  /** Absent on a plain Mesos. */
  readonly container?: ContainerSpec;
}

/** A deploy uploads the value, or a master reads it from AWS at each start. */
export type SecretSource =
  | { readonly from: "upload" }
  | { readonly from: "ssm" | "secretsmanager"; readonly id: string; readonly field?: string };

/** A volume, or a part of it, at a path in the container. */
export interface VolumeSpec extends MountTraits {
  readonly path: string;
  /** The resource that only the agent with the volume offers: `volume-NAME@AGENT`. */
  readonly resource: string;
  /** The volume's folder on that agent. Its data is in `data` there. */
  readonly folder: string;
  readonly subPath?: string;
  readonly isReadOnly?: true;
  /** Whether several replicas may write to it at once. */
  readonly isConcurrent?: true;
}

/** How a mount of a Compose file differs from other volumes. It always has a `subPath`. */
export interface MountTraits {
  /**
   * With `never`, it gets nothing from the image, and may be a single file. With `follow`, each new image replaces the files of the last
   * one that no task has changed. By default, it is filled if it is empty.
   */
  readonly fill?: "never" | "follow";
  /** Paths within it that do not follow the image. `.` stands for the files directly in it that are no programs. */
  readonly except?: readonly string[];
  /** Whether the agent gives the task's user access to it at each start. */
  readonly is_bind?: true;
  /** Whether the task starts only if the folder exists, as for an external volume of Docker. */
  readonly must_exist?: true;
}

/** The `autoscaling` of a service as the launchers get it. Its maximum is the `replicas` of the spec. */
export interface LoadPolicy {
  readonly minReplicas: number;
  /** The targets for the average replica. */
  readonly cpuPercent?: number;
  readonly requestsPerSec?: number;
  /** For how long the load must be high or low before the number changes. */
  readonly upSec: number;
  readonly downSec: number;
}

/** The `canary` of a service, with its defaults. */
export interface CanaryPolicy {
  readonly percent: number;
  readonly durationSec: number;
  readonly timeLimitSec: number;
}

/** The ports to which the routers send a task's requests. Each list is sorted. */
export interface ServedPorts {
  /** The time that its open requests get before it is stopped. */
  readonly drainSec: number;
  readonly http: readonly number[];
  readonly tcp: readonly number[];
  readonly udp: readonly number[];
}

/** The kind and the target of a health check. */
export type CheckQuestion =
  | { readonly kind: "http"; readonly port: number; readonly path: string }
  | { readonly kind: "tcp"; readonly port: number }
  | { readonly kind: "shell"; readonly command: string }
  | { readonly kind: "exec"; readonly words: readonly string[] }
  | { readonly kind: "image" };

/** A health check with its timing. */
export type CheckSpec = CheckQuestion & {
  readonly intervalSec: number;
  readonly timeoutSec: number;
  readonly graceSec: number;
  /** The failures in a row after which the task is killed. Without this, it never is. */
  readonly consecutiveFailures?: number;
  /** The failures in a row after which a healthy task is unhealthy, if one is not enough. */
  readonly unhealthyAfter?: number;
  /** Marks a TCP check that the user did not write. It only decides where requests go. */
  readonly isImplied?: true;
};

/**
 * The most restarts after failures. With `if-served`, the task may be a one-off task or a server, so it restarts after a failure only if
 * the service has run for a while before.
 */
export type RestartLimit = number | "unlimited" | "if-served";

/** When a job runs, and for how long. */
export interface JobSettings {
  readonly tries: number;
  readonly timeLimitSec: number;
  readonly startTimeoutSec: number;
  readonly timeZone: string;
  /** A calendar event of systemd. */
  readonly schedule?: string;
}

/** The routes and published ports of a service, as the router's `accept-routes` reads them. */
export interface Routing {
  readonly routes: readonly RouteSpec[];
  readonly ports?: readonly Forwarding[];
  /** The tasks to which it passes requests, if it is the proxy of a Compose file. */
  readonly upstreams?: readonly string[];
  /** A short, slow hash of their passwords, keys and secret headers, which a deploy uploads. */
  readonly secretsHash?: string;
}

/** One route, without its secrets. */
export interface RouteSpec {
  readonly host?: string;
  readonly path: string;
  readonly port?: number;
  readonly redirectTo?: string;
  readonly cidrs?: readonly string[];
  /** Only present if it has a password. */
  readonly user?: string;
  /** The page for an outage. */
  readonly page?: string;
  readonly certificate: string;
  readonly chain?: string;
  /** Whether a public authority can issue a certificate for its host name. */
  readonly isPublic: boolean;
  /** A limit's `path` has no final slash, and is absent if it is for the whole route. */
  readonly rateLimits?: readonly {
    readonly requests: number;
    readonly periodSec: number;
    readonly path?: string;
    /** With `HEAD` if it has `GET`. */
    readonly methods?: readonly string[];
  }[];
  readonly responseTimeoutSec?: number;
  /** Absent for HTTP/1.1. */
  readonly protocol?: "http2";
  readonly requestLog?: false;
  /** Whether its `cidrs` are another stack's `router.routeCidrs`. They hold only while the routers have none. */
  readonly hasDefaultCidrs?: true;
  /** The other environments, whose `environmentHosts` get 404. Only a route of production with a wildcard or without a host has this. */
  readonly environments?: readonly string[];
  /** Whether it has any of the following, which the router's `extended.jq` completes. */
  readonly isExtended?: true;
  readonly pathMatch?: string;
  readonly taskPath?: string;
  readonly redirects?: readonly object[];
  /** The value of a header that is uploaded as a secret is null. */
  readonly requestHeaders?: Readonly<Record<string, string | null>>;
  readonly responseHeaders?: Readonly<Record<string, string | null>>;
  readonly compress?: true;
  /** Whether its password is an `htpasswd` file. */
  readonly hasHashes?: true;
}

/** The part of a spec whose change restarts its tasks. */
export function versionOf(spec: TaskSpec): TaskVersion {
  const version: TaskSpec = {
    ...spec,
    replicas: undefined,
    autoscaling: undefined,
    canary: undefined,
    routing: undefined,
  };
  return version;
}

/** The resources of a task's volumes, each once. */
export function volumeResourcesOf(volumes: readonly VolumeSpec[] = []): string[] {
  return [...new Set(volumes.map(({ resource }) => resource))];
}

/** The resources of the volumes to which several replicas may write at once. */
export function concurrentResources({ volumes = [] }: TaskVersion): string[] {
  const writable = volumes.filter(({ isReadOnly }) => !isReadOnly);
  const exclusive = volumeResourcesOf(writable.filter(({ isConcurrent }) => !isConcurrent));
  return volumeResourcesOf(writable).filter((resource) => !exclusive.includes(resource));
}
