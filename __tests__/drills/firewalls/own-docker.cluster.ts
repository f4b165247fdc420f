import type { LabPlace } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import { SKIP_SYNTH } from "../../../simulation/project/narrated-run";
import { declareOnly } from "../../../development/package/declare-services";
import { BOTH_STACKS, cdktf } from "../cdktf-command";
import { describeStory, type Drill, lab, type Steps } from "../harness";
import { reboot } from "../recovery/recoveries";
import { bootHosts, hostsContext, type PlainHost } from "../hosts/boot-hosts";
import { changedSince, type Footprints, footprints, takeAddresses } from "../hosts/footprint";
import { LabCluster, mustSucceed } from "../lab-cluster";
import { OwnersDocker } from "../hosts/owners-docker";
import { CHECKS } from "../recovery/checks";

const ENV = { CDKTF_MESOS_COPIES: "2" };

/** Lines of the footprint that a restart of the owner's container changes. */
const OF_RESTART = /interface veth[0-9a-f]{7}$| \/var\/lib\/containerd\//;

/** How long the owner's container may take to run again, in seconds. */
const START_SEC = 60;

describeStory({
  name: "own-docker",
  title: "a host's own Docker is the same before a deploy, after it, and after a destroy",
  machines: lab(),
  start: ownDocker,
});

/** Deploys onto hosts of which one has a Docker of its owner. */
async function ownDocker(place: LabPlace): Promise<Steps> {
  const hosts = await bootHosts(place.lab, { masters: 1, agents: 2 });
  const [master, host] = hosts as [PlainHost, PlainHost];
  const project = await place.startProject({ context: { hosts: hostsContext(hosts) } });
  // Protection lets only linked tasks reach each other.
  declareOnly(project.project, ["catalogue", "catalogue-db"]);
  const cluster = new LabCluster(place.lab);
  let docker: OwnersDocker;
  let before: Footprints;
  const isBack = async () => {
    await cluster.untilHealthy();
    await within(START_SEC, "the owner's Docker", () => docker.isSameAfterBoot());
    await tasksConnect(cluster);
  };
  return {
    "a deploy leaves a host's own Docker, its container and its firewall rules as they are": async () => {
      docker = await OwnersDocker.use(host, master.host, { install: true });
      before = await footprints([host]);
      await cdktf(project, ["deploy", ...BOTH_STACKS], ENV);
      await takeAddresses(hosts);
      await cluster.remember();
      await docker.isSame();
      await tasksConnect(cluster);
    },
    "the owner restarts Docker, and no task notices": () =>
      cluster.whileTasksGoOn(async () => {
        await mustSucceed(host.machine, "systemctl", "restart", "docker");
        await isBack();
      }),
    "the host reboots: Docker has its rules and its policy again": async () => {
      await reboot([host.machine]);
      await isBack();
    },
    "a destroy leaves Docker and every file as they were": async () => {
      await cdktf(project, ["destroy", ...BOTH_STACKS, SKIP_SYNTH], ENV);
      await docker.isAlone();
      await changedSince([host], before, OF_RESTART);
    },
  };
}

/** Plays the drill `traffic`: names, and connections between containers of different machines. */
function tasksConnect(cluster: LabCluster): Promise<unknown> {
  const traffic = CHECKS.find(({ name }) => name === "traffic") as Drill<LabCluster>;
  return traffic.play(cluster, () => undefined);
}
