import { readFileSync, writeFileSync } from "node:fs";
import { availableParallelism, totalmem } from "node:os";
import { dirname, join } from "node:path";
import { runMain } from "../run-main";
import { ignoreClosedOutput } from "../../client/terminal/print";
import { type Findings, goalTable } from "./goal";
import { measureAgents } from "./agents/agents";
import { measureBoot } from "./boot/boot";
import { measureCommands } from "./commands/commands";
import { measureCompose } from "./compose/compose";
import { COMPOSE_OPTIONS, selectionOf } from "./compose/selection";
import { measureIsolation } from "./isolation/isolation";
import { measureJobs } from "./jobs/jobs";
import { measureLaunch } from "./launch";
import { measureLauncher } from "./launcher/launcher";
import { measureRequests } from "./requests/requests";
import { withResults } from "../results/results-page";
import { measureSynth } from "./synth";
import { measureUpdate } from "./update/update";

const PAGE = join(__dirname, "../../docs/contributing/benchmarks.md");
/** Takes the path of the real program. */
const MESOS_MASTER = "--mesos-master=";

type Part = (mesosMaster?: string) => Promise<Findings>;
const PARTS: Readonly<Record<string, Part>> = {
  synth: measureSynth,
  launch: measureLaunch,
  launcher: measureLauncher,
  update: measureUpdate,
  compose: () => measureCompose(selectionOf(process.argv)),
  commands: measureCommands,
  boot: measureBoot,
  agents: measureAgents,
  jobs: measureJobs,
  isolation: measureIsolation,
  requests: measureRequests,
};

/** Other names of parts. */
const ALIASES: Readonly<Record<string, string>> = { routes: "agents" };

/** Parts that run if none is named. The others need root, or a long time. */
const USUAL = ["synth", "launch", "update"];

async function main(args: readonly string[]): Promise<void> {
  const ofCompose = args.includes("compose") ? COMPOSE_OPTIONS : [];
  const known = [
    ...Object.keys({ ...PARTS, ...ALIASES }),
    "--write",
    `${MESOS_MASTER}PATH`,
    ...ofCompose.map((one) => `${one}…`),
  ];
  const unknown = args.find(
    (arg) => !known.includes(arg) && ![MESOS_MASTER, ...ofCompose].some((one) => arg.startsWith(one)),
  );
  if (unknown !== undefined) {
    throw new Error(`arguments must be of ${known.join(", ")}, got ${JSON.stringify(unknown)}`);
  }
  forgetSettings();
  const named = args.filter((arg) => !arg.startsWith("--"));
  const mesosMaster = args.find((arg) => arg.startsWith(MESOS_MASTER))?.slice(MESOS_MASTER.length);
  for (const part of named.length > 0 ? named : USUAL) {
    await play(ALIASES[part] ?? part, args.includes("--write"), mesosMaster);
  }
}

/** Removes the user's settings for a cluster from the environment, because they must not change the measurements. */
function forgetSettings(): void {
  const names = Object.keys(process.env).filter((name) => /^(?:TF_VAR|CDKTF)_/.test(name));
  for (const name of names) Reflect.deleteProperty(process.env, name);
}

async function play(part: string, write: boolean, mesosMaster?: string): Promise<void> {
  const { text, details, goals, pictures = {} } = await (PARTS[part] as Part)(mesosMaster);
  const results = [`Machine: ${machine()}.`, text, goalTable(goals)].filter(Boolean).join("\n\n");
  process.stdout.write(`${results}\n\n`);
  if (details !== undefined) process.stdout.write(`${details}\n\n`);
  if (write) {
    writeFileSync(PAGE, withResults(readFileSync(PAGE, "utf8"), part, results));
    for (const [name, picture] of Object.entries(pictures)) writeFileSync(join(dirname(PAGE), name), picture);
  }
  if (goals.some(({ met }) => !met)) process.exitCode = 1;
}

function machine(): string {
  return `${availableParallelism()} cores, ${Math.round(totalmem() / 2 ** 30)} GiB, Node ${process.version}`;
}

ignoreClosedOutput();
runMain("bench", () => main(process.argv.slice(2)));
