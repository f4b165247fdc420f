import type { LabPlace } from "../../../tools/simulation/lab/run-lab";
import { FIRST_RELEASE } from "../../../development/package/extract-commit";
import { BOTH_STACKS, cdktf, MESOS_STACK } from "../cdktf-command";
import { describeStory, lab, type Steps } from "../harness";
import { LabCluster } from "../lab-cluster";
import { startEarlierShop } from "./earlier-release";
import { leaveFailedUnit, replaceAll } from "./first-release";

const ENV = { CDKTF_MESOS_MASTER_COUNT: "1", CDKTF_MESOS_AGENT_COUNT: "1", CDKTF_MESOS_TLS: "true" };

const SERVICES = ["catalogue", "catalogue-db"];

describeStory({
  name: "takeover-tls",
  title: "a cluster of the first release with TLS runs tasks once its agents are replaced",
  machines: lab(),
  start,
});

async function start(place: LabPlace): Promise<Steps> {
  const { project, update } = await startEarlierShop(place, FIRST_RELEASE, SERVICES);
  const cluster = new LabCluster(place.lab);
  return {
    [`${FIRST_RELEASE} deploys a cluster with TLS, on which no task can start`]: async () => {
      await cdktf(project, ["deploy", ...MESOS_STACK], ENV);
      await leaveFailedUnit(cluster);
    },
    "after the steps in docs/upgrade.md, all services run, and the master is the same": async () => {
      const [master] = cluster.masters;
      update();
      await cdktf(project, ["synth"], ENV);
      await replaceAll(project, "Agent", ENV);
      await cdktf(project, ["deploy", ...BOTH_STACKS], ENV);
      await cluster.remember();
      await cluster.untilHealthy();
      expect(Object.keys(cluster.declared).sort()).toEqual(SERVICES);
      expect(cluster.masters.map(({ id }) => id)).toEqual([master?.id]);
    },
  };
}
