import { HAND_OVER_FOLDER } from "../../protocol/hand-over-format";

/** The paths of the launcher's files, and of the machine's files that it reads. */
export interface Paths {
  /** The launcher's own folder, which outlasts a reboot. */
  readonly root: string;
  /** Definitions of services; see declared.ts. */
  readonly tasks: string;
  /** Definitions of jobs, and the records of their runs. */
  readonly jobs: string;
  /** Locks, records and the control socket. A reboot empties it. */
  readonly run: string;
  readonly secrets: string;
  /** The machine's own settings, if this library has set it up. */
  readonly facts: string;
  /** The files that this master shares with the routers. */
  readonly routes: string;
  /** The router's scripts and settings, if the cluster has one. */
  readonly router: string;
  readonly routerSettings: string;
  /** The certificates that this master has. */
  readonly certificates: string;
  /** On the first master, the lock file that names the one machine that may reboot for updates. */
  readonly rebootLock: string;
  /** The records from before a master was replaced. */
  readonly handOver: string;
  /** The units of systemd. */
  readonly units: string;
}

/** @param system put before each path of the system, so that tests can use a folder of their own */
export function pathsOf(root: string, system = ""): Paths {
  return {
    root,
    tasks: `${root}/tasks`,
    jobs: `${root}/jobs`,
    run: `${system}/run/cdktf-mesos`,
    secrets: `${system}/etc/cdktf-mesos/secrets`,
    facts: `${system}/etc/cdktf-mesos/facts.env`,
    routes: `${system}/run/mesos-routes`,
    router: `${system}/opt/cdktf-mesos/router`,
    routerSettings: `${system}/etc/cdktf-mesos/router`,
    certificates: `${system}/var/lib/cdktf-mesos/router/certificates`,
    rebootLock: `${system}/var/lib/cdktf-mesos/reboots/turn`,
    handOver: `${system}${HAND_OVER_FOLDER}`,
    units: `${system}/etc/systemd/system`,
  };
}

/** The socket on which the launcher's process serves sessions. */
export function sessionsSocket({ run }: Paths): string {
  return `${run}/sessions.socket`;
}

/** The lock that allows one change at a time of a service or a job. */
export function serviceLock({ run }: Paths, name: string): string {
  return `${run}/${name}.service.lock`;
}

/** The lock that allows one `mesos-execute` at a time to look for an offer. */
export function offersLock({ run }: Paths): string {
  return `${run}/offers.lock`;
}

/** The names of the files with this ending, without it. */
export function namesWith(files: readonly string[], ending: string): string[] {
  return files.filter((file) => file.endsWith(ending)).map((file) => file.slice(0, -ending.length));
}
