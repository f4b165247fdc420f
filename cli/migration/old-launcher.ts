/** Serves requests by the scripts of a launcher of an earlier release. It knows only those of the commands that work before a migration. */
import type { ParamsOf, RequestName, ResultOf } from "../../machines/protocol/requests";
import { withFormerFields } from "../../machines/protocol/requests/former-names";
import type { BackupCommand } from "../../machines/protocol/requests/reports";
import type { ReplicaStatus } from "../../machines/protocol/requests/status";
import type { DeployedCluster } from "../../client/cluster/deployed-cluster";
import { hasNoLauncher } from "../../client/cluster/launcher/entry-point";
import { LauncherError } from "../../client/cluster/launcher/session";
import { onHost } from "../../client/cluster/ssh/run";
import { SSH_COULD_NOT_CONNECT } from "../../client/cluster/ssh/ssh-args";
import { FOLDER_UNIT } from "../../lib/contracts/file-paths";
import { shellWord } from "../../lib/contracts/shell-word";

/** Shell expression for the folder of such a launcher, which only its unit names. */
const LAUNCHER_DIRECTORY =
  `"$(grep --only-matching --perl-regexp "^ExecStart=\\K/.*(?=/bin/run-task )" /etc/systemd/system/${FOLDER_UNIT} 2>/dev/null` +
  ' || echo /opt/cdktf-mesos/launcher)"';

/** Runs a shell command on the master, and returns its output. */
type Shell = (command: string) => Promise<string>;

type Scripts = {
  readonly [Name in RequestName]?: (run: Shell, params: ParamsOf<Name>) => Promise<ResultOf<Name>>;
};

/** Prints the definitions of jobs that contain a text, with their secrets. Its arguments are the launcher's directory and that text. */
const JOB_DEFINITIONS =
  'for file in "$1"/jobs/*.json; do grep -qsF "$2" "$file" || continue; ' +
  `if grep -q '"REFERENCE"' "$file"; then "$1/bin/fetch-secrets" "$(basename "$file" .json)" "$file"; else cat "$file"; fi; done`;

const SCRIPTS: Scripts = {
  "is-leading": async (run) => (await run(`${launcherScript("is-leading")} && echo yes || true`)) !== "",
  status: async (run, { mustAnswer }) =>
    withHealth(parsed(await run(launcherScript("status", ...(mustAnswer ? ["--must-answer"] : []))))),
  async jobs(run) {
    const hasJobs = `sudo ls ${LAUNCHER_DIRECTORY}/jobs 2>/dev/null | grep -q '[.]job$'`;
    return parsed(await run(`if ${hasJobs}; then ${launcherScript("job-status")}; else echo '[]'; fi`));
  },
  declarations: async (run) => withFormerFields(parsed(await run(launcherScript("list-declarations")))),
  pins: async (run) => parsed(await run(launcherScript("list-pins"))),
  stop: async (run, { name }) => void (await run(launcherScript("pause-service", shellWord(name)))),
  start: async (run, { name }) => void (await run(launcherScript("resume-service", shellWord(name)))),
  async "await-service"(run, { name, limitSec }) {
    const wait = launcherScript("wait-service", shellWord(name), `${limitSec}`);
    const lines = linesOf(await run(`${wait} 2>&1; echo; echo $?`));
    if (lines.pop() === "0") return { outcome: "running" };
    return { outcome: "failed", reason: "it is not healthy", report: { lines, brief: lines } };
  },
  async dependents(run, { service }) {
    const label = '"cdktf-mesos:restarts","value":"';
    const search = `grep --no-filename --only-matching '${label}[^"]*' "$0"-1-${"?".repeat(14)}.json || true`;
    const found = await run(
      `sudo sh -c ${shellWord(search)} ${LAUNCHER_DIRECTORY}/tasks/${shellWord(service)}`,
    );
    return [...new Set(linesOf(found).flatMap((line) => line.slice(label.length).split(" ")))];
  },
  async "backup-jobs"(run, { folder }) {
    const mark = shellWord(`/back-up-volume","${folder}",`);
    const found = await run(`sudo sh -ec ${shellWord(JOB_DEFINITIONS)} sh ${LAUNCHER_DIRECTORY} ${mark}`);
    return linesOf(found).map((line) => {
      const { command } = parsed<{ command: BackupCommand }>(line);
      return {
        ...command,
        hasRole: command.environment.variables.some(({ name }) => name === "CDKTF_MESOS_AWS_ROLE"),
      };
    });
  },
  async faults(run) {
    const damaged = await run(`${launcherScript("damaged-files")} 2>/dev/null || true`);
    return { damaged: linesOf(damaged), behind: [] };
  },
};

/** Uses the scripts on the master that has failed with `error`, because it lacks the launcher's interface. */
export async function requestOldLauncher<Name extends RequestName>(
  cluster: DeployedCluster,
  request: Name,
  params: ParamsOf<Name>,
  error: LauncherError,
): Promise<ResultOf<Name>> {
  const [script, { host }] = [SCRIPTS[request], error];
  if (script === undefined) throw error;
  const run: Shell = async (command) => {
    const line = `sudo test -e ${LAUNCHER_DIRECTORY}/bin/status || exit 127; ${command}`;
    const { status, stdout, stderr } = await onHost(cluster, host, line);
    if (status === 0) return stdout;
    throw hasNoLauncher(status, stderr) ? error : new LauncherError(host, codeOf(status, stderr), stderr);
  };
  return script(run, params).catch((failure: Error) => {
    throw failure instanceof LauncherError ? failure : new LauncherError(host, "failed", failure.message);
  });
}

function codeOf(status: number, stderr: string): LauncherError["code"] {
  if (status === SSH_COULD_NOT_CONNECT) return "unreachable";
  if (/command not found|No such file/.test(stderr)) return "no-launcher";
  if (stderr.includes("no leading Mesos master answers")) return "no-leader";
  return stderr.includes("no definition") ? "not-installed" : "failed";
}

function linesOf(text: string): string[] {
  return text.split("\n").filter((line) => line !== "");
}

function parsed<Value>(text: string): Value {
  try {
    return JSON.parse(text) as Value;
  } catch {
    // The error would quote the text, which may hold secrets.
    throw new Error("the launcher or one of its files is damaged");
  }
}

/** The launchers of the first formats do not report `well`. */
function withHealth(replicas: readonly ReplicaStatus[]): ReplicaStatus[] {
  return replicas.map((replica) => ({
    ...replica,
    mesos: replica.mesos.map((task) => ({
      well: task.state === "TASK_RUNNING" && ![task.healthy, task.declared, task.reachable].includes(false),
      ...task,
    })),
  }));
}

/** Command line that runs a script of the launcher on a master. */
export function launcherScript(name: string, ...args: readonly string[]): string {
  return ["sudo", `${LAUNCHER_DIRECTORY}/bin/${name}`, ...args].join(" ");
}
