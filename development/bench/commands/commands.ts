import { isOnPath } from "../../../client/terminal/find-program";
import { requirePrograms } from "../../../simulation/rehearsal/needed-programs";
import { progress, Workspace } from "../compose/workspace";
import type { Findings } from "../goal";
import { commandsFindings, SERVICES } from "./commands-report";
import { type Cost, Site } from "./site";
import { STEPS } from "./steps";
import { transfers } from "./transfers";

/** Times the commands with few and with many services, and compares those that move files with plain programs. */
export function measureCommands(): Promise<Findings> {
  requirePrograms();
  if (!isOnPath("restic"))
    throw new Error("the part commands needs restic; run: sudo apt-get install restic");
  return Workspace.use(async (workspace) => {
    const site = await Site.start(workspace);
    const few = await playSteps(site, SERVICES.few);
    const moved = [...(await transfers(site, "small")), ...(await transfers(site, "large"))];
    const many = await playSteps(site, SERVICES.many);
    const commands = STEPS.map(({ name, hasGoal }, index) => ({
      name,
      hasGoal,
      few: few[index] as Cost,
      many: many[index] as Cost,
    }));
    return commandsFindings(commands, moved);
  });
}

async function playSteps(site: Site, services: number): Promise<Cost[]> {
  progress(`deploying ${services} services`);
  site.services = services;
  await site.run("deploy --auto-approve");
  const folder = site.workspace.folder(`with-${services}`);
  await site.shell(`restic --quiet --repo ${folder}/backups init`);
  const costs: Cost[] = [];
  for (const step of STEPS) {
    const cost = await step.play(site, folder);
    progress(`  ${step.name}: ${cost.seconds.toFixed(2)} s, processor: ${cost.processorSec.toFixed(2)} s`);
    costs.push(cost);
  }
  return costs;
}
