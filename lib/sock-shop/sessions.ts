import type { SockShopService } from "./sock-shop-service";

/** The service that has the sessions, and its volume. */
export const SESSION_DB = "session-db";

/** `session-db` for a volume. It drops the least recently used sessions in time, because a restart does not free its memory. */
export function keepingSessions(redis: SockShopService, memoryMiB = redis.memoryMiB): SockShopService {
  const limit = ["--maxmemory", `${Math.ceil(memoryMiB / 2)}mb`, "--maxmemory-policy", "allkeys-lru"];
  return { ...redis, args: ["redis-server", "--dir", `${redis.dataPath}`, "--appendonly", "yes", ...limit] };
}
