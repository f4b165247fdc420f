// WordPress and MariaDB on one host that is master and agent, from which the cluster grows.
import { describeCluster, lab } from "../harness";
import { APPLICATIONS, prepareApplications } from "../applications/application-lab";
import { buildImages } from "../applications/images/build-images";
import { hoursAroundNow } from "../changes/night-reboots";
import { requireText } from "../require-text";
import { checkClosedMaster } from "./closed-master";
import { addMasters, loseLeader, moveVolume } from "./growth";
import { holdRequests } from "./held-requests";
import { fillMemory, measureMemory } from "./memory";
import { rebootForUpdates, renew } from "./reboots";
import { checkHiddenSecrets } from "./secrets";
import { ServerStack } from "./server-stack";

describeCluster(
  {
    name: "one-server",
    masters: 1,
    agents: 1,
    machines: lab({ prepare: prepareApplications }),
    start: async (place, { print }) =>
      ServerStack.start(place, await buildImages(APPLICATIONS, print), print),
    deploy: {
      title: "one host becomes a cluster, and serves a blog over HTTPS",
      play: (stack) => stack.deploy({ rebootHours: hoursAroundNow() }).then(() => stack.blog.setUp()),
    },
    check: (stack) => stack.check(),
    destroy: {
      title: "a destroy leaves the hosts as they were, apart from the blog's data",
      play: (stack) => stack.destroy(),
    },
  },
  (drill) => {
    drill("server-commands", "status, ssh and logs find the host", useCommands);
    drill("server-memory", "our processes take at most 600 MiB", measureMemory, { realMesos: true });
    drill("server-secrets", "no other account can read the secrets of tasks", checkHiddenSecrets, {
      realMesos: true,
    });
    drill("server-holds", "no request fails in an update and a restart with a volume", holdRequests);
    drill("server-filled", "a task fills the memory, and only it is killed", fillMemory);
    drill("server-closed", "no task reaches the master's ports or sees its files", checkClosedMaster);
    drill("server-restored", "a restore brings back exactly the posts of the backup", backUpAndRestore);
    drill("server-rebooted", "the host reboots for updates, and MariaDB stops cleanly", rebootForUpdates);
    drill("server-renewed", "renew changes the host in place, and then reboots it", renew);
    drill("server-gets-agent", "a second agent joins, and no task restarts", addAgent, { lasting: true });
    drill("server-moves-volume", "the blog's volume moves to the second agent, with its posts", moveVolume, {
      lasting: true,
    });
    drill("server-gets-masters", "two masters join after a failed try, and no task restarts", addMasters, {
      lasting: true,
    });
    drill("servers-closed", "no task reaches the master's ports in the grown cluster", checkClosedMaster, {
      after: ["server-gets-masters"],
    });
    drill(
      "servers-lose-leader",
      "a service with two replicas keeps answering while the leader is switched off",
      loseLeader,
      { after: ["server-gets-masters"], lasting: true },
    );
    drill("servers-rebooted", "the hosts reboot for updates, one at a time", rebootForUpdates, {
      after: ["server-gets-masters"],
    });
  },
);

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
  await stack.run(["restore", "blog-data", "--auto-approve"]);
  stack.blog.entries = saved;
}

async function addAgent(stack: ServerStack): Promise<void> {
  await stack.cluster.whileTasksGoOn(async () => {
    const { host } = await stack.addHost("agent");
    await stack.deploy({ agents: [...stack.declared.agents, host] });
  });
}
