/** The agent's end of the command `volumes`, which sends this program with each request. `messages.ts` describes the rest. */
import { readFileSync } from "node:fs";
import type { Request } from "./messages";
import { respond } from "./system/respond";

const PLACES = { volumes: "/var/lib/cdktf-mesos-volumes", held: "/etc/cdktf-mesos/held-volumes" };

try {
  console.log(JSON.stringify(respond(PLACES, JSON.parse(readFileSync(0, "utf8")) as Request)));
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 1;
}
