import { SCENARIOS } from "../scenarios";
import type { Scenario, Testbed } from "../scenarios/scenario";
import { eventually } from "../../../simulation/aws/account/eventually";
import type { Drill } from "../harness";
import { service } from "./service";
import type { StayUpCluster } from "./stay-up-cluster";

const WEB = service("web");

/** The scenarios that the lab plays too, as drills for a cluster with so many masters. */
export function scenariosFor(count: number): Drill<StayUpCluster>[] {
  return SCENARIOS.filter(({ masters }) => masters.includes(count)).map((scenario) => ({
    name: scenario.name,
    title: scenario.title,
    masters: scenario.masters[0],
    playedElsewhere: scenario.provenIn === "lab",
    play: (cluster) => rehearse(scenario, cluster),
  }));
}

async function rehearse(scenario: Scenario, cluster: StayUpCluster): Promise<void> {
  await cluster.mustDeploy(WEB);
  const fault = () => scenario.play(testbed(cluster));
  await (scenario.tasksGoOn ? cluster.kept("web", () => fault().then(() => cluster.converges())) : fault());
}

/** Its machines are addresses. */
function testbed(cluster: StayUpCluster): Testbed<string> {
  const { nodes } = cluster;
  return {
    master: async () => nodes.masters[0] as string,
    leader: async () => nodes.leader as string,
    follower: async () => nodes.masters.find((address) => address !== nodes.leader) as string,
    agent: () => cluster.agentOf("web"),
    powerOff: (address) => nodes.cutPower(address),
    powerOn: (address) => nodes.powerOn(address),
    reboot: (address) => nodes.cutPower(address).then(() => nodes.powerOn(address)),
    killMesos: async (address, role) => {
      nodes.instance(address).stopMesos();
      if (role === "master" && nodes.masters.length > 1) await untilElected(cluster);
      nodes.instance(address).startMesos();
      await untilElected(cluster);
    },
    killLauncher: () => cluster.killLauncher(),
    crashTask: () => cluster.replaced("web", (task) => cluster.end(task, 1)),
    drain: (agent) => cluster.replaced("web", () => cluster.drain(agent)).then(() => nodes.cutPower(agent)),
    updateWithout: (master, bringBack) =>
      updateOthers(cluster, master)
        .then(bringBack)
        .then(() => cluster.converges()),
    untilServing: () => cluster.converges(),
    whileTasksGoOn: (act) => cluster.kept("web", act),
  };
}

async function untilElected({ nodes }: StayUpCluster): Promise<void> {
  expect(await eventually(() => nodes.leader !== undefined, 60_000)).toBe(true);
}

async function updateOthers(cluster: StayUpCluster, lost: string): Promise<void> {
  const next = { ...WEB, version: "2" };
  await untilElected(cluster);
  expect(await cluster.deploy(next)).toEqual({ succeeded: false, output: `${lost}: unreachable` });
  await cluster.deployTo(
    cluster.nodes.masters.filter((master) => master !== lost),
    next,
  );
}
