import type { Machine } from "../../../machines/agent/machine";
import type { HaproxyState } from "../../../machines/agent/routes/haproxy";
import { routerPaths } from "../../../machines/agent/routes/paths";
import { RoutesFollower } from "../../../machines/agent/routes/routes-follower";
import { Tables } from "../../../machines/runtime/feed/table";
import { rowsOfLines } from "../../../machines/runtime/feed/route-tables";
import { MemoryFiles } from "../../launcher/support/memory-files";
import { SimulatedClock } from "../../launcher/support/simulated-clock";

export const SECRET = "the secret";
export const PATHS = routerPaths("");

/** The line of a service with one route, for the host `TASK.example.com`. */
export function routeLine(task: string, more: object = {}): string {
  const route = { host: `${task}.example.com`, path: "", port: 80, certificate: "automatic", isPublic: true };
  return `${task} ${JSON.stringify({ copies: 1, routes: [route], ...more })}\n`;
}

/** An agent with the real follower and a simulated HAProxy, in simulated time. */
export class RoutedAgent {
  public readonly clock = new SimulatedClock();
  public readonly files = new MemoryFiles(this.clock);
  /** The first two words of each command that was run. */
  public readonly commands: string[] = [];
  /** Those that fail. */
  public readonly failing = new Set<string>();
  public tables = new Tables();
  /** Undefined while HAProxy does not answer. */
  public haproxy?: HaproxyState;
  public follower!: RoutesFollower;
  public changePackages?: (name: string) => void;

  constructor() {
    this.files.put(PATHS.secret, `${SECRET}\n`);
    this.files.put("/var/lib/dpkg/status", "first");
    this.restart();
  }

  public restart(settings: object = {}): void {
    this.files.put(PATHS.settings, JSON.stringify(settings));
    const machine = {
      root: "",
      address: "",
      masters: ["a", "b"],
      clock: this.clock,
      files: this.files,
      log: () => undefined,
      processes: { run: async (program: string, args: string[]) => this.run(`${program} ${args[0]}`) },
      watch: (_: string, changed: (name: string) => void) => (this.changePackages = changed),
    };
    const wake = () => void this.follower.apply(this.tables).catch(() => undefined);
    this.follower = new RoutesFollower(machine as unknown as Machine, wake, async () => this.ask());
  }

  /** This agent after it was off for so long. */
  public rebooted(offSec: number): RoutedAgent {
    const next = new RoutedAgent();
    next.clock.offset = this.clock.now() + offSec;
    for (const [path, text] of this.files.texts)
      if (path.startsWith(PATHS.lasting)) next.files.put(path, text);
    return next;
  }

  /** Applies lines by the names of their tables, and returns the commands that this runs. */
  public async feed(lines: Record<string, string> = {}): Promise<string[]> {
    for (const [table, text] of Object.entries(lines))
      this.tables = this.tables.with(table, rowsOfLines(text));
    this.commands.length = 0;
    await this.clock.until(this.follower.apply(this.tables));
    return this.commands.splice(0);
  }

  private ask(): HaproxyState | undefined {
    if (this.haproxy !== undefined)
      this.haproxy = { ...this.haproxy, replicas: this.files.read(PATHS.state)?.split(/\s/)[1] ?? "" };
    return this.haproxy;
  }

  private run(command: string) {
    this.commands.push(command);
    if (this.failing.has(command)) return { code: 1, stdout: "", stderr: "[ALERT]    (7) : no\n" };
    const configuration = /hdr x-configuration (\S+)/.exec(this.files.read(PATHS.configuration) ?? "")?.[1];
    if (command === "systemctl reload-or-restart") this.haproxy = { configuration, replicas: "" };
    if (command === "systemctl stop") this.haproxy = undefined;
    return { code: 0, stdout: "", stderr: "" };
  }
}
