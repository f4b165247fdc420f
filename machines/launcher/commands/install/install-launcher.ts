import { FORMAT, FORMAT_FILE } from "../../../../lib/contracts/format";
import { sessionsSocket } from "../../../runtime/model/paths";
import type { Host } from "../../../runtime/system/ports";
import { type Command, type Commands, type Context, Failure } from "../command";
import { barOtherInstallers, requireFormat } from "../format-guard";
import { runInstalled, systemctl } from "./programs";
import { installLock, LAUNCHER_UNIT, writeFolderUnit, writeUnit } from "./units";

const LOCK_SEC = 300;
/** Time for which the command `ping` waits for the process. */
export const START_SEC = 60;
const SCRIPTS = ["bin/fetch-secrets"];
const LIBRARIES = ["lib/count-failures", "lib/relay"];

interface Installation {
  /** The folder that the deploy has uploaded. */
  readonly upload: string;
  /** The path of Node. */
  readonly node: string;
  /** The number of masters that have a launcher. */
  readonly launchers: string;
  readonly commands: Commands;
}

/** Runs from the uploaded folder, and installs that in another one. The script of the same name there starts it. */
export function installLauncher(all: () => Commands): Command {
  return {
    usage: "DIRECTORY LAUNCHERS NODE",
    accepts: (args) => args.length === 3,
    async run(context, [root = "", launchers = "", node = ""]) {
      const paths = { ...context.paths, root, tasks: `${root}/tasks`, jobs: `${root}/jobs` };
      const commands = all();
      using lock = await context.files.lock(installLock(context), LOCK_SEC);
      if (lock === undefined) throw new Failure("another installation has been running for 5 minutes");
      await install({ ...context, paths }, { upload: context.paths.root, node, launchers, commands });
    },
  };
}

/** An environment on a shared cluster may come from an old branch, so it replaces only a launcher of another such guest. */
async function install(context: Context, installation: Installation): Promise<void> {
  const [{ files, paths }, { upload }] = [context, installation];
  requireFormat(context);
  const owner = files.read(`${upload}/etc/owner`)?.match(/\S+/g) ?? [];
  const isGuest = owner.length > 0 && files.read(`${upload}/etc/guest`)?.trim() === owner[0];
  const mark = `${paths.root}/etc/of-guest`;
  if (!isGuest || files.exists(mark) || !files.exists(`${paths.root}/launcher.js`)) {
    files.makeFolder(`${paths.root}/etc`, 0o755);
    if (isGuest) files.write(mark, "\n");
    else files.remove(mark);
    await replaceLauncher(context, installation);
  }
  await runInstalled(context, "amend-services", `${upload}/etc/amendments`, ...owner);
}

async function replaceLauncher(context: Context, installation: Installation): Promise<void> {
  installProgram(context, installation);
  await barOtherInstallers(context);
  const unit = filledIn(context, installation, `lib/${LAUNCHER_UNIT}`);
  const needsReload = [writeUnit(context, LAUNCHER_UNIT, unit), writeFolderUnit(context)].includes(true);
  await systemctl(context, "--quiet", "--no-reload", "enable", LAUNCHER_UNIT);
  await context.processes.run("sync", [`${context.paths.units}/multi-user.target.wants`]);
  if (needsReload) await systemctl(context, "daemon-reload");
  installCommands(context, installation);
  await restart(context, installation.node);
}

function installProgram(host: Host, { upload, launchers }: Installation): void {
  const { files, paths } = host;
  // First, or an interrupted installation would look like one of an older format.
  files.write(`${paths.root}/${FORMAT_FILE}`, `${FORMAT}\n`, 0o644);
  for (const folder of ["bin", "lib"]) files.makeFolder(`${paths.root}/${folder}`, 0o755);
  files.makeFolder(paths.tasks, 0o700);
  files.makeFolder(paths.run, 0o755);
  files.write(`${paths.root}/launcher.js`, uploaded(host, `${upload}/launcher.js`), 0o644);
  files.write(`${paths.root}/etc/master`, uploaded(host, `${upload}/etc/master`));
  files.write(`${paths.root}/etc/launchers`, `${launchers}\n`, 0o644);
}

/** Fills `bin` and `lib`, and removes all other files there. */
function installCommands(host: Host, installation: Installation): void {
  const { node, commands } = installation;
  const { files, paths } = host;
  const texts = new Map([...SCRIPTS, ...LIBRARIES].map((file) => [file, filledIn(host, installation, file)]));
  texts.set("bin/api", filledIn(host, installation, "lib/api"));
  for (const name of Object.keys(commands)) {
    const alone = `#!/bin/sh\nexec ${node} ${paths.root}/launcher.js ${name} "$@"\n`;
    if (name !== "install-launcher" && !texts.has(`bin/${name}`)) texts.set(`bin/${name}`, alone);
  }
  for (const [file, text] of texts)
    files.write(`${paths.root}/${file}`, text, file.startsWith("bin/") ? 0o755 : 0o644);
  for (const folder of ["bin", "lib"])
    for (const name of files.list(`${paths.root}/${folder}`))
      if (!texts.has(`${folder}/${name}`)) files.remove(`${paths.root}/${folder}/${name}`);
}

/** An uploaded file, with the paths of this installation. */
function filledIn(host: Host, { upload, node }: Installation, file: string): string {
  return uploaded(host, `${upload}/${file}`)
    .replace("@NODE@", () => node)
    .replace("@LAUNCHER_ROOT@", host.paths.root)
    .replace("@SESSIONS@", sessionsSocket(host.paths));
}

function uploaded({ files }: Host, path: string): string {
  const text = files.read(path);
  if (text === undefined)
    throw new Failure(`${path} is gone, because another deploy is uploading; deploy again`);
  if (text === "") throw new Failure(`${path} is empty, as after a loss of power; deploy again`);
  return text;
}

async function restart(host: Host, node: string): Promise<void> {
  const { processes, paths } = host;
  await systemctl(host, "restart", LAUNCHER_UNIT);
  if ((await processes.run(node, [`${paths.root}/launcher.js`, "ping"])).code === 0) return;
  const { stdout } = await processes.run("journalctl", ["-u", LAUNCHER_UNIT, "-n", "20", "--no-pager"]);
  throw new Failure(
    `${LAUNCHER_UNIT} has not answered within ${START_SEC}s; its log ends with:\n${stdout.trim()}`,
  );
}
