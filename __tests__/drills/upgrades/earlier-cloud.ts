import type { LabMachine } from "../../../tools/simulation/lab/machine";
import type { LabPlace } from "../../../tools/simulation/lab/run-lab";
import { FIRST_RELEASE } from "../../../development/package/extract-commit";
import { BOTH_STACKS, cdktf } from "../cdktf-command";
import { ChangingShop } from "../changes/changing-shop";
import { unnoticed } from "../changes/customers";
import type { Steps } from "../harness";
import { VOLUMES } from "../hosts/volume-drills";
import { type LabCluster, mustSucceed, runScript } from "../lab-cluster";
import { sockShop } from "../sock-shop-command";
import { startEarlierShop } from "./earlier-release";
import { dockerIsOn, keepingIdentities } from "./identities";
import { tasksConnect } from "./steps";

const SERVICES = ["payment", "carts", "carts-db"];

/** It needs no database, which stops while its data is moved. */
const VISITED = { service: "payment", port: 80, path: "/health" };

/** With one master, services stop while it is replaced. */
const SETTINGS = { masterCount: "3", agentCount: "1" };

const ROW = `${VOLUMES}/carts-db/data/row`;

/** Takes over a cluster on AWS that an earlier commit has made, and replaces its machines one by one. */
export async function earlierCloud(
  commit: string,
  place: LabPlace,
  print: (line: string) => void,
): Promise<Steps> {
  const { project, update } = await startEarlierShop(place, commit, SERVICES);
  const hasReplicas = commit !== FIRST_RELEASE;
  const shop = new ChangingShop(
    project,
    { ...SETTINGS, ...(hasReplicas && { agentCount: "2", copies: "2" }) },
    print,
  );
  const { cluster } = shop;
  const deploy = () => cdktf(project, ["deploy", ...BOTH_STACKS], shop.env());
  const underLoad = (change: () => Promise<unknown>) => unnoticed(cluster, VISITED, change, print);
  return {
    [`${commit} deploys a cluster with three masters on AWS`]: async () => {
      await deploy();
      await cluster.remember();
      await cluster.untilHealthy();
    },
    "a deploy of this version changes no machine and no task": async () => {
      update();
      await underLoad(() => keepingIdentities(cluster, deploy));
    },
    // agents of the first release cannot keep replicas apart, so they run none
    ...(!hasReplicas && {
      "two new agents each get a replica of each service that keeps no data": () =>
        underLoad(() => shop.deploy({}, { agentCount: "3", copies: "2" })),
    }),
    "`sock-shop move-data` gives the database a volume": async () => {
      await underLoad(() => sockShop(project, ["move-data"], { env: shop.env() }));
      await cluster.untilHealthy();
      await runScript(holder(cluster), 'echo saved >"$1"', ROW);
    },
    "`sock-shop renew` replaces each machine by one without Docker: no request fails, and the volume keeps its data":
      async () => {
        await underLoad(() => shop.renew());
        await cluster.untilHealthy();
        await dockerIsOn(cluster, []);
        await tasksConnect(cluster);
        expect(await mustSucceed(holder(cluster), "cat", ROW)).toBe("saved\n");
      },
    "the cluster is destroyed": () => shop.destroy(),
  };
}

/** The first agent holds the volumes of the shop. */
function holder({ agents }: LabCluster): LabMachine {
  return agents[0] as LabMachine;
}
