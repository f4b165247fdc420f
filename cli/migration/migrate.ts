/** Plans and runs the migration of the old clusters in a session of `deploy` or `diff`. */
import { type ApplyOptions, confirm } from "../deploy/apply";
import { refuseOlderCommits } from "../deploy/planned-commits";
import { Results } from "../deploy/progress/results";
import { checkServices } from "../deploy/service-check";
import type { Session } from "../deploy/session";
import type { Block } from "../../client/stacks/template";
import { COMMAND, print, progress } from "../../client/terminal/print";
import { closedGates } from "./gate";
import { lockCluster } from "./scripts";
import { Machines } from "./machines";
import { currentLogin, findClusters, type FoundCluster, loginTo, userDataOf } from "./old-clusters";
import { findOldStacks, type FoundStack } from "./old-stacks";
import { harmfulEdits, otherLines } from "./other-edits";
import { planSurveyed } from "./plan-surveyed";
import { planLines } from "./plan-text";
import { isNode } from "./read-facts";
import { forgottenSettings, otherRegion } from "./shop-settings";
import { Stack } from "./stack";
import { storedState } from "./state";
import { migrateAll, type MigratedCluster, type MigratedStack } from "./phases";
import { measureOn, surveyCluster } from "./survey";
import { machinesIn } from "../../client/cluster/machine-names";

/** A migration that has changed nothing yet. */
export interface Migration {
  readonly stacks: readonly FoundStack[];
  readonly clusters: readonly PlannedCluster[];
  /** Its plan, for people. */
  readonly lines: readonly string[];
}

interface PlannedCluster extends MigratedCluster {
  readonly machines: Machines;
  readonly lines: readonly string[];
  readonly refusals: readonly string[];
}

/** @throws Error if a machine does not answer; TerraformFailure if a plan fails */
export async function planMigration(session: Session): Promise<Migration> {
  const stacks = await findOldStacks(session);
  progress("asking the machines what they have stored");
  const clusters = await planClusters(session, stacks);
  const others = stacks.flatMap(({ stack, planned }) =>
    planned
      ? otherLines(planned)
      : `Terraform can plan ${stack.name} only later. If that plan deletes a resource, you are asked again.`,
  );
  return { stacks, clusters, lines: [...clusters.flatMap(({ lines }) => lines), ...others] };
}

/** @throws Error with the fixes, if a migration cannot begin or go on */
export function requireNoRefusals({ clusters }: Pick<Migration, "clusters">): void {
  const refusals = clusters.flatMap((one) => one.refusals);
  if (refusals.length === 0) return;
  const items = refusals.map((text) => `- ${text.replaceAll("\n", "\n  ")}`);
  throw new Error(["the migration is refused, and this command has changed nothing:", ...items].join("\n"));
}

/**
 * Shows the plan, asks, and migrates.
 *
 * @param names those on the command line
 * @returns the names of the stacks that it has migrated and deployed
 */
export async function migrate(
  session: Session,
  options: ApplyOptions & { readonly skipUrlCheck?: boolean },
  names: readonly string[],
): Promise<string[]> {
  await refuseOlderCommits(session.project);
  const migration = await planMigration(session);
  const { stacks, clusters } = migration;
  migration.lines.forEach(print);
  requireNoRefusals(migration);
  const question = `Migrate ${clusters.map(({ plan }) => plan.name).join(" and ")}?`;
  await confirm(question, options, session.stop.signal);
  const runners = stacks.map(({ runner }) => runner);
  const results = new Results(session, runners);
  const works = stacks.map((one) => ({
    stack: one.stack,
    work: new Stack(session, options, one, results.hear),
  }));
  const running = clusters.flatMap(({ plan }) =>
    plan.renewal === "nothing" || plan.journal.length > 0 ? [] : plan,
  );
  for (const { stack, work } of works)
    await work.tryBuilds(running.filter((plan) => plan.stacks.includes(stack)));
  await migrateLocked(session, migration, works);
  // Terraform does not look at the services that an earlier run has started. A repair needs the present format, so this comes last.
  const deployed = works.flatMap(({ work }) => work.deployed ?? []);
  await checkServices({ ...session, names, options }, deployed);
  print("The migration is done.");
  for (const { stack } of stacks) results.changed(stack.name);
  await results.print();
  if (!options.skipUrlCheck) await results.check([]);
  return stacks.map(({ stack }) => stack.name);
}

/** Tasks may have moved since the plan was shown, and another deploy may have migrated the cluster. */
async function migrateLocked(
  session: Session,
  { stacks, clusters: shown }: Migration,
  works: readonly MigratedStack[],
): Promise<void> {
  using locks = new DisposableStack();
  for (const { machines } of shown) locks.defer(await lockCluster(machines.cluster));
  for (const { runner, stack } of stacks)
    if (closedGates(stack.template, await storedState(runner)).length === 0)
      throw new Error(`another deploy has migrated ${stack.name} meanwhile; deploy again`);
  const clusters = await planClusters(session, stacks);
  requireNoRefusals({ clusters });
  await migrateAll(clusters, works).catch((error: unknown) => {
    progress(
      `The migration has not finished. Its progress and your data are kept; to continue, run npx ${COMMAND} deploy again.`,
    );
    throw error;
  });
}

async function planClusters(session: Session, stacks: readonly FoundStack[]): Promise<PlannedCluster[]> {
  const clusters: PlannedCluster[] = [];
  for (const found of findClusters(stacks)) clusters.push(await planFound(session, found));
  return clusters;
}

async function planFound({ project, stop }: Session, found: FoundCluster): Promise<PlannedCluster> {
  const { name, isOwn, output } = found;
  const stacks = found.stacks.map(({ stack }) => stack);
  const [{ stack: home, planned }] = found.stacks;
  // First, because the plan of such a stack has no machines to ask.
  const record = planned?.plan?.resource_changes?.find(
    ({ address }) => address === "terraform_data.Settings",
  );
  const mistakes = [
    ...otherRegion(home, planned?.plan?.variables?.aws_region?.value),
    ...forgottenSettings(stacks, record?.change.after?.input as Block | undefined),
  ];
  if (mistakes.length > 0) throw new Error(mistakes.join("\n"));
  const login = await loginTo(project, found);
  const survey = await surveyCluster(login);
  const plan = await planSurveyed({ name, isOwn, stacks }, survey, measureOn(login));
  const masters = [...survey.masters].flatMap(([host, files]) => (!isOwn || isNode(files) ? host : []));
  if (masters.length === 0)
    throw new Error(
      `no master of ${name} has the cluster's files; to set them up again, run: npx ${COMMAND} recover`,
    );
  const cluster = { ...login, masters, agents: [...survey.agents.keys()] };
  const hadReboots = JSON.stringify(home.state.outputs ?? {}).includes('"reboot_hours":"');
  return {
    plan,
    machines: new Machines(
      cluster,
      () => currentLogin(project, found),
      userDataOf(found, login),
      stop.signal,
    ),
    lines: planLines(plan, machinesIn(output), hadReboots ? undefined : output.reboot_hours),
    refusals: [...(isOwn ? await harmfulEdits(found) : []), ...plan.refusals],
  };
}
