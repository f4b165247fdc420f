// Hosts of the last release whose agents poll the masters, whose firewall takes anything at the fast data path, and whose switch answers ARP.
import { derivedAddress } from "../../../launcher/addresses/assignments";
import { FAST_PATH_PORT } from "../../../lib/contracts/ports";
import type { LabMachine } from "../../../tools/simulation/lab";
import type { LabPlace } from "../../../tools/simulation/lab/run-lab";
import { within } from "../../../tools/simulation/lab/within";
import { SKIP_SYNTH } from "../../../tools/simulation/project/narrated-run";
import { FOURTH_RELEASE } from "../../../development/package/extract-commit";
import { updateApp } from "../../../development/package/update-app";
import { cdktf, MESOS_STACK } from "../cdktf-command";
import { describeCluster, lab } from "../harness";
import { killTask } from "../recovery/recoveries";
import { changeContext, useProgram } from "../edit-project";
import { addressesByRole, bootHosts } from "../hosts/boot-hosts";
import { changedSince, footprints, takeAddresses } from "../hosts/footprint";
import { inContainer, LabCluster, mustSucceed, runScript } from "../lab-cluster";
import { requireText } from "../require-text";
import { startEarlierProgram } from "./earlier-release";
import { keepingIdentities } from "./identities";
import type { UpgradeContext } from "./main";
import { cdktfMesos, routeAnswers } from "./steps";

const CURL = ["curl", "--silent", "--max-time", "3", "--write-out", " at %{remote_ip}"];

/** The exit code of curl for a connection that is dropped. */
const TIMED_OUT = 28;

/** In a container, Weave has no switch. A link of that name has the same settings. */
const ADD_SWITCH = "[ -e /sys/class/net/datapath ] || ip link add datapath type veth peer name vethwe-lab";

const REMOVE_SWITCH = "[ ! -e /sys/class/net/vethwe-lab ] || ip link delete datapath";

/** A new link has the kernel's default, unless a file of the host says otherwise. */
const AFTER_BOOT = `sysctl --values net.ipv4.conf.datapath.arp_ignore
sysctl --quiet net.ipv4.conf.datapath.arp_ignore=0
/lib/systemd/systemd-sysctl --prefix=/net/ipv4/conf/datapath
sysctl --values net.ipv4.conf.datapath.arp_ignore`;

describeCluster(
  {
    name: `hosts-of-${FOURTH_RELEASE}`,
    masters: 1,
    agents: 2,
    machines: lab(),
    start,
    deploy: {
      title: `${FOURTH_RELEASE} deploys protected tasks with aliases, a route and a volume, and a deploy of this version restarts none`,
      play: takeOver,
    },
    recover: ({ cluster }) => cluster.untilHealthy(),
    destroy: { title: "a destroy leaves the hosts as they were, but for the volume", play: destroy },
  },
  (drill) => {
    drill(
      "live-firewall",
      "a deploy corrects the firewall of live hosts, and their tasks keep running",
      checkFirewall,
      { lasting: true },
    );
    drill(
      "polling-agents",
      "protected tasks keep running while their agents change to the feed, and get fixed addresses",
      changeToFeed,
      { lasting: true },
    );
  },
);

type LiveHosts = Awaited<ReturnType<typeof start>>;

async function start(place: LabPlace) {
  const hosts = await bootHosts(place.lab, { masters: 1, agents: 2 }, { together: true });
  const labUpgrade: UpgradeContext = { ...addressesByRole(hosts), hasNewTasks: true, isProtected: true };
  const project = await startEarlierProgram(place, FOURTH_RELEASE, labUpgrade);
  const deploy = () => cdktf(project, ["deploy", ...MESOS_STACK]);
  return {
    hosts,
    labUpgrade,
    project,
    deploy,
    cluster: new LabCluster(place.lab),
    plain: await footprints(hosts),
  };
}

async function takeOver({ hosts, project, cluster, deploy }: LiveHosts): Promise<void> {
  await deploy();
  await takeAddresses(hosts);
  await cluster.remember();
  for (const machine of cluster.all) await runScript(machine, ADD_SWITCH);
  updateApp(project.project);
  useProgram(project, "upgrades");
  await keepingIdentities(cluster, deploy);
}

async function checkFirewall({ cluster }: LiveHosts): Promise<void> {
  for (const machine of cluster.all) {
    const rules = await mustSucceed(machine, "nft", "list", "table", "inet", "cdktf_mesos");
    expect(rules).toContain(`udp dport ${FAST_PATH_PORT} meta ipsec missing drop`);
    expect(await runScript(machine, AFTER_BOOT)).toBe("1\n1\n");
  }
  // The old boot command must still work without a switch.
  await runScript(cluster.masters[0] as LabMachine, `${REMOVE_SWITCH}; /opt/cdktf-mesos/bin/configure-node`);
}

/** Rules, aliases and routes must follow a restart on old agents, on renewed ones, and with fixed addresses. */
async function changeToFeed({ project, cluster, labUpgrade, deploy }: LiveHosts): Promise<void> {
  // A router that restarts would take the lab's link for a real switch.
  for (const machine of cluster.all) await runScript(machine, REMOVE_SWITCH);
  await followRestart(cluster, "10.");
  await keepingIdentities(cluster, () => cdktfMesos(project, "renew"));
  await followRestart(cluster, "10.");
  changeContext(project, { labUpgrade: { ...labUpgrade, fixedAddresses: true } });
  await keepingIdentities(cluster, deploy);
  await followRestart(cluster, derivedAddress("pulled"));
}

async function destroy({ project, hosts, plain }: LiveHosts): Promise<void> {
  await cdktf(project, ["destroy", ...MESOS_STACK, SKIP_SYNTH]);
  await changedSince(hosts, plain, /cdktf-mesos-volumes/);
}

/** Kills the task with the alias `api`. Each reader must reach its successor at an address with this beginning, and still not `plain`. */
async function followRestart(cluster: LabCluster, address: string): Promise<void> {
  await killTask(cluster, "pulled");
  await cluster.untilHealthy();
  for (const { machine, id } of (await cluster.tasks()).filter(({ name }) => name === "reader")) {
    const get = (host: string) => inContainer(machine, id, ...CURL, `${host}:8080`);
    await within(30, "the alias", async () =>
      requireText(id, (await get("api")).stdout, new RegExp(`^web answers at ${address}`)),
    );
    const { code } = await get("plain");
    if (code !== TIMED_OUT) throw new Error(`${id} must not reach plain, got exit code ${code}`);
  }
  await routeAnswers(cluster);
}
