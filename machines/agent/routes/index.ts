import { get, type RequestOptions } from "node:http";
import { Drains } from "../feed/drains";
import { followFeed } from "../feed/follow";
import type { StartFollower } from "../follower";
import type { Machine } from "../machine";
import { startRequestLog } from "../request-log";
import { CanaryCounts } from "../request-log/canary-counts";
import type { HaproxyState } from "./haproxy";
import { STATE_PATH } from "./paths";
import { readStatistics, requestCounts, unansweredRequests, withoutRequests } from "./requests";
import { openRouter } from "./router";
import { RoutesFollower } from "./routes-follower";
import { CONFIGURATION_HEADER, REPLICAS_HEADER } from "../../../lib/contracts/router";

const RESPONSE_MS = 2000;

/** The main process of `mesos-router-follow.service`. */
export function followRoutes(machine: Machine): void {
  // A keep-alive connection would stay with a process that a reload has replaced.
  const query = () => queryHaproxy({ host: "127.0.0.1", agent: false });
  const count = async (services: readonly string[]) =>
    requestCounts(await readStatistics(machine, "/;csv"), services);
  const drains = new Drains(machine.clock, (all) => withoutRequests(machine, all));
  const canaries = new CanaryCounts(unansweredRequests(machine));
  // The log comes first, so that it knows a replica before that gets a request.
  const followers: StartFollower[] = [
    () => startRequestLog(openRouter(machine), canaries),
    (_, wake) => new RoutesFollower(machine, wake, query),
  ];
  const samples = () => canaries.take(machine.clock.now());
  followFeed(machine, "routes", followers, undefined, { count, drains, samples });
}

/** Undefined if nothing answers, or another program does. */
export function queryHaproxy(connection: RequestOptions): Promise<HaproxyState | undefined> {
  return new Promise((done) => {
    const finish = (state?: HaproxyState): void => {
      clearTimeout(timer);
      request.destroy();
      done(state);
    };
    const timer = setTimeout(finish, RESPONSE_MS);
    const request = get({ ...connection, path: STATE_PATH }, ({ headers }) => {
      const configuration = headers[CONFIGURATION_HEADER] as string | undefined;
      const replicas = headers[REPLICAS_HEADER] as string | undefined;
      finish(replicas ? { configuration, replicas } : undefined);
    }).on("error", () => finish());
  });
}
