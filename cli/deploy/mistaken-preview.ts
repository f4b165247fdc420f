/** The full name of a preview's service, such as `pr-12-blog-web`, is a valid name for another preview too. */
import { environmentOfShell, environmentsIn } from "../../client/stacks/environments";
import { COMMAND } from "../../client/terminal/print";
import { existingResources } from "../../client/terraform/plan";
import type { PlannedStack } from "../../client/terraform/stack-runner";
import { ENVIRONMENT_VARIABLE, environmentOf } from "../../lib/contracts/environment-format";
import { clustersToQuery, queryAll } from "./summary/masters";

/** @throws Error if the plan opens a preview, and the command line may mean a live service, job or application of that name */
export async function refuseMistakenPreview(planned: PlannedStack, query = queryAll): Promise<void> {
  const { name, folder, plan = {} } = planned;
  const { chosen, names = [] } = environmentsIn(folder) ?? {};
  const other = environmentOf(names, name);
  const isAmbiguous = chosen === name && other !== name && environmentOfShell() === undefined;
  if (!isAmbiguous || existingResources(plan).length > 0) return;
  for (const output of clustersToQuery(planned)) {
    const declared = (await query(output, folder)("declarations", {})).flat();
    if (declared.some((one) => one.name === name || one.spec?.application === name))
      throw new Error(
        `${name} is a part of the preview ${other}; to deploy it, run: npx ${COMMAND} deploy ${other} ${name}\n` +
          `To open a new preview of that name, set ${ENVIRONMENT_VARIABLE}=${name}`,
      );
  }
}
