/** Plans and runs the migration of the old clusters in a session of `deploy` or `diff`. */
import { OLD_FORMAT_ERROR } from "../../lib/contracts/format";
import { type ApplyOptions, confirm } from "../deploy/apply";
import { Results } from "../deploy/progress/results";
import type { Session } from "../deploy/session";
import type { Block } from "../stacks/template";
import { COMMAND } from "../terminal/command-name";
import { print, progress } from "../terminal/print";
import { TerraformFailure } from "../terraform/run-terraform";
import { Machines } from "./machines";
import { currentLogin, findClusters, type FoundCluster, loginTo, userDataOf } from "./old-clusters";
import { findOldStacks, type FoundStack } from "./old-stacks";
import { harmfulEdits, otherLines } from "./other-edits";
import { planSurveyed } from "./plan-surveyed";
import { planLines } from "./plan-text";
import { isNode } from "./read-facts";
import { forgottenSettings, otherRegion } from "./shop-settings";
import { Stack } from "./stack";
import { migrateAll, type MigratedCluster } from "./steps";
import { measureOn, surveyCluster } from "./survey";

/** A migration that has changed nothing yet. */
export interface Migration {
  readonly stacks: readonly FoundStack[];
  readonly clusters: readonly PlannedCluster[];
  /** Its plan, for people. */
  readonly lines: readonly string[];
}

interface PlannedCluster extends MigratedCluster {
  readonly lines: readonly string[];
  readonly refusals: readonly string[];
}

/** Whether Terraform has refused a plan at the gate. It wraps the lines of its errors. */
export function needsMigration(error: unknown): boolean {
  return error instanceof TerraformFailure && error.message.replace(/\s+/g, " ").includes(OLD_FORMAT_ERROR);
}

/** @throws Error if a machine does not answer; TerraformFailure if a plan fails */
export async function planMigration(session: Session): Promise<Migration> {
  const stacks = await findOldStacks(session);
  const clusters = await planClusters(session, stacks);
  const others = stacks.flatMap(({ planned }) => (planned ? otherLines(planned) : []));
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
 * @returns the names of the stacks that it has migrated and deployed
 */
export async function migrate(
  session: Session,
  options: ApplyOptions & { readonly skipUrlCheck?: boolean },
): Promise<string[]> {
  const migration = await planMigration(session);
  const { stacks } = migration;
  migration.lines.forEach(print);
  requireNoRefusals(migration);
  await confirm(
    `Migrate ${migration.clusters.map(({ plan }) => plan.name).join(" and ")}?`,
    options,
    session.stop.signal,
  );
  // Tasks may have moved while the user read the plan.
  const clusters = options.autoApprove ? migration.clusters : await planClusters(session, stacks);
  requireNoRefusals({ clusters });
  const results = new Results(
    session,
    stacks.map(({ runner }) => runner),
  );
  const works = stacks.map(({ stack, runner, planned }) => ({
    stack,
    work: new Stack({ session, options, runner, stack, shown: planned?.plan, hear: results.hear }),
  }));
  await migrateAll(clusters, works).catch((error: unknown) => {
    progress(
      `The migration has not finished. Its progress and your data are kept; to continue, run npx ${COMMAND} deploy again.`,
    );
    throw error;
  });
  print("The migration is done.");
  for (const { stack } of stacks) results.changed(stack.name);
  await results.print();
  if (!options.skipUrlCheck) await results.check([]);
  return stacks.map(({ stack }) => stack.name);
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
  progress(`${name}: asking its machines`);
  const login = await loginTo(project, found);
  const survey = await surveyCluster(login);
  const { plan, done } = await planSurveyed({ name, isOwn, stacks }, survey, measureOn(login));
  const masters = [...survey.masters].flatMap(([host, files]) => (!isOwn || isNode(files) ? host : []));
  if (masters.length === 0)
    throw new Error(
      `no master of ${name} has the cluster's files; to set them up again, run: npx ${COMMAND} recover`,
    );
  const cluster = { ...login, masters, agents: [...survey.agents.keys()] };
  const hadReboots = JSON.stringify(home.state.outputs ?? {}).includes('"reboot_hours":"');
  return {
    plan,
    done,
    machines: new Machines({
      cluster,
      current: () => currentLogin(project, found),
      userData: userDataOf(found, login),
      signal: stop.signal,
    }),
    lines: planLines(plan, {
      hasBegun: plan.renewal !== "nothing" && done !== undefined,
      newRebootHours: hadReboots ? undefined : output.reboot_hours,
    }),
    refusals: [...(isOwn ? await harmfulEdits(found) : []), ...plan.refusals],
  };
}
