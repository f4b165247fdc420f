// The data on EBS disks must survive failures and changes, while a client inserts rows into PostgreSQL.
import { describeCluster } from "../harness";
import { VOLUME_AGENT_HANGS, withNewWriter } from "../hosts/volume-drills";
import { runScript } from "../lab-cluster";
import { killTask, reboot } from "../recovery/recoveries";
import { PORT } from "./declared";
import { VOLUME_CLUSTER, type VolumeStack } from "./volume-stack";

describeCluster({ ...VOLUME_CLUSTER, name: "volumes", masters: 3 }, (drill) => {
  drill("disks-crash", "the processes of PostgreSQL and of the writer are killed", crash);
  drill("disks-update", "both tasks are updated", update);
  drill("disks-agent-hangs", "their Mesos agent hangs for 2 minutes", ({ cluster }, report) =>
    VOLUME_AGENT_HANGS.play(cluster, report),
  );
  drill("disks-leader-lost", "the leading master loses power, and both tasks go on", loseLeader, {
    masters: 3,
  });
  drill("disks-reboot", "all machines reboot at once, and the disks get other names", ({ cluster }) =>
    reboot(cluster.all),
  );
  drill(
    "disks-renewal",
    "the agents get another type (`sock-shop renew`): the disks and a folder move to the new machine",
    (stack) => stack.renew(),
  );
  drill(
    "disks-machine-lost",
    "their machine is lost for good: `sock-shop status` names the command that replaces it",
    loseMachine,
  );
});

/** Kills the process that listens on a port. */
const KILL_SERVER = `kill -KILL "$(ss -Hltnp "sport = :$1" | grep -m 1 -oP 'pid=\\K\\d+')"`;

function crash({ cluster }: VolumeStack): Promise<void> {
  return withNewWriter(cluster, async (agent) => {
    await runScript(agent, KILL_SERVER, String(PORT));
    await killTask(cluster, "writer");
  });
}

async function update(stack: VolumeStack): Promise<void> {
  await withNewWriter(stack.cluster, () =>
    stack.deploy({ version: String(Number(stack.declared.version) + 1) }),
  );
}

function loseLeader({ cluster }: VolumeStack): Promise<void> {
  return cluster.whileTasksGoOn(async () => {
    const { master } = await cluster.leading();
    await master.pullPlug();
    await cluster.untilServing();
    await master.switchOn();
    await cluster.untilHealthy();
  });
}

async function loseMachine(stack: VolumeStack): Promise<void> {
  await stack.agent.pullPlug();
  await expect(stack.sockShop("status")).rejects.toThrow("sock-shop replace agent-1");
  // accepts the loss of the folder
  await stack.replaceAgent("replace", "agent-1", "--accept");
}
