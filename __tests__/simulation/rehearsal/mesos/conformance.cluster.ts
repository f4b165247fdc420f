import * as fc from "fast-check";
import { expectEventually, processesWith } from "../support";
import {
  AGENT,
  AGENT_OF_THREE,
  expectRecordedOrphan,
  expectRecordedSurvivor,
  itReplaysRecordings,
} from "../../mesos/conformance/replays";
import { LASTING, timeOver } from "../../mesos/conformance/situation";
import { IS_RUNNING, IS_SUBSCRIBED, jsonOf } from "../../mesos/conformance/stand";
import { ClusterOptions, StandInCluster, StandInMachines } from "./conformance/stand-in-cluster";
import { runAsides, World, WORLDS } from "./conformance/world";

/** What is chosen depends on it. */
const SEED = 20_261_123;

/** How many worlds a situation is played in. */
const RUNS = 3;

describe("the simulator matches the recordings of a real Mesos", () => {
  let machines: StandInMachines;
  beforeAll(async () => {
    const third = await fc.sample(fc.nat(250), { seed: SEED, numRuns: 3 });
    machines = await StandInMachines.boot(third.map((octet, n) => `10.${n}.${octet}.4`));
  });
  afterAll(() => machines.close());

  const form = (world: World, options: Partial<ClusterOptions> = {}) =>
    machines.form({
      name: world.cluster,
      masters: world.masters,
      agents: world.agents,
      resources: AGENT,
      ...options,
    });
  const inManyWorlds = (check: (world: World) => Promise<void>) =>
    fc.assert(fc.property(WORLDS, check), { seed: SEED, numRuns: RUNS, endOnFailure: true });

  itReplaysRecordings((replay, { hasOneAgent, losesAgents }) =>
    inManyWorlds((world) => {
      const stand = form(world, {
        ...(hasOneAgent && { agents: 1 }),
        ...(losesAgents && { masters: [world.masters[0]], agentTimeoutSec: 0.01 }),
      });
      return replay(stand, {
        ...world,
        before: () => runAsides(stand, world.before, world),
        after: () => runAsides(stand, world.after, world),
      });
    }),
  );

  it("15-leader-and-launcher-died, and the orphan exits with a teardown on the new leader", async () => {
    await inManyWorlds(async (world) => {
      const [leader, next, follower] = world.masters;
      const stand = form(world, { resources: AGENT_OF_THREE, agents: 1 });
      const kill = new AbortController();
      const orphan = await runAside(stand, world, "orphan", kill.signal);
      const keep = await runAside(stand, world, "keep");
      await runAsides(stand, world.before, world);
      stand.cluster.masterDown(leader);
      kill.abort();
      await stand.until(({ frameworks }) => frameworks.some(({ id, active }) => id === keep && active));

      expectRecordedOrphan({
        state: await jsonOf(stand, "/state"),
        frameworks: [orphan, keep],
        names: {
          [`${world.task}-orphan`]: "ORPHAN",
          [`${world.task}-keep`]: "KEEP",
          [world.cluster]: "CLUSTER",
        },
      });

      const tearDownAt = (master: string) =>
        stand.ask(
          `http://${master}:5050/teardown`,
          ...["--data", `frameworkId=${orphan}`, "--write-out", "%{http_code} %{redirect_url}"],
        );
      expect(await tearDownAt(follower)).toBe(`307 http://${next}:5050/teardown`);
      expect(await tearDownAt(next)).toBe("200 ");
      expect(stand.state.frameworks.map(({ id }) => id)).not.toContain(orphan);
      await expectEventually(() => processesWith(sleepOf(`${world.task}-orphan`)).length === 0);
      expect(processesWith(sleepOf(`${world.task}-keep`))).not.toEqual([]);
      expect(stand.state.frameworks.find(({ id }) => id === keep)?.tasks).toMatchObject([
        { state: "TASK_RUNNING" },
      ]);
    });
  });

  it("16-master-failover-launcher-survived", async () => {
    await inManyWorlds(async (world) => {
      const stand = form(world);
      const flags = [...LASTING, "--checkpoint", "--no-partition_aware"];
      const execution = stand.execute([`--master=${zooKeeper(world)}`, `--name=${world.task}`, ...flags]);
      await execution.prints(IS_RUNNING);
      const [first, next] = world.masters;
      stand.cluster.masterDown(first);
      await execution.prints(IS_SUBSCRIBED, 2);

      await timeOver(stand, execution);
      await execution.exit();

      expectRecordedSurvivor(execution.output, world.task);
      expect(execution.output).toContain(`New master detected at master@${next}:5050`);
    });
  });
});

/** Starts a task that goes on, and whose output nobody needs; settles with its framework. */
async function runAside(
  stand: StandInCluster,
  world: World,
  name: string,
  gone?: AbortSignal,
): Promise<string> {
  const known = stand.state.frameworks.map(({ id }) => id);
  const id = `${world.task}-${name}`;
  const flags = [
    `--command=${sleepOf(id)}`,
    "--resources=cpus:0.1;mem:32",
    "--checkpoint",
    "--no-partition_aware",
  ];
  void stand.executeAside([`--master=${zooKeeper(world)}`, `--name=${id}`, ...flags], gone);
  const own = () => stand.state.frameworks.find(({ id }) => !known.includes(id));
  await stand.until(() => own()?.tasks[0]?.state === "TASK_RUNNING");
  return own()?.id ?? "";
}

/** A command that goes on, and can be told from all others of this host. */
function sleepOf(task: string): string {
  return `: ${task} ${process.pid}; exec sleep 300`;
}

function zooKeeper({ masters }: World): string {
  return `zk://${masters.map((host) => `${host}:2181`).join(",")}/mesos`;
}
