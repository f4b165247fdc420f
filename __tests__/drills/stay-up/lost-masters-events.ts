import { eventually } from "../../../simulation/aws/account/eventually";
import type { Row } from "./events";
import { service } from "./service";
import type { StayUpCluster } from "./stay-up-cluster";

const WEB = service("web");
const NEXT = { ...WEB, version: "2" };

const leader = ({ nodes }: StayUpCluster) => nodes.leader as string;

/** The events in which a master is lost while others go on. */
export const LOST_MASTERS_EVENTS: readonly Row[] = [
  {
    name: "update-under-new-leader",
    title: "an update, after another master has taken the lead and the task over",
    play: async (cluster) => {
      await cluster.mustDeploy(WEB);
      await cluster.kept("web", () => leadElsewhere(cluster));
      await cluster.replaced("web", () => cluster.mustDeploy(NEXT));
    },
  },
  {
    name: "master-gets-files",
    title: "a master is replaced and gets its files on the next deploy",
    play: async (cluster) => {
      await cluster.mustDeploy(WEB);
      const address = leader(cluster);
      await cluster.kept("web", async () => {
        await cluster.nodes.remove(address);
        await cluster.nodes.powerOn(address);
        await cluster.install(address);
        await cluster.task("web");
        await cluster.mustDeploy(WEB);
      });
    },
  },
  {
    name: "update-lost-in-failover",
    title: "an update is lost in a fail-over",
    play: async (cluster) => {
      await cluster.mustDeploy(service("other"));
      await leadElsewhere(cluster);
      cluster.onNextOffer(() => {
        const dying = cluster.nodes.instance(cluster.nodes.leader as string);
        dying.stopMesos();
        setTimeout(() => dying.startMesos(), 2_000);
      });
      await cluster.mustDeploy(WEB);
    },
  },
  {
    name: "removed-without-master",
    title: "a service is removed while the master that started it is without power",
    lasting: true,
    play: async (cluster) => {
      await cluster.mustDeploy(WEB);
      await cluster.nodes.cutPower(leader(cluster));
      await cluster.task("web");
      expect((await cluster.remove("web")).succeeded).toBe(true);
    },
  },
];

/** Makes another master lead, whose launcher then takes all frameworks over. */
async function leadElsewhere(cluster: StayUpCluster): Promise<void> {
  const { nodes } = cluster;
  const former = nodes.leader as string;
  nodes.instance(former).stopMesos();
  const isOver = () =>
    nodes.leader !== undefined && nodes.leader !== former && nodes.state.recovered.length === 0;
  expect(await eventually(isOver, 60_000)).toBe(true);
  nodes.instance(former).startMesos();
  const connected = () => nodes.state.frameworks.every(({ process }) => process !== undefined);
  expect(await eventually(connected, 60_000)).toBe(true);
}
