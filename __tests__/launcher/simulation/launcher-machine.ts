import { COMMANDS } from "../../../machines/launcher/commands";
import type { Context, LauncherClient } from "../../../machines/launcher/commands/command";
import { runCommand } from "../../../machines/launcher/commands/run-command";
import { sharedFile } from "../../../machines/launcher/completions/shared-file";
import { startLauncher } from "../../../machines/launcher/daemon/start";
import { damagedFiles } from "../../../machines/launcher/model/damage";
import { withoutLauncher } from "../../../machines/launcher/system/control-socket";
import { durableFiles } from "../../../machines/runtime/system/durable-files";
import type { ParamsOf, RequestName, ResultOf } from "../../../machines/protocol/requests";
import type { SendRequest } from "../../../client/cluster/launcher/masters";
import { LauncherError, Session } from "../../../client/cluster/launcher/session";
import { channelTo } from "../support/in-process";
import { hasShorthand, runShorthand } from "../support/shorthand";
import { Disk, HostProcess, PATHS } from "./host-process";
import type { Cluster } from "./mesos/cluster";
import type { Machine } from "./world/machine";
import { asDeploy } from "../support/as-deploy";

/** After how long systemd restarts the launcher, and how long a command waits for its answer. */
const [RESTART_SEC, ANSWER_SEC] = [1, 30];

export interface Outcome {
  /** 255 if the machine was not reached, or the command was killed. */
  readonly code: number;
  readonly stdout: string;
  /** The lines that it has logged. */
  readonly stderr: string;
}

export const UNREACHED: Outcome = { code: 255, stdout: "", stderr: "" };

/** A master with the real launcher: its process, which systemd keeps running, and its commands. */
export class LauncherMachine {
  public readonly disk = new Disk();
  public daemon?: HostProcess;
  private client?: LauncherClient;
  private command?: HostProcess;

  constructor(
    private readonly cluster: Cluster,
    public readonly machine: Machine,
  ) {
    const servers = cluster.machines.map(({ address }) => `${address}:2181`);
    this.disk.put(`${PATHS.root}/etc/launchers`, `${servers.length}\n`);
    this.disk.put(`${PATHS.root}/etc/master`, `zk://${servers.join(",")}/mesos`);
    this.disk.put(`${PATHS.secrets}/launcher-secret`, "password");
    this.disk.put(PATHS.facts, "");
    durableFiles(this.disk, PATHS).makeFolder(PATHS.tasks, 0o700);
    cluster.completions.set(machine, () => this.disk.read(sharedFile(PATHS)));
    this.boot();
  }

  public boot(): void {
    this.machine.isOn = true;
    this.serve();
  }

  /** Returns the files that this has damaged. */
  public losePower(): string[] {
    const { disk, machine } = this;
    const damaged = (): string[] => damagedFiles({ files: disk, paths: PATHS });
    const before = damaged();
    machine.switchOff();
    disk.losePower(() => machine.world.random.between(0, 1));
    return damaged().filter((path) => !before.includes(path));
  }

  /** Runs a command as by SSH. */
  public run(name: string, args: readonly string[], input = ""): Promise<Outcome> {
    if (hasShorthand(name)) return runShorthand({ on: this.on, files: this.disk }, name, args, { input });
    const { machine } = this;
    if (!machine.isAwake || machine.isCutOff) return Promise.resolve(UNREACHED);
    const command = COMMANDS[name];
    if (command === undefined) throw new Error(`the launcher has no command ${name}`);
    const process = (this.command = new HostProcess(this.cluster, machine, this.disk, name));
    const { host } = process;
    let outcome = UNREACHED;
    let [stdout, stderr] = ["", ""];
    const context: Context = {
      ...host,
      launcher: this.socketOf(process),
      print: (text) => (stdout += text),
      log(line) {
        stderr += `${line}\n`;
        host.log(line);
      },
      printError: () => undefined,
      input: async () => input,
      pause: (seconds) => host.clock.sleep(seconds).then(() => true),
    };
    host.log(`begins with ${args.join(" ")}`);
    process.after(machine.world.random.between(0.05, 0.2), async () => {
      const code = await runCommand(name, command, context, asDeploy(name, args));
      host.log(`exits with ${code}`);
      outcome = { code, stdout, stderr };
      process.kill();
    });
    return new Promise((done) => process.atExit.add(() => done(outcome)));
  }

  /** Sends a request as by SSH, in a session of its own. See `mastersAmong`. */
  public readonly on: SendRequest = (name, request, params, listeners) => {
    const { machine } = this;
    if (!machine.isAwake || machine.isCutOff)
      return Promise.reject(new LauncherError(name, "unreachable", "Connection timed out"));
    const process = (this.command = new HostProcess(this.cluster, machine, this.disk, request));
    const { host } = process;
    const onLog = (line: string): void => (host.log(line), listeners?.onLog?.(line, name));
    host.log("begins");
    return new Promise((done, fail) => {
      process.atExit.add(() => fail(new LauncherError(name, "lost", "Connection closed")));
      process.after(machine.world.random.between(0.05, 0.2), async () => {
        const session = new Session(name, (_, to) => channelTo(host, this.socketOf(process), to));
        await session.request(request, params, { ...listeners, onLog }).then(done, (error: Error) => {
          host.log(`fails: ${error.message}`);
          fail(error);
        });
        process.kill();
      });
    });
  };

  /** Sends a request, and never throws. The code is 1 if it has failed. */
  public async request<Name extends RequestName>(
    request: Name,
    params: ParamsOf<Name>,
  ): Promise<Outcome & { readonly result?: ResultOf<Name> }> {
    try {
      return {
        code: 0,
        stdout: "",
        stderr: "",
        result: await this.on(this.machine.address, request, params),
      };
    } catch (error) {
      const { isMissed, message } = error as LauncherError;
      return isMissed ? UNREACHED : { code: 1, stdout: "", stderr: message };
    }
  }

  /** Kills the latest command once it has changed so many files. */
  public killCommandAfter(changes: number): void {
    if (this.command !== undefined) this.command.changesLeft = changes;
  }

  private serve(): void {
    const { machine } = this;
    const { boots, world } = machine;
    const daemon = (this.daemon = new HostProcess(this.cluster, machine, this.disk, "launcher"));
    daemon.after(0.1, () => (this.client = startLauncher(daemon.host)));
    daemon.atExit.add(() => {
      this.client = undefined;
      world.after(RESTART_SEC, () => machine.boots === boots && this.serve());
    });
  }

  /** The control socket, with the fallback of the real one. */
  public socketOf(caller: HostProcess): LauncherClient {
    const send = <T>(call: (client: LauncherClient) => Promise<T>): Promise<T> =>
      new Promise((done) => {
        const { daemon, client } = this;
        if (!caller.isAlive) return;
        if (daemon === undefined || client === undefined) return done(call(withoutLauncher(caller.host)));
        let isOver = false;
        const finish = (result: () => T | Promise<T>): void => {
          if (isOver) return;
          isOver = true;
          cancel();
          daemon.atExit.delete(fallBack);
          caller.after(0.001, () => done(result()));
        };
        const fallBack = (): void => finish(() => call(withoutLauncher(caller.host)));
        const cancel = caller.after(ANSWER_SEC, fallBack);
        daemon.atExit.add(fallBack);
        daemon.after(0.001, () => void call(client).then((result) => finish(() => result)));
      });
    return {
      view: (maxAgeSec, service) => send((client) => client.view(maxAgeSec, service)),
      reload: (name, forget) => send((client) => client.reload(name, forget)),
      announceEnd: (frameworks, why) => send((client) => client.announceEnd(frameworks, why)),
    };
  }
}
