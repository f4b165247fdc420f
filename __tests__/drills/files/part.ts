import * as path from "node:path";
import { bootCluster } from "./booted-cluster";
import { breakEachFile } from "./break-files";
import { PLAYED_CASES } from "./played-cases";
import { prepareProbes } from "./probes";
import { timed } from "../outcome";
import { type Part, type PartLab, playInLab, type Run, type RunOptions } from "../part";

const COUNT = Object.values(PLAYED_CASES).flat().length;

const NAME = "files";
const TITLE = `each of ${COUNT} files and settings of a master and an agent is deleted or changed, one after another: a check reports exactly that`;

/** Removes or changes each file of a master and an agent; a check must notice it. */
export const MISSED_FILES: Part = { drills: [{ name: NAME, title: TITLE }], play };

function play(options: RunOptions): Promise<Run> {
  return playInLab(options, async (place) =>
    place.outcomes.push(await timed(TITLE, () => breakAll(place, options))),
  );
}

async function breakAll(
  { lab, standIns, directory, interrupt }: PartLab,
  { source, print }: RunOptions,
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
  const outcomes = await breakEachFile(probed, {
    report: ({ file, missed, seconds }) =>
      print(`${seconds.toFixed(0).padStart(5)} s  ${missed ? "reported" : "NOT REPORTED"}: ${file}`),
    stopped: () => interrupt.happened,
  });
  if (interrupt.happened) throw new Error(`interrupted after ${outcomes.length} of ${COUNT}`);
  const ignored = outcomes.filter(({ missed }) => !missed);
  if (ignored.length > 0)
    throw new Error(ignored.map(({ node, file, said }) => `${file} on ${node}: ${said}`).join("; "));
}
