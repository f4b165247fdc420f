import type { LabMachine } from "../../../tools/lab/machine";
import type { LabPlace } from "../../../tools/lab/run-lab";
import { BOTH_STACKS, cdktf } from "../cdktf-command";
import { ChangingShop } from "../changes/changing-shop";
import { unnoticed } from "../changes/customers";
import { VOLUMES } from "../hosts/volume-drills";
import { bash, type LabCluster, mustSucceed } from "../lab-cluster";
import { sockShop } from "../sock-shop-command";
import { startEarlier, upgrade } from "./earlier-release";
import { dockerIsOn, keepingIdentities } from "./identities";
import { type Steps, TRAFFIC } from "./steps";

/** The front end, and a database that gets a volume. */
const SERVICES = ["front-end", "session-db", "carts-db"];

const FRONT_PAGE = { service: "front-end", port: 8079, path: "/" };

/** With one master, services stop while it is replaced. */
const ENV = { CDKTF_MESOS_MASTER_COUNT: "3", CDKTF_MESOS_AGENT_COUNT: "2" };

const ROW = { file: `${VOLUMES}/carts-db/data/row`, text: "written before the renewal" };

/** Takes over a cluster on AWS that an earlier commit has made, and replaces its machines one by one. */
export async function earlierCloud(
  commit: string,
  place: LabPlace,
  print: (line: string) => void,
): Promise<Steps> {
  const project = await startEarlier(place, { commit, services: SERVICES });
  const shop = new ChangingShop(project, { masterCount: "3", agentCount: "2", copies: "2" }, print);
  const { cluster } = shop;
  const deploy = () => cdktf(project, ["deploy", ...BOTH_STACKS], ENV);
  const steps = {
    [`${commit} makes a cluster of 3 masters and 2 agents on AWS`]: async () => {
      await deploy();
      await cluster.remember();
      await cluster.untilWell();
    },
    "a deploy of this version changes no machine and no task": async () => {
      upgrade(project, SERVICES);
      await keepingIdentities(cluster, deploy);
    },
    "the front end gets a second copy, and the database a volume": async () => {
      await shop.deploy();
      await sockShop(project, ["move-data"], { env: { ...ENV, CDKTF_MESOS_COPIES: "2" } });
      await cluster.untilWell();
      await mustSucceed(holder(cluster), "bash", "-c", 'echo "$1" >"$0"', ROW.file, ROW.text);
    },
    "`sock-shop renew` replaces each machine by one without Docker: no request fails, and the volume keeps its data":
      async () => {
        await unnoticed(cluster, FRONT_PAGE, () => shop.renew(), print);
        await cluster.untilWell();
        await dockerIsOn(cluster, []);
        await TRAFFIC.play(cluster);
        const { stdout, stderr } = await bash(holder(cluster), 'cat "$1"', ROW.file);
        if (stdout.trim() !== ROW.text)
          throw new Error(`the volume must keep its data, got: ${stdout}${stderr}`);
      },
    "the cluster is destroyed": () => shop.destroy(),
  };
  return { project, steps };
}

/** The first agent holds the volumes of the shop. */
function holder({ agents }: LabCluster): LabMachine {
  return agents[0] as LabMachine;
}
