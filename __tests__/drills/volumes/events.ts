import type { Drill } from "../recovery/drill";
import { DRILLS } from "../recovery";
import { killTask } from "../recovery/recoveries";
import { VOLUME_DRILLS, VOLUMES, withNewWriter } from "../hosts/volume-drills";
import { mustSucceed, runScript } from "../lab-cluster";
import type { Listed } from "../part";
import { DATABASE, PORT } from "./declared";
import { backUpEveryMinute } from "./scheduled-backups";
import type { VolumeStack } from "./volume-stack";

/** Something that the data of volumes must survive. */
export interface VolumeEvent extends Listed {
  /** Number of masters that the cluster must have at least; by default 1. */
  readonly masters?: number;
  /**
   * Causes it. The caller checks the data afterwards.
   *
   * @throws Error when a command fails, or has not done what it must
   */
  readonly play: (stack: VolumeStack) => Promise<unknown>;
}

/** Kills the process that listens on a port. */
const KILL_SERVER = `kill -KILL "$(ss -Hltnp "sport = :$1" | grep -m 1 -oP 'pid=\\K\\d+')"`;

/** A file in the folder volume that its image does not have. */
const MARK = `${VOLUMES}/filled/data/mark`;

/** The events, in the order they are played. */
export const EVENTS: readonly VolumeEvent[] = [
  { name: "disks-crash", title: "the processes of PostgreSQL and of the writer are killed", play: crash },
  { name: "disks-update", title: "both tasks are updated", play: update },
  like("volume-agent-hangs", "disks-agent-hangs", "their Mesos agent hangs for 2 minutes"),
  like("leader-loses-power", "disks-leader-lost", "the leading master loses power, and both tasks go on"),
  like("all-reboot", "disks-reboot", "all machines reboot at once, and the disks get other names"),
  {
    name: "disks-renewal",
    title: "the agents get another type (`sock-shop renew`): the disks and a folder move to the new machine",
    play: renew,
  },
  {
    name: "disks-machine-lost",
    title: "their machine is lost for good: `sock-shop status` names the command that replaces it",
    play: loseMachine,
  },
  {
    name: "disks-backup",
    title: "`sock-shop backup` copies the volumes to a folder",
    play: (stack) => stack.backUp(),
  },
  {
    name: "disks-fresh-clone",
    title:
      "the cluster is destroyed and its state deleted: a fresh clone deploys only with `useKeptData`, and has all data",
    play: startAfresh,
  },
  {
    name: "disks-restore",
    title: "`sock-shop restore` takes the database back to the backup",
    play: restore,
  },
  {
    name: "disks-scheduled-backups",
    title:
      "the database is backed up every minute for ten minutes while its machine is renewed, and the last backup is restored",
    play: (stack) => backUpEveryMinute(stack, () => renew(stack)),
  },
];

/** An event that plays a drill of another part. */
function like(drill: string, name: string, title: string): VolumeEvent {
  const { masters, play } = [...VOLUME_DRILLS, ...DRILLS].find((one) => one.name === drill) as Drill;
  return { name, title, masters, play: ({ cluster }) => play(cluster) };
}

function crash({ cluster }: VolumeStack): Promise<void> {
  return withNewWriter(cluster, async (agent) => {
    await runScript(agent, KILL_SERVER, String(PORT));
    await killTask(cluster, "writer");
  });
}

async function update(stack: VolumeStack): Promise<void> {
  await withNewWriter(stack.cluster, () => stack.deploy({ version: "2" }));
}

async function renew(stack: VolumeStack): Promise<void> {
  await mustSucceed(stack.agent, "touch", MARK);
  await stack.outdateAgents();
  await onNewMachine(stack, "renew");
  await mustSucceed(stack.agent, "test", "-e", MARK);
}

async function loseMachine(stack: VolumeStack): Promise<void> {
  await stack.agent.pullPlug();
  const status = await stack.sockShop("status").then(
    () => "exit code 0",
    (error: Error) => error.message,
  );
  if (!status.includes("sock-shop replace agent-1"))
    throw new Error(`the status must fail and name the fix, got ${status}`);
  // accepts the loss of the folder
  await onNewMachine(stack, "replace", "agent-1", "--accept");
}

/** Runs `sock-shop`, which must replace the machine with the volumes. */
async function onNewMachine(stack: VolumeStack, ...args: string[]): Promise<void> {
  const { id } = stack.agent;
  await stack.sockShop(...args);
  if (stack.agent.id === id) throw new Error(`${id} must be replaced`);
}

async function startAfresh(stack: VolumeStack): Promise<void> {
  await stack.destroy();
  stack.startAfresh();
  await stack.refusedDeploy("'useKeptData'");
  await stack.deploy({ useKeptData: true });
}

async function restore(stack: VolumeStack): Promise<void> {
  const { client } = stack;
  const { folder, firstMoment, lastMoment } = stack.backup ?? (await stack.backUp());
  await client.check();
  await client.stop();
  await stack.sockShop("restore", DATABASE, "--from", folder);
  // One more may have been on its way when the backup ended.
  const later = (await client.rows()).filter((number) => number > lastMoment);
  if (later.length > 1) throw new Error(`the rows after the backup must be gone, got ${later.length}`);
  client.forgetAfter(firstMoment);
  client.start();
}
