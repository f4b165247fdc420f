/** A plan of `renew`, `replace` or `move-data` also has the user's undeployed edits, and these commands do not ask. */
import { isProvisionerType } from "../../../client/terraform/plan";
import { VALUE_PREFIX } from "../../../lib/contracts/spec-record";
import { COMMAND } from "../../../client/terminal/print";
import type { PlannedStack } from "../../../client/terraform/stack-runner";
import { type Summary, summaryLines } from "../summary";
import { type Change, changesOf, type Texts, triggersOf } from "../summary/changes";
import { isRolledBack, withMasters } from "../summary/comparison";
import { storedData } from "../summary/data";
import type { DeclarationsByCluster } from "../summary/declarations";
import { isWiped, machinesOf } from "../summary/machines";
import { nameList } from "../summary/name-list";
import { hasOtherSpec, isInstalled, type Job, stoppedBy, type Tasks, tasksOf } from "../summary/tasks";
import { volumesOf } from "../summary/volumes";

/** The edits that a command may deploy. */
export interface EditOptions {
  /** The option `--with-edits`: whether edits may restart or remove things. */
  readonly withEdits?: boolean;
  /** Services that the command is meant to change. */
  readonly intended?: readonly string[];
  /** Whether the command carries over the data that Compose services would lose. */
  readonly movesData?: boolean;
}

/** Resources without data, which may go with a machine or a zone. Instances and disks have checks of their own. */
const INFRASTRUCTURE =
  /^aws_(?:autoscaling|ebs_volume|ec2|eip|iam|instance|internet_gateway|key_pair|launch_template|lb|nat_gateway|network|route(?:_|$)|security_group|subnet|volume_attachment|vpc)/;

/**
 * Refuses the edits in a plan that can lose data.
 *
 * @param responses from `fetchDeclarations`
 * @throws Error if it deletes a store of data; without `withEdits`, also if it restarts or removes something, runs another job, or ends a rollback
 */
export function refuseEdits(
  { name, plan = {}, template }: Pick<PlannedStack, "name" | "plan" | "template">,
  responses: DeclarationsByCluster,
  { withEdits = false, intended = [] }: EditOptions,
): void {
  const changes = changesOf(plan, template).filter(({ planned }) => planned.deposed === undefined);
  const machines = machinesOf(changes);
  const ofVolumes = new Set(volumesOf(changes, machines).flatMap(({ addresses }) => addresses));
  const rest = changes.filter(({ address }) => !ofVolumes.has(address));
  const stores = storedData(rest, []).map((one) => one.name);
  if (stores.length > 0)
    throw new Error(
      `the stack ${name} would also delete ${nameList(stores)}, which only deploy may do; take that edit back for now`,
    );
  if (withEdits) return;
  refuseEndedRollbacks({ plan, template }, responses, "--with-edits");
  const tasks = tasksOf(changes, responses);
  const edited = [
    ...tasks.services.filter((one) => !intended.includes(one.name) && isEdited(one, tasks)),
    ...tasks.jobs.filter((one) => isEdited(one, tasks)),
    ...tasks.leaving,
    ...machines.filter((one) => isWiped(one) && !one.addresses.some((at) => /\baws_instance\./.test(at))),
    ...rest.filter(
      ({ action, type }) => action === "destroy" && !isProvisionerType(type) && !INFRASTRUCTURE.test(type),
    ),
  ];
  if (edited.length === 0) return;
  throw new Error(
    `the stack ${name} has undeployed edits of ${nameList([...new Set(edited.map((one) => one.name))])}, and this command would deploy ` +
      `them too. A task that restarts loses the data outside its volumes. Take these edits back for now, or add --with-edits; ` +
      `to see them, run: npx ${COMMAND} diff`,
  );
}

function isEdited(task: Job, tasks: Tasks): boolean {
  const { name, resource, old, version = resource, run } = task;
  if (!isInstalled(task)) return false;
  if (old !== undefined) return hasOtherSpec(old, version) || hasOtherVariables(old, version);
  if (run !== undefined) return true;
  // After a failed deploy, only the masters may know the spec.
  const live = tasks.declaredOn(resource.cluster)?.get(name);
  return live !== undefined && withMasters(task, live, tasks).differs === "yes";
}

/** Values that are neither secrets nor from variables may follow from a new machine, so they do not count. */
function hasOtherVariables(old: Change, declared: Change): boolean {
  const [[before], [, after]] = [triggersOf(old), triggersOf(declared)];
  return Object.entries((declared.block?.triggers ?? {}) as Texts)
    .filter(
      ([key, text = ""]) =>
        key.startsWith(VALUE_PREFIX) &&
        !key.startsWith(`${VALUE_PREFIX}routing.`) &&
        (key === `${VALUE_PREFIX}terraformSecretsHash` || /\bvar\./.test(text)),
    )
    .some(([key]) => after[key] !== undefined && after[key] !== before[key]);
}

/**
 * The lines of a summary without the command's own work on machines and volumes; none if nothing is left.
 *
 * @param handedOver the services and jobs whose records a new master has got. A plan only seems to start or add them
 */
export function effectLines(stack: string, summary: Summary, handedOver: readonly string[] = []): string[] {
  const changes = ({ name, action }: { readonly name: string; readonly action: string }) =>
    action !== "check" && !(handedOver.includes(name) && (action === "start" || action === "add"));
  const lines = summaryLines(stack, {
    ...summary,
    machines: summary.machines.filter(
      ({ addresses }) => !addresses.some((at) => /\baws_instance\./.test(at)),
    ),
    services: summary.services.filter(changes),
    routes: summary.routes.filter(changes),
    exposure: summary.exposure.filter(changes),
    jobs: summary.jobs.filter(changes),
    images: summary.images.filter(changes),
    uploads: summary.uploads.filter(changes),
    others: summary.others.filter(({ type }) => !isProvisionerType(type)),
    data: [],
    cost: null,
    outputsChange: false,
    warnings: [],
    notes: [],
  }).slice(1);
  return lines.length === 0 ? [] : [`this phase also changes in ${stack}:`, ...lines];
}

/** Names of the live services and jobs that a plan removes, and of the services to which it gives another spec. */
export function editedServices({ template, plan = {} }: Pick<PlannedStack, "template" | "plan">): string[] {
  return changesOf(plan, template).flatMap((change) => {
    const { action, metadata } = change;
    if (action === "destroy") return stoppedBy(change) ?? [];
    return action === "replace" && metadata.installs && hasOtherSpec(change) ? metadata.installs.name : [];
  });
}

/**
 * A new master gets the image that the folder has now, so it would end a rollback. A rollback of a tag is a pin, which it takes over.
 *
 * @param responses from `fetchDeclarations`
 * @param consent the option with which the command may end a rollback, if it has one
 * @throws Error if a plan installs a service or a job whose image from a folder is rolled back
 */
export function refuseEndedRollbacks(
  { plan = {}, template }: Pick<PlannedStack, "plan" | "template">,
  responses: DeclarationsByCluster,
  consent?: string,
): void {
  const { all } = tasksOf(changesOf(plan, template), responses);
  const ended = all
    .filter(isInstalled)
    .filter(({ name, resource }) => isRolledBack(responses.get(resource.cluster)?.get(name)));
  if (ended.length === 0) return;
  throw new Error(
    `this command would end the rollback of ${nameList(ended.map(({ name }) => name))}, and run the version in your folder. Correct ` +
      `your code and deploy it first, or end the rollback with: npx ${COMMAND} rollback --to VERSION` +
      (consent === undefined ? "" : `. To go on with the version in your folder, add ${consent}`),
  );
}
