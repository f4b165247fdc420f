import type { Construct } from "constructs";
import { IMAGE_VOLUMES_PATH } from "../../contracts/definition-format";
import type { CanaryPolicy } from "../../contracts/task-spec";
import { ValidationError } from "../../errors";
import { validateKind } from "../../private/property-kinds";
import { wholeNumber } from "./number-checks";
import type { TaskRoute } from "./task-route";
import type { TaskVolume } from "./task-volume";
import { UpdateStrategy } from "./update-strategy";

/** How an update tries the new version on a share of the requests, before it replaces the old one. */
export interface TaskCanary {
  /**
   * Share of the requests that the new version gets, in percent, from 1 to 50. Its replica never gets more than an old one does, so the
   * share is smaller with many replicas.
   *
   * @default 10
   */
  readonly percent?: number;
  /**
   * Least time for which the versions are compared, in seconds, from 30 to 3600. A bad version can fail sooner.
   *
   * @default 60
   */
  readonly durationSec?: number;
  /**
   * Time after which the health check decides if the new version has had fewer than 100 requests, in seconds, from `durationSec` to 7200.
   *
   * @default - 240 more than `durationSec`
   */
  readonly timeLimitSec?: number;
}

const CHECKS: Record<keyof TaskCanary, ReturnType<typeof wholeNumber>> = {
  percent: wholeNumber(1, 50),
  durationSec: wholeNumber(30, 3600),
  timeLimitSec: wholeNumber(30, 7200),
};

/** A canary with its defaults. */
export function canaryPolicyOf({ percent, durationSec, timeLimitSec }: TaskCanary): CanaryPolicy {
  const leastSec = durationSec ?? 60;
  return { percent: percent ?? 10, durationSec: leastSec, timeLimitSec: timeLimitSec ?? leastSec + 240 };
}

/** @throws ValidationError for a number out of its range, or a time limit below the duration */
export function validateCanary(scope: Construct, property: string, given: TaskCanary): void {
  for (const [name, check] of Object.entries(CHECKS)) {
    const value = given[name as keyof TaskCanary] ?? undefined;
    validateKind(scope, `${property}.${name}`, value, { kind: "number" });
    if (value !== undefined) check(scope, `${property}.${name}`, value);
  }
  const { durationSec, timeLimitSec } = canaryPolicyOf(given);
  if (timeLimitSec < durationSec)
    throw new ValidationError(
      scope,
      `'${property}.timeLimitSec' must be at least 'durationSec', ${durationSec}, got ${timeLimitSec}`,
    );
}

/** The properties of a task that decide whether it can have a canary. */
interface Tried {
  readonly canary?: TaskCanary;
  readonly routes: readonly TaskRoute[];
  readonly volumes: readonly TaskVolume[];
  readonly hostPorts: readonly number[];
  readonly updateStrategy: UpdateStrategy;
}

/** @throws ValidationError if a task with a canary cannot run two versions at once, or its requests cannot be compared */
export function validateCanaryUse(scope: Construct, task: Tried): void {
  const blocker = task.canary && canaryBlocker(task);
  if (blocker) throw new ValidationError(scope, `${blocker}, or remove 'canary'`);
}

function canaryBlocker({ routes, volumes, hostPorts, updateStrategy }: Tried): string | undefined {
  const served = routes.filter(({ redirectTo }) => redirectTo === undefined);
  const written = volumes.find(({ readOnly }) => !readOnly);
  const why = "with 'canary', which runs two versions at once";
  if (served.length === 0)
    return "'routes' must lead to the task with 'canary', which compares its requests, got none; add a route";
  if (served.every(({ requestLog }) => requestLog === false))
    return "'routes' must have a 'requestLog' with 'canary', which counts the logged requests, got false for all; log a route";
  if (written?.path === IMAGE_VOLUMES_PATH)
    return `'keepImageVolumes' must be false ${why}, got an image whose VOLUME is kept; set it if that data may be lost`;
  if (written !== undefined)
    return `'volumes' must be read-only ${why}, got a writable one at ${JSON.stringify(written.path)}; move the data to a service of its own`;
  if (hostPorts.length > 0)
    return `'hostPorts' must be empty ${why}, got ${JSON.stringify(hostPorts)}; use 'publishedPorts' instead`;
  return updateStrategy === UpdateStrategy.STOP_FIRST
    ? `'updateStrategy' must be START_FIRST ${why}, got STOP_FIRST; set it`
    : undefined;
}
