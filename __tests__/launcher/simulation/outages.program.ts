/** Interruptions and races after which the masters must recover without another command. */
import { PATHS } from "./host-process";
import { Story } from "./story";
import type { ServiceSpec } from "./workload";

const WEB: ServiceSpec = {
  name: "cache",
  replicas: 1,
  version: "good-0",
  update: "START_FIRST",
  isChecked: true,
};

describe("an agent whose drain is interrupted", () => {
  /** Returns a function that tells whether the agent is still closed. */
  async function interrupt(story: Story, command: string): Promise<() => boolean> {
    const { operator, world, cluster } = story;
    await operator.deploy(WEB, false);
    const [{ id, machine }, { master }] = [story.agentOf("cache-1"), story];
    const isClosed = () => cluster.registry.entries.get(id)?.deactivated === true;
    void master.run(command, [machine.address]);
    while (!isClosed()) await world.sleep(0.1);
    await world.sleep(1);
    master.losePower();
    return isClosed;
  }

  it.each(["drain-agent", "relieve-agent"])(
    "gets tasks again, though the master of %s stays away",
    (command) =>
      Story.play(async (story) => {
        const isClosed = await interrupt(story, command);
        await story.world.sleep(100);
        expect(isClosed()).toBe(true);

        await story.world.sleep(100);
        expect([isClosed(), story.judge.lacks(story.cluster)]).toEqual([false, undefined]);
      }, 3),
  );

  it("stays closed on a cluster that others have set up", () =>
    Story.play(async (story) => {
      for (const { disk } of story.masters) disk.remove(PATHS.facts);
      const isClosed = await interrupt(story, "relieve-agent");
      await story.world.sleep(200);

      expect(isClosed()).toBe(true);
    }, 3));
});
