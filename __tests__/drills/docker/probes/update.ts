import * as fs from "node:fs";
import * as path from "node:path";
import { type Observation, type Scene, until } from "../scene";
import { compose, raiseVersion } from "../sides/side";
import { events, inside, mark, requestAt, running, started, story, WEB } from "./probe";

/** Whether a new process starts before any old one has ended. */
function overlaps(service: string): Observation["look"] {
  return async (side) =>
    (await events(side, service)).find(({ kind }) => ["start", "exit"].includes(kind))?.kind === "start";
}

const countRuns = inside("store", "cat /data/migrations /data/unlocked | wc -l");

/** A changed variable, and then a deploy without changes. */
export const UPDATE: Scene = [
  inside("store", "echo kept | tee /data/row /site/upload /etc/scratch"),
  mark,
  raiseVersion,
  ({ folder }) => fs.appendFileSync(path.join(folder, ".env"), "MIGRATION_SEC=0\n"),
  compose("up -d"),
  started("plain", "store", "tuned", "peers", "web"),
  { what: "a service without a route", look: story("plain") },
  { what: "a service with data", look: story("store") },
  {
    what: "a service that restarts with it",
    keys: ["depends_on.restart"],
    // Compose may send the signal twice.
    look: async (side) => [...new Set(await story("tuned")(side))],
  },
  {
    what: "the overlap of a service with a route",
    look: overlaps("web"),
    deliberate: ["overlapping-updates", true],
  },
  {
    what: "the overlap of a service that asks for it",
    keys: ["deploy.update_config.order"],
    look: overlaps("peers"),
    deliberate: ["swarm-keys", true],
  },
  {
    what: "the version that visitors get",
    look: (side) => until("the route", () => requestAt(side, WEB, "version")),
  },
  { what: "the files that are left", look: inside("store", "cat /data/row /site/upload; ls /root") },
  { what: "the containers that run", look: running },
  mark,
  async (side) => side.notes.set("runs", await countRuns(side)),
  compose("up -d"),
  {
    what: "restarts without a change",
    look: (side) => Promise.all(["plain", "store", "tuned", "peers", "web"].map((one) => story(one)(side))),
  },
  {
    what: "whether completed services run again",
    look: async (side) => (await countRuns(side)) !== side.notes.get("runs"),
    deliberate: ["stays-completed", false],
  },
];
