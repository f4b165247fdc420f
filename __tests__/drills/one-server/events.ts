import type { Listed } from "../part";
import { requireText } from "../require-text";
import { checkClosedMaster } from "./closed-master";
import { addMasters, loseLeader, moveVolume } from "./growth";
import { fillMemory, measureMemory } from "./memory";
import { rebootForUpdates, renew } from "./reboots";
import type { ServerStack } from "./server-stack";

/** Something that happens to the cluster. The blog must then have all its posts, and take another. */
export interface ServerEvent extends Listed {
  readonly play: (stack: ServerStack) => Promise<unknown>;
}

/** They share one cluster, so those that need a single host come first. */
export const EVENTS: readonly ServerEvent[] = [
  { name: "server-commands", title: "status, ssh and logs find the host", play: useCommands },
  { name: "server-memory", title: "our processes take at most 600 MiB", play: measureMemory },
  { name: "server-filled", title: "a task fills the memory, and only it is killed", play: fillMemory },
  {
    name: "server-closed",
    title: "no task reaches the master's ports or sees its files",
    play: checkClosedMaster,
  },
  {
    name: "server-restored",
    title: "a restore brings back exactly the posts of the backup",
    play: backUpAndRestore,
  },
  {
    name: "server-rebooted",
    title: "the host reboots for updates, and MariaDB stops cleanly",
    play: rebootForUpdates,
  },
  { name: "server-renewed", title: "renew changes the host in place, and then reboots it", play: renew },
  { name: "server-gets-agent", title: "a second agent joins, and no task restarts", play: addAgent },
  {
    name: "server-moves-volume",
    title: "the blog's volume moves to the second agent, with its posts",
    play: moveVolume,
  },
  {
    name: "server-gets-masters",
    title: "two masters join after a failed try, and no task restarts",
    play: addMasters,
  },
  {
    name: "servers-closed",
    title: "no task reaches the master's ports in the grown cluster",
    play: checkClosedMaster,
  },
  {
    name: "servers-lose-leader",
    title: "a service with two replicas keeps answering while the leader is switched off",
    play: loseLeader,
  },
  { name: "servers-rebooted", title: "the hosts reboot for updates, one at a time", play: rebootForUpdates },
];

async function useCommands(stack: ServerStack): Promise<void> {
  requireText("the status", await stack.run(["status"]), /blog-wordpress/);
  requireText("the host's name", await stack.run(["ssh", "master-1", "--", "hostname"]), /server-1/);
  requireText("the log", await stack.run(["logs", "blog-db"]), /blog-db-1 stderr/);
}

async function backUpAndRestore(stack: ServerStack): Promise<void> {
  await stack.run(["backup"]);
  const saved = stack.blog.entries;
  // this post must be gone afterwards
  await stack.blog.use();
  await stack.run(["restore", "blog-data"]);
  stack.blog.entries = saved;
}

async function addAgent(stack: ServerStack): Promise<void> {
  await stack.cluster.whileTasksGoOn(async () => {
    const { host } = await stack.addHost("agent");
    await stack.deploy({ agents: [...stack.declared.agents, host] });
  });
}
