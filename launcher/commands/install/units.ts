/** The launcher's unit, and two that only mark it for the commands and scripts of earlier releases. */
import type { Host } from "../../system/ports";
import { systemctl } from "./programs";

export const LAUNCHER_UNIT = "mesos-launcher.service";
export const TASK_TEMPLATE = "mesos-task@.service";
export const JOBS_UNIT = "mesos-jobs.service";

const MARKER = `# This unit runs nothing: ${LAUNCHER_UNIT} does its work.`;

/** With these settings, stopping a unit that still runs a script runs none of its traps, and its `mesos-execute` keeps running. */
const IDLE = "ExecStart=/bin/true\nKillMode=process\nKillSignal=SIGKILL\n";

/** Whether a unit's file is that of an earlier release, which runs a script. A damaged one is not. */
export function runsScript({ files, paths }: Host, unit: string): boolean {
  const text = files.read(`${paths.units}/${unit}`) ?? "";
  return !text.startsWith(MARKER) && /[^\0]/.test(text);
}

/** @returns whether systemd must read its units again */
export function writeMarkers(host: Host): boolean {
  const template = `${MARKER}
# Commands and scripts find the launcher's folder by the first ExecStart, which the second one cancels.
[Unit]
Description=Former unit of the Mesos task %i

[Service]
ExecStart=${host.paths.root}/bin/run-task %i
ExecStart=
${IDLE}`;
  const jobs = `${MARKER}
# Commands ask a master for its jobs only if this file exists.
[Unit]
Description=Former unit of the jobs

[Service]
${IDLE}`;
  return [writeUnit(host, TASK_TEMPLATE, template), writeUnit(host, JOBS_UNIT, jobs)].includes(true);
}

/** @returns whether systemd must read its units again. It finds a new one without that, which takes a second on a small machine. */
export function writeUnit({ files, paths }: Host, unit: string, text: string): boolean {
  const before = files.read(`${paths.units}/${unit}`);
  if (before !== text) files.write(`${paths.units}/${unit}`, text, 0o644);
  return before !== undefined && before !== text;
}

/** Stops the launcher's process and removes its units. Tasks keep running. */
export async function removeUnits(host: Host): Promise<void> {
  const { files, paths } = host;
  if (files.exists(`${paths.units}/${LAUNCHER_UNIT}`))
    await systemctl(host, "--quiet", "--no-reload", "disable", "--now", LAUNCHER_UNIT);
  for (const unit of [LAUNCHER_UNIT, TASK_TEMPLATE, JOBS_UNIT]) files.remove(`${paths.units}/${unit}`);
  await systemctl(host, "daemon-reload");
}

/** The lock that allows one installation at a time. */
export function installLock({ paths }: Host): string {
  return `${paths.run}-launcher.lock`;
}
