import type { Scenario, Testbed } from "./scenario";

/** The scenarios that both the lab and the rehearsals in `__tests__/drills/stay-up` can play. */
export const SCENARIOS: readonly Scenario[] = [
  {
    name: "launcher-killed",
    title: "the launcher is killed, and no task restarts",
    masters: [1],
    provenIn: "lab",
    tasksGoOn: true,
    play: (cluster) => cluster.killLauncher(),
  },
  {
    name: "task-killed",
    title: "the process of a task is killed",
    masters: [1],
    provenIn: "lab",
    play: (cluster) => cluster.crashTask(),
  },
  {
    name: "master-mesos-master-killed",
    title: "the process of mesos-master is killed on a master",
    masters: [1],
    provenIn: "lab",
    tasksGoOn: true,
    play: async (cluster) => cluster.killMesos(await cluster.master(), "master"),
  },
  {
    name: "agent-mesos-agent-killed",
    title: "the process of mesos-agent is killed on an agent",
    masters: [1],
    provenIn: "lab",
    tasksGoOn: true,
    play: async (cluster) => cluster.killMesos(await cluster.agent(), "agent"),
  },
  {
    name: "master-reboots",
    title: "the leading master reboots",
    masters: [1, 3],
    provenIn: "lab",
    tasksGoOn: true,
    play: async (cluster) => cluster.reboot(await cluster.leader()),
  },
  {
    name: "agent-drained",
    title: "an agent is drained, and Mesos removes it once it is empty",
    masters: [1],
    provenIn: "lab",
    play: async (cluster) => cluster.drain(await cluster.agent()),
  },
  {
    name: "leader-killed",
    title: "the process of the leading Mesos master is killed",
    masters: [3],
    provenIn: "lab",
    tasksGoOn: true,
    play: async (cluster) => cluster.killMesos(await cluster.leader(), "master"),
  },
  {
    name: "leader-loses-power",
    title: "the leading master loses power; another takes over and all services are up; then it boots again",
    masters: [3],
    provenIn: "lab",
    tasksGoOn: true,
    play: async (cluster) => {
      const master = await cluster.leader();
      await cluster.powerOff(master);
      await cluster.untilServing();
      await cluster.powerOn(master);
    },
  },
  {
    name: "leader-stays-off",
    title: "the leading master loses power, and a task that crashes before it is back is replaced",
    masters: [3],
    provenIn: "rehearsal",
    play: async (cluster) => crashWithout(cluster, await cluster.leader()),
  },
  {
    name: "follower-loses-power",
    title: "a master that does not lead loses power, and a task that crashes before it is back is replaced",
    masters: [3],
    provenIn: "rehearsal",
    play: async (cluster) => crashWithout(cluster, await cluster.follower()),
  },
  {
    name: "missed-update",
    title:
      "the leading master loses power and misses an update of a service; when it is back, it leaves the new version alone",
    masters: [3],
    provenIn: "rehearsal",
    play: async (cluster) => missUpdate(cluster, await cluster.leader()),
  },
  {
    name: "follower-missed-update",
    title:
      "a master that does not lead misses an update of a service; when it is back, it leaves the new version alone",
    masters: [3],
    provenIn: "rehearsal",
    play: async (cluster) => missUpdate(cluster, await cluster.follower()),
  },
];

async function crashWithout<M>(cluster: Testbed<M>, master: M): Promise<void> {
  await cluster.whileTasksGoOn(async () => {
    await cluster.powerOff(master);
    await cluster.untilServing();
  });
  await cluster.crashTask();
  await cluster.untilServing();
  await cluster.powerOn(master);
}

async function missUpdate<M>(cluster: Testbed<M>, master: M): Promise<void> {
  await cluster.powerOff(master);
  await cluster.updateWithout(master, () => cluster.powerOn(master));
}
