import { derivedAddress } from "../../../launcher/addresses/assignments";
import type { LabPlace } from "../../../tools/simulation/lab/run-lab";
import { within } from "../../../tools/simulation/lab/within";
import { updateApp } from "../../../development/package/update-app";
import { cdktf, MESOS_STACK } from "../cdktf-command";
import { killTask } from "../recovery/recoveries";
import { changeContext, useProgram } from "../edit-project";
import { addressesByRole, bootHosts } from "../hosts/boot-hosts";
import { takeAddresses } from "../hosts/footprint";
import { inContainer, LabCluster } from "../lab-cluster";
import { requireText } from "../require-text";
import { BEFORE_FEED, startEarlierProgram } from "./earlier-release";
import { keepingIdentities } from "./identities";
import type { UpgradeContext } from "./main";
import { cdktfMesos, routeAnswers, type Steps } from "./steps";

/** The exit code of curl for a connection that is dropped. */
const TIMED_OUT = 28;

/** Upgrades hosts whose agents poll for rules, aliases and routes, renews them in place, and turns fixed addresses on. */
export async function pollingAgents(place: LabPlace): Promise<Steps> {
  const hosts = await bootHosts(place.lab, { masters: 1, agents: 2 }, { together: true });
  const labUpgrade: UpgradeContext = { ...addressesByRole(hosts), hasNewTasks: true, isProtected: true };
  const project = await startEarlierProgram(place, BEFORE_FEED, labUpgrade);
  const cluster = new LabCluster(place.lab);
  const deploy = () => cdktf(project, ["deploy", ...MESOS_STACK]);
  return {
    [`${BEFORE_FEED} deploys protected tasks with aliases and a route`]: async () => {
      await deploy();
      await takeAddresses(hosts);
      await cluster.remember();
    },
    "a deploy of this version restarts no task, and the old agents follow its launcher": async () => {
      updateApp(project.project);
      useProgram(project, "upgrades");
      await keepingIdentities(cluster, deploy);
      await followRestart(cluster, "10.");
    },
    "`renew` restarts no task, and their rules and aliases then follow the feed": async () => {
      await keepingIdentities(cluster, () => cdktfMesos(project, "renew"));
      await followRestart(cluster, "10.");
    },
    "the tasks that the old agents have started use fixed addresses": async () => {
      changeContext(project, { labUpgrade: { ...labUpgrade, fixedAddresses: true } });
      await keepingIdentities(cluster, deploy);
      await followRestart(cluster, derivedAddress("pulled"));
    },
  };
}

/** Kills the task with the alias `api`. Each reader must reach its successor at an address with this beginning, and still not `plain`. */
async function followRestart(cluster: LabCluster, address: string): Promise<void> {
  await killTask(cluster, "pulled");
  await cluster.untilHealthy();
  for (const { machine, id } of (await cluster.tasks()).filter(({ name }) => name === "reader")) {
    const get = (host: string) =>
      inContainer(
        machine,
        id,
        "curl",
        "--silent",
        "--max-time",
        "3",
        "--write-out",
        " at %{remote_ip}",
        `${host}:8080`,
      );
    await within(30, "the alias", async () =>
      requireText(id, (await get("api")).stdout, new RegExp(`^web answers at ${address}`)),
    );
    const { code } = await get("plain");
    if (code !== TIMED_OUT) throw new Error(`${id} must not reach plain, got exit code ${code}`);
  }
  await routeAnswers(cluster);
}
