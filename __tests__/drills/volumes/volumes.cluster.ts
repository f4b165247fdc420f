// The data on EBS disks must survive failures and changes, while a client inserts rows into PostgreSQL.
import { describeCluster, lab } from "../harness";
import { VOLUME_AGENT_HANGS, withNewWriter } from "../hosts/volume-drills";
import { buildImages } from "../images/image-layout";
import { runScript } from "../lab-cluster";
import { killTask, reboot } from "../recovery/recoveries";
import { BACKUP_DRILLS } from "./backups";
import { PORT, POSTGRES } from "./declared";
import { VolumeStack } from "./volume-stack";

describeCluster(
  {
    name: "volumes",
    masters: 3,
    agents: 1,
    machines: lab({
      onlyContainers: true,
      prepare: async ({ source, print }) => ({ images: await buildImages([POSTGRES], source, print) }),
    }),
    prefersRealPrograms: true,
    start: async ({ startProject, standIns, directory }, options) =>
      new VolumeStack(await startProject(), { ...options, artifacts: standIns.routes, directory }),
    deploy: {
      title: "a cluster runs PostgreSQL on a disk, and a writer of numbered lines on another",
      play: (stack) => stack.deploy(),
    },
    check: (stack) => stack.check(),
    destroy: { title: "a destroy leaves only the snapshots that it lists", play: (stack) => stack.destroy() },
    stop: (stack) => stack.client.stop(),
  },
  (drill) => {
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
      { playedElsewhere: "disks-scheduled-backups" },
    );
    drill.each(BACKUP_DRILLS);
    drill(
      "disks-machine-lost",
      "their machine is lost for good: `sock-shop status` names the command that replaces it",
      loseMachine,
    );
  },
);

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
