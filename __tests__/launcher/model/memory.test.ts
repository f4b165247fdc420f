import { parseUpdate } from "../../../machines/launcher/daemon/execute-output";
import type { Update } from "../../../machines/launcher/daemon/controller";
import { exceededLimit, parseLimitation, statusesOf } from "../../../machines/launcher/model/memory";
import type { TaskV1 } from "../../../machines/runtime/model/mesos-json";
import { detailsOf } from "../../../machines/launcher/services/backoff";

/** Mesos' message with version 2 of control groups. */
const MESSAGE = "Memory limit exceeded: \nMEMORY STATISTICS post-OOM: \nanon: 1MB\nfile: 0B\nkernel: 8KB\n";
const REASON = "REASON_CONTAINER_LIMITATION_MEMORY";

describe("the end of a task that has exceeded its memory limit", () => {
  it.each([
    ["mem:96", "Memory limit exceeded: 64 MiB"],
    ["mem:0", "Memory limit exceeded"],
    ["disk:96", undefined],
    [undefined, undefined],
  ])("is described for the limitation %s as: %s", (limitation, expected) => {
    expect(exceededLimit(parseLimitation(limitation))).toBe(expected);
  });

  it("names the declared limit in the statuses, from which deploys and jobs report", () => {
    const statuses = [
      { state: "TASK_RUNNING" },
      { state: "TASK_FAILED", message: MESSAGE, limitation: parseLimitation("mem:96") },
    ];

    expect(statusesOf({ statuses } as unknown as TaskV1).map(({ message }) => message)).toEqual([
      undefined,
      "Memory limit exceeded: 64 MiB",
    ]);
  });

  it("names only the declared limit in the launcher's log and the last states", () => {
    const update = parseUpdate([
      "Received status update TASK_FAILED for task 'web'",
      ...`  message: '${MESSAGE}'`.split("\n"),
      `  reason: ${REASON}`,
      '  resource limit violation: [{"name":"mem","scalar":{"value":96.0},"type":"SCALAR"}]',
    ]);

    expect(detailsOf(update as Update)).toEqual([
      "message: 'Memory limit exceeded: 64 MiB'",
      `reason: ${REASON}`,
    ]);
  });
});
