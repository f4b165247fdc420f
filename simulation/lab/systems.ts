/** An operating system that the lab's machines can boot. */
export interface LabSystem {
  /** Name for people. */
  readonly title: string;
  /** Code name of the Debian release. */
  readonly release: string;
  /** The build of Mesos that nodes of this system get, which the simulated package imitates. */
  readonly mesos: MesosBuild;
}

/** A build of the Mesos package. */
export interface MesosBuild {
  /** Code name under which its repository has it. */
  readonly codename: string;
  /** Suffix of its version. */
  readonly suffix: string;
  /** Names of the libevent packages that it depends on. */
  readonly libevent: readonly string[];
}

/** The systems, by their names for `--system`. */
export const SYSTEMS = {
  "debian-12": {
    title: "Debian 12",
    release: "bookworm",
    mesos: {
      codename: "bookworm",
      suffix: ".debian12",
      libevent: ["libevent-openssl-2.1-7", "libevent-pthreads-2.1-7"],
    },
  },
  "debian-13": {
    title: "Debian 13",
    release: "trixie",
    mesos: {
      codename: "noble",
      suffix: ".ubuntu2404",
      libevent: ["libevent-openssl-2.1-7t64", "libevent-pthreads-2.1-7t64"],
    },
  },
} as const satisfies Readonly<Record<string, LabSystem>>;

export type SystemName = keyof typeof SYSTEMS;

/** The system that machines boot without `--system`. */
export const DEFAULT_SYSTEM: SystemName = "debian-12";
