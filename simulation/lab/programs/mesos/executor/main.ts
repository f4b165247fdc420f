import * as fs from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import * as path from "node:path";
import type { StatusUpdate } from "../../../../mesos/status-update";
import { TaskRun } from "../../../../mesos/task/task-run";
import { LineStream, type Peer, post, postForLines } from "../../wire/json-lines";
import { persistentConnection } from "../../wire/libprocess-tls";
import { log } from "../program";
import { ContainerProcess } from "./container-process";
import { ENDPOINT_FILE, EXECUTOR_PATHS, ExecutorHello, ExecutorSettings, ToExecutor } from "./settings";

/** How long it waits before it tries again to reach its agent, in milliseconds. */
const RETRY_MS = 500;

/** Runs one task in its container and reports the task's state to the agent. It can outlive the agent's process. */
class CommandExecutor {
  private run?: TaskRun;
  private stream?: LineStream;
  private updates: Promise<unknown> = Promise.resolve();
  private connected?: () => void;
  private isKilled = false;
  /** As in Mesos, all updates share a connection. The rules of a protected task allow no new one. */
  private readonly forUpdates: Peer;

  constructor(
    private readonly settings: ExecutorSettings,
    private readonly files: string,
  ) {
    this.forUpdates = { ...peerOf(settings.agent), connection: persistentConnection(settings.agent) };
  }

  /** Runs the task to its end. */
  public async execute(): Promise<void> {
    const { task, agent, address = agent.ip, network } = this.settings;
    await this.listen(address);
    const registered = new Promise<void>((resolve) => (this.connected = resolve));
    this.register();
    await registered;
    this.run = new TaskRun(new ContainerProcess(this.settings, this.files), {
      task,
      address,
      network,
      pid: process.pid,
      // this process shares its standard error with the task
      log: (text) => process.stderr.write(text),
      update: (update) => this.report(update),
    });
    const followed = this.run.follow();
    if (this.isKilled) void this.run.kill();
    await followed;
    await this.updates;
    this.stream?.close();
    process.exit(0);
  }

  /** Opens the port at which an agent that has restarted calls it. */
  private async listen(host: string): Promise<void> {
    const server = createServer((socket) => socket.destroy());
    await new Promise<void>((resolve) => server.listen(0, "0.0.0.0", resolve));
    const { port } = server.address() as AddressInfo;
    fs.writeFileSync(path.join(this.files, ENDPOINT_FILE), `${host}:${port}`);
  }

  private register(): void {
    const { agent, container } = this.settings;
    const hello: ExecutorHello = { container, pid: process.pid };
    const again = () => {
      if (agent.socketPath !== undefined && !this.run) {
        log("E", "executor.cpp:671", "Request for call type SUBSCRIBE failed: Connection reset by peer");
      }
      if (!this.settings.checkpoint && this.run) return void this.shutdown();
      setTimeout(() => this.register(), RETRY_MS);
    };
    this.stream = postForLines<ToExecutor>(peerOf(agent), EXECUTOR_PATHS.register, hello, {
      opened: () => {
        this.connected?.();
        // opens that connection again, while the rules allow it
        if (this.run) post(this.forUpdates, "/health", {}).catch(() => undefined);
      },
      message: ({ kind }) => void (kind === "kill" ? this.kill() : this.shutdown()),
      refused: again,
      closed: again,
    });
  }

  /** Ends the task, as soon as it has started. */
  private kill(): void {
    this.isKilled = true;
    void this.run?.kill();
  }

  /** Ends the task and this program without a report, as when its framework is gone. */
  private async shutdown(): Promise<void> {
    await this.run?.shutdown();
    process.exit(0);
  }

  /** Sends an update, and repeats it until the agent has accepted it. */
  private report(update: StatusUpdate): void {
    const { container } = this.settings;
    const send = () => post(this.forUpdates, EXECUTOR_PATHS.update, { container, update });
    this.updates = this.updates.then(() => insist(send));
  }
}

async function insist(send: () => Promise<{ status: number }>): Promise<void> {
  for (;;) {
    const response = await send().catch(() => undefined);
    if (response?.status === 202) return;
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}

function peerOf({ ip, port, socketPath }: ExecutorSettings["agent"]) {
  return { host: ip, port, socketPath };
}

/** Exits if the container's host name has no address, as libprocess does. */
function checkHostname({ hostname, network }: ExecutorSettings, files: string): void {
  if (network === undefined) return;
  const names = fs.readFileSync(path.join(files, "hosts"), "utf8").split(/\s+/);
  if (names.includes(hostname)) return;
  const text =
    `Failed to obtain the IP address for '${hostname}'; ` + "the DNS service may not be able to resolve it";
  process.stderr.write(`EXIT with status 1: ${text}\n`);
  process.exit(1);
}

function main(): void {
  const [, , file = ""] = process.argv;
  const settings = JSON.parse(fs.readFileSync(file, "utf8")) as ExecutorSettings;
  const files = path.dirname(file);
  checkHostname(settings, files);
  void new CommandExecutor(settings, files).execute();
}

main();
