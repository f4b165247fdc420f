import { atMost, type GoalResult } from "./goal";
import type { LaunchRun } from "./launch-run";
import { markdownTable } from "../results/markdown-table";
import { ratio } from "./ratio";

/** All measurements of launches. */
export interface LaunchResults {
  /** Medians, by the name of the way. */
  readonly runs: ReadonlyMap<string, LaunchRun>;
  /** Names of our way, and of the same way with slow starts. */
  readonly ours: string;
  readonly slow: string;
  /** Names of the ways with few and many independent tasks, and with many of them at Terraform's default parallelism. */
  readonly few: string;
  readonly many: string;
  readonly waves: string;
  /** The longest chain of services that wait for each other, and the minimum time that each of them takes. */
  readonly chain: {
    readonly services: readonly string[];
    /** How many of them have volumes, which a container of its own fills first. */
    readonly fills: number;
    readonly startSec: number;
    readonly stableSec: number;
  };
}

/** Formats the results as Markdown. */
export function launchTables({ runs, ours, slow, chain }: LaunchResults): string {
  const [our, slowly] = [runOf(runs, ours), runOf(runs, slow)];
  const ways = [...runs].map(([name, { figures }]) => [
    name,
    ...[figures.firstDeploy, figures.servicesPart, figures.secondDeploy, figures.destroy].map((took) =>
      ratio(took, our.figures.firstDeploy),
    ),
  ]);
  const services = Object.entries(our.services).map(([name, took]) => [
    name,
    seconds(took),
    seconds(slowly.services[name] ?? NaN),
  ]);
  return [
    markdownTable(["way", "first deploy", "services alone", "second deploy", "destroy"], ways),
    connections(our),
    unchanged(our),
    `Longest chain of links: ${chain.services.join(", ")}. With a start of ${chain.startSec} s and ` +
      `${chain.stableSec} s of running it takes ${chainSeconds(chain)} s at the least.`,
    markdownTable(["service", "ours", `starts of ${chain.startSec} s`], services.sort()),
  ].join("\n\n");
}

/** Compares the results with the goals of the project. */
export function launchGoals({ runs, ours, slow, few, many, waves, chain }: LaunchResults): GoalResult[] {
  const { firstDeploy, secondDeploy } = runOf(runs, ours).figures;
  const part = runOf(runs, slow).figures.servicesPart;
  return [
    atMost(30, "s for the first deploy", firstDeploy),
    atMost(10, "s for the second deploy", secondDeploy),
    atMost(
      1.3,
      `times the longest chain of links, with starts of ${chain.startSec} s`,
      part / chainSeconds(chain),
    ),
    atMost(
      3,
      "times the time of 10 tasks for 100, all at once",
      runOf(runs, many).figures.servicesPart / runOf(runs, few).figures.servicesPart,
    ),
    atMost(
      10,
      "times the time of 10 tasks for 100, 10 at once",
      runOf(runs, waves).figures.servicesPart / runOf(runs, few).figures.servicesPart,
    ),
  ];
}

function connections({ figures, services }: LaunchRun): string {
  const { connectionsOfFirst, connectionsOfServices, connectionsOfSecond, connectionsOfDestroy } = figures;
  const each = (connectionsOfServices / Object.keys(services).length).toFixed(1);
  return (
    `SSH connections: ${connectionsOfFirst} in the first deploy, ${connectionsOfServices} of them for the services and ` +
    `their launcher (${each} a service); ${connectionsOfSecond} in the second; ${connectionsOfDestroy} in the destroy.`
  );
}

function unchanged({ figures }: LaunchRun): string {
  const { secondDeploy, unchangedSynth: synth, unchangedMesos: mesos, unchangedSockShop: shop } = figures;
  return (
    `A deploy that changes nothing takes ${seconds(secondDeploy)}: ${seconds(synth)} for the synth, ${seconds(mesos)} and ` +
    `${seconds(shop)} for Terraform in \`mesos\` and \`sock-shop\`, and the rest for the CLI of cdktf.`
  );
}

function chainSeconds({ services, fills, startSec, stableSec }: LaunchResults["chain"]): number {
  return services.length * (startSec + stableSec) + fills * startSec;
}

function runOf(runs: LaunchResults["runs"], name: string): LaunchRun {
  return runs.get(name) as LaunchRun;
}

function seconds(value: number): string {
  return `${value.toFixed(1)} s`;
}
