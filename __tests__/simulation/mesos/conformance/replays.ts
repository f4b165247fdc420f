/** The tests with which each simulator of Mesos is checked against the recordings. */
import { comparable, type Observation } from "./observation";
import { recording } from "./recording";
import { type Circumstances, LOST_AGENTS, play, playLostAgent, recordingOf, SITUATIONS } from "./situation";
import type { Stand } from "./stand";

/** Resources of the agents in the recordings with one master, and in those with three. */
export const AGENT = "disk:20000;mem:4096;cpus:2;ports:[31000-32000]";
export const AGENT_OF_THREE = "disk:1000;mem:2048;cpus:2;ports:[31000-32000]";

/** The cluster that a replay needs. */
interface Needs {
  readonly hasOneAgent?: boolean;
  /** If so, it has one master. */
  readonly losesAgents?: boolean;
}

type Replay = (stand: Stand, circumstances: Circumstances) => Promise<void>;

/** Declares a test for each recording without a change of leader. `run` calls the replay with one cluster, or with several in turn. */
export function itReplaysRecordings(run: (replay: Replay, needs: Needs) => Promise<void>): void {
  it.each(SITUATIONS)("$folder", (situation) => {
    const recorded = recordingOf(situation);
    const replay: Replay = async (stand, circumstances) =>
      expectSame(await play(situation, recorded, stand, circumstances), recorded);
    return run(replay, { hasOneAgent: situation.copies !== undefined });
  });

  it.each(LOST_AGENTS)("$folder", (situation) => {
    const recorded = recording(situation.folder, { [situation.task]: "TASK" });
    const replay: Replay = async (stand, { task }) =>
      expectSame(await playLostAgent(situation, stand, task), recorded);
    return run(replay, { losesAgents: true });
  });
}

/** Checks `/state` after the leader has died with the mesos-execute of the task ORPHAN, but not with that of KEEP. */
export function expectRecordedOrphan(played: Pick<Observation, "state" | "frameworks" | "names">): void {
  const names = { orphan: "ORPHAN", keep: "KEEP", ha: "CLUSTER", 5052: "5050", 5061: "5051", 5062: "5051" };
  const recorded = recording("15-leader-and-launcher-died", names);
  const { frameworks } = recorded.state as { frameworks: { id: string }[] };
  expectSame({ ...played, outputs: [] }, { ...recorded, frameworks: frameworks.map(({ id }) => id) });
}

/** Checks the output of a mesos-execute that has found the next leader. */
export function expectRecordedSurvivor(output: string, task: string): void {
  const recorded = recording("16-master-failover-launcher-survived", {
    keep: "TASK",
    5051: "5050",
    5052: "5050",
  });
  expectSame({ outputs: [output], names: { [task]: "TASK" } }, recorded);
}

function expectSame(played: Observation, recorded: Observation): void {
  expect(comparable(played)).toEqual(comparable(recorded));
}
