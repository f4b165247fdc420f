import { type Scene, until } from "../scene";
import { compose, write } from "../sides/side";
import { inside, mark, running, started, story } from "./probe";

/** The commands with which projects describe their setup. */
export const COMMANDS: Scene = [
  { what: "the containers after up --no-start", look: ({ notes }) => notes.get("before the start") },
  { what: "the file that run wrote before the start", look: inside("store", "cat /data/schema") },
  mark,
  {
    what: "run for another profile, which has the volume under another key",
    keys: ["profiles", "/volumes.name"],
    look: compose("run --rm setup 2>/dev/null"),
  },
  {
    what: "the exit code of run",
    look: async (side) => (await side.compose("run --rm --no-deps plain sh -c 'exit 7'")).code,
  },
  { what: "restarts of a service with that volume", look: story("store") },
  compose("kill -s HUP plain tuned"),
  ...["plain", "tuned"].map((service): Scene[number] => ({
    what: `kill -s for ${service}`,
    look: (side) => until("the signal", async () => (await story(service)(side)).join(), 30),
  })),
  compose(
    "exec -d tuned sh -c 'until rm /scratch/go; do sleep 1; done; echo $PROBE $(id -u) $PWD >/scratch/detached'",
  ),
  inside("tuned", "rm -f /scratch/detached; touch /scratch/go"),
  {
    what: "exec -d",
    look: (side) => until("its file", () => inside("tuned", "cat /scratch/detached")(side), 30),
  },
  (side) => write(side, "note.txt", "edited\n"),
  compose("restart built"),
  {
    what: "an edited file after restart",
    look: compose("exec built sh -c 'cat /note.txt'"),
    deliberate: ["copied-mounts", "first"],
  },
  (side) => write(side, "note.txt", "first\n"),
  mark,
  compose("kill store"),
  { what: "the containers after kill", look: running },
  compose("run --rm unlock true"),
  started("store"),
  { what: "a killed dependency after run", look: story("store") },
];
