/**
 * Needed by releases up to 0.2.0 and 300c2799.
 *
 * Replaces their launcher, which had a unit for each task, one for jobs and one for routes. Every `mesos-execute`
 * stays alive, and with it its task; the new process takes their frameworks over. Each step can be repeated after an interruption.
 *
 * A deploy from an old checkout installs their launcher again, beside the new process, which keeps running. It enables units only for the
 * services that it changes.
 */
import { readServices } from "../model/declared";
import { parseTaskId } from "../model/ids";
import { publishingFile } from "../routes/service-routes";
import type { Host } from "../system/ports";
import { systemctl } from "../commands/install/programs";
import { JOBS_UNIT, LAUNCHER_UNIT, runsScript, TASK_TEMPLATE } from "../commands/install/units";

const ROUTES_UNIT = "mesos-routes.service";
/** Longer than one `mesos-execute` may look for a master and then for an offer. */
const OFFERS_LOCK_SEC = 60;

const linksOf = ({ paths }: Host): string => `${paths.units}/multi-user.target.wants`;
const isOldUnit = (unit: string): boolean =>
  unit.startsWith("mesos-task@") || unit === JOBS_UNIT || unit === ROUTES_UNIT;

/** Whether a takeover is due or unfinished. The old scripts are removed after its last step. */
export function hasOldLauncher(host: Host): boolean {
  return runsScript(host, TASK_TEMPLATE) || host.files.exists(`${host.paths.root}/bin/run-task`);
}

/**
 * Notes which services were stopped by hand: none of their units is enabled. Call it before anything is installed. Once the
 * template is a marker, the links mean nothing, and this does nothing.
 */
export function notePaused(host: Host): void {
  if (!runsScript(host, TASK_TEMPLATE)) return;
  const enabled = new Set(host.files.list(linksOf(host)));
  // If the new launcher has the services already, it knows which are stopped, and the others have no units either.
  const wasTakenOver = enabled.has(LAUNCHER_UNIT) && host.files.exists(`${host.paths.root}/launcher.js`);
  for (const { name, installed } of readServices(host).values()) {
    const file = `${host.paths.tasks}/${name}.paused`;
    if (installed.some(({ id }) => enabled.has(`mesos-task@${id}.service`))) host.files.remove(file);
    else if (!wasTakenOver) host.files.write(file, "");
  }
}

/** Whether the old launcher starts the runs of jobs. If the new process did too, each would run twice. */
export function hasOldJobRunner(host: Host): boolean {
  return runsScript(host, JOBS_UNIT) && host.processes.find([`${host.paths.root}/bin/run-jobs`]).length > 0;
}

/** Ends the old units and their scripts. Call it after they have become markers. */
export async function endOldLauncher(host: Host): Promise<void> {
  const { files, paths } = host;
  for (const link of files.list(linksOf(host)).filter(isOldUnit)) files.remove(`${linksOf(host)}/${link}`);
  if (files.exists(`${paths.units}/${ROUTES_UNIT}`)) files.write(publishingFile(host), "");
  files.remove(`${paths.units}/${ROUTES_UNIT}`);
  await systemctl(host, "daemon-reload");
  // With this lock, no mesos-execute is about to submit a task or a run, which the new process would not see and start too.
  const release = await files.lock(`${paths.run}/offers.lock`, OFFERS_LOCK_SEC);
  try {
    const running = await oldUnits(host, "active,activating,deactivating");
    if (running.length > 0) await systemctl(host, "stop", ...running);
    // Scripts outlive these units: run-job, whose traps would end its mesos-execute, and subshells of run-task.
    for (const script of host.processes.find([`${paths.root}/bin/run-`])) script.kill("SIGKILL");
  } finally {
    release?.();
  }
  // The folder of a task may hold its secrets.
  for (const name of files.list(paths.run))
    if (parseTaskId(name) !== undefined || /^view$|\.launched$/.test(name))
      files.remove(`${paths.run}/${name}`);
}

/** Killed units count as failed. The first release also left a failed one after each update, which outlasts its destroy. */
export async function clearFailedUnits(host: Host): Promise<void> {
  const failed = await oldUnits(host, "failed");
  if (failed.length > 0) await systemctl(host, "reset-failed", ...failed);
}

async function oldUnits(host: Host, states: string): Promise<string[]> {
  const lines = await systemctl(host, "list-units", "--plain", "--no-legend", `--state=${states}`, "mesos-*");
  // The description of a unit whose file is gone is its name.
  return [...new Set(lines.split(/\s+/).filter(isOldUnit))];
}

/**
 * Earlier releases let the first health check begin at once. A command then runs on the agent itself, as root, because the task has not
 * entered its image yet. Applies when a task next starts. Within a text of the user, quotes have a backslash.
 */
export function delayFirstChecks({ files, paths }: Host): void {
  for (const name of files.list(paths.tasks).filter((file) => file.endsWith(".json"))) {
    const text = files.read(`${paths.tasks}/${name}`) ?? "";
    const delayed = text.replace(/"delay_seconds":0(?=[,}])/, '"delay_seconds":2');
    if (delayed !== text) files.write(`${paths.tasks}/${name}`, delayed);
  }
}
