import { execFile } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { cacheDirectory } from "../../../tools/simulation/lab/cache";
import { keepAllLogs } from "../../../tools/simulation/lab/machine-logs";
import { allPassed } from "../outcome";
import { chosen, type Part, playInLab, type Run, type RunOptions } from "../part";
import { buildImages } from "../applications/images/build-images";
import { APPLICATIONS } from "../applications/part";
import { DRILLS } from "./drills";
import { firstDeploy, setUp } from "./set-up";

const run = promisify(execFile);

const INSTALLED = ["node_modules", "package-lock.json"];

/** The commands of everyday work, typed in a user's project that has installed the checkout's last commit. */
export const EVERYDAY_WORK: Part = { drills: DRILLS, play };

async function play(options: RunOptions): Promise<Run> {
  const { source: checkout, print } = options;
  // With all of them, this part shares its cache with the part `applications`.
  const built = await buildImages(APPLICATIONS, print);
  print("installing the last commit from its git URL");
  const source = await installProject(checkout);
  const labOptions = { ...options, source, images: [built.layout], mesosDisk: true };
  return playInLab(labOptions, async (place) => {
    const { lab, interrupt, outcomes, step } = place;
    const project = await setUp(place, built, print);
    await copyPackages(source, project.folder);
    const passes = async (title: string, act: () => Promise<unknown>) =>
      !interrupt.happened && step(title, act);
    const isDeployed = await passes("WordPress and Wagtail are deployed, and store data", () =>
      firstDeploy(project),
    );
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
 * Installs a project outside the checkout, where Node finds none of the checkout's packages. Returns the folder. It is always the
 * same, so that a run cleans up after one that was killed.
 */
async function installProject(checkout: string): Promise<string> {
  const folder = path.join(cacheDirectory(process.env), "everyday");
  fs.cpSync(path.join(__dirname, "project"), folder, { recursive: true });
  fs.writeFileSync(path.join(folder, "package.json"), '{ "name": "sites", "private": true }\n');
  for (const name of INSTALLED) fs.rmSync(path.join(folder, name), { recursive: true, force: true });
  const url = `git+${pathToFileURL(checkout).href}`;
  await run("npm", ["install", "--no-audit", "--no-fund", url], { cwd: folder });
  return folder;
}

/** The lab's copy only links to the packages, but `upgrade` must be able to replace them. */
async function copyPackages(source: string, project: string): Promise<void> {
  for (const name of INSTALLED) fs.rmSync(path.join(project, name), { force: true });
  await run("cp", ["--archive", "--link", ...INSTALLED, project], { cwd: source });
}
