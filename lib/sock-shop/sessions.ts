/** The front end crashes at a login while `session-db` is away, and at an order whose session is gone. */
import { DefaultsVersion } from "../mesos/workloads/task-properties/defaults-version";
import type { SockShopService } from "./sock-shop-service";

/** The service that has the sessions, and its volume. */
export const SESSION_DB = "session-db";

/** The first version of the defaults in which that service has a volume, and starts before the front end. */
export const KEPT_SESSIONS_VERSION = DefaultsVersion.V11;

const DATA_PATH = "/data";

/** A service that starts after `session-db`, if it links to that. */
export function afterSessionDb(service: SockShopService): SockShopService {
  const links = service.links?.map((link) =>
    link.taskName === SESSION_DB ? { ...link, startAfter: true } : link,
  );
  return { ...service, links };
}

/** `session-db` for a volume. It drops the least recently used sessions in time, because a restart no longer frees its memory. */
export function keepingSessions(redis: SockShopService, memoryMiB = redis.memoryMiB): SockShopService {
  const limit = ["--maxmemory", `${Math.ceil(memoryMiB / 2)}mb`, "--maxmemory-policy", "allkeys-lru"];
  return {
    ...redis,
    dataPath: DATA_PATH,
    args: ["redis-server", "--dir", DATA_PATH, "--appendonly", "yes", ...limit],
  };
}
