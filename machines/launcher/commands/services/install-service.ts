import type { ServiceOptions } from "../../../../lib/contracts/deploy-options";
import type { Upload } from "../../../protocol/requests/deploys";
import { type TaskSpec, versionOf } from "../../../../lib/contracts/task-spec";
import { MOST_REPLICAS, parseJson, type TaskInfo, volumeResources } from "../../../runtime/model/definition";
import type { Host } from "../../../runtime/system/ports";
import type { Handler } from "../../api/handler";
import { beginCanary, requireRequestLog } from "../../canary/record";
import { handOverFile, leftDownFile } from "../../hand-over/files";
import { preserveState, preservedState, staysDown, takeOverRoutes } from "../../hand-over/services";
import { withCommit } from "../../model/commit-variable";
import { readCompletion, writeCompletion } from "../../model/completion";
import { inUse, readDefinition, readService, type Service } from "../../model/declared";
import { derive, hashOf } from "../../model/derivation";
import { followsVolume } from "../../model/moves";
import { writeScale } from "../../model/scale";
import { dropFormerSharers } from "../../model/sharers";
import { chosenPin, installPin, pulledImage } from "../../pins/installation";
import { withImage } from "../../pins/other-image";
import { recordInstallation } from "../../releases/record";
import { deployedCommit } from "../../releases/version-commit";
import { prepareRoutes } from "../../routes/service-routes";
import { offerRoutes, takenRoutes } from "../../routes/versions";
import { widenRoutes } from "../../scaling/apply";
import { installPolicy } from "../../scaling/commands";
import { passesImageCheck } from "../../updates/image-checks";
import { markAwaited } from "../../updates/records";
import { noteUpdate, requireNoFailure } from "../../updates/service";
import { giveUpJob } from "../change-of-kind";
import { type Context, Failure, leadsNow, requireName } from "../command";
import { noteOutcome } from "../images/failed-versions";
import { noteVersion } from "../images/versions";
import { takeOver } from "../owners";
import { stagedSecrets, installFiles, requireGeneration, withSecrets, withUpload } from "../upload";
import { outgoingServices } from "./outgoing";
import { retainPrevious, readPrevious } from "./previous";
import { awaitedRoutesFile, stoppedFile, requireAmendment, unstartedFile } from "./service-files";
import { kindOf } from "./remove-services";
import { logStopped } from "./stop-task";
import { type DesiredTask, installWanted, isOutranked, startTasks, taskChooser } from "./wanted";

export const installService: Handler<"install-service"> = {
  // The launcher's process can neither check routes, nor change the links for jobs and scales in Mesos' own folder.
  isHosted: (host, params) =>
    params.upload.spec?.routing === undefined &&
    kindOf(host, params.name) === "service" &&
    params.upload.spec?.autoscaling === undefined &&
    !host.files.exists(handOverFile(host, params.name)),
  async run(context, params) {
    const [name, generation] = [requireName(params.name), requireGeneration(params.generation)];
    await withUpload(context, params, async (upload) => {
      // A deploy repeats the request if its connection breaks. A failure could then undo a good update.
      const isGone = params.hasHeldSecrets && stagedSecrets(context, params) === undefined;
      if (isGone && readService(context, name).wanted[0]?.declaredAt === generation) return;
      markAwaited(context, name);
      await takeOverRoutes(context);
      await install(context, name, upload(), generation, params);
      context.files.remove(handOverFile(context, name));
      await recordInstallation(context, name, params.by);
    });
    return { isLeading: await leadsNow(context) };
  },
};

async function install(
  context: Context,
  name: string,
  upload: Upload,
  generation: number,
  options: ServiceOptions,
): Promise<void> {
  const { replicas, autoscaling, canary } = requireSpec(name, upload);
  if (canary !== undefined) requireRequestLog(context, name);
  await giveUpJob(context, name, options.owner);
  const service = readService(context, name);
  if (options.staysStopped && service.wanted.length > 0 && !service.isStopped)
    throw new Failure(`${name} has been started, so --no-start leaves it as it is; deploy again`);
  requireAmendment(context, name);
  const spec = versionOf(upload.spec);
  const declared = withSecrets(derive(spec, name, hashOf(spec)), upload);
  const pin = chosenPin(context, name, declared, options);
  const image = pulledImage(pin);
  const pulled = image === undefined ? declared : withImage(name, declared, image, true);
  const first = withCommit(pulled, deployedCommit(context, name, pulled, options.by?.commit));
  const taskOf = taskChooser(service, generation);
  const tasksOf = (length: number) =>
    Array.from({ length }, (_, index) => taskOf(`${name}-${index + 1}`, first));
  const preserved = await preservedState(context, service, tasksOf(replicas), { ...options, autoscaling });
  // `scale` may have added replicas.
  const desired = tasksOf(Math.max(replicas, preserved?.scale?.replicas ?? 0));
  if (isOutranked(service, desired, generation))
    throw new Failure(
      `${name}: another deploy has changed it meanwhile, and its version stays; to replace that, deploy again`,
    );
  // `--no-start` begins no deploy on the masters, so the failure that they know is that of an earlier one.
  if (isUpdate(service, desired) && !options.staysStopped)
    requireNoFailure(context, name, options.application);
  const taken = () => takenRoutes(context, [name, ...outgoingServices(context)]);
  const routes = await prepareRoutes(context, name, upload, taken);
  installFiles(context, name, first, upload);
  takeOver(context, name, "service", options.owner);
  dropFormerSharers(context, name, () => mountedVolumes(context, service));
  if (isUpdate(service, desired))
    await retainOldVersion(context, service, desired, declared, autoscaling !== undefined);
  const needsImageCheck = (await passesImageCheck(context, service, desired[0]?.hash)) || undefined;
  noteUpdate(context, service, generation, desired[0]?.hash, { ...options, needsImageCheck });
  beginCanary(context, service, { generation, version: desired[0]?.hash ?? "", policy: canary });
  if (!options.staysStopped) await offerVersion(context, service, desired, routes);
  installPin(context, name, pin);
  if (options.staysStopped && !service.isStopped)
    context.files.write(stoppedFile(context, name), `${context.clock.now()}\n`);
  // In this order, no spare replica starts in between.
  if (preserved !== undefined) await preserveState(context, name, preserved, desired);
  preserveCompletions(context, service, desired);
  if (autoscaling && !preserved?.scale) await installPolicy(context, service, autoscaling, desired.length);
  logStopped(context, await installWanted(context, service, desired, generation));
  if (!autoscaling && !preserved?.scale) writeScale(context, name, undefined);
  if (options.staysStopped) return leaveUnstarted(context, name, routes);
  context.files.remove(unstartedFile(context, name));
  if (desired.length > replicas) await widenRoutes(context, name, desired.length);
  if (preserved !== undefined && staysDown(preserved, routes !== undefined)) {
    context.files.write(leftDownFile(context, name), `${generation}`);
    return context.launcher.reload(name);
  }
  const tasks = desired.map(({ task }) => task);
  await startTasks(context, name, tasks);
}

/** Its routes could take requests away from a service that runs, so they wait for its start. */
function leaveUnstarted(context: Context, name: string, routes = ""): Promise<void> {
  context.files.write(unstartedFile(context, name), routes);
  context.files.remove(awaitedRoutesFile(context, name));
  return context.launcher.reload(name);
}

/** The volumes of the versions that can still run. */
function mountedVolumes(host: Host, { name, installed }: Service): string[] {
  return [...installed, ...readPrevious(host, name)].flatMap((one) => volumeResources(one.resources ?? []));
}

function requireSpec(name: string, { spec }: Partial<Upload>): TaskSpec & { readonly replicas: number } {
  const replicas = spec?.replicas ?? 0;
  if (spec?.name === name && replicas >= 1 && replicas <= MOST_REPLICAS) return { ...spec, replicas };
  throw new Failure(`${name}: the upload is not the spec of this service; deploy again`);
}

/** A replica that only follows its volume to another agent stays completed. */
function preserveCompletions(context: Context, { wanted }: Service, desired: readonly DesiredTask[]): void {
  const definitions = new Map(desired.map((one) => [one.replica, one]));
  for (const { id, replica } of wanted) {
    const [completion, next] = [readCompletion(context, id), definitions.get(replica)];
    if (completion?.holds && next && followsVolume(readDefinition(context, id), parseJson(next.definition)))
      writeCompletion(context, next.task, completion);
  }
}

/** Retains the version that an update replaces, for a rollback and for the history of images. */
async function retainOldVersion(
  context: Context,
  service: Service,
  desired: readonly DesiredTask[],
  next: TaskInfo | undefined,
  scalesByLoad: boolean,
): Promise<void> {
  const { name } = service;
  const hashes = new Set(desired.map(({ hash }) => hash));
  retainPrevious(
    context,
    scalesByLoad ? service : inUse(service),
    await context.launcher.view(0, name),
    next,
    hashes,
  );
  const [served] = readPrevious(context, name);
  await noteOutcome(context, service, served, next);
  if (served !== undefined) await noteVersion(context, served, served.task_id.value.slice(-14));
}

/** Its routes wait if another version may still get requests. A new master knows that only from the tasks. */
async function offerVersion(
  context: Context,
  service: Service,
  desired: readonly DesiredTask[],
  routes: string | undefined,
): Promise<void> {
  const { name, hasPrevious } = service;
  const hashes = new Set(desired.map(({ hash }) => hash));
  const tasks = routes ? (await context.launcher.view(context.periods.VIEW_SEC, name)).tasks : [];
  const hasOthers = tasks.some(({ isLive, isFill, hash }) => isLive && !isFill && !hashes.has(hash));
  await offerRoutes(
    context,
    name,
    routes,
    desired[0]?.hash,
    isUpdate(service, desired) || hasPrevious || hasOthers,
  );
}

/** Whether the first replica gets another definition than the one that this host wants. */
function isUpdate({ name, wanted }: Service, desired: readonly DesiredTask[]): boolean {
  const isFirst = ({ replica }: { replica: string }): boolean => replica === `${name}-1`;
  const [old, next] = [wanted.find(isFirst), desired.find(isFirst)];
  return old !== undefined && next !== undefined && old.hash !== next.hash;
}
