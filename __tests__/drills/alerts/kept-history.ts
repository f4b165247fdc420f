import { AGENT_TASK, PAGE_TASK } from "../../../lib/monitoring/names";
import type { LabMachine } from "../../../tools/simulation/lab";
import type { LabPlace } from "../../../tools/simulation/lab/run-lab";
import { within } from "../../../tools/simulation/lab/within";
import { SKIP_SYNTH } from "../../../tools/simulation/project/narrated-run";
import { declareOnly, sockShopCode } from "../../../development/package/declare-services";
import { SECOND_RELEASE } from "../../../development/package/extract-commit";
import { updateApp } from "../../../development/package/update-app";
import { BOTH_STACKS, cdktf } from "../cdktf-command";
import { query } from "../hosts/monitoring-page";
import { LabCluster } from "../lab-cluster";
import { sockShop } from "../sock-shop-command";
import { startEarlier } from "../upgrades/earlier-release";
import type { Steps } from "../upgrades/steps";

const SERVICES = ["carts", "carts-db"];

/** How long Prometheus may take to find its first numbers, or to answer after a start, in seconds. */
const SOON = 120;

/** Takes over a cluster whose Prometheus has its data in its container. */
export async function keptHistory(place: LabPlace): Promise<Steps> {
  const project = await startEarlier(place, SECOND_RELEASE, { monitoring: true, agentCount: 2 });
  declareOnly(project.project, SERVICES, sockShopCode(project.project));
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
      await within(SOON, "that time", () => {
        if (Date.now() / 1000 < then + 10) throw new Error("it has not come");
      });
      await hasHistory();
    },
    "a deploy of this version restarts only the tasks of the monitoring, and keeps its history": async () => {
      updateApp(project.project);
      declareOnly(project.project, SERVICES);
      const ended = await cluster.endedBy(() => deploy().then(() => cluster.untilHealthy()));
      const restarted = new Set(ended.map(({ name }) => name));
      if ([...restarted].sort().join() !== [AGENT_TASK, PAGE_TASK].join())
        throw new Error(`only ${AGENT_TASK} and ${PAGE_TASK} must restart, got ${[...restarted].join(", ")}`);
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
