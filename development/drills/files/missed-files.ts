import * as path from "node:path";
import type { Lab } from "../../../tools/simulation/lab";
import { inLab } from "../../../tools/simulation/lab/run-lab";
import type { StandInArtifacts } from "../../../tools/simulation/lab/stand-in-artifacts";
import type { Interrupt } from "../../../tools/terminal/interrupt";
import { bootCluster } from "./booted-cluster";
import { missEachFile } from "./miss-files";
import { PLAYED_CASES } from "./played-cases";
import { prepareProbes } from "./probes";
import { allWell, type Outcome, timed } from "../outcome";
import type { Part, Run, RunOptions } from "../part";

const COUNT = Object.values(PLAYED_CASES).flat().length;

const NAME = "files";
const TITLE = `each of ${COUNT} files and settings of a master and an agent is deleted or changed, one after another: a check reports exactly that`;

/** Removes or changes each file of a master and an agent; a check must notice it. */
export const MISSED_FILES: Part = { drills: [{ name: NAME, title: TITLE }], play };

async function play(options: RunOptions): Promise<Run> {
  const { source, print } = options;
  const outcomes: Outcome[] = [];
  const succeeded = await inLab(options, async ({ lab, standIns, directory, interrupt }) => {
    const missed = () => missAll({ source, directory, print }, lab, standIns, interrupt);
    outcomes.push(await timed(TITLE, missed).finally(() => lab.close()));
    return allWell(outcomes);
  });
  return { succeeded, outcomes };
}

async function missAll(
  { source, directory, print }: Pick<RunOptions, "source" | "print"> & { readonly directory: string },
  lab: Lab,
  standIns: StandInArtifacts,
  interrupt: Pick<Interrupt, "happened">,
): Promise<void> {
  const nodes = await bootCluster({
    lab,
    source,
    directory,
    logs: path.join(source, ".lab/logs"),
    artifacts: standIns.routes,
    agents: 2,
    registryAuth: { auths: {} },
  });
  const probed = await prepareProbes(nodes);
  const outcomes = await missEachFile(probed, {
    tell: ({ file, missed, seconds }) =>
      print(`${seconds.toFixed(0).padStart(5)} s  ${missed ? "reported" : "NOT REPORTED"}: ${file}`),
    stopped: () => interrupt.happened,
  });
  if (interrupt.happened) throw new Error(`interrupted after ${outcomes.length} of ${COUNT}`);
  const ignored = outcomes.filter(({ missed }) => !missed);
  if (ignored.length > 0)
    throw new Error(ignored.map(({ node, file, said }) => `${file} on ${node}: ${said}`).join("; "));
}
