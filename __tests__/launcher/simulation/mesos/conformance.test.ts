import {
  AGENT,
  AGENT_OF_THREE,
  expectRecordedOrphan,
  expectRecordedSurvivor,
  itReplaysRecordings,
} from "../../../simulation/mesos/conformance/replays";
import { LASTING } from "../../../simulation/mesos/conformance/situation";
import { IS_RUNNING, IS_SUBSCRIBED, jsonOf } from "../../../simulation/mesos/conformance/stand";
import { CLUSTER, SimulatedStand, taskId } from "./stand";

describe("the Mesos in simulated time matches the recordings of a real one", () => {
  itReplaysRecordings(async (replay) =>
    replay(await SimulatedStand.start(1, AGENT), { cluster: CLUSTER, task: taskId("task"), image: "app:1" }),
  );

  it("15-leader-and-launcher-died, and 16-master-failover-launcher-survived", async () => {
    const stand = await SimulatedStand.start(3, AGENT_OF_THREE);
    const flags = ["--master=zk://10.0.0.1:2181/mesos", ...LASTING, "--checkpoint", "--no-partition_aware"];
    const run = (name: string) => stand.execute([`--name=${taskId(name)}`, ...flags]);
    const [orphan, keep] = [run("orphan"), run("keep")];
    await orphan.prints(IS_RUNNING);
    await keep.prints(IS_RUNNING);
    await stand.settle();

    stand.restartMaster();
    await orphan.signal("KILL");
    await keep.prints(IS_SUBSCRIBED, 2);

    expectRecordedOrphan({
      state: await jsonOf(stand, "/state"),
      frameworks: [orphan.framework ?? "", keep.framework ?? ""],
      names: { [taskId("orphan")]: "ORPHAN", [taskId("keep")]: "KEEP", [CLUSTER]: "CLUSTER" },
    });
    expectRecordedSurvivor(keep.output, taskId("keep"));
  });
});
