import { rmSync } from "node:fs";
import { join } from "node:path";
import { requirePrograms } from "../../simulation/rehearsal/needed-programs";
import { startRehearsedProject } from "../../simulation/rehearsal/rehearsed-project";
import { makeRehearsalDirectory } from "../../simulation/rehearsal/run-directory";
import { openFront } from "../../simulation/rehearsal/front";
import { urlEnvironment } from "../../client/terminal/cluster-url";
import { record, saveAnimation, saveStill } from "./terminal";
import { REPOSITORY } from "../repository";

/** The progress once three services run, while the others are in different phases. */
const SOME_RUN = /(?: s {2}running\r.*){3}/s;

/** Records a deploy of Sock Shop in a rehearsal, and then a load test and its status. */
export async function shopPictures(folder: string): Promise<void> {
  requirePrograms();
  const directory = await makeRehearsalDirectory(REPOSITORY);
  const project = await startRehearsedProject({ source: REPOSITORY, directory, connected: true });
  const shop = await openFront(project.account);
  try {
    const shell = { folder: project.project, environment: join(directory, "environment.sh") };
    project.writeEnvironment(shell.environment, urlEnvironment(shop.url));
    saveAnimation(await record("npx cdktf-mesos deploy", shell), SOME_RUN, join(folder, "deploy.svg"));
    const customers = await record("npx sock-shop load-test --duration 5", shell);
    const status = await record("npx cdktf-mesos status", shell);
    saveStill([...customers, ...status], join(folder, "shop.svg"));
  } finally {
    shop.close();
    await project.close();
    rmSync(directory, { recursive: true, force: true });
  }
}
