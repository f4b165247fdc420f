import { stoppedText } from "../../../machines/protocol/requests/operations";
import { byName, recordedSpecs, triggersOf } from "./changes";
import { newVolumeHost, withMasters, withState } from "./comparison";
import { arrival } from "./moves";
import type { Summary } from "./summary";
import { addressesOf, changedTriggers, isInstalled, type Job, type Tasks, whyChecked } from "./tasks";

type JobItem = Summary["jobs"][number];

/** Finds what a plan does to each job. Their resources are in `lib/workloads/jobs/install-job.ts`. */
export function jobItems(tasks: Tasks): JobItem[] {
  const addressesOfJob = (job?: Job) => addressesOf(job?.version, job?.resource, job?.run, job?.check);
  const staying = tasks.jobs.flatMap((job): JobItem[] => {
    const { name, resource } = job;
    const addresses = addressesOfJob(job);
    if (resource.after === undefined || addresses.length === 0) return [];
    const teardown = addressesOf(tasks.teardownOf(name, resource.cluster));
    return [
      { name, cluster: resource.cluster, ...effectOf(job, tasks), addresses: [...addresses, ...teardown] },
    ];
  });
  const removed = tasks.leaving
    .filter(({ isJob }) => isJob)
    .map(({ name, teardown: { cluster, address }, nextStack, former = [] }): JobItem => {
      const own = tasks.jobs.find((one) => one.name === name && one.resource.cluster === cluster);
      const item = { name, cluster, addresses: [...addressesOfJob(own), ...addressesOf(...former), address] };
      if (nextStack === undefined) return { ...item, action: "remove", detail: "" };
      return { ...item, action: "forget", detail: `moves to the stack ${nextStack}` };
    });
  return [...staying, ...removed].sort(byName);
}

function effectOf(job: Job, tasks: Tasks): Pick<JobItem, "action" | "detail"> {
  const { name, resource, version, run } = job;
  const declarations = tasks.declaredOn(resource.cluster);
  const declaration = isInstalled(job) ? declarations?.get(name) : undefined;
  const isRecorded = declarations === undefined && version?.action === "replace";
  const comparison = declaration
    ? withMasters(job, declaration, tasks)
    : isRecorded
      ? withState(job, tasks)
      : undefined;
  const host = newVolumeHost(declaration?.spec ?? recordedSpecs(job.old)[0], job.spec);
  const moves = [
    ...arrival(declaration, tasks.teardownOf(name, resource.cluster)),
    ...(host === undefined ? [] : ["follows its volume to another agent"]),
  ];
  const [before, after] = triggersOf(resource);
  const startNote = before.unstarted
    ? "starts its schedule"
    : `it was ${stoppedText(declaration?.stoppedFor)}, and this deploy starts it`;
  const reasons = [
    ...moves,
    ...(comparison?.reasons ?? []),
    ...(declaration?.isStopped && !after.unstarted ? [startNote] : []),
  ];
  const detail = (outcome: string) => [reasons.join(", "), outcome].filter(Boolean).join("; ");
  const onlyMoves = comparison?.differs === "no" && moves.length > 0;
  if (run !== undefined && isInstalled({ resource: run }))
    return onlyMoves
      ? { action: "check", detail: detail("runs only if it has not succeeded yet") }
      : { action: "run", detail: detail("in this deploy") };
  const isNew = declarations
    ? !declarations.has(name)
    : tasks.teardownOf(name, resource.cluster)?.before === undefined;
  if (isNew) return { action: "add", detail: "" };
  const differs = comparison
    ? comparison.differs !== "no"
    : version?.action !== undefined || resource.isTainted;
  if (differs) return { action: "update", detail: detail("applies to its next run") };
  if (job.check?.action !== undefined && !isInstalled(job))
    return { action: "check", detail: "it has not passed its check yet" };
  const changed = resource.before === undefined ? [] : changedTriggers(resource);
  return { action: "check", detail: detail(moves.length > 0 ? "" : whyChecked(changed)) };
}
