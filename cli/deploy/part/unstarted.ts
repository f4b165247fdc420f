/**
 * The part of a stack that `deploy --no-start` applies: the services and jobs that do not run.
 *
 * Their resources get a trigger that the program lacks. So the next deploy replaces them, which starts them, also with `cdktf deploy`.
 */
import { type Block, changeProvisioners, type Template } from "../../../client/stacks/template";
import { type Change, resourcesOf, triggersOf } from "../summary/changes";
import type { DeclarationsByCluster } from "../summary/declarations";
import { changedTriggers, isInstalled, type Job, type Tasks } from "../summary/tasks";
import { dependenciesOf } from "./dependencies";

/** Whether a service or a job can be installed without any effect on what runs. If the masters do not answer, only a new one can. */
export function isIdle(
  { name, resource, version }: Job,
  tasks: Tasks,
  responses: DeclarationsByCluster,
): boolean {
  const declarations = responses.get(resource.cluster);
  if (declarations === undefined) return tasks.teardownOf(name, resource.cluster)?.before === undefined;
  const live = declarations.get(name);
  if (live === undefined || live.isStopped) return true;
  return live.isJob === true && version !== undefined && live.spec?.job?.schedule === undefined;
}

/** The uploads that would change the files of these services and jobs. */
export function uploadsUnder(live: readonly Job[], template: Template, changes: readonly Change[]): Change[] {
  const dependencies = dependenciesOf(template);
  const used = new Set(live.flatMap(({ resource }) => dependencies.get(resource.address) ?? []));
  return changes.filter(
    (one) => used.has(one.address) && one.action === "replace" && one.metadata.uploadFolder !== undefined,
  );
}

/** A note for each of these uploads whose files were edited. */
export function uploadNotes(suspended: readonly Change[]): string[] {
  return suspended
    .filter((one) => changedTriggers(one).includes("version"))
    .map(
      (one) =>
        `your changes in ${triggersOf(one)[1].upload} are left out, because a running service mounts it`,
    );
}

/** A note for the running services whose update is left out, because a migration with `run` would use their old code. */
export function oldVersionNotes(outdated: readonly Job[]): string[] {
  const names = outdated.filter(({ resource }) => !resource.metadata.installs?.isJob).map(({ name }) => name);
  if (names.length === 0) return [];
  return [
    `run still uses the deployed version of ${names.join(", ")}; for the new one, stop the service and repeat this deploy`,
  ];
}

/** A copy of a stack in which these services and jobs are installed without a start, and do not wait for suspended uploads. */
export function withoutStarts(whole: Template, idle: readonly Job[], suspended: readonly Change[]): Template {
  const template = JSON.parse(JSON.stringify(whole)) as Template;
  const copies = new Map(resourcesOf(template).map((one) => [one.address, one]));
  for (const task of idle) {
    const copy = copies.get(task.resource.address) as Change;
    const block = copy.block as { depends_on: string[]; triggers: Block };
    block.depends_on = block.depends_on.filter((one) => !suspended.some(({ address }) => address === one));
    // A job without a schedule starts only through its resource `Run`.
    if (!isInstalled(task) || (task.spec.job !== undefined && task.spec.job.schedule === undefined)) continue;
    Object.assign(block.triggers, { unstarted: "yes" });
    if (suspended.length > 0) Object.assign(copy.metadata, { repeatsUploads: [] });
    changeProvisioners(block, ["install-service", "install-job"], () => ({ staysStopped: true }));
    if (suspended.length > 0) changeProvisioners(block, ["install-service"], () => ({ uploads: undefined }));
  }
  return template;
}
