import { pathsOf } from "../../../machines/runtime/model/paths";
import { respondsWithin } from "../../../machines/launcher/system/control-socket";
import type { Host } from "../../../machines/runtime/system/ports";
import { Sandbox } from "../../rootfs/sandbox";
import { TestHost } from "../support/test-host";

test("the wait for a launcher that never answers ends at its limit", async () => {
  const sandbox = new Sandbox();
  let elapsed = 0;
  // The socket is real, so the simulated clock could not tell when a call has ended.
  const clock = { elapsed: () => elapsed, sleep: async () => void (elapsed += 20) };
  const host: Host = Object.assign(new TestHost(), {
    paths: { ...pathsOf("/launcher"), run: sandbox.directory },
    clock,
  });

  const hasAnswered = await respondsWithin(host, 60).finally(() => sandbox.remove());

  expect({ hasAnswered, elapsed }).toEqual({ hasAnswered: false, elapsed: 60 });
});
