import { mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";

import { takeTimeSlot } from "../../../../client/cluster/ssh/rate-limit";
import { temporaryDirectory } from "../../../simulation/rehearsal/support";

const { directory, remove } = temporaryDirectory();
afterAll(remove);

test("connections to a machine that limits them are 8 seconds apart, and others at once", () => {
  jest.spyOn(Date, "now").mockReturnValue(80_000_000);
  const wait = jest.spyOn(Atomics, "wait").mockReturnValue("timed-out");
  mkdirSync(join(directory, ".turns/i-1/9999"), { recursive: true });
  for (const name of ["i-1", "i-1", "i-2", "i-1", "i-2"]) takeTimeSlot(directory, name);
  const waited = wait.mock.calls.map(([, , , milliseconds]) => milliseconds);
  jest.restoreAllMocks();

  expect(waited).toEqual([8_000, 16_000]);
  expect(readdirSync(join(directory, ".turns/i-1"))).toEqual(["10000", "10001", "10002"]);
});
