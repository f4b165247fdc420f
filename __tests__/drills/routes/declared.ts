import type { HostAddresses } from "../hosts/host-stack";

/** `context.labRoutes` in the cdktf.json of the lab's copy of the project. */
export interface Declared extends HostAddresses {
  /** Version of the task `notes`. The version `bad` never becomes healthy, and `flaky` fails one request in five. */
  readonly version: string;
  readonly replicas: number;
  readonly port: number;
  readonly stopsFirst?: boolean;
  readonly hasCanary?: boolean;
  /** Whether `notes` also has a second name, a redirect and a path with a password. */
  readonly moreRoutes?: boolean;
  /** With a version, there is also a gRPC server `echo`. */
  readonly echoVersion?: string;
  /** IPv6 networks for `router.cidrs`. */
  readonly ipv6Cidrs?: readonly string[];
  /** With this schedule, a job `tick` takes the place of the database. */
  readonly jobSchedule?: string;
}

/** Host names of the applications, and those that come with `moreRoutes`. */
export const NAMES = {
  notes: "notes.example.com",
  wiki: "wiki.example.org",
  second: "notes.example.net",
  echo: "echo.example.com",
  redirected: "www.notes.example.com",
} as const;

/** URL of the application that the drills change. */
export const NOTES = `https://${NAMES.notes}/`;

/** The limit for each client of `notes`. */
export const LOGIN_LIMIT = { path: "/login", requests: 10, periodSec: 300 };

/** The size of each agent's log of requests. */
export const LOG_MIB = 8;

/** The address that the agents share, to which all names point. */
export const SHARED_ADDRESS = "192.168.1.100";

/** Host name and port of the test server of Let's Encrypt. */
export const [AUTHORITY, AUTHORITY_PORT] = ["acme.lab.internal", 14000];
