/** The files by which the drill talks to `probe.js`. They need no master, and no connection that a rule could drop. */
import * as fs from "node:fs";
import * as path from "node:path";
import type { LabMachine } from "../../../simulation/lab";

/** The result of trying some targets at once. */
export interface Round {
  readonly service: string;
  /** The id of its plan, or `first` for the connections that a task opens at its start. */
  readonly plan: string;
  /** In milliseconds since 1970. */
  readonly began: number;
  /** For each target that was reached: the name of a service, `machine` or `itself`. */
  readonly answers: Readonly<Record<string, string>>;
  /** The task's addresses, unless it has `hostPorts`. */
  readonly addresses: readonly string[];
}

const SANDBOXES = "var/lib/mesos/agent/slaves/*/frameworks/*/executors/*/runs/*";
const NETWORKS = "/var/lib/mesos/agent/isolators/network/cni";

/** The sandbox of one task, which may have ended. */
export class Sandbox {
  public readonly rounds: Round[] = [];
  private bytesRead = 0;
  private planId?: string;

  constructor(
    public readonly agent: LabMachine,
    private readonly folder: string,
  ) {}

  /** The id of its task. */
  public get task(): string {
    return path.basename(path.join(this.folder, "../.."));
  }

  /** Whether its container is on Weave's network. It leaves that a moment after its task has ended. */
  public get hasAddress(): boolean {
    return unlessGone(this.agent, path.join(NETWORKS, path.basename(this.folder)), fs.existsSync) === true;
  }

  /** Reads the rounds that have ended since the last call, and returns them. */
  public read(): Round[] {
    const bytes = this.use("rounds", (file) => fs.readFileSync(file)) ?? Buffer.alloc(0);
    const complete = bytes.subarray(this.bytesRead, bytes.lastIndexOf("\n") + 1);
    this.bytesRead += complete.length;
    const lines = complete.toString().split("\n").slice(0, -1);
    const added = lines.map((line) => JSON.parse(line) as Round);
    this.rounds.push(...added);
    return added;
  }

  /** Gives the task a plan, unless it has that one. */
  public plan(id: string, targets: () => readonly string[]): void {
    if (id === this.planId) return;
    this.use("plan", (file) => {
      fs.writeFileSync(`${file}.new`, JSON.stringify({ id, targets: targets() }));
      fs.renameSync(`${file}.new`, file);
      this.planId = id;
    });
  }

  private use<T>(name: string, act: (file: string) => T): T | undefined {
    return unlessGone(this.agent, path.join(this.folder, name), act);
  }
}

/** The folders of all sandboxes on an agent. */
export function sandboxFolders(agent: LabMachine): string[] {
  const within = (folder: string): string[] =>
    (unlessGone(agent, folder, (file) => fs.readdirSync(file)) ?? []).filter((name) => name !== "latest");
  return SANDBOXES.split("/").reduce(
    (folders, part) =>
      folders.flatMap((folder) =>
        (part === "*" ? within(folder) : [part]).map((name) => path.join(folder, name)),
      ),
    ["/"],
  );
}

/** A file may not exist yet, and its machine may lose power at any time. */
function unlessGone<T>(machine: LabMachine, name: string, act: (file: string) => T): T | undefined {
  try {
    const file = machine.file(name);
    return file === undefined ? undefined : act(file);
  } catch (error) {
    if (["ENOENT", "ESRCH"].includes((error as NodeJS.ErrnoException).code ?? "")) return undefined;
    throw error;
  }
}
