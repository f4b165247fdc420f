import { setTimeout as sleep } from "node:timers/promises";
import { AGENT_TASK, PAGE_TASK } from "../../../lib/contracts/monitoring-names";
import type { LabMachine } from "../../../tools/simulation/lab";
import type { LabPlace } from "../../../tools/simulation/lab/run-lab";
import { within } from "../../../tools/simulation/lab/within";
import { SKIP_SYNTH } from "../../../tools/simulation/project/narrated-run";
import { SECOND_RELEASE } from "../../../development/package/extract-commit";
import { BOTH_STACKS, cdktf } from "../cdktf-command";
import { describeStory, type Steps } from "../harness";
import { query } from "../hosts/monitoring-page";
import { LabCluster } from "../lab-cluster";
import { sockShop } from "../sock-shop-command";
import { startEarlierShop } from "../upgrades/earlier-release";
import { MONITORING_LAB } from "./monitoring-lab";

const SERVICES = ["carts", "carts-db"];

/** How long Prometheus may take to find its first numbers, or to answer after a start, in seconds. */
const SOON = 120;

describeStory({
  name: "history",
  title: "the monitoring of an earlier release keeps its history",
  machines: MONITORING_LAB,
  start: keptHistory,
});

/** Takes over a cluster whose Prometheus has its data in its container. */
async function keptHistory(place: LabPlace): Promise<Steps> {
  const { project, update } = await startEarlierShop(place, SECOND_RELEASE, SERVICES, {
    monitoring: true,
    agentCount: 2,
  });
  const cluster = new LabCluster(project.account);
  const deploy = () => cdktf(project, ["deploy", ...BOTH_STACKS]);
  let then = 0;
  const hasHistory = () =>
    within(SOON, "the numbers of the earlier release", async () => {
      const found = await query(
        cluster.agents[0] as LabMachine,
        `task:copies:running{task="carts"} @ ${then}`,
      );
      if (found[0] !== 1)
        throw new Error(`carts must have had one replica at ${then}, got [${found.join()}]`);
    });
  return {
    [`${SECOND_RELEASE} makes a cluster with monitoring on AWS`]: async () => {
      await deploy();
      await cluster.remember();
      // a time in which the first numbers will be
      then = Math.floor(Date.now() / 1000) + 60;
      await sleep(70_000);
      await hasHistory();
    },
    "a deploy of this version restarts only the tasks of the monitoring, and keeps its history": async () => {
      update();
      const ended = await cluster.endedBy(() => deploy().then(() => cluster.untilHealthy()));
      expect(new Set(ended.map(({ name }) => name))).toEqual(new Set([AGENT_TASK, PAGE_TASK]));
      await hasHistory();
    },
    "the next deploy restarts nothing": () => cluster.whileTasksGoOn(deploy),
    "the history survives a restart of Prometheus": async () => {
      await sockShop(project, ["restart", PAGE_TASK]);
      await hasHistory();
    },
    "the cluster is destroyed": () => cdktf(project, ["destroy", ...BOTH_STACKS, SKIP_SYNTH]),
  };
}
