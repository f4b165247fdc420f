/** Which agents and definitions have the present format. Those of a Mesos that we did not set up have none. */
import { FORMAT_RESOURCE } from "../../../lib/contracts/format";
import type { TaskInfo } from "../../runtime/model/definition";
import type { Agent } from "../../runtime/model/view";

/** Whether an agent runs our programs. One that was switched off during a migration returns without the format. */
export const hasFormat = ({ resources }: Pick<Agent, "resources">): boolean => FORMAT_RESOURCE in resources;

/** Whether a task with these resources runs only on such agents. */
export const needsFormat = (needs: TaskInfo["resources"]): boolean =>
  needs.some(({ name }) => name === FORMAT_RESOURCE);

/** Says that agents lack the format, and how they get it. */
export function oldAgentsText(agents: readonly Pick<Agent, "hostname">[]): string {
  const addresses = agents.map(({ hostname }) => hostname);
  addresses.sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
  return (
    `agents without ${FORMAT_RESOURCE} get no tasks: ${addresses.join(", ")}; ` +
    "renew them in the project that creates the cluster (npx cdktf-mesos renew), or switch them off if it no longer lists them"
  );
}
