import { pathsOf } from "../../../machines/runtime/model/paths";
import { DEFAULT_PERIODS } from "../../../machines/runtime/model/periods";
import { durableFiles } from "../../../machines/runtime/system/durable-files";
import type { Clock, Files, Finished, Host, Processes } from "../../../machines/runtime/system/ports";
import { MemoryNetwork } from "../support/memory-network";
import { SimulatedClock } from "../support/simulated-clock";
import { VolatileDisk } from "../support/volatile-disk";
import { mesosClient } from "./mesos/client";
import type { Cluster } from "./mesos/cluster";
import { MesosExecute } from "./mesos/mesos-execute";
import { type Machine, Process } from "./world/machine";
import { SCHEDULE_SEC } from "./workload";

export const PATHS = pathsOf("/opt/cdktf-mesos/launcher");

/** The files of a master. Its processes take the locks by their own clocks. */
export class Disk extends VolatileDisk {
  constructor() {
    super(new SimulatedClock());
  }
}

/** A process that runs the launcher's code. */
export class HostProcess extends Process {
  public readonly host: Host;
  /** It is killed when it is about to change more files than this. */
  public changesLeft = Infinity;

  constructor(
    private readonly cluster: Cluster,
    machine: Machine,
    private readonly disk: Disk,
    name: string,
  ) {
    super(machine, [name]);
    const clock = this.clock();
    this.host = {
      clock,
      files: this.files(clock),
      processes: this.processes(clock),
      mesos: mesosClient(cluster, this),
      network: new MemoryNetwork(clock),
      web: (request) => clock.sleep(0.05).then(() => machine.world.web(request)),
      paths: PATHS,
      periods: DEFAULT_PERIODS,
      address: machine.address,
      log: (line) => this.log(`${name}: ${line}`),
    };
    this.atExit.add(() => (machine.world.hasPromises = true));
  }

  protected override perform(action: () => void): void {
    this.machine.world.hasPromises = true;
    action();
  }

  private log(line: string): void {
    const { name, world } = this.machine;
    if (!this.isAlive) return;
    world.note(name, line);
    // The launcher logs what it has not expected, and goes on.
    if (/^launcher: (unexpected error|jobs): /.test(line)) world.fail(`crash: ${line}`);
  }

  private clock(): Clock {
    const { machine } = this;
    // As in Node, a timer takes at least a millisecond.
    const after: Clock["after"] = (seconds, action) => this.after(Math.max(seconds, 0.001), action);
    return {
      now: () => machine.now(),
      elapsed: () => machine.world.time,
      after,
      sleep: (seconds) => new Promise((done) => after(seconds, done)),
    };
  }

  private files(clock: Clock): Files {
    const disk = durableFiles(this.disk, PATHS);
    const mayChange = (path: string): boolean => {
      // A lease is no part of the change that a kill cuts off.
      if (this.isAlive && !path.startsWith(`${PATHS.run}/operations`) && --this.changesLeft < 0) {
        this.host.log(`is killed before it changes ${path}`);
        this.kill();
      }
      return this.isAlive;
    };
    return {
      read: (path) => disk.read(path),
      exists: (path) => disk.exists(path),
      list: (folder) => disk.list(folder),
      write: (path, text, mode) => mayChange(path) && disk.write(path, text, mode),
      append: (path, text) => mayChange(path) && disk.append(path, text),
      remove: (path) => mayChange(path) && disk.remove(path),
      makeFolder: (path, mode) => this.isAlive && disk.makeFolder(path, mode),
      lock: (path, waitSec) => this.lock(clock, path, waitSec),
    };
  }

  private async lock(clock: Clock, path: string, waitSec: number): Promise<Disposable | undefined> {
    const { disk } = this;
    const deadline = clock.elapsed() + waitSec;
    if (this.isAlive) disk.append(path, "");
    await clock.sleep(0.005);
    while (disk.locked.has(path)) {
      if (clock.elapsed() >= deadline) return undefined;
      await clock.sleep(0.5);
    }
    const release = (): void => void (this.atExit.delete(release) && disk.locked.delete(path));
    disk.locked.add(path);
    this.atExit.add(release);
    return { [Symbol.dispose]: release };
  }

  /** It accepts all routes as they are. */
  private acceptRoutes([name, file = ""]: readonly string[]): Finished {
    return { code: 0, stdout: `${name} ${this.disk.read(file)}`, stderr: "" };
  }

  private processes(clock: Clock): Processes {
    const { machine } = this;
    const handleOf = (process: Process) => ({
      // A signal takes a moment.
      kill: () => void (this.isAlive && machine.world.after(0.001, () => process.kill())),
    });
    return {
      run: (program, args) =>
        clock
          .sleep(program.endsWith("/fetch-secrets") ? machine.world.secretsSec : 0.01)
          .then(() =>
            program.endsWith("/accept-routes")
              ? this.acceptRoutes(args)
              : program.endsWith("/fetch-secrets")
                ? { code: 0, stdout: this.disk.read(args[1] ?? "") ?? "", stderr: "" }
                : resultOf(program, args, machine.now()),
          ),
      start: (program, args, _, to) => {
        if (program !== "mesos-execute") throw new Error(`the simulation cannot start ${program}`);
        return handleOf(this.isAlive ? new MesosExecute(this.cluster, this, this.disk, args, to) : this);
      },
      find: (prefixes) =>
        [...machine.processes]
          .filter(({ args }) => args.some((arg) => prefixes.some((prefix) => arg.startsWith(prefix))))
          .map(handleOf),
    };
  }
}

/** Of all other programs, the launcher needs only systemd's calendar here, for the one schedule that the jobs have. */
function resultOf(program: string, args: readonly string[], now: number): Finished {
  if (program !== "systemd-analyze") return { code: 127, stdout: "", stderr: "" };
  const base = /--base-time=(\S+) (\S+)/.exec(args.join(" "));
  const after = base === null ? now : Date.parse(`${base[1]}T${base[2]}Z`) / 1000;
  const next = new Date((Math.floor(after / SCHEDULE_SEC) + 1) * SCHEDULE_SEC * 1000).toISOString();
  const stdout = `Normalized form: *-*-* *:*:00\n    Next elapse: Thu ${next.slice(0, 10)} ${next.slice(11, 19)} UTC\n`;
  return { code: 0, stdout, stderr: "" };
}
