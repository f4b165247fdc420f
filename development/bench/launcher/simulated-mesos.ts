import { randomUUID } from "node:crypto";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer as createSocketServer, type Socket } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { FORMAT_RESOURCE } from "../../../lib/contracts/format";
import { readCommandLine } from "../../../simulation/mesos/execute/command-line";
import { ExecuteSession } from "../../../simulation/mesos/execute/session";
import { fileText } from "../../../simulation/mesos/file-text";
import { readRequest, sendResponse } from "../../../simulation/mesos/http/response";
import { respondAsMaster } from "../../../simulation/mesos/http/master-api";
import { MASTER_PORT } from "../../../simulation/mesos/http/mesos-release";
import { serveSubscription } from "../../../simulation/mesos/http/scheduler-api";
import { parseResources } from "../../../simulation/mesos/resources";
import {
  type AgentOrder,
  agentTimeoutSec,
  REFUSE_SEC,
  RunningCluster,
} from "../../../simulation/mesos/running-cluster";
import { terminalUpdate } from "../../../simulation/mesos/status-update";
import { address } from "../large-cluster";
import { type BenchMesos, MASTER } from "./bench-mesos";

/** The port to which `bin/mesos-execute` connects. */
const EXECUTE_PORT = 5049;
export const TASKS_PER_AGENT = 20;

/** The simulated Mesos in this process. Its tasks are records, which run as soon as they are launched. */
export class SimulatedMesos extends RunningCluster implements BenchMesos {
  readonly environment = { PATH: `${join(__dirname, "bin")}:${process.env.PATH}` };
  /** The tasks that it has launched, with the time in milliseconds since 1970. */
  readonly launched: { readonly address: string; readonly at: number }[] = [];

  constructor(tasks: number, agents = Math.ceil(tasks / TASKS_PER_AGENT)) {
    const periods = { agentTimeoutSec: agentTimeoutSec(), refuseSec: REFUSE_SEC };
    super({ masters: [MASTER], quorum: 1, ...periods });
    this.happen({ kind: "masterUp", address: MASTER, id: randomUUID() });
    const total = parseResources(`cpus:8;mem:16384;disk:20000;ports:[31000-32000];${FORMAT_RESOURCE}:1`);
    for (let agent = 1; agent <= agents; agent++)
      this.happen({ kind: "agentUp", machine: `agent-${agent}`, address: address("10.0", agent), total });
    createServer((request, response) => void this.respond(request, response)).listen(MASTER_PORT);
    createSocketServer({ noDelay: true }, (socket) => {
      createInterface(socket)
        .on("error", () => socket.destroy())
        .once("line", (line) => this.execute(line.split(" "), socket));
    }).listen(EXECUTE_PORT);
  }

  /** A container like those of `MesosTask`, so that `/state` has its usual size. */
  programOf(name: string): object {
    const image = { type: "DOCKER", docker: { name: `example/${name}:1.0.0` } };
    return {
      command: { shell: false },
      container: { type: "MESOS", hostname: name, mesos: { image }, network_infos: [{ name: "weave" }] },
      discovery: { visibility: "EXTERNAL", name, ports: { ports: [{ number: 3000, protocol: "tcp" }] } },
    };
  }

  running(): Promise<Map<string, string>> {
    const tasks = this.tasks().filter(({ state }) => state === "TASK_RUNNING");
    return Promise.resolve(new Map(tasks.map(({ info, framework }) => [info.name, framework])));
  }

  kill(name: string): void {
    const update = terminalUpdate({ signal: "SIGKILL" }, false);
    for (const { framework, info } of this.tasks().filter((task) => task.info.name === name))
      this.happen({ kind: "status", framework, task: info.task_id.value, update });
  }

  protected override order(order: AgentOrder): void {
    if (order.kind !== "launch") return;
    const about = { kind: "status", framework: order.framework, task: order.task.task_id.value } as const;
    const container = { address: address("10.33", this.launched.length), network: "weave", pid: 1 };
    this.launched.push({ address: container.address, at: Date.now() });
    const status = {
      source: "SOURCE_EXECUTOR",
      container,
      ...(order.task.health_check && { healthy: true }),
    } as const;
    for (const state of ["TASK_STARTING", "TASK_RUNNING"] as const)
      setImmediate(() => this.happen({ ...about, update: { state, ...status } }));
  }

  protected override changed(): void {
    // nothing here follows the state
  }

  protected tasks() {
    return this.state.frameworks.flatMap(({ tasks }) => tasks);
  }

  protected async respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const apiRequest = await readRequest(request).catch(() => undefined);
    if (apiRequest === undefined) return;
    const reply = respondAsMaster(apiRequest, { state: this.state, address: MASTER, now: Date.now() / 1000 });
    if (reply.event) this.happen(reply.event);
    if (reply.subscription === undefined) sendResponse(response, reply);
    else serveSubscription(this, reply.subscription, response);
  }

  private execute(args: readonly string[], socket: Socket): void {
    const print = (lines: string) => void (socket.writable && socket.write(`${lines}\n`));
    const terminal = { readFile: fileText, print, complain: print, log: () => undefined };
    const read = readCommandLine(args, terminal);
    if (typeof read === "number") return print(`exit ${read}`);
    const process = this.connect((message) => session.hear(message));
    const session: ExecuteSession = new ExecuteSession(read.flags, read.task, {
      ...terminal,
      detect: () => `${MASTER}:${MASTER_PORT}`,
      subscribe: (framework, info) => {
        this.happen({ kind: "subscribe", process, framework, info });
        return true;
      },
      // The leader refuses its calls once the launcher has subscribed in its place.
      call: (event) => {
        if (this.state.frameworks.some((framework) => framework.process === process)) this.happen(event);
      },
      finish: (code) => print(`exit ${code}`),
    });
    socket.on("close", () => {
      session.close();
      this.disconnect(process);
    });
    session.start(MASTER);
  }
}
