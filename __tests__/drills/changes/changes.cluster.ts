// Machines are added, removed, replaced and rebooted while customers request a page. No request may fail.
import { join } from "node:path";
import { declareOnly } from "../../../development/package/declare-services";
import type { Lab, LabMachine } from "../../../simulation/lab";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import { describeCluster, type Drill, lab as labMachines, type RunOptions } from "../harness";
import { mustSucceed } from "../lab-cluster";
import { ChangingShop, SMALL_SHOP } from "./changing-shop";
import { unnoticed } from "./customers";
import { makeMachineImage, PACKAGE_HOSTS } from "./machine-image";
import { rebootAtNight } from "./night-reboots";
import { sendLogs } from "./sent-logs";
import { whyMissing } from "./why-missing";

type ShopInLab = LabPlace & { readonly shop: ChangingShop };

/** It runs twice, and its page needs no other service. */
const VISITED = { service: "payment", port: 80, path: "/health" };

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
const CHANGES: readonly Drill<ShopInLab>[] = [
  {
    name: "logs-sent",
    title: "the output of tasks reaches CloudWatch exactly once, even if the sending unit restarts",
    play: ({ shop, lab }) => sendLogs(shop.cluster, lab),
  },
  {
    name: "groups-added",
    title: "a spot instance is added, and a group that AWS manages, whose 2 machines join by themselves",
    lasting: true,
    play: async ({ shop, lab }) => {
      await shop.deploy({ ...SPOT, ...burst(2) });
      spotMachine(lab);
      await registered(shop, lab, 2);
    },
  },
  {
    name: "machines-ended",
    title:
      "AWS ends the spot instance, which the next deploy replaces, and then a machine of the group: each leaves the cluster first",
    after: ["groups-added"],
    lasting: true,
    play: async ({ shop, lab }) => {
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
  {
    name: "groups-removed",
    title: "both groups are removed",
    after: ["groups-added"],
    lasting: true,
    play: ({ shop }) => shop.deploy(),
  },
  {
    name: "all-renewed",
    title: "all machines get another type or image, one after another (`sock-shop renew`)",
    lasting: true,
    play: async ({ shop }) => {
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
    play: async ({ shop }) => {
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
    lasting: true,
    play: ({ shop }) => rebootAtNight(shop),
  },
];

describeCluster(
  {
    name: "changes",
    masters: 3,
    agents: 3,
    machines: labMachines(),
    start,
    deploy: {
      title: "a booted master becomes an image, whose machines can install nothing and still run the shop",
      play: deploy,
    },
    recover: ({ shop }) => shop.cluster.untilHealthy(),
    destroy: { title: "both stacks are destroyed", play: ({ shop }) => shop.destroy() },
  },
  (drill) => drill.each(CHANGES.map(withCustomers)),
);

function withCustomers(change: Drill<ShopInLab>): Drill<ShopInLab> {
  return {
    ...change,
    play: (place, report) => unnoticed(place.shop.cluster, VISITED, () => change.play(place, report), report),
  };
}

async function start(place: LabPlace, { masters, agents, print }: RunOptions): Promise<ShopInLab> {
  const project = await place.startProject();
  declareOnly(project.project, SMALL_SHOP);
  const settings = {
    masterCount: String(masters),
    agentCount: String(agents),
    copies: "2",
    taskLogDays: "1",
    // otherwise it would depend on the time of day who reboots a machine
    rebootHours: "off",
  };
  return { ...place, shop: new ChangingShop(project, settings, print) };
}

async function deploy({ shop, lab, standIns, directory }: ShopInLab): Promise<void> {
  const image = { disk: join(directory, "image") };
  await makeMachineImage(lab, standIns, image.disk);
  lab.setForAll({ image, hostsGone: PACKAGE_HOSTS });
  await shop.deploy();
  lab.setForAll({ image });
}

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
