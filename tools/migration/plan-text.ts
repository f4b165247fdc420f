/** The plan of a cluster's migration, for people. */
import { printable } from "../terminal/printable";
import type { Copy } from "./container-data";
import type { ClusterPlan } from "./plan";

/** Facts for the plan that come from the outputs of a cluster. */
export interface Surroundings {
  /** Whether an earlier run has begun the migration. */
  readonly hasBegun: boolean;
  /** The hours in which machines reboot for updates, if they have not done so far. */
  readonly newRebootHours?: string;
}

const DOWNTIME = {
  machines:
    "ALL SERVICES STOP, for several minutes. They start again when the machines are ready and the data is in its volumes",
  launcher:
    "ALL SERVICES STOP, and start again with the new launcher. As at any restart, they lose the files in their containers",
  nothing: "the services of this project start again",
};

/** The lines of a plan, without its refusals. */
export function planLines(plan: ClusterPlan, { hasBegun, newRebootHours }: Surroundings): string[] {
  const { facts, renewal, declared } = plan;
  const ofPairs = (pairs: ClusterPlan["stopped"]) => pairs.map(({ now }) => now);
  const running = facts.tasks.filter(
    ({ name, isJob }) => isJob && facts.containers.some((one) => one.name === name),
  );
  const hasGroups = plan.stacks.some(
    ({ template }) => template.resource?.aws_autoscaling_group !== undefined,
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
            "are renewed in place, and keep their addresses, host keys, passwords, volumes and logs",
            hasGroups && "those that AWS scales are replaced",
            facts.agents.some(({ hasOldImages }) => hasOldImages) && "pull their images again",
            newRebootHours &&
              `reboot for updates from now on, at ${newRebootHours}; to change that, set 'rebootHours'`,
          ]
        : [],
    Data: plan.copies.map(copyLine),
    Tasks: [
      listed(
        "new",
        declared.filter(({ name }) => !facts.tasks.some((task) => task.name === name)),
      ),
      listed("removed", plan.removed),
      listed("stay stopped", ofPairs(plan.stopped.filter(({ old }) => old.isStopped))),
      listed(
        "stay scaled",
        plan.scaled.map(({ old }) => ({ name: `${old.name}=${old.scale}` })),
      ),
      listed("have run, and do not run again", ofPairs(plan.finished)),
      listed("RUN AGAIN, because their image, command or variables differ", plan.repeated),
      listed("run now, and are ended", running),
      listed(
        "belong to another project, and stay down until you deploy that with this release",
        renewal === "nothing" ? [] : plan.foreign,
      ),
    ],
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

/** The size of some copies, like `48 MiB`. */
export function copiedSize(copies: readonly Copy[]): string {
  const mib = copies.reduce((sum, { container, path }) => sum + (container.folders[path] ?? 0), 0) / 1024;
  return mib < 1024 ? `${Math.ceil(mib)} MiB` : `${(mib / 1024).toFixed(1)} GiB`;
}

function copyLine(copy: Copy): string {
  const { container, path, to } = copy;
  const owner = container.replica === 1 ? container.name : `${container.name}-${container.replica}`;
  const place = to === undefined ? `is saved on ${container.host}` : `moves into the volume ${to.volume}`;
  return `${path} of ${owner} (${copiedSize([copy])}) ${place}`;
}

function listed(what: string, tasks: readonly { readonly name: string }[]): string | false {
  return tasks.length > 0 && `${what}: ${tasks.map(({ name }) => name).join(", ")}`;
}
