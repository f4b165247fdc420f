import type { Amendment } from "../../../lib/contracts/amendment-format";
import type { ServiceOptions, Upload } from "../../../lib/contracts/requests/deploys";
import type { Handler } from "../../api/handler";
import { handOverFile, leftDownFile } from "../../hand-over/files";
import { keepState, keptState, staysDown } from "../../hand-over/services";
import { readCompletion, writeCompletion } from "../../model/completion";
import { inUse, readDefinition, readService, type Service } from "../../model/declared";
import { parseJson, LABELS, type TaskInfo, volumeResources } from "../../model/definition";
import { asksForLatest, withUser } from "../../model/docker-rules";
import { parseTaskId } from "../../model/ids";
import { followsVolume } from "../../model/moves";
import { writeScale } from "../../model/scale";
import { dropFormerSharers } from "../../model/sharers";
import { chosenPin, installPin, pulledImage } from "../../pins/installation";
import { hashWithImage, withImage } from "../../pins/other-image";
import { installRoutes, prepareRoutes } from "../../routes/service-routes";
import { widenRoutes } from "../../scaling/apply";
import { installPolicy, versionsInUse } from "../../scaling/installation";
import { passesImageCheck } from "../../updates/image-checks";
import { markAwaited } from "../../updates/records";
import { noteUpdate, requireNoFailure } from "../../updates/service";
import { giveUpJob } from "../change-of-kind";
import { type Context, Failure, requireName } from "../command";
import { noteOutcome } from "../images/failed-versions";
import { noteVersion } from "../images/versions";
import { takeOver } from "../owners";
import { leadsNow } from "../reports/is-leading";
import { heldSecrets, installFiles, requireGeneration, sha256, withSecrets, withUpload } from "../upload";
import { amended, amendmentText, parseAmendment } from "./amendments";
import { keepPrevious, readPrevious } from "./previous";
import { pausedFile, unstartedFile } from "./service-files";
import { kindOf } from "./stop-service";
import { logStopped } from "./stop-task";
import { installWanted, isOutranked, startTasks, taskFinder, type DesiredTask } from "./wanted";

/** The first health check would mostly fail if it came at once, and the next one is seconds away. */
const FIRST_CHECK_SEC = 2;

export const installService: Handler<"install-service"> = {
  // The launcher's process can neither check routes, nor change the links for jobs and scales in Mesos' own folder.
  isHosted: (host, params) =>
    params.upload.routes === undefined &&
    kindOf(host, params.name) === "service" &&
    !params.autoscaling &&
    !host.files.exists(handOverFile(host, params.name)),
  async run(context, params) {
    const [name, generation] = [requireName(params.name), requireGeneration(params.generation)];
    await withUpload(context, params, async (upload) => {
      // A deploy repeats the request if its connection breaks. A failure could then undo a good update.
      const isGone = params.hasHeldSecrets && heldSecrets(context, params) === undefined;
      if (isGone && readService(context, name).wanted[0]?.declaredAt === generation) return;
      markAwaited(context, name);
      await install(context, name, upload(), generation, params);
      context.files.remove(handOverFile(context, name));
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
  await giveUpJob(context, name, options.owner);
  const service = readService(context, name);
  if (options.staysStopped && service.wanted.length > 0 && !service.isPaused)
    throw new Failure(`${name} has been started, so --no-start leaves it as it is; deploy again`);
  const amendment = parseAmendment(name, amendmentText(context, name));
  const first = parseJson<TaskInfo>(upload.definition.split("\n", 1)[0]);
  const pin = chosenPin(context, name, first && amended(first, amendment), options);
  const additions = { amendment, image: pulledImage(pin) };
  const declared = await desiredTasksOf(context, service, upload, additions, generation);
  const kept = await keptState(context, service, declared, options);
  const desired = withCopies(context, service, declared, kept?.scale?.replicas ?? 0, generation);
  if (isOutranked(service, desired, generation))
    throw new Failure(
      `${name}: another deploy has changed it meanwhile, and its version stays; to replace that, deploy again`,
    );
  // `--no-start` begins no deploy on the masters, so the failure that they know is that of an earlier one.
  if (isUpdate(service, desired) && !options.staysStopped)
    requireNoFailure(context, name, options.application);
  const routes = await prepareRoutes(context, name, upload);
  installFiles(context, name, first, upload);
  takeOver(context, name, "service", options.owner);
  dropFormerSharers(context, name, () =>
    [...service.installed, ...readPrevious(context, name)].flatMap((one) =>
      volumeResources(one.resources ?? []),
    ),
  );
  if (isUpdate(service, desired)) await keepOldVersion(context, service, desired, first, options);
  const needsImageCheck = (await passesImageCheck(context, service, desired[0]?.hash)) || undefined;
  noteUpdate(context, service, generation, desired[0]?.hash, { ...options, needsImageCheck });
  installPin(context, name, pin);
  if (options.staysStopped && !service.isPaused)
    context.files.write(pausedFile(context, name), `${context.clock.now()}\n`);
  // In this order, no spare replica starts in between.
  if (kept !== undefined) await keepState(context, name, kept, desired);
  keepCompletions(context, service, desired);
  if (options.autoscaling && !kept?.scale)
    await installPolicy(context, service, options.autoscaling, desired.length);
  logStopped(context, await installWanted(context, service, desired, generation));
  if (!options.autoscaling && !kept?.scale) writeScale(context, name, undefined);
  if (options.staysStopped) {
    // Its routes could take requests away from a service that runs.
    context.files.write(unstartedFile(context, name), routes ?? "");
    return context.launcher.reload(name);
  }
  context.files.remove(unstartedFile(context, name));
  await installRoutes(context, name, routes);
  if (desired.length > declared.length) await widenRoutes(context, name, desired.length);
  if (kept !== undefined && staysDown(kept, routes !== undefined)) {
    context.files.write(leftDownFile(context, name), `${generation}`);
    return context.launcher.reload(name);
  }
  const tasks = desired.map(({ task }) => task);
  await startTasks(context, name, tasks);
}

/** A replica that only follows its volume to another agent stays completed. */
function keepCompletions(context: Context, { wanted }: Service, desired: readonly DesiredTask[]): void {
  const definitions = new Map(desired.map((one) => [one.replica, one]));
  for (const { id, replica } of wanted) {
    const [completion, next] = [readCompletion(context, id), definitions.get(replica)];
    if (completion?.holds && next && followsVolume(readDefinition(context, id), parseJson(next.definition)))
      writeCompletion(context, next.task, completion);
  }
}

/** Keeps the version that an update replaces, for a rollback and for the history of images. */
async function keepOldVersion(
  context: Context,
  service: Service,
  desired: readonly DesiredTask[],
  next: TaskInfo | undefined,
  { autoscaling }: ServiceOptions,
): Promise<void> {
  const { name } = service;
  const hashes = new Set(desired.map(({ hash }) => hash));
  keepPrevious(
    context,
    autoscaling ? service : inUse(service),
    await context.launcher.view(0, name),
    next,
    hashes,
  );
  const [served] = readPrevious(context, name);
  await noteOutcome(context, service, served, next);
  if (served !== undefined) await noteVersion(context, served, served.task_id.value.slice(-14));
}

async function desiredTasksOf(
  context: Context,
  service: Service,
  upload: Upload,
  { amendment, image }: { readonly amendment: Amendment; readonly image?: string },
  generation: number,
): Promise<DesiredTask[]> {
  const { name } = service;
  const installedTask = taskFinder(service);
  const desired: DesiredTask[] = [];
  const lines = upload.definition.replace(/\n$/, "").split("\n");
  const used = lines.length > 1 ? await versionsInUse(context, service) : undefined;
  for (const line of lines) {
    const { replica, uploaded } = parseLine(name, line, generation);
    // A replica that `scale` has added has the hash of the first. It keeps that, so that it does not restart.
    const declaredHash = sha256(used?.has(`${replica} ${desired[0]?.hash}`) ? (lines[0] ?? "") : line);
    const hash = image === undefined ? declaredHash : hashWithImage(declaredHash, image);
    const found = installedTask(replica, hash);
    if (found !== undefined) {
      desired.push({ replica, task: found, hash });
      continue;
    }
    const task = `${replica}-${generation}`;
    const declared = withSecrets(completed(uploaded, { task, hash: declaredHash, amendment }), upload);
    const definition = image === undefined ? declared : withImage(name, declared, image, true);
    desired.push({ replica, task, hash, definition: JSON.stringify(definition) });
  }
  return desired;
}

/** Adds the replicas that `scale` had added. As there, they are copies of the first. */
function withCopies(
  context: Context,
  service: Service,
  declared: readonly DesiredTask[],
  count: number,
  generation: number,
): readonly DesiredTask[] {
  const [first] = declared;
  if (first === undefined || count <= declared.length) return declared;
  const original = parseJson<TaskInfo>(first.definition) ?? readDefinition(context, first.task);
  const installedTask = taskFinder(service);
  const copies = Array.from({ length: count - declared.length }, (_, index): DesiredTask => {
    const [replica, { hash }] = [`${service.name}-${declared.length + index + 1}`, first];
    const found = installedTask(replica, hash);
    if (found !== undefined) return { replica, task: found, hash };
    const task = `${replica}-${generation}`;
    return { replica, task, hash, definition: JSON.stringify({ ...original, task_id: { value: task } }) };
  });
  return [...declared, ...copies];
}

function parseLine(name: string, line: string, generation: number): { replica: string; uploaded: TaskInfo } {
  const uploaded = parseJson<TaskInfo>(line);
  if (uploaded === undefined) throw new Failure(`${name}: the uploaded definition is damaged; deploy again`);
  const replica = requireName(uploaded.task_id?.value);
  const id = parseTaskId(`${replica}-${generation}`);
  if (id?.service !== name || id.isFill)
    throw new Failure(`${name}: the upload has a definition of ${replica}; deploy again`);
  return { replica, uploaded };
}

interface Additions {
  readonly task: string;
  readonly hash: string;
  readonly amendment: Amendment;
}

/** Adds the id of the task, the hash, and all that the hash does not cover, apart from secrets. */
function completed(uploaded: TaskInfo, { task, hash, amendment }: Additions): TaskInfo {
  const named = { ...amended(uploaded, amendment), task_id: { value: task } };
  const definition = asksForLatest(withUser(named));
  const { labels, health_check } = definition;
  return {
    ...definition,
    labels: { ...labels, labels: [...labels.labels, { key: LABELS.definition, value: hash }] },
    ...(health_check?.delay_seconds === 0 && {
      health_check: { ...health_check, delay_seconds: FIRST_CHECK_SEC },
    }),
  };
}

/** Whether the first replica gets another definition than the one that this host wants. */
function isUpdate({ name, wanted }: Service, desired: readonly DesiredTask[]): boolean {
  const isFirst = ({ replica }: { replica: string }): boolean => replica === `${name}-1`;
  const [old, next] = [wanted.find(isFirst), desired.find(isFirst)];
  return old !== undefined && next !== undefined && old.hash !== next.hash;
}
