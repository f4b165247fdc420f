import type { Scene } from "../scene";
import { compose } from "../sides/side";
import { events, inside, mark, running, started, story, whoAnswers } from "./probe";

/** Services are stopped, and started again. */
export const STOP: Scene = [
  mark,
  compose("stop store tuned plain"),
  { what: "a program that shuts down", look: story("plain") },
  { what: "the same behind an init", look: story("store") },
  { what: "a program that does not end", keys: ["stop_signal"], look: story("tuned") },
  {
    what: "whether it gets more than the default of 10 seconds",
    keys: ["stop_grace_period"],
    look: async (side) => (await events(side, "tuned")).filter(({ kind }) => kind === "lingers").length > 11,
  },
  {
    what: "whether it ends before its dependency is stopped",
    look: async (side) =>
      Number((await events(side, "tuned")).at(-1)?.time) < Number((await events(side, "store"))[0]?.time),
  },
  { what: "the containers that run", look: running },
  { what: "a request to a stopped service", look: inside("hub", whoAnswers("plain")) },
  compose("start tuned store plain"),
  started("plain", "store", "tuned"),
  { what: "the data afterwards", look: inside("store", "cat /data/schema") },
];
