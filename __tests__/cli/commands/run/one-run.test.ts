import { exitCodeOf } from "../../../../cli/commands/run/one-run";
import { progress, warn } from "../../../../client/terminal/print";

jest.mock("../../../../client/terminal/print");

it.each([
  [{ state: "TASK_FINISHED" }, false, 0, /^$/],
  [{ message: "Command exited with status 7" }, false, 7, /^$/],
  [{ message: "Command terminated with signal Segmentation fault" }, false, 139, /Segmentation fault/],
  [{ reason: "REASON_MAX_COMPLETION_TIME_REACHED" }, true, 124, /time limit/],
  [{ reason: "REASON_CONTAINER_LIMITATION_MEMORY" }, true, 137, /--memory/],
  [{ message: "Command exited with status 7" }, true, 2, /TASK_FAILED after 3s/],
  [{ state: "TASK_LOST", message: "Agent removed" }, false, 2, /TASK_LOST.*Agent removed/],
  [{ state: undefined, message: "no such flag" }, false, 2, /no state.*\nno such flag/],
])("a task that ends with %j, and is held: %s, has the exit code %d", (status, isHeld, code, printed) => {
  jest.clearAllMocks();

  expect(exitCodeOf({ task: "t", seconds: 3, hasRun: true, state: "TASK_FAILED", ...status }, isHeld)).toBe(
    code,
  );
  expect([warn, progress].flatMap((one) => jest.mocked(one).mock.calls).join()).toMatch(printed);
});
