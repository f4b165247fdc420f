import { markdownTable } from "../../results/markdown-table";
import { atMost, type Findings } from "../goal";
import { ratio } from "../ratio";
import type { Cost } from "./site";
import type { Transfer } from "./transfers";

export const SERVICES = { few: 3, many: 60 };

/** The costs of a command with both numbers of services. */
export interface TimedCommand {
  readonly name: string;
  readonly hasGoal: boolean;
  readonly few: Cost;
  readonly many: Cost;
}

const MOST_GROWTH = 2;

const growthOf = ({ few, many }: TimedCommand): number => many.seconds / few.seconds;
const both = ({ seconds, processorSec }: Cost): string[] =>
  [seconds, processorSec].map((value) => `${value.toFixed(2)} s`);

/** The manual gets the transfers, and the commands that miss the goal or else the closest one. The details have all times. */
export function commandsFindings(
  commands: readonly TimedCommand[],
  transfers: readonly Transfer[],
): Findings {
  const { few, many } = SERVICES;
  const worst = commands
    .filter(({ hasGoal }) => hasGoal)
    .sort((a, b) => growthOf(b) - growthOf(a))
    .filter((one, index) => index === 0 || growthOf(one) > MOST_GROWTH);
  const rows = [...Map.groupBy(transfers, ({ name, baseline }) => `${name}, to ${baseline}`)];
  return {
    text: markdownTable(
      ["time of", ...new Set(transfers.map(({ data }) => data))],
      rows.map(([name, own]) => [name, ...own.map(({ ours, plain }) => ratio(ours.seconds, plain.seconds))]),
    ),
    details: [
      markdownTable(
        ["command", `${few} services`, "processor", `${many} services`, "processor", "ratio"],
        commands.map((one) => [one.name, ...both(one.few), ...both(one.many), ratio(growthOf(one), 1)]),
      ),
      markdownTable(
        ["transfer", "ours", "processor", "baseline", "processor"],
        transfers.map(({ name, data, ours, plain }) => [`${name}, ${data}`, ...both(ours), ...both(plain)]),
      ),
    ].join("\n\n"),
    goals: worst.map((one) =>
      atMost(MOST_GROWTH, `times as long with ${many} services: ${one.name}`, growthOf(one)),
    ),
  };
}
