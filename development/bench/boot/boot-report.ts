import { atMost, type GoalResult } from "../goal";
import { markdownTable } from "../../results/markdown-table";
import type { BootRun, Span } from "./boot-run";
import type { Row } from "./waterfall";
import { ratio } from "../ratio";

/** Two deploys, and the boots of as many plain machines. */
export interface BootResults {
  readonly floorSeconds: number;
  readonly ours: BootRun;
  /** A deploy onto machines whose image has all programs. */
  readonly prepared: BootRun;
}

/** Parts of a boot that follow each other. */
const PHASES = ["until cloud-init runs our command", "install-node", "waits for its secrets"];

const SERVICE = /^SockShop\/(\w+)\/Resource$/;

/** Formats the results as Markdown. */
export function bootTables({ floorSeconds, ours, prepared }: BootResults): string {
  const rows: [string, (run: BootRun) => number][] = [
    ["from nothing to an open shop", ({ seconds }) => seconds],
    ["until a machine runs our command", (run) => mean(run, "until cloud-init runs our command")],
    ["installation of a machine's packages", packagesPart],
    ["from the first service to the last", servicesPart],
  ];
  return markdownTable(
    ["time, to that of plain machines", "ours", "with a prepared image"],
    rows.map(([name, figure]) => [name, ...[ours, prepared].map((run) => ratio(figure(run), floorSeconds))]),
  );
}

/** Compares the results with the goals of the project. */
export function bootGoals({ floorSeconds, ours }: BootResults): GoalResult[] {
  return [
    atMost(1.8, "times the baseline to an open shop", ours.seconds / floorSeconds),
    atMost(0.5, "times the baseline for a machine's packages", packagesPart(ours) / floorSeconds),
  ];
}

/** Rows for each machine and each service. */
export function timeline({ machines, resources }: BootRun): Row[] {
  const boots = [...machines].map(([name, spans]) => ({
    name,
    spans: [...spans.filter((span) => PHASES.includes(span.name)), ...joining(spans)],
  }));
  const services = resources.flatMap((span) => {
    const name = SERVICE.exec(span.name)?.[1];
    return name === undefined ? [] : [{ name, spans: [{ ...span, name: "starts" }] }];
  });
  return [...boots, ...services];
}

/** From the secrets to the last service of the machine. */
function joining(spans: readonly Span[]): Span[] {
  const begin = spans.find(({ name }) => name === "waits for its secrets")?.end;
  return begin === undefined ? [] : [{ name: "joins", begin, end: Math.max(...spans.map(({ end }) => end)) }];
}

function packagesPart(run: BootRun): number {
  return mean(run, "install-node");
}

function servicesPart({ resources }: BootRun): number {
  const services = resources.filter(({ name }) => SERVICE.test(name));
  return Math.max(...services.map(({ end }) => end)) - Math.min(...services.map(({ begin }) => begin));
}

/** Mean duration of a part of the boot, over all machines. */
function mean({ machines }: BootRun, part: string): number {
  const spans = [...machines.values()].flat().filter(({ name }) => name === part);
  return spans.reduce((sum, { begin, end }) => sum + end - begin, 0) / spans.length;
}
