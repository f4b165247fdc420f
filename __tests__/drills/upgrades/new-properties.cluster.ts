import type { Lab } from "../../../tools/simulation/lab";
import type { LabPlace } from "../../../tools/simulation/lab/run-lab";
import { within } from "../../../tools/simulation/lab/within";
import type { CommandRun } from "../../../tools/simulation/project/command-run";
import type { SimulatedProject } from "../../../tools/simulation/project/simulated-project";
import { updateApp } from "../../../development/package/update-app";
import { cdktf, MESOS_STACK } from "../cdktf-command";
import { describeStory, lab, type Steps } from "../harness";
import { killTask } from "../recovery/recoveries";
import { changeContext, useProgram } from "../edit-project";
import { addressesByRole, bootHosts } from "../hosts/boot-hosts";
import { takeAddresses } from "../hosts/footprint";
import { inContainer, LabCluster } from "../lab-cluster";
import { BEFORE_LEVELS, startEarlierProgram } from "./earlier-release";
import { keepingIdentities } from "./identities";
import type { UpgradeContext } from "./main";
import { cdktfMesos, routeAnswers } from "./steps";

describeStory({
  name: "new-properties",
  title: "tasks keep running while their hosts are renewed for properties that old agents would ignore",
  machines: lab(),
  start: newProperties,
});

/** Upgrades hosts of your own whose agents have no level, and adds tasks that need one. */
async function newProperties(place: LabPlace): Promise<Steps> {
  const hosts = await bootHosts(place.lab, { masters: 1, agents: 2 });
  const labUpgrade: UpgradeContext = addressesByRole(hosts);
  const project = await startEarlierProgram(place, BEFORE_LEVELS, labUpgrade);
  const cluster = new LabCluster(place.lab);
  const deploy = () => cdktf(project, ["deploy", ...MESOS_STACK]);
  const refuses = (run: () => Promise<CommandRun>) =>
    keepingIdentities(cluster, async () => requireRefusal(await run(), cluster));
  return {
    [`${BEFORE_LEVELS} deploys a task with a route, and one with a volume`]: async () => {
      await deploy();
      await takeAddresses(hosts);
      await cluster.remember();
      await cluster.untilHealthy();
      await routeAnswers(cluster);
    },
    "a deploy of this version restarts no task": async () => {
      updateApp(project.project);
      useProgram(project, "upgrades");
      await keepingIdentities(cluster, deploy);
      await routeAnswers(cluster);
    },
    "`cdktf deploy` refuses `files` and `application`, names the agents, and starts no task": async () => {
      changeContext(project, { labUpgrade: { ...labUpgrade, hasNewTasks: true } });
      await refuses(() => project.cdktf(["deploy", ...MESOS_STACK]));
    },
    "so does `cdktf-mesos deploy`": () => refuses(() => project.cdktfMesos(["deploy", "--auto-approve"])),
    "`renew` keeps the ids of the agents, and their tasks": async () => {
      const before = await agentIds(cluster);
      await keepingIdentities(cluster, () => cdktfMesos(project, "renew"));
      expect(await agentIds(cluster)).toEqual(before);
      await routeAnswers(cluster);
    },
    "the new tasks get their file and their alias, also in an image that the old agent has pulled":
      async () => {
        await cluster.whileTasksGoOn(deploy);
        await logsHave(project, "reader", "hello, web answers", 2);
        const { machine, id } = await cluster.taskOf("pulled");
        expect(await inContainer(machine, id, "cat", "/etc/greeting")).toMatchObject({ stdout: "hello" });
        await cluster.remember();
      },
    "the old tasks restart when they are killed, with their data and their logs": async () => {
      await killTask(cluster, "keeper");
      await killTask(cluster, "web");
      await cluster.untilHealthy();
      await logsHave(project, "keeper", "keeper has start 2", 1);
      await logsHave(project, "web", "web has started", 2);
      await routeAnswers(cluster);
    },
  };
}

/** @throws Error unless a deploy has failed, and has named all agents, both properties and the fix */
function requireRefusal({ code, output }: CommandRun, { agents }: LabCluster): void {
  // Terraform wraps the lines of an error.
  const text = output.replace(/[\s│]+/g, " ");
  const named = /agents of an earlier release \((.*?)\)/.exec(text)?.[1] ?? "";
  const missing = [
    ...agents.map(({ address }) => address).filter((address) => !named.includes(address)),
    ...["'files'", "'application'", "npx cdktf-mesos renew"].filter((words) => !text.includes(words)),
  ];
  if (code === 0 || missing.length > 0)
    throw new Error(`the deploy must fail and name ${missing.join(", ")}, got exit code ${code}:\n${output}`);
}

async function agentIds(cluster: LabCluster): Promise<string[]> {
  const { slaves } = (await cluster.leading()).state;
  return slaves.map(({ id }) => id).sort();
}

/** Waits until `logs` shows a text so many times. */
async function logsHave(
  project: SimulatedProject<Lab>,
  task: string,
  text: string,
  times: number,
): Promise<void> {
  await within(60, `the logs of ${task}`, async () => {
    const logs = await cdktfMesos(project, "logs", task);
    if (logs.split(text).length - 1 !== times)
      throw new Error(`${times} lines must have "${text}", got:\n${logs}`);
  });
}
