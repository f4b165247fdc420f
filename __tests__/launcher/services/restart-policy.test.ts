import { NEW_RECORD } from "../../../machines/launcher/model/record";
import { afterExit, type Exit } from "../../../machines/launcher/services/restart-policy";

const EXIT: Exit = {
  state: "TASK_FAILED",
  message: "Command exited with status 1",
  ranSec: 1,
  limit: 1,
  isOnTrial: false,
};

it.each([
  [undefined, 1, 0.1],
  [0.1, 9, 0.2],
  [51.2, 1, 60],
  [60, 10, 0.1],
])("after a pause of %s s and a run of %d s, the next pause is %d s", (last, ranSec, pauseSec) => {
  expect(afterExit({ ...NEW_RECORD, pauseSec: last }, { ...EXIT, ranSec }, 100)).toEqual({
    crashes: 1,
    pauseSec,
    retryAt: 100 + pauseSec,
  });
});

it.each([
  [{}, "Command exited with status 1"],
  [{ message: "MEMORY STATISTICS", reason: "REASON_CONTAINER_LIMITATION_MEMORY" }, "Memory limit exceeded"],
])("the last failure names its cause: %j", (end, cause) => {
  expect(afterExit(NEW_RECORD, { ...EXIT, ...end, limit: 0 }, 0).refusal).toContain(
    `${cause}, and its restart policy`,
  );
});

it.each([{ state: "TASK_KILLED" }, { message: "Failed to fetch: Command exited with status 1" }])(
  "an end that the program has not caused keeps the usual pauses: %j",
  (end) => expect(afterExit(NEW_RECORD, { ...EXIT, ...end }, 0)).toEqual({}),
);

it("the new version of an update keeps the usual pauses", () => {
  expect(afterExit(NEW_RECORD, { ...EXIT, isOnTrial: true }, 0)).toEqual({ crashes: 1 });
});

it.each([
  [{}, true],
  [{ message: "Command terminated with signal Killed" }, true],
  [{ message: undefined, reason: "REASON_CONTAINER_LIMITATION_MEMORY" }, true],
  [{ message: "Command terminated with signal Terminated" }, undefined],
  [{ message: "Command exited with status 143" }, undefined],
  [{ message: "Failed to launch container" }, undefined],
  [{ state: "TASK_KILLED" }, undefined],
  [{ state: "TASK_FINISHED" }, undefined],
])("only a failure of the program uses up its restarts: %j", (end, isGivenUp) => {
  expect(afterExit({ ...NEW_RECORD, crashes: 1 }, { ...EXIT, ...end }, 0).isGivenUp).toBe(isGivenUp);
});

describe("a program that may be a one-time step", () => {
  const STEP: Exit = { ...EXIT, mayBeOneOff: true, limit: Infinity };

  it("is given up after its first failure, with advice on how to try again", () => {
    expect(afterExit(NEW_RECORD, STEP, 0)).toEqual({
      crashes: 1,
      isGivenUp: true,
      refusal:
        "Command exited with status 1, and it has no restart policy; to try again, use the command restart, or give it 'restart: on-failure'",
    });
  });

  it.each([
    ["Command terminated with signal Killed", 1],
    ["Command exited with status 137", 1],
    ["Command terminated with signal Terminated", 0],
  ])("restarts after a signal: %s", (message, crashes) => {
    expect(afterExit(NEW_RECORD, { ...STEP, message }, 0)).toEqual({ crashes, pauseSec: 0.1, retryAt: 0.1 });
  });
});
