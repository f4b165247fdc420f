import { SHOP_VOLUMES } from "../../../lib/sock-shop/shop-volumes";
import type { LabMachine } from "../../../tools/simulation/lab/machine";
import type { LabPlace } from "../../../tools/simulation/lab/run-lab";
import { FIRST_RELEASE } from "../../../development/package/extract-commit";
import { updateApp } from "../../../development/package/update-app";
import { BOTH_STACKS, cdktf } from "../cdktf-command";
import { ChangingShop } from "../changes/changing-shop";
import { unnoticed } from "../changes/customers";
import { VOLUMES } from "../hosts/volume-drills";
import { type LabCluster, mustSucceed, runScript } from "../lab-cluster";
import { sockShop } from "../sock-shop-command";
import { startEarlier } from "./earlier-release";
import { dockerIsOn, keepingIdentities } from "./identities";
import { type Steps, TRAFFIC } from "./steps";

const FRONT_PAGE = { service: "front-end", port: 8079, path: "/" };

/** With one master, services stop while it is replaced. Two agents of the default type have no room for second replicas. */
const SETTINGS = { masterCount: "3", agentCount: "2", agentType: "t3.xlarge" };

const ROWS = SHOP_VOLUMES.map((name) => ({ file: `${VOLUMES}/${name}/data/row`, text: `a row of ${name}` }));

/** Takes over a cluster on AWS that an earlier commit has made, and replaces its machines one by one. */
export async function earlierCloud(
  commit: string,
  place: LabPlace,
  print: (line: string) => void,
): Promise<Steps> {
  const project = await startEarlier(place, commit);
  const hasReplicas = commit !== FIRST_RELEASE;
  const shop = new ChangingShop(project, { ...SETTINGS, ...(hasReplicas && { copies: "2" }) }, print);
  const { cluster } = shop;
  const deploy = () => cdktf(project, ["deploy", ...BOTH_STACKS], shop.env());
  const underLoad = (change: () => Promise<unknown>) => unnoticed(cluster, FRONT_PAGE, change, print);
  return {
    [`${commit} deploys Sock Shop to 3 masters and 2 agents on AWS`]: async () => {
      await deploy();
      await cluster.remember();
      await cluster.untilHealthy();
    },
    "a deploy of this version changes no machine and no task": async () => {
      updateApp(project.project);
      await underLoad(() => keepingIdentities(cluster, deploy));
    },
    // agents of the first release cannot keep replicas apart, so they run none
    ...(!hasReplicas && {
      "two new agents each get a replica of each service that keeps no data": () =>
        underLoad(() => shop.deploy({}, { agentCount: "4", copies: "2" })),
    }),
    "`sock-shop move-data` gives the databases volumes": async () => {
      await underLoad(() => sockShop(project, ["move-data"], { env: shop.env() }));
      await cluster.untilHealthy();
      for (const { file, text } of ROWS) await runScript(holder(cluster), 'echo "$2" >"$1"', file, text);
    },
    "`sock-shop renew` replaces each machine by one without Docker: no request fails, and the volumes keep their data":
      async () => {
        await underLoad(() => shop.renew());
        await cluster.untilHealthy();
        await dockerIsOn(cluster, []);
        await TRAFFIC.play(cluster);
        for (const { file, text } of ROWS) {
          const found = (await mustSucceed(holder(cluster), "cat", file)).trim();
          if (found !== text) throw new Error(`${file} must contain "${text}", got "${found}"`);
        }
      },
    "the cluster is destroyed": () => shop.destroy(),
  };
}

/** The first agent holds the volumes of the shop. */
function holder({ agents }: LabCluster): LabMachine {
  return agents[0] as LabMachine;
}
