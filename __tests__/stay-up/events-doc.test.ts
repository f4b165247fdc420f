import { readFileSync } from "node:fs";
import { join } from "node:path";
import { SERVICE_EVENTS } from "./events";
import { LOST_MASTERS_EVENTS } from "./lost-masters-events";

const DOC = readFileSync(join(__dirname, "../../docs/services.md"), "utf8");

/** The document's rows in their order, each with the events it tells of. */
const TOLD: Readonly<Record<string, readonly string[]>> = {
  "a task crashes": ["crash"],
  "it ends with exit code 0": ["exit 0"],
  "the first two pulls of its image fail": ["failed pull twice"],
  "its image is pulled while another one that shares a layer with it is pulled on the same agent": [
    "pull of a shared layer",
  ],
  "its image can never be pulled": ["pull never"],
  "it stays `staging`, as after its agent's disk was full": ["staging for ever"],
  "it is unhealthy": ["unhealthy"],
  "an agent is lost, and comes back": ["agent lost and back", "agent cut off and back"],
  "an agent's process is restarted": ["agent restarted"],
  "an agent is taken away or replaced by a deploy": ["agent taken away"],
  "there is too little room, and then enough": ["too little room and then enough"],
  "the leading master reboots": ["leader rebooted"],
  "the launcher is killed": [
    "launcher killed, and a task crashes meanwhile",
    "launcher killed while a task starts",
    "launcher killed during an update that starts first",
    "launcher killed during an update that stops first",
    "launcher killed during a drain",
  ],
  "the leading master fails": ["master failover"],
  "all masters are restarted": [
    "all masters restarted",
    "all masters without power at once",
    "all masters without power at once, and what happens to their tasks afterwards",
  ],
  "a framework is ended by hand (`/teardown`)": ["teardown by hand"],
  "it is stopped by hand (`sock-shop stop`), and started": [
    "stopped, through the loss of the leader, and started",
  ],
  "it is stopped by hand, and deployed": [
    "stopped, and started by a deploy of the same, then of another version",
    "stopped while a bad update goes on, and started",
  ],
  "it is stopped by hand, and taken out of the code": ["stopped, and removed"],
  "it is restarted by hand (`sock-shop restart`)": ["restarted"],
  "two deploys define one service differently": ["two services with one name"],
  "a good update": ["update good", "update good that stops first"],
  "a bad update": [
    "update bad: fails",
    "update bad: image-missing",
    "update bad: never healthy, and back to the old version",
  ],
  "a deploy that changes nothing": ["the same again"],
  "more replicas": ["scale up"],
  "fewer replicas": ["scale down"],
  "a service is taken out of the code": ["remove"],
  "a deploy that was interrupted or failed is destroyed": [
    "destroy half-made",
    "destroy what never came to be",
  ],
};

const AFTER_ITS_LOSS = [
  "a master is lost and comes back with an old definition, after an update it missed",
  "a master is replaced",
];

function rows(): string[] {
  const section = DOC.slice(DOC.indexOf("| event |"), DOC.indexOf("While a single master is down"));
  return [...section.matchAll(/^\| (.+?) \| /gm)].map(([, event]) => event as string).slice(1);
}

describe("docs/services.md", () => {
  it("tells what comes of each event that is played, in the same order", () => {
    expect(rows()).toEqual([...Object.keys(TOLD), ...AFTER_ITS_LOSS]);
    expect(SERVICE_EVENTS.map(({ event }) => event)).toEqual(Object.values(TOLD).flat());
  });

  it("tells of masters that are lost, and each such event is played", () => {
    const events = LOST_MASTERS_EVENTS.map(({ event }) => event);

    expect(
      events.filter((event) =>
        event.endsWith("comes back with an old definition, after an update it missed"),
      ),
    ).toHaveLength(2);
    expect(events).toContain("a master is replaced and gets its files on the next deploy");
  });
});
