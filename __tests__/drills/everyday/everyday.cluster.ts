// The commands of everyday work, typed in a user's project that has installed the checkout's last commit.
import { execFile } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { cacheDirectory } from "../../../simulation/lab/cache";
import { APPLICATIONS, prepareApplications } from "../applications/application-lab";
import { buildImages } from "../applications/images/build-images";
import { describeCluster, lab } from "../harness";
import { COPIES } from "./cp";
import { DEPLOYS } from "./deploys";
import { EXEC_AND_RUN } from "./exec-and-run";
import { SCALE } from "./scale";
import { SERVICES } from "./services";
import { UPKEEP } from "./upkeep";
import { UPGRADE } from "./upgrade";
import { firstDeploy, setUp } from "./set-up";

const run = promisify(execFile);

const INSTALLED = ["node_modules", "package-lock.json"];

/** Outside the checkout, where Node finds none of its packages. It is always the same, so that a run cleans up after a killed one. */
const PROJECT = path.join(cacheDirectory(process.env), "everyday");

describeCluster(
  {
    name: "everyday",
    masters: 1,
    agents: 2,
    machines: lab({
      mesosDisk: true,
      prepare: async (options) => {
        options.print("installing the last commit from its git URL");
        await installProject(options.source);
        return { ...(await prepareApplications(options)), source: PROJECT };
      },
    }),
    start: async (place, { print }) => {
      const project = await setUp(place, await buildImages(APPLICATIONS, print), print);
      await copyPackages(project.folder);
      return project;
    },
    deploy: { title: "WordPress and Wagtail are deployed, and store data", play: firstDeploy },
    check: (project) => project.check(),
    destroy: {
      title: "they are destroyed",
      play: (project) => project.type("npx cdktf-mesos destroy --auto-approve"),
    },
    stop: (project) => project.interrupt(),
  },
  (drill) => drill.each([SERVICES, COPIES, EXEC_AND_RUN, DEPLOYS, SCALE, UPKEEP, UPGRADE].flat()),
);

async function installProject(checkout: string): Promise<void> {
  fs.cpSync(path.join(__dirname, "project"), PROJECT, { recursive: true });
  fs.writeFileSync(path.join(PROJECT, "package.json"), '{ "name": "sites", "private": true }\n');
  for (const name of INSTALLED) fs.rmSync(path.join(PROJECT, name), { recursive: true, force: true });
  const url = `git+${pathToFileURL(checkout).href}`;
  await run("npm", ["install", "--no-audit", "--no-fund", url], { cwd: PROJECT });
}

/** The lab's copy only links to the packages, but `upgrade` must be able to replace them. */
async function copyPackages(project: string): Promise<void> {
  for (const name of INSTALLED) fs.rmSync(path.join(project, name), { force: true });
  await run("cp", ["--archive", "--link", ...INSTALLED, project], { cwd: PROJECT });
}
