import { AGENT, itReplaysRecordings } from "../../mesos/conformance/replays";
import { programsFolder } from "./machines/prepare";
import { RecordedCluster } from "./machines/recorded-cluster";
import { TestLab } from "./machines/test-lab";

const NAMES = { cluster: "cluster-a", task: "task-a", image: "rabbitmq:3.6.8" };

describe("the lab's simulators match the recordings of a real Mesos", () => {
  let lab: TestLab;
  let stand: RecordedCluster;
  beforeAll(async () => {
    lab = await TestLab.open(programsFolder());
    stand = new RecordedCluster(await lab.boot(), { name: NAMES.cluster, resources: AGENT });
    await stand.start();
  });
  beforeEach(() => stand.startAgent());
  afterAll(() => lab.close());

  itReplaysRecordings((replay) => replay(stand, NAMES));
});
