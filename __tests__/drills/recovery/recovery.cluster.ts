// A cluster on AWS must recover by itself when its processes, machines and networks fail.
import { declareOnly } from "../../../development/package/declare-services";
import { bootResult } from "../../../simulation/lab/boot-result";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { DRILLS } from ".";
import { ChangingShop, SMALL_SHOP } from "../changes/changing-shop";
import { describeCluster, lab, type RunOptions } from "../harness";
import { session } from "../harness/session";
import { onItsCluster } from "./drill";

/** The gate plays these on hosts, and neither AWS nor further masters change them. */
const IN_GATE = ["kept-logs", "launcher-killed", "task-killed"];

describeCluster(
  {
    name: "recovery",
    masters: 3,
    agents: 2,
    machines: lab({
      settings: ({ masters, agents }) => ({
        CDKTF_MESOS_MASTER_COUNT: String(masters),
        CDKTF_MESOS_AGENT_COUNT: String(agents),
      }),
    }),
    start,
    deploy: { title: "all machines boot without an error, and run Sock Shop", play: deploy },
    recover: ({ cluster }) => cluster.untilHealthy(),
    destroy: { title: "both stacks are destroyed", play: (shop) => shop.destroy() },
  },
  (drill) =>
    drill.each(
      DRILLS.map((one) => onItsCluster(IN_GATE.includes(one.name) ? { ...one, playedElsewhere: true } : one)),
    ),
);

/** A kept cluster has the whole shop. Otherwise a few services run on every agent, so that each fault hits tasks. */
async function start(
  { startProject }: LabPlace,
  { masters, agents, print }: RunOptions,
): Promise<ChangingShop> {
  const project = await startProject();
  const counts = { masterCount: String(masters), agentCount: String(agents) };
  if (session.request?.keep) return new ChangingShop(project, counts, print);
  declareOnly(project.project, SMALL_SHOP);
  return new ChangingShop(project, { ...counts, copies: String(agents) }, print);
}

async function deploy(shop: ChangingShop): Promise<void> {
  await shop.deploy();
  shop.cluster.deployEnv = shop.env();
  for (const machine of shop.cluster.all)
    expect(await bootResult(machine)).toMatchObject({ errors: [], node: { ok: true } });
}
