/** The plan of a cluster's migration, for people. */
import { printable } from "../../client/terminal/text";
import type { Copy } from "./container-data";
import { type ClusterPlan, hasScaledAgents } from "./plan";
import { sizeOf } from "./saved-data";
import { getsTls } from "./differences";
import { type ClusterMachines, machineName } from "../../client/cluster/machine-names";

const DOWNTIME = {
  machines:
    "ALL SERVICES STOP, for several minutes. They start again when the machines are ready and the data is in its volumes",
  launcher:
    "ALL SERVICES STOP, and start again with the new launcher. As at any restart, they lose the files in their containers",
  nothing: "the services of this project start again",
};

/**
 * The lines of a plan, without its refusals.
 *
 * @param newRebootHours the hours in which machines reboot for updates, if they have not done so far
 */
export function planLines(plan: ClusterPlan, machines: ClusterMachines, newRebootHours?: string): string[] {
  const { facts, renewal } = plan;
  const hasBegun = renewal !== "nothing" && plan.journal.length > 0;
  const foreign = renewal === "nothing" ? [] : plan.foreign;
  const unreached = facts.tasks.filter(({ name }) =>
    facts.containers.some((one) => one.name === name && one.host === undefined),
  );
  const sections = {
    Downtime: [
      hasBegun
        ? "an earlier deploy has begun this migration and stopped the services; this one continues it"
        : DOWNTIME[renewal],
    ],
    Machines:
      renewal === "machines"
        ? [
            "are renewed in place, and keep their addresses, host keys, passwords and volumes",
            hasScaledAgents(plan) && "those that AWS scales are replaced",
            facts.agents.some(({ hasOldImages }) => hasOldImages) && "pull their images again",
            getsTls(plan) &&
              "encrypt the traffic of Mesos from now on, so your own clients of Mesos need a certificate; to keep clear text, set 'tls' to false",
            newRebootHours &&
              `reboot for updates from now on, at ${newRebootHours}; to change that, set 'rebootHours'`,
          ]
        : [],
    Data: [
      ...plan.copies.map((copy) =>
        copyLine(
          copy,
          copy.to
            ? `moves into the volume ${copy.to.volume}`
            : `is saved on ${machineName(machines, copy.container.host ?? "")}`,
        ),
      ),
      ...plan.lost.map((copy) => copyLine(copy, `IS LOST, because ${copy.container.host} is gone`)),
      plan.disposed.length > 0 && `lost, as the program declares it disposable: ${plan.disposed.join(", ")}`,
      hasScaledAgents(plan) &&
        listed("nothing is copied from agents that AWS scales, where these run", unreached),
      renewal === "machines" && "all other files outside volumes are lost, as at any restart",
      renewal === "machines" &&
        listed(
          "that holds even for folders that another project is about to put into volumes, in",
          foreign.filter(({ isJob }) => !isJob),
        ),
    ],
    Tasks: taskLines(plan, foreign),
    Changes: plan.differences.map(({ names, text }) => `${names.join(", ")}: ${text}`),
  };
  const lines = Object.entries(sections).flatMap(([title, texts]) =>
    texts
      .flatMap((text) => text || [])
      .map((text, index) => `  ${(index === 0 ? title : "").padEnd(8)}  ${text}`),
  );
  const stacks = plan.stacks.map(({ name }) => name).join(", ");
  return [
    `Migration of the cluster ${plan.name} (${stacks}), which an earlier release has deployed:`,
    ...lines,
  ].map(printable);
}

function taskLines(plan: ClusterPlan, foreign: ClusterPlan["foreign"]): (string | false)[] {
  const { facts, declared } = plan;
  const ofPairs = (pairs: ClusterPlan["stopped"]) => pairs.map(({ now }) => now);
  const running = facts.tasks.filter(
    ({ name, isJob }) => isJob && facts.containers.some((one) => one.name === name),
  );
  return [
    listed(
      "new",
      declared.filter(({ name }) => !facts.tasks.some((task) => task.name === name)),
    ),
    listed("removed", plan.removed),
    listed("stopped, as before", ofPairs(plan.stopped.filter(({ old }) => old.isStopped))),
    listed(
      "scaled, as before",
      plan.scaled.map(({ old }) => ({ name: `${old.name}=${old.scale}` })),
    ),
    listed(
      "back at the declared number of replicas when you start them",
      ofPairs(plan.stopped.filter(({ old }) => old.isStopped && old.scale !== undefined)),
    ),
    listed("finished, and not run again", ofPairs(plan.finished)),
    listed("RUN AGAIN, because their image, command, variables or files differ", plan.repeated),
    listed("ended in the middle of a run", running),
    listed("of another project, and down until you deploy that with this release", foreign),
  ];
}

/** The size of some copies, like `48 MiB`. */
export function copiedSize(copies: readonly Copy[]): string {
  const mib = sizeOf(copies) / 1024;
  return mib < 1024 ? `${Math.ceil(mib)} MiB` : `${(mib / 1024).toFixed(1)} GiB`;
}

function copyLine(copy: Copy, fate: string): string {
  const { container, path } = copy;
  const owner = container.replica === 1 ? container.name : `${container.name}-${container.replica}`;
  return `${path} of ${owner} (${copiedSize([copy])}) ${fate}`;
}

function listed(what: string, tasks: readonly { readonly name: string }[]): string | false {
  return tasks.length > 0 && `${what}: ${tasks.map(({ name }) => name).join(", ")}`;
}
