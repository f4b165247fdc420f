import { setTimeout as sleep } from "node:timers/promises";
import type { LabMachine } from "../../../simulation/lab/machine";
import { within } from "../../../simulation/lab/within";
import { bash, mustSucceed, runScript } from "../lab-cluster";
import type { ChangingShop } from "./changing-shop";

export const FLAG = "/run/reboot-required";
export const PLAN = "/etc/cdktf-mesos/reboots";
export const TURN = "/var/lib/cdktf-mesos/reboots/turn";

/** How long one machine may take from the end of the turn before until its own reboot, in seconds. */
export const TURN_SEC = 400;

/** Makes a machine look for orders every 5 seconds instead of 15. The rests of the first master shrink to a third too. */
const HURRY = `set -e
sed --in-place 's/-t "$TICK_SEC"/-t 5/' /opt/cdktf-mesos/bin/follow-reboots
systemctl restart mesos-reboots`;

/** Two steps of the first master while it waits for a lost machine, in milliseconds. */
const STEPS_MS = 45_000;

/** Marks all machines as needing a reboot, during their reboot hours. The first agent stays off for a while. */
export async function rebootAtNight(shop: ChangingShop): Promise<void> {
  const { cluster } = shop;
  const [first] = cluster.masters as [LabMachine];
  await shop.deploy({}, { rebootHours: hoursAroundNow() });
  for (const machine of cluster.all) await runScript(machine, HURRY);
  const boots = new Map(cluster.all.map((machine) => [machine, machine.bootId]));
  const kept = () => [...boots].filter(([machine, boot]) => machine.bootId === boot).map(([one]) => one);
  for (const machine of cluster.all) await mustSucceed(machine, "touch", FLAG);
  await untilStatusShows(shop, /was postponed: a deploy/);
  await backdate(first, 60, `${PLAN} /run/cdktf-mesos/*.service.lock`);

  const lost = await cutPowerInReboot(cluster.agents, boots);
  await backdate(first, 30, TURN);
  await untilStatusShows(shop, /^agent-\d+ has not come back/);
  await sleep(STEPS_MS);
  if (kept().length !== boots.size - 1) throw new Error(`all machines must wait for ${lost.address}`);
  if (!(await mustSucceed(first, "cat", TURN)).includes(` ${lost.address} `))
    throw new Error(`${lost.address} must keep its turn`);

  await lost.switchOn();
  for (let left = boots.size - 1; left > 0; left--) {
    await within(TURN_SEC, "the next reboot", () => {
      if (kept().length === left)
        throw new Error(`${kept().map(({ address }) => address)} have not rebooted`);
    });
    if (kept().length !== left - 1) throw new Error("one machine must reboot at a time");
  }
  await cluster.untilHealthy();
  await within(TURN_SEC, "the last turn", () => mustSucceed(first, "test", "!", "-e", TURN));
  await shop.deploy({}, { rebootHours: "off" });
  await mustSucceed(first, "test", "!", "-e", PLAN);
}

/** A value of `rebootHours` that lasts for two more hours. */
export function hoursAroundNow(): string {
  const time = (hours: number) => new Date(Date.now() + hours * 3_600_000).toISOString().slice(11, 16);
  return `${time(-1)}-${time(2)} UTC`;
}

/** Makes files older, to skip the minutes that the first master waits after their change. */
export async function backdate(master: LabMachine, minutes: number, patterns: string): Promise<void> {
  await bash(master, `touch --no-create --date='${minutes} minutes ago' ${patterns}`);
}

/** Waits until an agent reboots, and switches it off before it is back in its cluster. */
async function cutPowerInReboot(
  agents: readonly LabMachine[],
  boots: ReadonlyMap<LabMachine, unknown>,
): Promise<LabMachine> {
  const agent = await within(TURN_SEC, "the first reboot", () => {
    const found = agents.find((one) => one.bootId !== boots.get(one));
    if (found === undefined) throw new Error("no agent has rebooted");
    return found;
  });
  await agent.pullPlug();
  return agent;
}

async function untilStatusShows(shop: ChangingShop, remark: RegExp): Promise<void> {
  await within(TURN_SEC, "sock-shop status", async () => {
    await sleep(STEPS_MS / 3);
    const lines = await shop.status();
    if (!lines.some((line) => remark.test(line))) throw new Error(`it lacks ${remark}: ${lines.join("\n")}`);
  });
}
