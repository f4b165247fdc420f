import { isCrashLooping } from "../../../machines/launcher/commands/reports/crash-loop";
import { NEW_RECORD } from "../../../machines/launcher/model/record";
import { withState } from "../../../machines/launcher/services/backoff";

const times = (count: number, state: string) => Array<string>(count).fill(state);

it.each([
  ["four crashes", times(4, "TASK_FAILED"), 60, true],
  ["four exits with 0", times(4, "TASK_FINISHED"), 60, true],
  ["three crashes", times(3, "TASK_FAILED"), 500, false],
  ["many crashes within a minute", times(9, "TASK_FAILED"), 59, false],
  ["one crash after lost agents", [...times(3, "TASK_LOST"), "TASK_FAILED"], 500, false],
  ["four crashes and a try that still runs", [...times(4, "TASK_FAILED"), "TASK_RUNNING"], 500, false],
])("decides whether to give up after %s", (_, states, waitedSec, expected) => {
  const record = states.reduce((last, state) => withState(last, 1, state, ["message: 'ended'"]), NEW_RECORD);

  expect(isCrashLooping({ ...record, failures: states.length }, waitedSec, 600)).toBe(expected);
});
