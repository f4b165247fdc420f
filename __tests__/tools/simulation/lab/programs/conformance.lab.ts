import { comparable } from "../../mesos/conformance/observation";
import { recording } from "../../mesos/conformance/recording";
import { LOST_AGENTS, play, playLostAgent, recordingOf, SITUATIONS } from "../../mesos/conformance/situation";
import { programsFolder } from "./machines/prepare";
import { RecordedCluster } from "./machines/recorded-cluster";
import { TestLab } from "./machines/test-lab";

/** Resources of the agent in the recordings. */
const AGENT = "disk:20000;mem:4096;cpus:2;ports:[31000-32000]";

const NAMES = { cluster: "cluster-a", task: "task-a", image: "rabbitmq:3.6.8" };

describe("what a real Mesos did, the programs of the lab do", () => {
  let lab: TestLab;
  let stand: RecordedCluster;
  beforeAll(async () => {
    lab = await TestLab.open(programsFolder());
    stand = new RecordedCluster(await lab.boot(), { name: NAMES.cluster, resources: AGENT });
    await stand.start();
  });
  beforeEach(() => stand.startAgent());
  afterAll(() => lab.close());

  it.each(SITUATIONS)("$folder", async (situation) => {
    const recorded = recordingOf(situation);

    const played = await play(situation, recorded, stand, NAMES);

    expect(comparable(played)).toEqual(comparable(recorded));
  });

  it.each(LOST_AGENTS)("$folder", async (situation) => {
    const played = await playLostAgent(situation, stand, NAMES.task);

    const recorded = recording(situation.folder, { [situation.task]: "TASK" });
    expect(comparable(played)).toEqual(comparable(recorded));
  });
});
