// The first release for hosts of your own: it has installed Docker, and Prometheus has its history in its container.
import { SECOND_RELEASE } from "../../../development/package/extract-commit";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import { MONITORING_LAB } from "../alerts/monitoring-lab";
import { describeCluster, type RunOptions } from "../harness";
import { bootHosts, type PlainHost } from "../hosts/boot-hosts";
import { changedSince, type Footprints, footprints, takeAddresses } from "../hosts/footprint";
import { query } from "../hosts/monitoring-page";
import { OwnersDocker } from "../hosts/owners-docker";
import { DEPLOY, migrationDrills } from "./migration-drills";
import { checkOut, OldCluster } from "./old-cluster";
import {
  deployOldShop,
  DESTROY,
  machinesWithDocker,
  oldArtifacts,
  restartDatabases,
  SHOP,
  SHOP_MIGRATION,
} from "./old-shop";

/** The agent offers room for the whole shop, however small this computer is. */
const ENV = {
  CDKTF_MESOS_MONITORING: "true",
  CDKTF_MESOS_AGENT_CPUS: "8",
  CDKTF_MESOS_AGENT_MEMORY_MIB: "16000",
};

/** How long Prometheus may take to find its first numbers, or to answer after a start, in seconds. */
const SOON = 120;

const REPLICAS = 'task:copies:running{task="carts"}';

interface OldHosts extends OldCluster {
  readonly master: PlainHost;
  readonly agent: PlainHost;
  /** The master before the first deploy. */
  readonly plain: Footprints;
  /** What the owner runs in the agent's Docker. */
  docker?: OwnersDocker;
  /** A time for which the old Prometheus has numbers, in seconds since 1970. */
  recordedAt?: number;
}

describeCluster(
  {
    name: "oldest-hosts",
    masters: 1,
    agents: 1,
    machines: MONITORING_LAB,
    start,
    deploy: {
      title: `${SECOND_RELEASE} deploys the shop with monitoring to two hosts, whose owner uses the agent's Docker`,
      play: deploy,
    },
    destroy: { title: "a destroy leaves the master as it was, and the owner's Docker", play: destroy },
  },
  (drill) => {
    const title =
      "deploy migrates: the orders, the history and the owner's Docker stay, and the unused Docker goes";
    drill.each(migrationDrills({ prefix: "hosts", ...SHOP_MIGRATION, migrate: { title, play: migrate } }));
    drill("hosts-volumes", "the orders and the history survive a restart of their tasks", restart, {
      after: ["hosts-migrate"],
    });
  },
);

async function start(place: LabPlace, { print }: RunOptions): Promise<OldHosts> {
  const { lab, directory, startProject } = place;
  // In that release, the routers of cloned hosts have the same name, and only one of them can connect.
  const booted = await bootHosts(lab, { masters: 1, agents: 1 }, { clones: false, together: true });
  const [master, agent] = booted as [PlainHost, PlainHost];
  const project = await startProject({
    source: checkOut(directory, SECOND_RELEASE),
    context: {
      artifacts: oldArtifacts(place),
      hosts: { user: "admin", masters: [master.host], agents: [agent.host] },
    },
  });
  const plain = await footprints([master]);
  return Object.assign(new OldCluster(project, { ...SHOP, env: ENV, print }), { master, agent, plain });
}

async function deploy(hosts: OldHosts): Promise<void> {
  const { master, agent } = hosts;
  await deployOldShop(hosts);
  await takeAddresses([master, agent]);
  hosts.docker = await OwnersDocker.use(agent, master.host);
  await within(SOON, "the first numbers", async () =>
    expect(await query(agent.machine, REPLICAS)).toEqual([1]),
  );
  hosts.recordedAt = Date.now() / 1000;
}

async function migrate(hosts: OldHosts): Promise<void> {
  await hosts.command(DEPLOY);
  expect(await machinesWithDocker(hosts)).toEqual([hosts.agent.machine.address]);
  await hosts.docker?.isSame();
  await requireHistory(hosts);
}

async function restart(hosts: OldHosts): Promise<void> {
  await restartDatabases(hosts);
  await hosts.command(["restart", "monitoring"]);
  await requireHistory(hosts);
}

function requireHistory({ agent, recordedAt }: OldHosts): Promise<void> {
  return within(SOON, "the old numbers", async () =>
    expect(await query(agent.machine, `${REPLICAS} @ ${recordedAt}`)).toEqual([1]),
  );
}

async function destroy(hosts: OldHosts, report: (figure: string) => void): Promise<void> {
  await DESTROY.play(hosts, report);
  await hosts.docker?.isAlone();
  await changedSince([hosts.master], hosts.plain);
}
