import type { LabPlace } from "../../../tools/simulation/lab/run-lab";
import { SKIP_SYNTH } from "../../../tools/simulation/project/narrated-run";
import { BOTH_STACKS, cdktf } from "../cdktf-command";
import { changeContext } from "../edit-project";
import type { Steps } from "../harness";
import { bootHosts, type PlainHost } from "../hosts/boot-hosts";
import { changedSince, footprints, takeAddresses } from "../hosts/footprint";
import { LabCluster } from "../lab-cluster";
import { sockShop } from "../sock-shop-command";
import { startEarlierShop } from "./earlier-release";
import { dockerIsOn, keepingIdentities } from "./identities";
import { OwnersDocker } from "./owners-docker";
import { tasksConnect } from "./steps";

/** The agents offer room for the whole shop, however small the lab's host is. */
const ENV = {
  CDKTF_MESOS_SHOP_ROUTES: "false",
  CDKTF_MESOS_AGENT_CPUS: "8",
  CDKTF_MESOS_AGENT_MEMORY_MIB: "16000",
};

/** Takes over hosts of your own on which an earlier commit has installed Docker. Their owner uses it on both agents. */
export async function earlierHosts(
  commit: string,
  place: LabPlace,
  { services, copies }: { services: readonly string[]; copies: number },
): Promise<Steps> {
  // in 5f41f44, the routers of cloned agents have the same name, and only one of them can connect
  const all = await bootHosts(place.lab, { masters: 1, agents: 2 }, { clones: false });
  const [master, first, second] = all as [PlainHost, PlainHost, PlainHost];
  const hosts = { user: "admin", masters: [master.host], agents: [first.host, second.host] };
  const { project, update } = await startEarlierShop(place, commit, services, { hosts });
  const env = { ...ENV, CDKTF_MESOS_COPIES: String(copies) };
  const cluster = new LabCluster(place.lab);
  const deploy = () => cdktf(project, ["deploy", ...BOTH_STACKS], env);
  const plain = await footprints([master]);
  const dockers: OwnersDocker[] = [];
  const dockersAreSame = () => Promise.all(dockers.map((docker) => docker.isSame()));
  return {
    [`${commit} makes three hosts a cluster, and their owner uses the Docker of the agents`]: async () => {
      await deploy();
      await takeAddresses(all);
      await cluster.remember();
      await cluster.untilHealthy();
      for (const host of [first, second]) dockers.push(await OwnersDocker.use(host, master.host));
    },
    "a deploy of this version changes no host and no task": async () => {
      update();
      await keepingIdentities(cluster, deploy);
      await dockerIsOn(cluster, cluster.all);
      await dockersAreSame();
    },
    "an agent with another instanceId is set up again, and its Docker stays as it is": async () => {
      changeContext(project, {
        hosts: { ...hosts, agents: [first.host, { host: second.host, instanceId: "2" }] },
      });
      await deploy();
      await cluster.untilHealthy();
      await dockersAreSame();
    },
    "`sock-shop renew` changes the others in place: names, ranges and tasks stay, and only the unused Docker goes":
      async () => {
        await keepingIdentities(cluster, () => sockShop(project, ["renew", SKIP_SYNTH], { env }));
        await tasksConnect(cluster);
        await dockerIsOn(cluster, cluster.agents);
        await dockersAreSame();
        expect(await sockShop(project, ["renew", "--dry-run", SKIP_SYNTH], { env })).toBe("nothing to do");
      },
    "a destroy leaves the master as it was, and the Docker of the agents": async () => {
      await cdktf(project, ["destroy", ...BOTH_STACKS, SKIP_SYNTH], env);
      for (const docker of dockers) await docker.isAlone();
      await changedSince([master], plain);
    },
  };
}
