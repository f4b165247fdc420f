import type { Fault } from "../../../../../simulation/rehearsal/mesos/faults";
import { Execution, type Stand } from "../../../mesos/conformance/stand";
import { commandLine, type FlagValues, stateBecomes } from "./cluster";
import { installNetwork, writeNetwork } from "./cni-network";
import type { TestMachine, TestProgram } from "./test-machine";

/** Answers as the recorded tasks did; Node is on every machine. */
const SERVER =
  'require("http").createServer(({ url }, answer) => answer.writeHead(url === "/health" ? 200 : 404).end()).listen(80)';

/** Control groups of version 2 as far as the agent looks at them, on any host. */
const CONTROL_GROUPS = `
mount -t tmpfs tmpfs /sys/fs/cgroup
mkdir /sys/fs/cgroup/mesos
touch /sys/fs/cgroup/cgroup.controllers /sys/fs/cgroup/mesos/cgroup.subtree_control`;

/** Does the kernel's part when the next task exceeds its memory: notes it, and kills the task. */
const KERNEL = `
cd /sys/fs/cgroup/mesos
rm -rf */
until [[ -s $(echo */leaf/cgroup.procs) ]]; do sleep 0.1; done
echo "oom_kill 1" >"$(echo */)memory.events"
kill -KILL "$(<*/leaf/cgroup.procs)"`;

/** A master and an agent of the lab on one machine, as it was when the real Mesos was recorded. */
export class RecordedCluster implements Stand {
  public readonly webServer = `exec node -e '${SERVER}'`;
  private masterProgram?: TestProgram;
  private agentProgram?: TestProgram;

  constructor(
    private readonly machine: TestMachine,
    private readonly options: { readonly name: string; readonly resources: string },
  ) {}

  public get master(): string {
    return this.machine.address;
  }

  /** Starts both programs. */
  public async start(): Promise<void> {
    const { machine } = this;
    await installNetwork(machine);
    await writeNetwork(machine);
    await machine.shell(CONTROL_GROUPS);
    await this.startMaster();
    await this.startAgent();
  }

  /** Starts the agent, if it does not run, and waits until it is registered. */
  public async startAgent(): Promise<void> {
    if (this.agentProgram !== undefined) return;
    const { machine, master, options } = this;
    const flags: FlagValues = {
      master: `${master}:5050`,
      ip: master,
      work_dir: "/var/lib/mesos/agent",
      image_providers: "docker",
      // the default is in /tmp, which machines share with the host
      docker_store_dir: "/var/lib/mesos/store/docker",
      isolation:
        "filesystem/linux,docker/runtime,network/cni,cgroups/cpu,cgroups/mem,linux/nnp,namespaces/pid",
      "no-systemd_enable_support": true,
      network_cni_config_dir: "/etc/test/cni",
      network_cni_plugins_dir: "/opt/cni/bin",
      resources: options.resources,
    };
    this.agentProgram = machine.start("mesos-agent", commandLine(flags));
    await stateBecomes(machine, machine, ({ slaves }) => slaves.some(({ active }) => active));
  }

  public execute(args: readonly string[]): Execution {
    return new LabExecution(this.machine, args);
  }

  public write(file: string, text: string): Promise<void> {
    return this.machine.write(file, text);
  }

  public async plan(_: string, fault: Fault | undefined): Promise<void> {
    // health checks are real here, and nothing enforces a limit of memory
    if (fault === "out-of-memory") void this.machine.shell(KERNEL);
  }

  public async loseAgents(): Promise<void> {
    await this.agentProgram?.stop();
    this.agentProgram = undefined;
  }

  public async restartMaster(): Promise<void> {
    await this.masterProgram?.stop();
    await this.startMaster();
  }

  public async ask(url: string, ...options: readonly string[]): Promise<string> {
    const argv = ["--silent", "--show-error", "--max-time", "30", ...options];
    const { code, output } = await this.machine.run("curl", [...argv, `http://${this.master}:5050${url}`]);
    if (code !== 0) throw new Error(`curl ${url} ended with ${code}: ${output}`);
    return output;
  }

  private async startMaster(): Promise<void> {
    const flags: FlagValues = {
      ip: this.master,
      work_dir: "/var/lib/mesos/master",
      cluster: this.options.name,
      agent_ping_timeout: "1secs",
      max_agent_ping_timeouts: "1",
    };
    this.masterProgram = this.machine.start("mesos-master", commandLine(flags));
    await this.masterProgram.says("Starting Mesos master");
  }
}

/** A mesos-execute of the lab, below `timeout`. */
class LabExecution extends Execution {
  private readonly program: TestProgram;

  constructor(machine: TestMachine, args: readonly string[]) {
    super();
    const script = 'exec timeout 300 mesos-execute "$@" 2>&1';
    const env = { LIBPROCESS_IP: "127.0.0.1" };
    this.program = machine.start("bash", ["-c", script, "mesos-execute", ...args], env);
  }

  public get output(): string {
    return this.program.output;
  }

  public async signal(name: string): Promise<void> {
    await this.program.stop(`SIG${name}` as NodeJS.Signals);
  }

  public async exit(): Promise<number> {
    return (await this.program.ended).code ?? 0;
  }
}
