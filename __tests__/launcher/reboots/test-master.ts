import { basename } from "node:path";
import type { FrameworkJson } from "../../../machines/runtime/model/mesos-json";
import { pathsOf } from "../../../machines/runtime/model/paths";
import { type FirstMaster, rebootPaths } from "../../../machines/launcher/reboots/first-master";
import type { Processes } from "../../../machines/runtime/system/ports";
import { MemoryFiles } from "../support/memory-files";
import { agentJson, masterState } from "../support/mesos-state";
import { SimulatedClock } from "../support/simulated-clock";

export const MASTERS = ["10.0.0.1", "10.0.0.2", "10.0.0.3"] as const;
export const AGENTS = ["10.0.1.7", "10.0.1.10"] as const;

/** The first master of a healthy cluster whose machines all need a reboot, at 03:00 UTC. Its own clocks show the time of Tokyo. */
export class TestMaster implements FirstMaster {
  public readonly clock = new SimulatedClock();
  public readonly files = new MemoryFiles(this.clock);
  public readonly paths = rebootPaths(pathsOf("/unused"));
  public readonly logged: string[] = [];
  /** The file that each machine publishes. */
  public readonly reports = new Map<string, string>();
  /** The launcher's commands for agents that have run, with their arguments. */
  public readonly launched: string[] = [];
  /** The commands and checks that fail, with their arguments. */
  public readonly failing = new Set<string>();
  public leader: string | undefined = MASTERS[0];
  public agents = [agentJson(10), agentJson(7)];
  public frameworks: FrameworkJson[] = [];
  public replicas: object[] = [
    { task: "old-1-20260101000000", unit: "inactive", mesos: [] },
    { task: "app-1-20260101000000", unit: "active", mesos: [{ well: false }, { well: true }] },
  ];
  public duringDrain?: () => unknown;
  private readonly times = new Map<string, number>();

  public readonly mesos = {
    read: async (endpoint: string, path: string) => {
      const [address = "", port] = endpoint.split(":");
      const [ownPort, role] = address.startsWith("10.0.0.") ? ["5050", "master"] : ["5051", "slave"];
      if (port !== ownPort) return undefined;
      if (path === `/files/download?path=/${role}/log`) return this.reports.get(address);
      if (address !== this.leader) return undefined;
      return JSON.stringify(
        masterState(this.frameworks, { leader: `master@${endpoint}`, slaves: this.agents }),
      );
    },
  };

  public readonly processes: Processes = {
    run: async (program, args, options) => {
      const name = basename(program);
      const code = Number(this.failing.has([name, ...args].join(" ")));
      if (name !== "date")
        return { code, stdout: name === "status" ? JSON.stringify(this.replicas) : "details\n", stderr: "" };
      const timeZone = options?.environment?.TZ ?? "Asia/Tokyo";
      const time = new Date(Number(args[0]?.split("@")[1]) * 1000);
      const stdout =
        timeZone === "UTC"
          ? time.toISOString().slice(11, 19)
          : time.toLocaleTimeString("en-GB", { timeZone });
      return { code, stdout, stderr: "" };
    },
    start: (program, args, _, to) => {
      const command = [program.replace("/srv/launcher/bin/", ""), ...args].join(" ");
      this.launched.push(command);
      if (command.startsWith("relieve-agent")) this.duringDrain?.();
      to.ended(Number(this.failing.has(command)));
      return { kill: () => undefined };
    },
    find: () => [],
  };

  constructor() {
    const write = this.files.write.bind(this.files);
    this.files.write = (path, ...rest) => {
      write(path, ...rest);
      this.times.set(path, this.clock.now());
    };
    this.put(this.paths.settings, `MASTERS="${MASTERS.join(" ")}"`);
    this.put(`${this.paths.units}/mesos-launcher.folder`, "/srv/launcher\n");
    this.put(`${this.paths.run}/other-file`, "");
    this.plan("2 3 02:00-05:00 UTC");
    this.report([...MASTERS, ...AGENTS]);
  }

  public log = (line: string): void => void this.logged.push(line);

  public changedAt(path: string): number | undefined {
    return this.files.exists(path) ? this.times.get(path) : undefined;
  }

  /** Writes a file that was changed so many seconds ago. */
  public put(path: string, line: string, ageSec = 0): void {
    this.files.put(path, `${line}\n`);
    this.times.set(path, this.clock.now() - ageSec);
  }

  public plan(line: string, ageSec = 7200): void {
    this.put(this.paths.plan, line, ageSec);
  }

  /** Sets the reports of all machines: those that are named need a reboot. */
  public report(needing: readonly string[], boot = "b1"): void {
    for (const address of [...MASTERS, ...this.agents.map(({ hostname }) => hostname)])
      this.reports.set(
        address,
        `${needing.includes(address) ? "needs" : "fine"} ${address} ${boot} host.internal\n`,
      );
  }
}
