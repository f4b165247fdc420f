import type { BuiltImage } from "../images/image-layout";
import { POSTGRES } from "../volumes/declared";

/** `context.labContainers` in the cdktf.json of the lab's copy of the project. */
export interface Declared {
  /** Text in a file of the task `web`. nginx does not start with the version `bad`. */
  readonly version: string;
  /** Name of the task with PostgreSQL. */
  readonly database: string;
  /** Whether PostgreSQL gets SIGTERM instead of its image's signal, and so waits for its clients. */
  readonly stopsSlowly: boolean;
}

/** Name of the variable of Terraform with the secret. */
export const SECRET_VARIABLE = "web_token";

/** Addresses of two clients outside the cluster. Only the first may connect to Redis and to nginx' UDP port. */
export const CLIENTS = { allowed: "203.0.113.5", other: "198.51.100.5" } as const;

/** The published ports. */
export const PORTS = { redis: 16379, udp: 17000, postgres: 15432 } as const;

/** Size of the file that nginx sends with 16 KiB a second. */
export const DOWNLOAD_BYTES = 256 * 1024;

/** The file with the id of the main process, in the tasks with nginx or Redis. */
export const PID_FILE = "/dev/shm/main.pid";

/** The file to which health checks write their user, their folder and a variable of the image. */
export const CHECK_FILE = "/dev/shm/checked";

/** The command line that does so. */
export const RECORD_CHECK = `echo "$(id -un) $PWD $IMAGE_VARIABLE" >${CHECK_FILE}.new && mv ${CHECK_FILE}.new ${CHECK_FILE}`;

/** The file that PostgreSQL's task creates if it starts while another has the volume. */
export const OVERLAP_FILE = "/var/lib/postgresql/overlap";

/** A command line that prints the name of the task whose Redis answers as `db`. */
export const ASK_DB = "timeout 2 redis-cli -h db CONFIG GET dbfilename | tail -n 1";

const PACKAGES = ["curl", "libnginx-mod-stream", "nginx-light", "redis-server"];
const Env = ["PATH=/usr/sbin:/usr/bin:/sbin:/bin", "IMAGE_VARIABLE=set"];

/** The images. The signals and the links are those of the official ones. */
export const IMAGES = {
  nginx: {
    image: "nginx:1.29",
    packages: PACKAGES,
    files: [],
    links: { "/var/log/nginx/access.log": "/dev/stdout", "/var/log/nginx/error.log": "/dev/stderr" },
    settings: {
      Env,
      User: "nginx",
      Cmd: ["nginx", "-g", "daemon off;"],
      StopSignal: "SIGQUIT",
      Healthcheck: { Test: ["CMD-SHELL", `${RECORD_CHECK} && curl --fail --silent http://127.0.0.1/health`] },
    },
  },
  // Its command is not the server, which `args` must replace.
  redis: {
    image: "redis:8",
    packages: PACKAGES,
    files: [],
    settings: { Env, User: "redis", Cmd: ["bash"], WorkingDir: "/data" },
  },
  postgres: {
    ...POSTGRES,
    image: "postgres:latest",
    settings: { ...POSTGRES.settings, StopSignal: "SIGINT" },
  },
} satisfies Record<string, BuiltImage>;
