/** `deploy --no-start SERVICE` also installs a Compose service whose profile is not active, so that `run` can use it. */
import { isProvisionerType } from "../../client/terraform/plan";
import type { OutlinedService } from "../../lib/compose/service-outline";
import { fullName } from "../../client/cluster/service-names";
import { composeServices } from "../../client/stacks/template";
import { readManifest } from "../../client/stacks/manifest";
import { readStack, stackFolder } from "../../client/stacks/stack-files";
import { synthesize } from "../../client/stacks/synthesize";
import { type DeployPlan, summarize } from "./summary";

/** The services of other profiles that these names on a command line mean. */
export function ofOtherProfiles(names: readonly string[]): OutlinedService[] {
  const project = process.cwd();
  const stacks = readManifest(project).map(({ name }) => name);
  const all = stacks.flatMap((stack) => composeServices(readStack(stackFolder(project, stack))));
  const named = names.flatMap((name) =>
    stacks.includes(name) ? [] : fullName(name.replace(/.*\//, ""), all),
  );
  return all.filter(({ service, isInactive }) => isInactive && named.includes(service));
}

/** Does some work while the stacks have the named services of other profiles. */
export async function withOtherProfiles(names: readonly string[], work: () => Promise<void>): Promise<void> {
  const [project, added] = [process.cwd(), ofOtherProfiles(names)];
  if (added.length === 0) return work();
  const qualifiedNames = added.map(({ application, name }) => `${application}/${name}`);
  try {
    synthesize(project, { ...process.env, SYNTH_ADDED_SERVICES: qualifiedNames.join(" ") });
    await work();
  } finally {
    // Otherwise a deploy with --skip-synth would start them.
    synthesize(project);
  }
}

/** @throws Error with the command that asks, if a plan also changes machines, firewalls, data, or anything in a cloud */
export function refuseMoreThanTasks(planned: DeployPlan, command: string): void {
  const { machines, openings = [], data, others } = summarize(planned);
  const foreign = others.filter(({ type }) => !isProvisionerType(type));
  if ([machines, openings, data, foreign].some(({ length }) => length > 0))
    throw new Error(`this plan also changes the cluster, so you must confirm it; run first: ${command}`);
}
