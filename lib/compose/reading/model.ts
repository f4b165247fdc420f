/** A Compose project in its long form, as far as it is carried out. Sizes are in bytes, and durations in seconds. */

export interface Project {
  readonly name?: string;
  readonly services?: Readonly<Record<string, Service>>;
  readonly volumes?: Readonly<Record<string, NamedVolume>>;
  readonly networks?: Readonly<
    Record<
      string,
      {
        readonly internal?: boolean;
        readonly driver?: unknown;
        readonly driver_opts?: unknown;
        readonly ipam?: unknown;
      }
    >
  >;
  readonly secrets?: Readonly<Record<string, Content>>;
  readonly configs?: Readonly<Record<string, Content>>;
}

/** A volume at the top of a file. */
export interface NamedVolume {
  readonly name?: string;
  readonly driver?: string;
  /** Older files have an object with the volume's name. */
  readonly external?: boolean | object;
}

/** A secret or a config. */
export interface Content {
  readonly file?: string;
  readonly environment?: string;
  readonly content?: string;
}

/** The keys of a service. */
export interface Service {
  readonly image?: string;
  readonly build?: Build;
  readonly command?: readonly string[] | null;
  readonly entrypoint?: readonly string[] | null;
  /** With the variables of `env_file`. One without a value is `null`. */
  readonly environment?: Readonly<Record<string, string | null>>;
  readonly env_file?: readonly {
    readonly path: string;
    readonly required?: boolean;
    readonly format?: "raw";
  }[];
  readonly secrets?: readonly Grant[];
  readonly configs?: readonly Grant[];
  readonly volumes?: readonly Mount[];
  readonly volumes_from?: readonly string[];
  readonly tmpfs?: readonly string[];
  readonly shm_size?: number;
  readonly read_only?: boolean;
  readonly ports?: readonly Port[];
  readonly expose?: readonly string[];
  readonly depends_on?: Readonly<Record<string, Dependency>>;
  readonly links?: readonly string[];
  readonly healthcheck?: Healthcheck;
  readonly restart?: string;
  readonly networks?: Readonly<Record<string, { readonly aliases?: readonly string[] }>>;
  readonly network_mode?: string;
  readonly container_name?: string;
  readonly hostname?: string;
  /** Each is `NAME=ADDRESS`. */
  readonly extra_hosts?: readonly string[];
  readonly user?: string;
  readonly working_dir?: string;
  readonly stop_signal?: string;
  readonly stop_grace_period?: number;
  readonly ulimits?: Readonly<Record<string, { readonly soft: number; readonly hard?: number }>>;
  readonly cap_add?: readonly string[];
  readonly cap_drop?: readonly string[];
  readonly init?: boolean;
  readonly security_opt?: readonly string[];
  readonly cpus?: number;
  /** This and `cpu_period` are in microseconds. */
  readonly cpu_quota?: number;
  readonly cpu_period?: number;
  readonly pids_limit?: number;
  /** The shapes of these three are not checked. */
  readonly sysctls?: unknown;
  readonly blkio_config?: unknown;
  readonly dns?: unknown;
  /** Its shape is not checked. */
  readonly logging?: { readonly driver?: unknown; readonly options?: unknown };
  readonly ipc?: unknown;
  readonly userns_mode?: unknown;
  readonly mem_limit?: number;
  readonly mem_reservation?: number;
  readonly scale?: number;
  readonly deploy?: Deploy;
  readonly platform?: string;
  readonly profiles?: readonly string[];
}

/** The key `build`, with an absolute context unless that is a URL. */
export interface Build {
  readonly context: string;
  readonly dockerfile?: string;
  readonly dockerfile_inline?: string;
  readonly target?: string;
  readonly network?: unknown;
  readonly args?: Readonly<Record<string, string | null>>;
  readonly secrets?: readonly Grant[];
}

/** A secret or config of a service. */
export interface Grant {
  readonly source: string;
  readonly target?: string;
  readonly uid?: string;
  readonly gid?: string;
  readonly mode?: number;
}

/** An entry of `volumes`. */
export interface Mount {
  readonly type: string;
  /** The name of a volume, or an absolute path. */
  readonly source?: string;
  /** Whether the file gives that path from its own folder. */
  readonly isRelative?: boolean;
  readonly target: string;
  readonly read_only?: boolean;
  readonly volume?: { readonly subpath?: string; readonly nocopy?: boolean };
  readonly tmpfs?: { readonly size?: number; readonly mode?: number };
}

/** An entry of `ports`. */
export interface Port {
  readonly target: number;
  readonly published?: string;
  readonly host_ip?: string;
  readonly protocol: string;
}

/** A member of `depends_on`. */
export interface Dependency {
  readonly condition: "service_started" | "service_healthy" | "service_completed_successfully";
  readonly required: boolean;
  readonly restart?: boolean;
}

/** The key `healthcheck`. */
export interface Healthcheck {
  readonly test?: readonly string[];
  readonly disable?: boolean;
  readonly retries?: number;
  readonly interval?: number;
  readonly timeout?: number;
  readonly start_period?: number;
}

/** The key `deploy`. */
export interface Deploy {
  readonly replicas?: number;
  readonly mode?: string;
  readonly endpoint_mode?: string;
  readonly placement?: { readonly constraints?: readonly string[]; readonly max_replicas_per_node?: number };
  /** Its shape is not checked. */
  readonly restart_policy?: Readonly<Record<string, unknown>>;
  readonly update_config?: { readonly order?: "start-first" | "stop-first" };
  readonly resources?: {
    readonly limits?: { readonly memory?: number; readonly cpus?: number; readonly pids?: number };
    readonly reservations?: { readonly memory?: number; readonly cpus?: number };
  };
}
