/**
 * Shell expression for the launcher's directory on a master. The property `directory` of the constructs moves it, and the unit of
 * the tasks contains its path.
 */
export const LAUNCHER_DIRECTORY =
  '"$(grep --only-matching --perl-regexp "^ExecStart=\\K/.*(?=/bin/run-task )" /etc/systemd/system/mesos-task@.service 2>/dev/null' +
  ' || echo /opt/cdktf-mesos/launcher)"';

/** Command line that runs a script of the launcher on a master. */
export function launcherScript(name: string, ...args: readonly string[]): string {
  return ["sudo", `${LAUNCHER_DIRECTORY}/bin/${name}`, ...args].join(" ");
}
