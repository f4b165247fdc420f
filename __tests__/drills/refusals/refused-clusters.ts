import type { LabCommandResult } from "../../../simulation/lab/index";
import { type DeclaredCluster, type PlannedMachine, planMachines } from "./planned-machines";
import type { Refusal, RefusalWorld } from "./refusal";
import { BOOT_SEC, expectJoined, expectReady, READY_SEC, standInSources } from "./refused-boot";
import { RefusedMachine } from "./refused-machine";

/** How long to wait for a state that must not be reached, in seconds. */
const IN_VAIN_SEC = 45;

const [SECRET, OTHER_SECRET] = ["of one cluster", "of another cluster"];

/** One of three masters never boots. The two others elect a leader, but Mesos starts a new registry only with all masters. */
const MASTER_MISSING: Refusal = {
  name: "master-missing",
  title: "one of three masters never boots",
  play: (world) => {
    const named = plan(world, [{ masterCount: 3 }]);
    const planned = {
      first: named("demo-master-1"),
      second: named("demo-master-2"),
      agent: named("demo-agent-1"),
    };
    return withMachines(world, planned, async ({ first, second, agent }) => {
      await expectJoined(first, SECRET);
      expectRefusal(first, await first.status(IN_VAIN_SEC), [
        /^waiting +zookeeper +serves nobody; 2 of 3 masters must be up, no answer from 10\.\d+\.\d+\.\d+ 10\./m,
      ]);
      await expectJoined(second, SECRET);
      for (const master of [second, first]) {
        // The leader gives up on the registry after a minute, and restarts.
        expectRefusal(master, await master.status(IN_VAIN_SEC), [
          /^ok +zookeeper /m,
          /^waiting +mesos-master +(the leader \S+ cannot read the registry|no leader yet|activating|\/state must)/m,
        ]);
      }
      await expectJoined(agent, SECRET);
      expectRefusal(agent, await agent.status(IN_VAIN_SEC), [/^waiting +mesos-agent +not registered/m]);
      const missing = `10\\.${world.range}\\.0\\.5`;
      expectRefusal(first, await first.clusterStatus(1, 3, IN_VAIN_SEC), [
        new RegExp(`^waiting +mesos-master +no answer from (.* )?${missing}$`, "m"),
        /^waiting +weave +3 of 4 machines: /m,
        /^last lines of mesos-master\.service:$/m,
      ]);
    });
  },
};

/** A master that expects three masters, although the cluster has only one. */
const OTHER_LIST: Refusal = {
  name: "other-list",
  title: "a master configured for three masters, beside one configured for itself alone",
  play: (world) => {
    const planned = {
      alone: plan(world, [{ masterCount: 1 }])("demo-master-1"),
      second: plan(world, [{ masterCount: 3 }])("demo-master-2"),
    };
    return withMachines(world, planned, async ({ alone, second }) => {
      await expectReady(alone, SECRET);
      await expectJoined(second, SECRET);
      expectRefusal(second, await second.status(IN_VAIN_SEC), [
        /^failed +ensemble +.*says ZooKeeper is on itself, this machine was told 1=.*'masterCount' changes only by add-masters/m,
      ]);
      const running = await second.services();
      if (running.some((unit) => ["zookeeper", "mesos-master"].includes(unit))) {
        throw second.complaint("neither ZooKeeper nor Mesos may run", running.join(", "));
      }
    });
  },
};

/** An agent with another cluster secret than its master. */
const OTHER_SECRET_OF_AGENT: Refusal = {
  name: "other-secret",
  title: "an agent with another cluster secret",
  play: (world) => {
    const named = plan(world, [{}]);
    const planned = { master: named("demo-master-1"), agent: named("demo-agent-1") };
    return withMachines(world, planned, async ({ master, agent }) => {
      await expectReady(master, SECRET);
      await expectJoined(agent, OTHER_SECRET);
      expectRefusal(agent, await agent.status(READY_SEC), [
        /^failed +password +10\.\d+\.0\.4 refuses this machine's password; .*'clusterSecret'/m,
      ]);
      expectRefusal(master, await master.clusterStatus(1, 1, IN_VAIN_SEC), [
        /^waiting +agents +0 of 1 are registered/m,
      ]);
    });
  },
};

/** Two clusters in one VPC, each of which becomes ready with its own machines. */
function neighbours(
  name: string,
  title: string,
  names: readonly string[],
  secrets: readonly string[],
): Refusal {
  return {
    name,
    title,
    play: (world) => {
      const named = plan(
        world,
        names.map((clusterName) => ({ clusterName })),
      );
      // if both clusters have the same name, the machines of the second are listed after those of the first
      const [one = "", other = ""] = names;
      const second = one === other ? 1 : 0;
      const planned = {
        first: named(`${one}-master-1`),
        firstAgent: named(`${one}-agent-1`),
        second: named(`${other}-master-1`, second),
        secondAgent: named(`${other}-agent-1`, second),
      };
      return withMachines(world, planned, async ({ first, firstAgent, second, secondAgent }) => {
        await Promise.all([first, firstAgent].map((machine) => expectJoined(machine, secrets[0] as string)));
        await Promise.all(
          [second, secondAgent].map((machine) => expectJoined(machine, secrets[1] as string)),
        );
        for (const master of [first, second]) {
          const { code, stdout, stderr } = await master.clusterStatus(1, 1, READY_SEC);
          if (code !== 0) throw master.complaint("its cluster must be whole, and no larger", stdout + stderr);
        }
      });
    },
  };
}

/** Refusals that need several machines. */
export const REFUSED_CLUSTERS: readonly Refusal[] = [
  MASTER_MISSING,
  OTHER_LIST,
  OTHER_SECRET_OF_AGENT,
  neighbours("neighbours", "a second cluster in the same VPC", ["one", "other"], [SECRET, OTHER_SECRET]),
  neighbours(
    "namesakes",
    "two clusters of the same name and secret in one VPC",
    ["same", "same"],
    [SECRET, SECRET],
  ),
];

/** Finds declared machines by name. If several have the same name, `after` is the number of them to skip. */
function plan(
  world: RefusalWorld,
  clusters: readonly DeclaredCluster[],
): (name: string, after?: number) => PlannedMachine {
  const artifacts = standInSources(world);
  const machines = planMachines(
    world.range,
    clusters.map((cluster) => ({ artifacts, ...cluster })),
  );
  return (name, after = 0) => {
    const found = machines.filter((machine) => machine.name === name)[after];
    if (found === undefined) throw new Error(`lab: no machine ${name} is declared`);
    return found;
  };
}

/** Boots machines at the same time, and removes them at the end. */
async function withMachines<K extends string>(
  { lab }: RefusalWorld,
  planned: Readonly<Record<K, PlannedMachine>>,
  look: (machines: Readonly<Record<K, RefusedMachine>>) => Promise<void>,
): Promise<void> {
  const booting = Object.entries<PlannedMachine>(planned).map(
    async ([key, machine]) => [key, await RefusedMachine.boot(lab, machine)] as const,
  );
  const machines = Object.fromEntries(await Promise.all(booting)) as Record<K, RefusedMachine>;
  const all = Object.values<RefusedMachine>(machines);
  try {
    await Promise.all(all.map((machine) => machine.booted(BOOT_SEC)));
    await look(machines);
  } finally {
    await Promise.all(all.map((machine) => machine.remove()));
  }
}

function expectRefusal(
  machine: RefusedMachine,
  { code, stdout, stderr }: LabCommandResult,
  says: readonly RegExp[],
): void {
  const said = `${stdout}${stderr}`;
  if (code === 1 && says.every((words) => words.test(said))) return;
  throw machine.complaint(`it must end with 1 and say ${says.join(" and ")}`, `${code}: ${said}`);
}
