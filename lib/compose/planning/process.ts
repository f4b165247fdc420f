/** The program of a service, its user, and its health check. */
import { HealthCheck, type HealthCheckOptions } from "../../task/properties/health-check";
import { DEFAULT_START_TIMEOUT_SEC } from "../../task/properties/task-rules";
import type { ServiceSecrets } from "./secrets";
import type { ComposeService, Properties } from "./service";
import { posix } from "node:path";
import type { PlannedMount } from "./mounts";

/** In seconds. Docker's are 30 apart, and a deploy waits for the first one that passes. */
const LONGEST_INTERVAL_SEC = 10;

/** Docker's defaults: https://docs.docker.com/reference/dockerfile/#healthcheck */
const DOCKER = { interval: 30, timeout: 30, start_period: 0, retries: 3 };

/** The command, user and working directory of a service, and how it is stopped. */
export function processOf(service: ComposeService, secrets: ServiceSecrets): Properties {
  const { user, working_dir, stop_signal, stop_grace_period } = service.keys;
  return {
    ...programOf(service, secrets),
    // `${UID}:${GID}` leaves a colon if they are not set.
    user: user?.replace(/:$/, "") || undefined,
    workingDirectory: working_dir || undefined,
    stopSignal: stop_signal || undefined,
    killGraceSec: stop_grace_period === undefined ? undefined : Math.ceil(stop_grace_period),
  };
}

/** As in Docker, an `entrypoint` also drops the image's command. */
function programOf(service: ComposeService, secrets: ServiceSecrets): Properties {
  const { keys, options } = service;
  if (options.command !== undefined) return { command: options.command };
  const args = options.args ?? secrets.words(["command"]);
  if (!keys.entrypoint) return args.length === 0 ? {} : { args };
  const command = [...secrets.words(["entrypoint"]), ...args];
  if (command.length > 0) return { command };
  service.refuse(["entrypoint"], "is empty, and there is no command; write the image's program as command");
  return {};
}

/**
 * @param isAwaited whether another service waits until this one is healthy
 * @param loadSec the time that a first start may take to load data
 */
export function healthOf(
  service: ComposeService,
  secrets: ServiceSecrets,
  isAwaited: boolean,
  loadSec = 0,
): Properties {
  const { keys, options } = service;
  if (options.healthCheck !== undefined || options.routes?.some(({ healthPath }) => healthPath !== undefined))
    return {};
  const { test = [], disable } = keys.healthcheck ?? {};
  const [kind] = test;
  if (disable || kind === "NONE") {
    if (isAwaited)
      service.refuse(
        ["healthcheck"],
        "is off, but another service waits for service_healthy; change one of them",
      );
    return {};
  }
  if (kind === undefined && !isAwaited) return {};
  const { timing, startTimeoutSec } = timingOf(service, loadSec);
  if (kind === undefined) return { healthCheck: HealthCheck.fromImage(timing), startTimeoutSec };
  if (!["CMD", "CMD-SHELL"].includes(kind) || test.length < 2) {
    service.refuse(
      ["healthcheck", "test"],
      'must begin with "CMD", "CMD-SHELL" or "NONE", and have a command',
    );
    return {};
  }
  const words = secrets.words(["healthcheck", "test"]).slice(1);
  return {
    healthCheck: HealthCheck.exec(kind === "CMD" ? words : ["/bin/sh", "-c", ...words], timing),
    startTimeoutSec,
  };
}

function timingOf(
  { keys, options }: ComposeService,
  loadSec: number,
): { timing: HealthCheckOptions; startTimeoutSec: number } {
  const time = (name: keyof typeof DOCKER): number => Math.ceil(keys.healthcheck?.[name] || DOCKER[name]);
  const timing = {
    intervalSec: Math.min(time("interval"), LONGEST_INTERVAL_SEC),
    timeoutSec: time("timeout"),
    graceSec: time("start_period") + (options.restartWhenUnhealthy ? loadSec : 0),
    // The task stays healthy for as long as under Compose.
    consecutiveFailures: Math.min(
      Math.ceil(time("retries") * Math.max(1, time("interval") / LONGEST_INTERVAL_SEC)),
      86400,
    ),
    restartWhenUnhealthy: options.restartWhenUnhealthy ?? false,
  };
  const retryBudgetSec = time("start_period") + time("retries") * time("interval");
  const startTimeoutSec = Math.min(
    DEFAULT_START_TIMEOUT_SEC + loadSec + (retryBudgetSec > 300 ? retryBudgetSec : 0),
    86400,
  );
  return { timing, startTimeoutSec };
}

/** Single INSERT statements on a slow disk take this long. A limit that is too high only delays the report of a start that hangs. */
const SEC_PER_MIB = 10;
const COMPRESSION = 8;
/** Seconds are rounded to this, so that a small change of a dump changes no health check. */
const INCREMENT_SEC = 600;
const LONGEST_SEC = 43_200;

/**
 * The seconds that the uploads in folders like `/docker-entrypoint-initdb.d` may take to load. A database that is ended halfway would start
 * the next time with half of its data.
 */
export function loadSecOf(mounts: readonly PlannedMount[]): number {
  const bytes = mounts
    .flatMap((mount) =>
      (mount.upload?.files ?? []).map(({ path, size }) => ({ path: posix.join(mount.path, path), size })),
    )
    .filter(({ path }) => /initdb|\.(?:sql|dump|bak|bson|archive)(?:\.\w+)?$/.test(path))
    .reduce(
      (sum, { path, size }) => sum + size * (/\.(?:gz|xz|zst|bz2|dump)$/.test(path) ? COMPRESSION : 1),
      0,
    );
  return Math.min(Math.round(((bytes / 2 ** 20) * SEC_PER_MIB) / INCREMENT_SEC) * INCREMENT_SEC, LONGEST_SEC);
}
