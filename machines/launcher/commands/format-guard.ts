/** Keeps masters and deploys of different formats apart. */
import { FOLDER_UNIT } from "../../../lib/contracts/file-paths";
import { FORMAT, FORMAT_FILE, FORMAT_OPTION } from "../../../lib/contracts/format";
import type { Host } from "../../runtime/system/ports";
import { installedRoot } from "../model/installed-root";
import { type Command, type Commands, Failure } from "./command";

/** It is also a file name, so it has no slash and fewer than 240 bytes. */
export const FORMAT_REFUSAL =
  `this master has format ${FORMAT}, which your version of cdktf-mesos does not write, so nothing was changed; ` +
  "deploy with the version that has created or migrated the cluster";

/** Each provisioner of an older format begins with one of these. Without them, its destroy would call `stop-service`. */
const OF_OLDER_DEPLOYS = [
  ...["begin-update", "check-agents", "current-pin", "declare-aliases", "drop-former-links"],
  ...["install-job", "install-service", "next-generation", "release-service", "uninstall-launcher"],
];

const REFUSING: Command = {
  usage: "",
  accepts: () => true,
  run: () => Promise.reject(new Failure(FORMAT_REFUSAL)),
};

/** Entry points that only refuse. */
export const FOR_OLDER_DEPLOYS: Commands = Object.fromEntries(
  OF_OLDER_DEPLOYS.map((name) => [name, REFUSING]),
);

/** Makes a command of deploys refuse a caller that does not pass `FORMAT_OPTION`. Every request has a guard of its own. */
export function withFormatGuard(command: Command): Command {
  const own = (args: readonly string[]): string[] => args.filter((arg) => arg !== FORMAT_OPTION);
  return {
    usage: `${command.usage} ${FORMAT_OPTION}`.trim(),
    // The refusal says more than the usage would.
    accepts: (args) => !args.includes(FORMAT_OPTION) || command.accepts(own(args)),
    async run(context, args) {
      if (!args.includes(FORMAT_OPTION)) throw new Failure(FORMAT_REFUSAL);
      await command.run(context, own(args));
    },
  };
}

/** @throws Failure if this master has a launcher of another format, in this folder or in another one */
export function requireFormat(host: Host): void {
  for (const root of [host.paths.root, installedRoot(host) ?? rootOfOlderFormat(host)]) {
    if (root === undefined || !host.files.exists(`${root}/bin`)) continue;
    const text = host.files.read(`${root}/${FORMAT_FILE}`);
    // A damaged file has no number, and is written again.
    const format = text === undefined ? 0 : Number(text) || FORMAT;
    if (format > FORMAT)
      throw new Failure(`this master has format ${format}, so nothing was changed; update cdktf-mesos`);
    if (format < FORMAT)
      throw new Failure(
        "this master has an older format, so nothing was changed. Migrate the cluster first, " +
          "in the project that creates it: npx cdktf-mesos deploy",
      );
  }
}

/** A launcher that has yet to be migrated names its folder only in its unit. */
function rootOfOlderFormat({ files, paths }: Host): string | undefined {
  return /^ExecStart=(\/.*)\/bin\/run-task /m.exec(files.read(`${paths.units}/${FOLDER_UNIT}`) ?? "")?.[1];
}

/**
 * Stops an installer that knows of no format. It runs from its own upload and starts none of our programs, so only a file can stop it.
 *
 * Unless the first line of `mesos-task@.service` is the one that it writes, it reads each `tasks/*.paused` before its first change. A link
 * to itself cannot be read, and the error quotes its name. That is no name of a service, so this launcher ignores it.
 */
export async function barOtherInstallers({ files, processes, paths }: Host): Promise<void> {
  const name = ` ${FORMAT_REFUSAL} .paused`;
  if (files.list(paths.tasks).includes(name)) return;
  const { code, stderr } = await processes.run("ln", ["--symbolic", name, `${paths.tasks}/${name}`]);
  if (code !== 0) throw new Failure(`cannot make a link in ${paths.tasks}: ${stderr.trim()}`);
  await processes.run("sync", [paths.tasks]);
}
