/** The launcher's unit, and the files that name its folder. */
import type { Host } from "../../../runtime/system/ports";
import { FOLDER_FILE, FOLDER_UNIT } from "../../../../lib/contracts/file-paths";
import { systemctl } from "./programs";

export const LAUNCHER_UNIT = "mesos-launcher.service";

/** @returns whether systemd must read its units again */
export function writeFolderUnit(host: Host): boolean {
  writeUnit(host, FOLDER_FILE, `${host.paths.root}\n`);
  const text = `# Older versions of cdktf-mesos find the launcher's folder by the first ExecStart, which the second one cancels.
[Unit]
Description=Names the folder of ${LAUNCHER_UNIT}, and runs nothing

[Service]
ExecStart=${host.paths.root}/bin/run-task %i
ExecStart=
ExecStart=/bin/true
`;
  return writeUnit(host, FOLDER_UNIT, text);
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
  for (const unit of [LAUNCHER_UNIT, FOLDER_UNIT, FOLDER_FILE]) files.remove(`${paths.units}/${unit}`);
  await systemctl(host, "daemon-reload");
}

/** The lock that allows one installation at a time. */
export function installLock({ paths }: Host): string {
  return `${paths.run}-launcher.lock`;
}
