import type { Comparison } from "../describe-comparison";
import { COMMANDS } from "./commands";
import { CRASH, UNHEALTHY } from "./crash";
import { DEFAULTS } from "./defaults";
import { DEPLOY } from "./deploy";
import { KEYS } from "./keys";
import { STOP } from "./stop";
import { UPDATE } from "./update";

/** Small programs that report what they see, in a project with every key that we carry out. */
export const PROBES: Comparison = {
  name: "docker",
  project: "probes",
  images: ["probe", "traefik"],
  deploy: DEPLOY,
  drills: [
    ["docker-keys", "each key has its effect at the start", KEYS],
    ["docker-defaults", "the idioms of images work", DEFAULTS],
    ["docker-update", "a variable changes", UPDATE],
    ["docker-crash", "programs exit", CRASH],
    ["docker-unhealthy", "a health check fails", UNHEALTHY],
    ["docker-stop", "services are stopped and started", STOP],
    ["docker-commands", "--no-start, run, kill, exec -d and restart", COMMANDS],
  ],
};
