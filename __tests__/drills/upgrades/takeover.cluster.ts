import { SOCK_SHOP_SERVICES } from "../../../lib/sock-shop/services";
import type { LabPlace } from "../../../tools/simulation/lab/run-lab";
import { SKIP_SYNTH } from "../../../tools/simulation/project/narrated-run";
import { FIRST_RELEASE } from "../../../development/package/extract-commit";
import { BOTH_STACKS, cdktf } from "../cdktf-command";
import { describeStory, lab, type Steps } from "../harness";
import { connectCommand, inContainer, LabCluster, mustSucceed, runScript } from "../lab-cluster";
import { startEarlierShop } from "./earlier-release";
import { leaveFailedUnit, replaceAll } from "./first-release";

const ENV = { CDKTF_MESOS_MASTER_COUNT: "1", CDKTF_MESOS_AGENT_COUNT: "2" };

/** This version corrects the definition of one of them. A rehearsal takes over the whole shop. */
const SERVICES = ["payment", "carts", "carts-db"];

/** A checksum of every file below the secrets of a machine. */
const SECRETS = "cd /etc/cdktf-mesos/secrets && find . -type f ! -name joined | sort | xargs sha256sum";

describeStory({
  name: "takeover",
  title: "a cluster of the first release is taken over, and survives the replacement of its only master",
  machines: lab(),
  start,
});

async function start(place: LabPlace): Promise<Steps> {
  const { project, update } = await startEarlierShop(place, FIRST_RELEASE, SERVICES);
  const cluster = new LabCluster(place.lab);
  return {
    [`${FIRST_RELEASE} deploys a cluster with one master on AWS`]: async () => {
      await cdktf(project, ["deploy", ...BOTH_STACKS], ENV);
      await cluster.remember();
      await cluster.untilHealthy();
    },
    "a deploy of this version keeps every machine, task and password, and clears a failed unit": async () => {
      const before = await factsOf(cluster);
      await leaveFailedUnit(cluster);
      update();
      await cdktf(project, ["deploy", ...BOTH_STACKS], ENV);
      await cluster.untilHealthy();
      expect(await factsOf(cluster)).toEqual(before);
    },
    "with a new master, all services answer on the network of the old agents": async () => {
      const before = await factsOf(cluster);
      await replaceAll(project, "Master", ENV);
      await cdktf(project, ["deploy", ...BOTH_STACKS, SKIP_SYNTH], ENV);
      await cluster.untilHealthy();
      await connectToServices(cluster);
      const after = await factsOf(cluster);
      expect(after.masters).not.toContain(before.masters[0]);
      expect(after.agents).toEqual(before.agents);
    },
    "a destroy leaves nothing": async () => {
      await cdktf(project, ["destroy", ...BOTH_STACKS, SKIP_SYNTH], ENV);
      for (const stack of ["mesos", "sock-shop"]) expect(project.state(stack).resources).toEqual([]);
      expect(place.lab.machines()).toEqual([]);
    },
  };
}

async function factsOf(cluster: LabCluster) {
  return {
    masters: cluster.masters.map(({ id }) => id),
    agents: cluster.agents.map(({ id }) => id),
    tasks: (await cluster.tasks()).map(({ id, framework }) => `${id} ${framework}`).sort(),
    secrets: await Promise.all(cluster.all.map((machine) => runScript(machine, SECRETS))),
  };
}

/** Mesos may put all tasks on one agent, so the agents connect too. Tasks of the first release are not protected. */
async function connectToServices(cluster: LabCluster): Promise<void> {
  const tasks = await cluster.tasks();
  for (const { name, ports } of SOCK_SHOP_SERVICES.filter((one) => SERVICES.includes(one.name))) {
    const connect = connectCommand(name, ports?.[0]);
    for (const agent of cluster.agents) await mustSucceed(agent, ...connect);
    for (const { machine, id } of tasks)
      expect(await inContainer(machine, id, ...connect)).toMatchObject({ code: 0 });
  }
}
