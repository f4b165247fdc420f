import type { ReplicaState, WaitEvent } from "../../../machines/protocol/requests/waits";
import { runLine, waitLines } from "../../../client/cluster/wait-lines";

const of = (replica: string, ...states: ReplicaState[]): WaitEvent[] =>
  states.map((state) => ({ kind: "replica", replica, state, of: 2, text: `${replica} is ${state}` }));

const shown = (...events: WaitEvent[]): string[] => events.map(waitLines()).flatMap((line) => line ?? []);

it("shows the steps of the replica that starts, and nothing of those that run", () => {
  const routed: WaitEvent = { kind: "routed", text: "the routers serve web" };

  expect(shown(...of("web-1", "running"), ...of("web-2", "staging", "unhealthy", "running"), routed)).toEqual(
    [
      "  web-2: pulling the image",
      "  web-2: waiting for the health check",
      "  web-2: checking that it stays up",
    ],
  );
});

it("shows a crash, and the text of a state that has no step", () => {
  expect(shown(...of("web-1", "absent", "starting", "absent", "other"))).toEqual([
    "  web-1: starting",
    "  web-1: has ended",
    "web-1 is other",
  ]);
});

it.each([
  [false, "  backup-1: failed after 3 s: exit 1"],
  [true, "the launcher's text"],
])("shows how the run of a job has ended; at its time limit: %s", (isAtLimit, line) => {
  const run = {
    run: "backup-1",
    state: "TASK_FAILED",
    ending: "after 3 s: exit 1",
    text: "the launcher's text",
  };

  expect(runLine({ kind: "try", ...run, isAtLimit })).toBe(line);
});
