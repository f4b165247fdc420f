import { sha256 } from "../../../../lib/contracts/hash";
import type { JobOptions, Upload } from "../../../protocol/requests/deploys";
import type { JobSettings } from "../../../../lib/contracts/task-spec";
import { volumeResources } from "../../../runtime/model/definition";
import { secondsOf } from "../../../runtime/model/ids";
import type { Host } from "../../../runtime/system/ports";
import type { Handler } from "../../api/handler";
import { queryOthers } from "../../completions/shared-file";
import { handOverFile } from "../../hand-over/files";
import { takeOverJob } from "../../hand-over/jobs";
import { checkSchedule, localText, nextTime } from "../../jobs/calendar";
import {
  formerHashes,
  type Job,
  jobFile,
  type JobRecord,
  readJob,
  readJobDefinition,
  statusFiles,
  writeFormerHashes,
} from "../../jobs/job-files";
import type { SharedJob } from "../../jobs/shared-runs";
import { withCommit } from "../../model/commit-variable";
import { isDamaged } from "../../model/damage";
import { derive, hashOf } from "../../model/derivation";
import { followsVolume, isSameWork } from "../../model/moves";
import { dropFormerSharers } from "../../model/sharers";
import { stopFileText } from "../../model/stop";
import { pruneArchives } from "../../model/task-files";
import { chosenPin, installPin, pulledImage } from "../../pins/installation";
import { withImage } from "../../pins/other-image";
import { recordInstallation } from "../../releases/record";
import { deployedCommit } from "../../releases/version-commit";
import { giveUpService } from "../change-of-kind";
import { type Context, Failure, requireName } from "../command";
import { noteJobVersion } from "../images/versions";
import { isOwn, readClaims, takeOver } from "../owners";
import { installFiles, requireGeneration, withSecrets, withUpload } from "../upload";
import { shortages } from "./job-capacity";
import { serveMetrics } from "./metrics-asset";

/** A smaller difference between two clocks may be the time that a command takes to arrive. */
const SAME_CLOCK_SEC = 60;

export const installJob: Handler<"install-job"> = {
  async run(context, params) {
    const job = requireName(params.name);
    const generation = requireGeneration(params.generation);
    await withUpload(context, params, (upload) => install(context, job, upload(), `${generation}`, params));
    await recordInstallation(context, job, params.by);
    const found = await shortages(context, { job }).catch(() => []);
    return { shortages: found.map(({ text }) => text) };
  },
};

async function install(
  context: Context,
  job: string,
  upload: Upload,
  generation: string,
  options: JobOptions,
): Promise<void> {
  const { files, paths } = context;
  const { spec } = upload;
  if (spec?.name !== job || spec.job === undefined)
    throw new Failure(`${job}: the upload is not the spec of this job; deploy again`);
  await checkScheduleOf(context, job, spec.job, options);
  // The generation keeps a job that was removed and declared again from adopting the runs of the old one.
  const hash = sha256(`${generation} ${hashOf(spec)}\n`);
  const declared = withSecrets(derive(spec, job, hash), upload);
  const pin = chosenPin(context, job, declared, options);
  const image = pulledImage(pin);
  const pulled = image === undefined ? declared : withImage(job, declared, image, false);
  const definition = withCommit(pulled, deployedCommit(context, job, pulled, options.by?.commit));

  await giveUpService(context, job, options.owner);
  installFiles(context, job, definition, upload);
  const old = readJobDefinition(context, job);
  const installed = isDamaged(context, jobFile(context, job, "job")) ? undefined : readJob(context, job);
  const hasMoved =
    followsVolume(old, definition) || (changesStack(context, job, options) && isSameWork(old, definition));
  // A run of the old definition may be about to start.
  pruneArchives(context, job, () => [definition, old]);
  dropFormerSharers(context, job, () => volumeResources(old?.resources ?? []));
  files.makeFolder(paths.jobs, 0o700);
  await noteJobVersion(context, job);
  installPin(context, job, pin);
  const preserved = takeOverJob(context, { name: job, hash }, installed);
  const continued = hasMoved || installed?.hash === hash ? installed : undefined;
  const former = continued ? [...formerHashes(context, job), continued.hash] : (preserved?.job?.former ?? []);
  writeFormerHashes(
    context,
    job,
    former.filter((one) => one !== hash),
  );
  const declaredAt =
    (continued ?? preserved?.job)?.declaredAt ??
    (await startOfSchedule(context, { name: job, hash }, timeOfDeploy(context, generation, options)));
  const stoppedAt = options.staysStopped ? context.clock.now() : preserved?.pausedAt;
  const cause = options.staysStopped ? undefined : preserved?.stoppedFor;
  if (stoppedAt !== undefined)
    files.write(jobFile(context, job, "stopped"), stopFileText({ at: stoppedAt, cause }));
  files.write(jobFile(context, job, "json"), `${JSON.stringify(definition)}\n`);
  files.write(
    jobFile(context, job, "job"),
    `${JSON.stringify({ hash, declaredAt, ...spec.job } satisfies JobRecord)}\n`,
  );
  // The old claim shows the move to a deploy that repeats this.
  takeOver(context, job, "job", options.owner);
  if (stoppedAt === undefined) files.remove(jobFile(context, job, "stopped"));
  files.remove(handOverFile(context, job));
  for (const file of [jobFile(context, job, "asked"), jobFile(context, job, "runs")])
    if (isDamaged(context, file)) files.remove(file);
  files.remove(statusFiles(context).refusal(job));
  await serveMetrics(context).finally(() => context.launcher.reload(job));
}

function changesStack(host: Host, job: string, { owner }: JobOptions): boolean {
  return owner !== undefined && readClaims(host, job).some((claim) => !isOwn(owner, claim));
}

/**
 * The time from which a schedule counts. A master that gets a job late and without a record, as after the loss of the only master,
 * cannot know whether a past run has happened. Unless another master has the job, it waits for the next one.
 */
async function startOfSchedule(
  host: Host,
  { name, hash }: Pick<Job, "name" | "hash">,
  deployedAt: number,
): Promise<number> {
  const now = Math.floor(host.clock.now());
  if (now - deployedAt < SAME_CLOCK_SEC || host.files.exists(jobFile(host, name, "runs"))) return deployedAt;
  const others = await queryOthers<SharedJob>(host, "jobs");
  return others.find((one) => one.name === name && one.hash === hash)?.declaredAt ?? now;
}

/**
 * The time of the deploy, by this master's clock. The generation is that time by the clock of the computer that deploys: a
 * fast one would delay runs, and a slow one would make a run seem missed.
 */
function timeOfDeploy({ clock }: Host, generation: string, options: JobOptions): number {
  const now = Math.floor(clock.now());
  const lag = now - (options.clock ?? now);
  return Math.min(now, secondsOf(Number(generation)) + (Math.abs(lag) < SAME_CLOCK_SEC ? 0 : lag));
}

async function checkScheduleOf(
  host: Host,
  job: string,
  { schedule, timeZone: zone }: JobSettings,
  { staysStopped }: JobOptions,
): Promise<void> {
  if (schedule === undefined) return;
  const { processes, files, clock } = host;
  const result = await checkSchedule(processes, schedule);
  if (result === "no-systemd")
    throw new Failure(`${job}: a schedule needs systemd-analyze; install the package systemd`);
  const zoneFile = `/usr/share/zoneinfo/${zone}`;
  // A name such as Europe is a folder there.
  if (zone !== "UTC" && (!files.exists(zoneFile) || files.list(zoneFile).length > 0)) {
    throw new Failure(
      `${job}: 'timeZone' must be known to the masters, got "${zone}"; use a name in /usr/share/zoneinfo, or install tzdata there`,
    );
  }
  if (result === "invalid") {
    throw new Failure(
      `${job}: 'schedule' must be a calendar event of systemd without a time zone, like "Mon..Fri 03:00", got "${schedule}"`,
    );
  }
  const next = await nextTime(processes, schedule, zone, Math.floor(clock.now()));
  if (next === undefined) host.log(`warning: ${job} will never be due by its schedule "${schedule}"`);
  else if (!staysStopped) host.log(`${job} is due next at ${await localText(processes, zone, next)}`);
}
