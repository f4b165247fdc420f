import { markdownTable } from "../../results/markdown-table";
import { atMost, type Findings, type Verdict } from "../goal";
import type { DeployTimes, UpdateTimes } from "./update-run";

/** Medians of all deploys without changes, and of all updates. */
export interface UpdateResults {
  readonly unchanged: DeployTimes;
  readonly update: UpdateTimes;
}

type Step = keyof UpdateTimes;

/**
 * Names of the steps, in their order. Most end at a line in the output of cdktf or in the master's journal: `install` when the new
 * unit has started, and `running` at `TASK_RUNNING`.
 */
const STEPS: Readonly<Record<Step, string>> = {
  cli: "start of cdktf",
  synth: "synth",
  mesos: "`terraform init`, and stack `mesos`",
  plan: "plan of `sock-shop`",
  upload: "host keys and upload",
  install: "install",
  running: "offer and start",
  taskAnswer: "first answer of the new task",
  shopAnswer: "first answer to a customer",
  end: "end of the deploy",
};

/** Formats the results as Markdown. "done after" counts from the command, and "takes" from the step before. */
export function updateTables({ unchanged, update }: UpdateResults): Pick<Findings, "text" | "details"> {
  const [ofUpdate, ofUnchanged] = [durations(update), durations(unchanged)];
  const rows = (Object.keys(STEPS) as Step[]).map((step) => [
    STEPS[step],
    seconds(ofUpdate.get(step)),
    seconds(update[step]),
    seconds(ofUnchanged.get(step)),
  ]);
  return {
    text:
      `The new version answers a customer ${seconds(update.shopAnswer)} after the command. A deploy without changes ` +
      `takes ${seconds(unchanged.end)}.`,
    details: markdownTable(["step of an update", "takes", "done after", "takes without changes"], rows),
  };
}

/** Compares the results with the goal of the project. */
export function updateVerdicts({ unchanged, update }: UpdateResults): Verdict[] {
  return [atMost(6, "s more than a deploy without changes", update.shopAnswer - unchanged.end)];
}

/** Seconds that each step of a deploy takes, from the end of its previous one. */
function durations(times: Partial<UpdateTimes>): Map<Step, number> {
  const taken = new Map<Step, number>();
  let previous = 0;
  for (const step of Object.keys(STEPS) as Step[]) {
    const end = times[step];
    if (end === undefined) continue;
    taken.set(step, end - previous);
    previous = end;
  }
  return taken;
}

function seconds(value: number | undefined): string {
  return value === undefined ? "" : `${value.toFixed(1)} s`;
}
