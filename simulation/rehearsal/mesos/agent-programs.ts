import * as fs from "node:fs";
import * as path from "node:path";
import { type Container, TASK_PROGRAMS } from "../../mesos/task/container-command";
import type { Machine } from "../machine";

/** The archive with the node's own files, which `receive-files` has kept, and which a rehearsal otherwise leaves packed. */
const ARCHIVE = "/opt/cdktf-mesos/received.tar.gz";

/** Folder of our programs that pull images and start tasks. */
export const IMAGE_PROGRAMS = "/opt/cdktf-mesos/images/bin";

/** Folder of the programs of Mesos: `--launcher_dir`. */
const LAUNCHER_DIR = "/run/cdktf-mesos-programs";

/** Folder of the simulated ones. */
export const PROGRAMS = `${LAUNCHER_DIR}/real`;

const START_TASK = "start-task.sh";

/** Unpacks the programs, and prints the agent's unit. It prints nothing on an agent of the first two releases, which has none. */
const UNPACK = `set -e
unpack() { tar --extract --gzip --no-same-owner --file ${ARCHIVE} "$@"; }
[[ $(tar --list --gzip --file ${ARCHIVE}) == *opt/cdktf-mesos/images/* ]] || exit 0
unpack --directory / --wildcards 'opt/cdktf-mesos/images/*' 'opt/cdktf-mesos/lib/*'
ln --symbolic --force ${IMAGE_PROGRAMS}/mesos-containerizer ${LAUNCHER_DIR}
unpack --to-stdout etc/systemd/system/mesos-agent.service`;

/** The flags of an agent that matter for the start of a task. */
export type StartFlags = Pick<Container, "isolators" | "capabilities"> & { readonly launcherDir?: string };

/** Those of an agent on which a shell starts the tasks. */
export const QUICK_START: StartFlags = { isolators: ["namespaces/pid"] };

const unpacked = new WeakMap<Machine, { readonly time: number; readonly flags: Promise<StartFlags> }>();

/** Whether an agent has our programs for images. One of an existing cluster does not, so it cannot pull from the masters. */
export function isOurAgent(machine: Machine): boolean {
  return fs.existsSync(`${machine.root}${ARCHIVE}`);
}

/** Gives an agent the simulated programs that start tasks, and returns the path of the first. */
export function installStart(machine: Machine): string {
  const folder = `${machine.root}${PROGRAMS}`;
  if (fs.mkdirSync(folder, { recursive: true }) !== undefined) {
    const shared = TASK_PROGRAMS.map((name) => path.join(__dirname, "../../mesos/task", name));
    for (const file of [path.join(__dirname, START_TASK), ...shared])
      fs.writeFileSync(path.join(folder, path.basename(file)), fs.readFileSync(file), { mode: 0o755 });
  }
  return `${PROGRAMS}/${START_TASK}`;
}

/**
 * Gives an agent its real programs that pull images and start tasks, again after each upload, and reads its real unit.
 *
 * @throws Error when the upload cannot be unpacked
 */
export async function installRealStart(machine: Machine): Promise<StartFlags> {
  installStart(machine);
  if (!isOurAgent(machine)) return { ...QUICK_START, launcherDir: PROGRAMS };
  const time = fs.statSync(`${machine.root}${ARCHIVE}`).mtimeMs;
  const known = unpacked.get(machine);
  const current = known?.time === time ? known : { time, flags: unpack(machine) };
  unpacked.set(machine, current);
  return current.flags;
}

async function unpack(machine: Machine): Promise<StartFlags> {
  const { code, stdout: unit, stderr } = await machine.run(["bash", "-c", UNPACK]);
  if (code !== 0) throw new Error(`rehearsal: unpacking the programs of an agent failed: ${stderr.trim()}`);
  if (unit === "") return { ...QUICK_START, launcherDir: PROGRAMS };
  const [, isolation = ""] = /--isolation=(\S+)/.exec(unit) ?? [];
  const [, json = "{}"] = /--bounding_capabilities=(\{[^}]*\})/.exec(unit) ?? [];
  const { capabilities } = JSON.parse(json) as Pick<Container, "capabilities">;
  return { launcherDir: LAUNCHER_DIR, isolators: isolation.split(","), capabilities };
}
