/** Traefik's middleware `ratelimit`: https://doc.traefik.io/traefik/middlewares/http/ratelimit/ */
import { MOST_LIMITS } from "../../../contracts/router";
import { LIMIT_RANGES } from "../../../task/properties/route-checks";
import type { RouteRateLimit } from "../../../task/properties/task-route";
import { orRoutes, Refusal, type Setting, type Settings } from "../settings";

const SECONDS: Readonly<Record<string, number>> = { ms: 0.001, s: 1, m: 60, h: 3600, "": 1 };

/**
 * The limits of a route with those of a middleware. Traefik 1 has several in `rateSet`.
 *
 * @throws Refusal if it counts anything but clients, or a number is wrong
 */
export function withRateLimits(
  before: readonly RouteRateLimit[] = [],
  options: Settings,
  origin: Setting,
): RouteRateLimit[] | undefined {
  const strategy = options.find(/^sourcecriterion\.ipstrategy/);
  if (strategy !== undefined)
    throw new Refusal(
      strategy,
      "the cluster's router finds the client by router.trustedProxies; set that, and remove this",
    );
  const source = options.find(/^(?:sourcecriterion|extractorfunc)/);
  if (source !== undefined && source.value !== "client.ip")
    throw orRoutes(source, "the cluster's router counts requests only by the client's address; remove this");
  options.only(/^(?:(?:rateset\.[^.]+\.)?(?:average|burst|period)|extractorfunc)$/);
  const sets = [options, ...options.below("rateset").sections().values()];
  const limits = [...before, ...sets.flatMap((one) => limitOf(one, origin) ?? [])];
  if (limits.length > MOST_LIMITS)
    throw orRoutes(origin, `a route has at most ${MOST_LIMITS} limits; remove one`);
  return limits.length === 0 ? undefined : limits;
}

/** It has the same average, and allows at least the same burst. An average of 0 means no limit. */
function limitOf(options: Settings, origin: Setting): RouteRateLimit | undefined {
  const [average, burst] = [countOf(options.get("average")), countOf(options.get("burst"))];
  if (average === 0) return undefined;
  const gapSec = secondsOf(options.get("period")) / average;
  // The small part makes up for errors of rounding.
  const periodSec = Math.ceil(Math.max(average, burst) * gapSec - 1e-6);
  const requests = Math.floor(periodSec / gapSec + 1e-6);
  const [[, mostRequests], [, mostSec]] = [LIMIT_RANGES.requests, LIMIT_RANGES.periodSec];
  if (requests <= mostRequests && periodSec <= mostSec) return { requests, periodSec };
  throw orRoutes(
    origin,
    `a limit has at most ${mostRequests} requests in at most a day; lower average, burst or period`,
  );
}

function countOf(setting: Setting | undefined): number {
  if (setting === undefined || /^\d{1,9}$/.test(setting.value.trim())) return Number(setting?.value ?? 0);
  throw new Refusal(setting, "must be a whole number; correct it");
}

/** A duration of Go, or a number of seconds. */
function secondsOf(setting: Setting | undefined): number {
  if (setting === undefined) return 1;
  const text = setting.value.trim();
  const parts = /^(?:\d{1,9}|(?:\d{1,9}(?:\.\d{1,3})?(?:ms|s|m|h)){1,4})$/.test(text)
    ? text.matchAll(/([\d.]+)([a-z]*)/g)
    : [];
  const seconds = [...parts].reduce(
    (sum, [, amount, unit = ""]) => sum + Number(amount) * (SECONDS[unit] ?? 0),
    0,
  );
  if (seconds >= 0.001) return seconds;
  throw new Refusal(setting, "must be a duration like 1s, 1m or 1h30m; correct it");
}
