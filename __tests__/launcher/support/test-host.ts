import type { Amendment } from "../../../lib/contracts/amendment-format";
import type { Command, Context, LauncherClient } from "../../../machines/launcher/commands/command";
import { runCommand } from "../../../machines/launcher/commands/run-command";
import { labelOf, type TaskInfo } from "../../../machines/runtime/model/definition";
import { parseTaskId } from "../../../machines/runtime/model/ids";
import type { MasterState } from "../../../machines/runtime/model/mesos-json";
import { pathsOf } from "../../../machines/runtime/model/paths";
import { DEFAULT_PERIODS } from "../../../machines/runtime/model/periods";
import { withoutLauncher } from "../../../machines/launcher/system/control-socket";
import type { Host, Mesos, Processes, Web } from "../../../machines/runtime/system/ports";
import type { EventOf, ParamsOf, RequestName } from "../../../machines/protocol/requests";
import type { SendRequest } from "../../../client/cluster/launcher/masters";
import { Session } from "../../../client/cluster/launcher/session";
import { channelTo } from "./in-process";
import { MemoryFiles } from "./memory-files";
import { MemoryNetwork } from "./memory-network";
import { masterState, OWN_ADDRESS } from "./mesos-state";
import { hasShorthand, runShorthand } from "./shorthand";
import { SimulatedClock } from "./simulated-clock";

/** One of three masters, in simulated time. A test changes `state`, and replaces the functions of `mesos` and `processes` that it needs. */
export class TestHost implements Host {
  public readonly clock = new SimulatedClock();
  public readonly files = new MemoryFiles(this.clock);
  public readonly network = new MemoryNetwork(this.clock);
  public readonly paths = pathsOf("/opt/cdktf-mesos/launcher");
  public readonly periods = { ...DEFAULT_PERIODS };
  public readonly address = OWN_ADDRESS;
  public readonly logged: string[] = [];
  /** The answer of the leading master, if one answers. */
  public state: MasterState | undefined = masterState();
  /** The frameworks that were torn down. They leave `state`. */
  public readonly tornDown: string[] = [];
  /** The names that commands have had the launcher read again. */
  public readonly reloaded: (string | undefined)[] = [];

  public readonly mesos: Mesos = {
    masters: () => ["10.0.0.1:5050", "10.0.0.2:5050", "10.0.0.3:5050"],
    state: async () => this.state,
    tasks: async () => this.state && {},
    agentState: async () => undefined,
    agentTasks: async () => undefined,
    read: async () => undefined,
    tearDown: async (_, framework) => {
      const { state } = this;
      if (state === undefined) return false;
      this.tornDown.push(framework);
      this.state = { ...state, frameworks: state.frameworks?.filter(({ id }) => id !== framework) };
      return true;
    },
    changeAgent: async () => this.state !== undefined,
    subscribe: () => ({ call: async () => true, close: () => undefined }),
  };

  public readonly processes: Processes = {
    run: async () => ({ code: 127, stdout: "", stderr: "" }),
    start: () => ({ kill: () => undefined }),
    find: () => [],
  };

  constructor() {
    this.files.put(`${this.paths.root}/etc/launchers`, "3\n");
    this.files.put(`${this.paths.root}/etc/master`, "zk://10.0.0.1:2181,10.0.0.2:2181,10.0.0.3:2181/mesos");
    this.files.makeFolder(this.paths.tasks, 0o700);
  }

  public web: Web = async () => ({ ok: false, text: "no network" });

  public log = (line: string): void => void this.logged.push(line);

  /** Installs a definition, as the wanted one of its replica or as an earlier one. */
  public install(definition: TaskInfo, isWanted = true): void {
    const { id, replica, generation } = parseTaskId(definition.task_id.value) ?? {};
    this.files.put(`${this.paths.tasks}/${id}.json`, `${JSON.stringify(definition)}\n`);
    const line = `${id} ${labelOf(definition, "definition")} ${generation}\n`;
    if (isWanted) this.files.put(`${this.paths.tasks}/${replica}.wanted`, line);
  }

  public amend(name: string, amendment: Amendment): void {
    this.files.put(`${this.paths.tasks}/${name}.amendment`, JSON.stringify(amendment));
  }

  /**
   * Runs a command to its end, while the launcher's process does not run.
   *
   * @param options `inputSec` is for how long standard input stays open
   */
  public async run(name: string, command: Command, args: string[], { input = "", inputSec = 0 } = {}) {
    if (hasShorthand(name)) return this.short(name, args, input);
    const output = { stdout: "", stderr: "" };
    const closesAt = this.clock.elapsed() + inputSec;
    const context: Context = {
      ...(this as Host),
      log: (line) => (output.stderr += `${name}: ${line}\n`),
      launcher: this.withoutProcess(),
      print: (text) => (output.stdout += text),
      printError: (text) => (output.stderr += text),
      input: async () => input,
      pause: (seconds) => this.clock.sleep(seconds).then(() => this.clock.elapsed() < closesAt),
    };
    const code = await this.clock.until(runCommand(name, command, context, args));
    return { code, ...output };
  }

  /** Sends a request of a deploy in its short form. */
  public short(name: string, args: readonly string[], input = "") {
    return runShorthand(this, name, args, { input, prefix: `${name}: ` });
  }

  /** Answers a request through the real client, while the launcher's process does not run. See `mastersAmong`. */
  public readonly on: SendRequest = (host, ...call) => this.clock.until(this.session(host).request(...call));

  /**
   * Sends a request, and returns its result with its events and the lines of its log.
   *
   * @param options `openSec` is after how long the client leaves
   * @throws LauncherError
   */
  public async request<Name extends RequestName>(
    request: Name,
    params: ParamsOf<Name>,
    { openSec = Infinity } = {},
  ) {
    const [events, log]: [EventOf<Name>[], string[]] = [[], []];
    const listeners = {
      onEvent: (event: EventOf<Name>) => void events.push(event),
      onLog: (line: string) => void log.push(line),
    };
    const result = await this.clock.until(
      this.session("master", openSec).request(request, params, listeners),
    );
    return { result, events, log };
  }

  /** The message with which a request fails; undefined if it succeeds. */
  public failure<Name extends RequestName>(
    request: Name,
    params: ParamsOf<Name>,
  ): Promise<string | undefined> {
    return this.request(request, params).then(
      () => undefined,
      ({ message }: Error) => message,
    );
  }

  /** The client by which requests reach the launcher's process, if a test has started that. */
  public launcherOfRequests?: LauncherClient;

  private session(name: string, openSec = Infinity): Session {
    return new Session(name, (_, to) => {
      const channel = channelTo(this, this.launcherOfRequests ?? this.withoutProcess(), to);
      if (openSec < Infinity) this.clock.after(openSec, channel.close);
      return channel;
    });
  }

  private withoutProcess(): LauncherClient {
    const client = withoutLauncher(this);
    return {
      ...client,
      reload: (service, forget) => (this.reloaded.push(service), client.reload(service, forget)),
    };
  }
}
