import { TASK_DOMAIN } from "../../lib/contracts/task-domain";
import type { Lab, LabCommandResult, LabMachine } from "../../simulation/lab";
import { stretched, within } from "../../simulation/lab/within";
import type { SimulatedProject } from "../../simulation/project/simulated-project";
import { differences, type MesosState, type MesosTaskState, type Served, served } from "./cluster-state";

/**
 * How long a recovery may take, in seconds. That is longer than any measured on a busy machine with two cores: see
 * docs/contributing/lab.md.
 */
const RECOVERY_SEC = 150;

/** Folder of the launcher on a master. */
export const LAUNCHER = "/opt/cdktf-mesos/launcher";

const STATUS = "/opt/cdktf-mesos/bin/node-status";
const CLUSTER_STATUS = "/opt/cdktf-mesos/bin/cluster-status";

/** A migration must not leave a failed unit of a task. */
const LAUNCHER_UNITS = ["mesos-launcher.service", "mesos-task@*"];
const FAILED_UNITS = ["list-units", "--plain", "--no-legend", "--state=failed", ...LAUNCHER_UNITS];

/** Requests a master's state. A master that does not lead answers with a redirect, which is not followed. */
const ASK = `curl -sf --max-time 10 -w '\\n%{http_code}' --config /etc/cdktf-mesos/secrets/curl "$1:5050/state"`;

/**
 * Sets `pid` to a process of the task whose id is the first argument, and drops that argument.
 *
 * Some servers overwrite their variables with a title, such as Redis. Then only the executor above them still has the task's id. Of its
 * children, `task-keeper` is the server's parent.
 */
const FIND_TASK = `
pid=$(grep -lzFx -- "MESOS_EXECUTOR_ID=$1" /proc/[0-9]*/environ 2>/dev/null | sort -t / -k 3n | tail -n 1 | cut -d / -f 3)
[ -n "$pid" ] || { echo "no process of $1" >&2; exit 99; }
while child=$({ pgrep --parent "$pid" --exact task-keeper || pgrep --parent "$pid"; } | head -n 1) && [ -n "$child" ]; do pid=$child; done
shift`;

/** Joins the control group of that process. */
const JOIN_GROUP = `
group=$(sed -n "s/^0:://p" "/proc/$pid/cgroup") || { echo "nsenter: cannot open /proc/$pid" >&2; exit 1; }
echo $$ >"/sys/fs/cgroup$group/cgroup.procs" || exit 99`;

/** Runs a command in its namespaces. Arguments: options of nsenter, `--` and the command. */
const ENTER = `
exec nsenter --target "$pid" "$@"`;

/** Kills the processes below the executor of a task that have another root folder than the machine. */
const KILL_CONTAINER = `
pids=$(grep -lzFx -- "MESOS_EXECUTOR_ID=$1" /proc/[0-9]*/environ 2>/dev/null | cut -d / -f 3 | paste -s -d ,)
while [ -n "$pids" ]; do
  for pid in \${pids//,/ }; do [ -e "/proc/$pid/root" ] && ! [ "/proc/$pid/root" -ef / ] && inside[pid]=$pid; done
  pids=$(pgrep --delimiter , --parent "$pids")
done
[ -n "\${inside[*]}" ] || { echo "no process of $1" >&2; exit 99; }
kill -KILL "\${inside[@]}"`;

const CONTAINER = ["--mount", "--net", "--root", "--wd", "--"];

const ENTER_TRIES = 10;

/** A task with its machine, and the id of its framework. */
export type PlacedTask = MesosTaskState & { readonly machine: LabMachine; readonly framework: string };

/** The machines of a cluster in a lab, by role. */
export class LabCluster {
  /** The project that has deployed it, for drills that run commands. */
  public project?: SimulatedProject<Lab>;
  /** Settings that later deploys need. A drill may change them. */
  public deployEnv: Readonly<Record<string, string>> = {};
  private before: Served = {};

  /** @param checkApplication throws an error unless the application answers with all its data */
  constructor(
    private readonly lab: Lab,
    public readonly checkApplication: () => Promise<void> = async () => undefined,
  ) {}

  /** The masters, sorted by name. */
  public get masters(): LabMachine[] {
    return this.machines("master");
  }

  /** The agents, sorted by name. */
  public get agents(): LabMachine[] {
    return this.machines("agent");
  }

  /** All machines of the cluster. */
  public get all(): LabMachine[] {
    return [...new Set([...this.masters, ...this.agents])];
  }

  /** Records the tasks that serve now. They must serve again after each drill. */
  public async remember(): Promise<void> {
    this.before = served((await this.leading()).state);
  }

  /** Number of tasks that must serve, by service. */
  public get declared(): Served {
    return this.before;
  }

  /**
   * The leading master, and its state.
   *
   * @param except a master to skip
   * @throws Error unless exactly one of the running masters leads
   */
  public async leading(except?: LabMachine): Promise<{ master: LabMachine; state: MesosState }> {
    const answers = await Promise.all(
      this.masters.filter((master) => master.running && master !== except).map(stateOf),
    );
    const leading = answers.filter((answer) => answer !== undefined);
    if (leading.length !== 1) throw new Error(`${leading.length} masters lead`);
    return leading[0] as (typeof leading)[0];
  }

  /** Every task that has not ended, with the machine it runs on. */
  public async tasks(): Promise<PlacedTask[]> {
    const { slaves, frameworks } = (await this.leading()).state;
    const hosts = new Map(slaves.map(({ id, hostname }) => [id, hostname]));
    return frameworks.flatMap(({ id: framework, tasks }) =>
      tasks.map((task) => {
        const machine = this.agents.find(({ address }) => address === hosts.get(task.slave_id));
        if (machine === undefined) throw new Error(`task ${task.id} runs on no machine of the lab`);
        return { ...task, machine, framework };
      }),
    );
  }

  /** @throws Error unless a service has a task */
  public async taskOf(service: string): Promise<PlacedTask> {
    const task = (await this.tasks()).find(({ name }) => name === service);
    if (task === undefined) throw new Error(`${service} does not run`);
    return task;
  }

  /**
   * Waits until every machine that is on is healthy, one master leads, and exactly the recorded tasks serve.
   *
   * @throws Error with the problems that remain, when the time is up
   */
  public async untilHealthy(): Promise<void> {
    const running = this.all.filter((machine) => machine.running);
    await Promise.all(running.map(untilNodeHealthy));
    if (running.length === this.all.length) await this.untilClusterHealthy();
    await this.untilServing();
    await Promise.all(this.masters.filter((master) => master.running).map(noneFailed));
    await this.checkApplication();
  }

  /**
   * Waits until one master leads, and exactly the recorded tasks serve.
   *
   * @param except a master to skip
   * @throws Error with the differences that remain, when the time is up
   */
  public async untilServing(except?: LabMachine): Promise<void> {
    await within(RECOVERY_SEC, "all services", async () => {
      const wrong = differences((await this.leading(except)).state, this.before);
      if (wrong.length > 0) throw new Error(wrong.join("; "));
    });
  }

  /**
   * Does something that no task may notice.
   *
   * @throws Error when a task has started again, or has ended
   */
  public async whileTasksGoOn(act: () => Promise<unknown>): Promise<void> {
    const gone = (await this.endedBy(act)).map(({ id }) => id);
    if (gone.length > 0) throw new Error(`all tasks must go on, got a new start of ${gone.join(", ")}`);
  }

  /** Does something, and returns the tasks that have ended or restarted meanwhile. */
  public async endedBy(act: () => Promise<unknown>): Promise<PlacedTask[]> {
    const before = await this.tasks();
    await act();
    // mesos-execute makes a framework for each start of a task
    const after = new Set((await this.tasks()).map(({ framework }) => framework));
    return before.filter(({ framework }) => !after.has(framework));
  }

  private async untilClusterHealthy(): Promise<void> {
    const counts = [this.agents.length, this.masters.length].map(String);
    const [first] = this.masters;
    if (first !== undefined)
      await mustSucceed(first, CLUSTER_STATUS, "--wait", String(stretched(RECOVERY_SEC)), ...counts);
  }

  private machines(role: string): LabMachine[] {
    return this.lab
      .machines()
      .filter(({ name }) => name.includes(`-${role}-`))
      .sort((a, b) => (a.name < b.name ? -1 : 1))
      .map(({ id }) => this.lab.machine(id) as LabMachine);
  }
}

/** Runs a script on a machine, as root. */
export function bash(machine: LabMachine, script: string, ...args: string[]): Promise<LabCommandResult> {
  return machine.run(["/bin/bash", "-c", script, "bash", ...args]);
}

/**
 * Runs a command on a machine.
 *
 * @returns its output
 * @throws Error with its output and errors, when it fails
 */
export async function mustSucceed(machine: LabMachine, ...argv: string[]): Promise<string> {
  const { code, stdout, stderr } = await machine.run(argv);
  if (code !== 0) {
    const said = `${stdout}${stderr}`.trim();
    throw new Error(`${argv.join(" ")} on ${machine.address} must succeed, got exit code ${code}: ${said}`);
  }
  return stdout;
}

/** The same for a Bash script and its arguments. */
export function runScript(machine: LabMachine, script: string, ...args: string[]): Promise<string> {
  return mustSucceed(machine, "bash", "-c", script, "bash", ...args);
}

/** The command that connects to a name or an address, and gives up after some seconds. */
export function connectToHost(host: string, port: number | undefined, seconds: number): string[] {
  return ["timeout", String(seconds), "bash", "-c", 'exec 3<>"/dev/tcp/$1/$2"', "bash", host, String(port)];
}

/** The same for a service, with 10 seconds. */
export function connectCommand(service: string, port: number | undefined): string[] {
  return connectToHost(`${service}.${TASK_DOMAIN}`, port, 10);
}

/** Runs a command in the container of a task. */
export function inContainer(
  machine: LabMachine,
  task: string,
  ...command: string[]
): Promise<LabCommandResult> {
  return enter(machine, ENTER, task, ...CONTAINER, ...command);
}

/** The same, and also in its control group, so that its limits and the rules for `hostPorts` apply. */
export function asTask(machine: LabMachine, task: string, ...command: string[]): Promise<LabCommandResult> {
  return enter(machine, JOIN_GROUP + ENTER, task, ...CONTAINER, ...command);
}

/** Runs a program of the machine in the control group of a task. */
export function inGroupOf(
  machine: LabMachine,
  task: string,
  ...command: string[]
): Promise<LabCommandResult> {
  return enter(machine, JOIN_GROUP + ENTER, task, "--", ...command);
}

/** Runs a program of the machine on the network of a task. */
export function inNetworkOf(
  machine: LabMachine,
  task: string,
  ...command: string[]
): Promise<LabCommandResult> {
  return enter(machine, ENTER, task, "--net", "--", ...command);
}

/** Kills all processes in the container of a task, as `docker kill` does. */
export async function killContainer({ machine, id }: PlacedTask): Promise<void> {
  // a task counts as running before it has entered its container
  await within(30, `the kill of ${id}`, () => runScript(machine, KILL_CONTAINER, id));
}

/** Runs a script after {@link FIND_TASK}, and again if that chose a short-lived process that ended before the command began. */
async function enter(machine: LabMachine, script: string, ...args: string[]): Promise<LabCommandResult> {
  for (let tries = 1; ; tries++) {
    const result = await bash(machine, FIND_TASK + script, ...args);
    if (tries === ENTER_TRIES || !result.stderr.startsWith("nsenter: cannot open /proc/")) return result;
  }
}

async function untilNodeHealthy(machine: LabMachine): Promise<void> {
  // a machine that was just switched on cannot run commands yet
  await within(RECOVERY_SEC, `machine ${machine.address}`, async () => {
    await mustSucceed(machine, STATUS, "--wait", String(stretched(30)));
  });
}

/** Checks that no unit of the launcher has failed. */
async function noneFailed(master: LabMachine): Promise<void> {
  const failed = await mustSucceed(master, "systemctl", ...FAILED_UNITS);
  if (failed !== "")
    throw new Error(`no unit of the launcher may have failed on ${master.address}, got ${failed}`);
}

async function stateOf(master: LabMachine): Promise<{ master: LabMachine; state: MesosState } | undefined> {
  const { code, stdout } = await bash(master, ASK, master.address);
  const [body = "", status] = stdout.split(/\n(?=\d+$)/);
  return code === 0 && status === "200" ? { master, state: JSON.parse(body) as MesosState } : undefined;
}
