import { FAST_PATH_PORT } from "../../../lib/mesos/node/ports";
import type { LabMachine } from "../../../tools/simulation/lab";
import type { LabPlace } from "../../../tools/simulation/lab/run-lab";
import { SKIP_SYNTH } from "../../../tools/simulation/project/narrated-run";
import { FOURTH_RELEASE } from "../../../development/package/extract-commit";
import { updateApp } from "../../../development/package/update-app";
import { cdktf, MESOS_STACK } from "../cdktf-command";
import { requireText } from "../require-text";
import { addressesByRole, bootHosts } from "../hosts/boot-hosts";
import { changedSince, footprints, takeAddresses } from "../hosts/footprint";
import { useProgram } from "../edit-project";
import { LabCluster, mustSucceed, runScript } from "../lab-cluster";
import { startEarlierProgram } from "./earlier-release";
import { keepingIdentities } from "./identities";
import type { Steps } from "./steps";

/** In a container, Weave has no switch. A link of that name has the same settings. */
const ADD_SWITCH = "[ -e /sys/class/net/datapath ] || ip link add datapath type veth peer name vethwe-lab";

const REMOVE_SWITCH = "[ ! -e /sys/class/net/vethwe-lab ] || ip link delete datapath";

/** A new link has the kernel's default, unless a file of the host says otherwise. */
const AFTER_BOOT = `sysctl --values net.ipv4.conf.datapath.arp_ignore
sysctl --quiet net.ipv4.conf.datapath.arp_ignore=0
/lib/systemd/systemd-sysctl --prefix=/net/ipv4/conf/datapath
sysctl --values net.ipv4.conf.datapath.arp_ignore`;

/** Takes over hosts whose firewall takes anything at the fast data path, and whose switch answers ARP. */
export async function liveFirewall(place: LabPlace): Promise<Steps> {
  const hosts = await bootHosts(place.lab, { masters: 1, agents: 2 }, { together: true });
  const project = await startEarlierProgram(place, FOURTH_RELEASE, addressesByRole(hosts));
  const cluster = new LabCluster(place.lab);
  const deploy = () => cdktf(project, ["deploy", ...MESOS_STACK]);
  const plain = await footprints(hosts);
  return {
    [`${FOURTH_RELEASE} deploys a task with a route, and one with a volume`]: async () => {
      await deploy();
      await takeAddresses(hosts);
      await cluster.remember();
      for (const machine of cluster.all) await runScript(machine, ADD_SWITCH);
    },
    "a deploy of this version restarts no task, closes the fast data path and silences the switch":
      async () => {
        updateApp(project.project);
        useProgram(project, "upgrades");
        await keepingIdentities(cluster, deploy);
        for (const machine of cluster.all) {
          const rules = await mustSucceed(machine, "nft", "list", "table", "inet", "cdktf_mesos");
          requireText(
            "the firewall",
            rules,
            new RegExp(`udp dport ${FAST_PATH_PORT} meta ipsec missing drop`),
          );
          requireText("arp_ignore, now and after a boot", await runScript(machine, AFTER_BOOT), "1\n1\n");
        }
      },
    "the old boot command of the master still works without a switch": async () => {
      const [master] = cluster.masters as [LabMachine];
      await runScript(master, `${REMOVE_SWITCH}; /opt/cdktf-mesos/bin/configure-node`);
    },
    "a destroy leaves the hosts as they were, but for the volume": async () => {
      await cdktf(project, ["destroy", ...MESOS_STACK, SKIP_SYNTH]);
      await changedSince(hosts, plain, /cdktf-mesos-volumes/);
    },
  };
}
