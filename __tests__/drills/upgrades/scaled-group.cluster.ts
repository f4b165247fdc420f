import type { CloudObject } from "../../../tools/simulation/aws/provider";
import { groupOf } from "../../../tools/simulation/aws/provider/aws/auto-scaling";
import type { LabPlace } from "../../../tools/simulation/lab/run-lab";
import { within } from "../../../tools/simulation/lab/within";
import { updateApp } from "../../../development/package/update-app";
import { cdktf, MESOS_STACK } from "../cdktf-command";
import { changeContext } from "../edit-project";
import { describeStory, lab, type Steps } from "../harness";
import { LabCluster } from "../lab-cluster";
import { BEFORE_LEVELS, startEarlier } from "./earlier-release";
import { keepingIdentities } from "./identities";

const ENV = { CDKTF_MESOS_MASTER_COUNT: "1", CDKTF_MESOS_AGENT_COUNT: "1" };

/** How long a machine of a group may take from its start until it is an agent, in seconds. */
const JOINING_SEC = 180;

describeStory({
  name: "scaled-group",
  title: "a group that AWS scales keeps its machine, and those of the old and the new template join",
  machines: lab(),
  start: scaledGroup,
});

/** Upgrades a cluster with a group that AWS scales, whose files were in the same secret as its passwords. */
async function scaledGroup(place: LabPlace): Promise<Steps> {
  const project = await startEarlier(place, BEFORE_LEVELS);
  const cluster = new LabCluster(place.lab);
  const deploy = async (minCount: number) => {
    changeContext(project, { agentGroups: { Burst: { agentType: "t3.large", minCount, maxCount: 3 } } });
    await cdktf(project, ["deploy", ...MESOS_STACK], ENV);
  };
  const machines = () => project.provider.cloud.objects("aws_instance").filter((one) => groupOf(one));
  let first: CloudObject;
  return {
    [`${BEFORE_LEVELS} deploys a group with one machine`]: async () => {
      await deploy(1);
      await untilJoined(cluster, 2);
      [first] = machines() as [CloudObject];
    },
    "a deploy of this version keeps all machines": async () => {
      updateApp(project.project);
      await keepingIdentities(cluster, () => deploy(1));
    },
    "a machine of the new template joins": async () => {
      await deploy(2);
      await untilJoined(cluster, 3);
    },
    "a machine of the old template joins, as if AWS had started it during the upgrade": async () => {
      const address = String(first.private_ip).replace(/\d+$/, (last) => String(Number(last) + 5));
      await place.lab.hooks.created?.("aws_instance", {
        ...first,
        id: "i-0123456789abcdef0",
        private_ip: address,
      });
      await untilJoined(cluster, 4);
    },
  };
}

async function untilJoined(cluster: LabCluster, agents: number): Promise<void> {
  await within(JOINING_SEC, "the group", async () => {
    const { length } = (await cluster.leading()).state.slaves;
    if (length !== agents) throw new Error(`${length} of ${agents} agents have joined`);
  });
  await cluster.untilHealthy();
}
