import type { Lab } from "../../../tools/simulation/lab";
import type { LabMachine } from "../../../tools/simulation/lab/machine";
import { within } from "../../../tools/simulation/lab/within";
import { mustSucceed } from "../lab-cluster";
import type { Listed } from "../part";
import type { ChangingShop } from "./changing-shop";
import { rebootAtNight } from "./night-reboots";
import { sendLogs } from "./sent-logs";
import { whyMissing } from "./why-missing";

/** A change of the machines that nobody must notice. */
export interface Change extends Listed {
  /**
   * Makes the change, and waits until everything is healthy.
   *
   * @throws Error if it fails, or has not changed what it must
   */
  readonly play: (shop: ChangingShop, lab: Lab) => Promise<void>;
}

const SPOT = { Spot: { agentType: "t3.large", agentCount: 1, spot: true } };

/** A group in which AWS keeps so many machines. */
const burst = (count: number) => ({ Burst: { agentType: "t3.large", minCount: count, maxCount: count } });

/** The notice that AWS gives 2 minutes before it ends a spot instance. */
const NOTICE = { "spot/instance-action": '{"action": "terminate", "time": "2026-12-21T08:22:00Z"}' };

/** How long an agent may take to leave its cluster, in seconds. AWS leaves it 120. */
const LEAVING_SEC = 60;

/** How long a machine of a group may take from its start until it is an agent, in seconds. */
const JOINING_SEC = 180;

/** The changes, in the order they are made. */
export const CHANGES: readonly Change[] = [
  {
    name: "logs-sent",
    title: "the output of tasks reaches CloudWatch exactly once, even if the sending unit restarts",
    play: ({ cluster }, lab) => sendLogs(cluster, lab),
  },
  {
    name: "groups-added",
    title: "a spot instance is added, and a group that AWS manages, whose 2 machines join by themselves",
    play: async (shop, lab) => {
      await shop.deploy({ ...SPOT, ...burst(2) });
      spotMachine(lab);
      await registered(shop, lab, 2);
    },
  },
  {
    name: "machines-ended",
    title:
      "AWS ends the spot instance, which the next deploy replaces, and then a machine of the group: each leaves the cluster first",
    play: async (shop, lab) => {
      const machine = spotMachine(lab);
      await lab.setCircumstances(machine.address, { metadata: NOTICE });
      await within(LEAVING_SEC, machine.address, async () => {
        const { slaves } = (await shop.cluster.leading()).state;
        if (slaves.some(({ hostname }) => hostname === machine.address)) throw new Error("it is registered");
      });
      await shop.terminate(machine);
      // Its successor may get the same address.
      await lab.setCircumstances(machine.address, {});
      await shop.deploy({ ...SPOT, ...burst(1) });
      if (spotMachine(lab).id === machine.id) throw new Error(`${machine.id} must be another machine`);
      await registered(shop, lab, 1);
    },
  },
  { name: "groups-removed", title: "both groups are removed", play: (shop) => shop.deploy() },
  {
    name: "all-renewed",
    title: "all machines get another type or image, one after another (`sock-shop renew`)",
    play: async (shop) => {
      const before = shop.cluster.all.map(({ id }) => id);
      await shop.renew({ agentType: "m7i.large", machineImage: "ami-0123456789abcdef0" });
      await shop.cluster.untilHealthy();
      const kept = shop.cluster.all.filter(({ id }) => before.includes(id));
      if (kept.length > 0) throw new Error(`${kept.map(({ address }) => address).join(", ")} must be new`);
    },
  },
  {
    name: "rebooted-for-updates",
    title: "a master and an agent need a reboot for updates, and get it (`sock-shop renew`)",
    play: async (shop) => {
      const { masters, agents } = shop.cluster;
      const machines = [masters[0], agents[0]] as [LabMachine, LabMachine];
      for (const machine of machines) await mustSucceed(machine, "touch", "/run/reboot-required");
      await shop.renew();
      await shop.cluster.untilHealthy();
      for (const machine of machines) await mustSucceed(machine, "test", "!", "-e", "/run/reboot-required");
    },
  },
  {
    name: "rebooted-at-night",
    title:
      "all machines need a reboot, and get it by themselves; while one does not come back, the others wait",
    play: rebootAtNight,
  },
];

/** Waits until so many machines of the group are agents, and no machine that is gone is one any more. */
async function registered({ cluster }: ChangingShop, lab: Lab, count: number): Promise<void> {
  let missing: LabMachine[] = [];
  try {
    await within(JOINING_SEC, "the group", async () => {
      const known = (await cluster.leading()).state.slaves.map(({ hostname }) => hostname).sort();
      const there = lab.machines().filter(({ name }) => name.includes("-burst"));
      const agents = cluster.agents.map(({ address }) => address).sort();
      missing = cluster.agents.filter(({ address }) => !known.includes(address));
      if (there.length !== count || known.join() !== agents.join()) {
        throw new Error(
          `${there.length} of ${count} machines, agents ${agents.join(" ")}, registered ${known.join(" ")}`,
        );
      }
    });
  } catch (error) {
    const reasons = await Promise.all(missing.map(whyMissing));
    throw new Error([...reasons, (error as Error).message].join("; "), { cause: error });
  }
}

function spotMachine(lab: Lab): LabMachine {
  const { id = "" } = lab.machines().find(({ name }) => name.includes("-spot-")) ?? {};
  const machine = lab.machine(id);
  if (machine === undefined) throw new Error("there must be a spot instance");
  return machine;
}
