import { readFileSync } from "node:fs";
import { join } from "node:path";
import { SCENARIOS } from "../scenarios";
import { SERVICE_EVENTS } from "./events";
import { LOST_MASTERS_EVENTS } from "./lost-masters-events";

const DOC = readFileSync(join(__dirname, "../../../docs/reference/services.md"), "utf8");

const SHARED = SCENARIOS.map(({ name }) => name);

/** The document's rows in their order, each with the events it tells of. */
const TOLD: Readonly<Record<string, readonly string[]>> = {
  "a task crashes, or exits with 0 without `mayComplete`": ["task-killed", "a task exits with 0"],
  "its image cannot be pulled": [
    "the pull fails twice",
    "the pull of a shared layer fails",
    "the pull never succeeds",
  ],
  "it stays `staging`": ["a task never leaves staging"],
  "it is unhealthy": ["a task becomes unhealthy"],
  "an agent is lost": ["agent lost and back", "agent cut off and back"],
  "an agent's process restarts": ["agent-mesos-agent-killed"],
  "a deploy removes or replaces an agent": ["agent-drained"],
  "there is too little capacity": ["too little capacity and then enough"],
  "masters or their launchers fail or restart": [
    "master-reboots",
    "launcher killed, and a task crashes meanwhile",
    "launcher killed while a task starts",
    "launcher killed during an update that starts first",
    "launcher killed during an update that stops first",
    "launcher killed during a drain",
    "leader-killed",
    "all masters restarted",
    "all masters without power at once",
    "all masters without power at once, and what happens to their tasks afterwards",
  ],
  "you tear down a task's framework": ["teardown by hand"],
  "you stop or restart a service": [
    "stopped, through the loss of the leader, and started",
    "stopped, and started by a deploy of the same, then of another version",
    "stopped while a bad update goes on, and started",
    "stopped, and removed",
    "a service is restarted by hand",
  ],
  "two deploys define one service differently": ["two services with one name"],
  "you deploy": [
    "a good update",
    "a good update that stops first",
    "an update to a version with the fault fails",
    "an update to a version with the fault image-missing",
    "an update never becomes healthy, and is rolled back",
    "the same definition is deployed again",
    "scale up",
    "scale down",
  ],
  "you remove or destroy a service": [
    "a service is removed",
    "a half-deployed service is destroyed",
    "a service that was never deployed is destroyed",
  ],
};

const AFTER_ITS_LOSS = ["a master has missed an update, or is replaced"];

/** `damage.test.ts` and the seeds play these, on a disk that loses what was not flushed. */
const IN_SIMULATED_TIME = ["a master loses power", "a file of a master is damaged"];

function rows(): string[] {
  const section = DOC.slice(
    DOC.indexOf("## What happens when"),
    DOC.indexOf("## How many tasks a master holds"),
  );
  return [...section.matchAll(/^\| (.+?) \| /gm)].map(([, event]) => event as string).slice(1);
}

describe("docs/reference/services.md", () => {
  it("lists the outcome of each tested event, in the same order", () => {
    expect(rows()).toEqual(expect.arrayContaining(IN_SIMULATED_TIME));
    expect(rows().filter((row) => !IN_SIMULATED_TIME.includes(row))).toEqual([
      ...Object.keys(TOLD),
      ...AFTER_ITS_LOSS,
    ]);
    expect(SERVICE_EVENTS.map(({ title }) => title)).toEqual(
      Object.values(TOLD)
        .flat()
        .filter((event) => !SHARED.includes(event)),
    );
  });

  it("lists the losses of masters, each of which is tested", () => {
    const events = LOST_MASTERS_EVENTS.map(({ title }) => title);

    expect(SHARED).toEqual(expect.arrayContaining(["missed-update", "follower-missed-update"]));
    expect(events).toContain("a master is replaced and gets its files on the next deploy");
  });
});
