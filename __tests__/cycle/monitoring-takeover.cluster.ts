import { SECOND_RELEASE } from "../../development/package/extract-commit";
import { becomes } from "../rootfs/router/router-machine";
import { ReleasedCluster } from "./released-cluster";

const SHAPE = { CDKTF_MESOS_MONITORING: "true" };

describe(`a cluster with the real Prometheus, made by release ${SECOND_RELEASE}`, () => {
  let cluster: ReleasedCluster;

  beforeAll(async () => {
    cluster = await ReleasedCluster.start(SECOND_RELEASE, true);
    await cluster.deploy(SHAPE);
  });

  afterAll(() => cluster.close());

  /** The output of a command on all machines together. */
  async function onAll(command: string): Promise<string> {
    const { account } = cluster.project;
    const runs = account
      .machines()
      .map(async ({ id }) => account.machine(id)?.run(["/bin/bash", "-c", command]));
    return (await Promise.all(runs)).map((run) => run?.stdout).join("");
  }

  it("is taken over with its history, and restarts only the monitoring", async () => {
    const { machines, tasks } = await cluster.identities();
    const log = "/var/lib/mesos/agent/provisioner/containers/*/rootfs/prometheus/wal/00000000";
    await becomes(async () => (await onAll(`find ${log} -size +1k`)) !== "", true);
    const beginning = await onAll(`cat ${log} | head --bytes=500 | base64`);
    cluster.update();

    await cluster.deploy(SHAPE);

    const kept = Object.entries(tasks).filter(([name]) => !/^(monitoring|agent-metrics)-/.test(name));
    expect(await cluster.identities()).toMatchObject({ machines, tasks: Object.fromEntries(kept) });
    const copied = "/var/lib/cdktf-mesos-volumes/*/monitoring-history/data/wal/00000000";
    expect(await onAll(`cat ${copied} | head --bytes=500 | base64`)).toBe(beginning);
  });

  it("is destroyed, and nothing is left", () => cluster.expectDestroyed(SHAPE));
});
