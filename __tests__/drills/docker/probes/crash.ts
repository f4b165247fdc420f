import { type Scene, until } from "../scene";
import { compose, type Side } from "../sides/side";
import { curl } from "../sides/visitors";
import { exit, inside, mark, running, started, story, WEB, works } from "./probe";

async function isStoreHealthy(side: Side): Promise<boolean> {
  return (await side.replicas()).some(({ service, isHealthy }) => service === "store" && isHealthy);
}

/** Programs that exit. */
export const CRASH: Scene = [
  inside("store", "touch /data/before-crash /etc/before-crash"),
  mark,
  // These come first, so that they have had time to restart when the others are back.
  // On a busy machine, the container may end before the shell does, and that kills the shell.
  compose("exec built sh -c 'kill -USR1 1' || [ $? = 137 ]"),
  exit("plain", 1),
  exit("store", 1),
  exit("peers", 0),
  exit("web", 1),
  started("store", "peers", "web"),
  (side) => until("the store's health", () => isStoreHealthy(side)),
  { what: "a service that always restarts", keys: ["restart"], look: story("store") },
  { what: "a service that depends on it", look: story("tuned") },
  { what: "a policy that overrides restart", keys: ["deploy.restart_policy"], look: story("peers") },
  {
    what: 'whether a service with restart: "no" runs',
    keys: ["restart"],
    look: async (side) => (await running(side)).includes("built"),
  },
  { what: "a service without restart", look: story("plain"), deliberate: ["always-restarts", ["start"]] },
  { what: "a file in a volume", look: works("store", "rm /data/before-crash") },
  {
    what: "a file outside the volumes",
    look: works("store", "rm /etc/before-crash"),
    deliberate: ["fresh-container", "fails"],
  },
  (side) => until("the route", () => curl(side, WEB)),
  compose("start plain built"),
  started("plain"),
  { what: "the containers after start", look: running },
];

const failedChecks = (count: number) => (side: Side) =>
  until(`check ${count}`, async () => Number(await inside("store", "wc -l </tmp/failures")(side)) >= count);

/** A health check that begins to fail. `health.sh` holds its third run. */
export const UNHEALTHY: Scene = [
  mark,
  inside("store", "rm -f /tmp/go; : >/tmp/failures"),
  failedChecks(3),
  { what: "the health after two of three retries", keys: ["healthcheck"], look: isStoreHealthy },
  inside("store", "touch /tmp/go"),
  failedChecks(7),
  { what: "the health after more failures", look: isStoreHealthy },
  { what: "a request to the unhealthy service", look: works("tuned", "busybox wget -O- http://store:8000") },
  inside("store", "rm /tmp/failures"),
  (side) => until("the store's health", () => isStoreHealthy(side)),
  { what: "its signals and restarts", look: story("store") },
];
