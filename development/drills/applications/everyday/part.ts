import { execFile } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { cacheDirectory } from "../../../../tools/simulation/lab/cache";
import { keepAllLogs } from "../../../../tools/simulation/lab/machine-logs";
import { allPassed } from "../../outcome";
import { chosen, type Part, playInLab, type Run, type RunOptions } from "../../part";
import { buildImages } from "../images/build-images";
import { APPLICATIONS } from "../part";
import { DRILLS } from "./drills";
import { firstDeploy, setUp } from "./set-up";

/** The commands of everyday work, typed in a user's project that has installed the checkout's last commit. */
export const EVERYDAY_WORK: Part = { drills: DRILLS, play };

async function play(options: RunOptions): Promise<Run> {
  const { source: checkout, print } = options;
  // With all of them, this part shares its cache with the part `applications`.
  const built = await buildImages(APPLICATIONS, print);
  const labOptions = { ...options, source: writeProgram(), images: [built.layout], mesosDisk: true };
  return playInLab(labOptions, async (place) => {
    const { lab, interrupt, outcomes, step } = place;
    const project = await setUp(place, built, print);
    const passes = async (title: string, act: () => Promise<unknown>) =>
      !interrupt.happened && step(title, act);
    const isDeployed =
      (await passes("one npm install from a git URL succeeds", () => install(project.folder, checkout))) &&
      (await passes("WordPress and Wagtail are deployed, and store data", () => firstDeploy(project)));
    for (const drill of isDeployed ? chosen(DRILLS, options) : []) {
      const goesOn =
        (await passes(drill.title, () => drill.play(project).then(() => project.check()))) ||
        (await passes("the applications still work after that failure", () => project.check()));
      if (!goesOn) break;
    }
    if (allPassed(outcomes))
      await passes("they are destroyed", () => project.type("npx cdktf-mesos destroy --auto-approve"));
    if (!allPassed(outcomes)) await keepAllLogs(lab, checkout, print);
  });
}

/**
 * Writes the program outside the checkout, where Node finds none of the checkout's packages. Returns the folder. It is always the
 * same, so that a run cleans up after one that was killed.
 */
function writeProgram(): string {
  const folder = path.join(cacheDirectory(process.env), "everyday");
  fs.cpSync(path.join(__dirname, "project"), folder, { recursive: true });
  fs.writeFileSync(path.join(folder, "package.json"), '{ "name": "sites", "private": true }\n');
  fs.mkdirSync(path.join(folder, "node_modules"), { recursive: true });
  return folder;
}

/** Replaces the link to `node_modules` in the lab's copy by an installation. */
async function install(project: string, checkout: string): Promise<void> {
  fs.unlinkSync(path.join(project, "node_modules"));
  const url = `git+${pathToFileURL(checkout).href}`;
  await promisify(execFile)("npm", ["install", "--no-audit", "--no-fund", url], { cwd: project });
}
