/** Starts `bin/api` on a master. */
import { FOLDER_FILE, FOLDER_UNIT } from "../../../lib/contracts/file-paths";
import { LIGHT_OPTION } from "../../../machines/protocol/requests/messages";
import type { ChannelListener } from "./session";

/** Shell expression for the launcher's folder on a master. */
export const LAUNCHER_DIRECTORY = `"$(cat /etc/systemd/system/${FOLDER_FILE} 2>/dev/null || echo /opt/cdktf-mesos/launcher)"`;

/** Shell condition for a master with a launcher of any format, also a damaged one. */
export const HAS_LAUNCHER = `[ -d ${LAUNCHER_DIRECTORY} ] || [ -e /etc/systemd/system/${FOLDER_UNIT} ]`;

/** Exit code of a master without the entry point. */
const NO_ENTRY_POINT = 127;

/**
 * @param root the launcher's folder, quoted for the shell
 * @param options `isLight` lets the launcher's process answer. Provisioners set it, because many of them run at once
 */
export function apiCommand(root: string, { isLight = false } = {}): string {
  const program = `${root}/bin/api${isLight ? ` ${LIGHT_OPTION}` : ""}`;
  return `sudo sh -c 'test -e "$0" || exit ${NO_ENTRY_POINT}; exec "$0" "$@"' ${program}`;
}

/** Whether a command has found no launcher. sudo may print warnings first, as on a host that cannot resolve its own name. */
export function hasNoLauncher(status: number, stderr: string): boolean {
  return status === NO_ENTRY_POINT && stderr.replace(/^sudo: .*/gm, "").trim() === "";
}

/** Why that command has ended, if the connection is not at fault. */
export function endOfChannel(
  status: number,
  stderr: string,
  master = "it",
): Parameters<ChannelListener["ended"]> {
  if (hasNoLauncher(status, stderr)) return ["no-launcher", `${master} has no launcher`];
  // An empty program succeeds.
  const why =
    status === 0
      ? "the launcher is damaged, and prints nothing; run: npx cdktf-mesos deploy --repair"
      : `the launcher's interface has ended with ${status}`;
  return ["failed", stderr || why];
}
