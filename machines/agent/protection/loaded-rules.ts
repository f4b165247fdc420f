import type { Finished } from "../../runtime/system/ports";
import type { Machine } from "../machine";
import { hasOwnNetwork, LOAD_RULES, runIn } from "../network/containers";
import { watchHostTables } from "../network/host-rules";
import { type ContainerRules, stateFolder } from "./container-rules";
import { refusalLines, RefusalReport } from "./refusal-report";
import { tableOf } from "./rules";

const removalOf = (container: string): string =>
  `table inet ${tableOf(container)}; delete table inet ${tableOf(container)}`;

interface Loaded extends ContainerRules {
  /** Undefined if the rules may be gone from the kernel. */
  definitions?: string;
}

/** The rules that the kernel has. `loaded/CONTAINER` exists once a task may start, and is empty if it has no rules; see `await-rules`. */
export class LoadedRules {
  private readonly loaded = new Map<string, Loaded>();
  /** The containers whose file is not written yet. */
  private readonly unannounced = new Set<string>();
  private readonly report: RefusalReport;
  private readonly folder: string;
  private watchesHost = false;

  /** @param lost called when rules must be loaded again */
  constructor(
    private readonly machine: Machine,
    private readonly lost: () => void,
  ) {
    const { files } = machine;
    this.folder = `${stateFolder(machine)}/loaded`;
    this.report = new RefusalReport(machine, (container) => this.refusalsOf(container));
    files.makeFolder(this.folder, 0o755);
    // An earlier process has left these. Their files only show whether they have any rules.
    for (const container of files.list(this.folder)) {
      const rules = files.read(`${this.folder}/${container}`) ?? "";
      this.loaded.set(container, { service: "", isOnHost: !hasOwnNetwork(machine, container), rules });
    }
  }

  /** Replaces the rules of a container atomically, unless it has these. Returns the reason if that fails. */
  public async load(
    container: string,
    wanted: ContainerRules,
    definitions?: string,
  ): Promise<string | undefined> {
    const { rules, isOnHost } = wanted;
    const before = this.loaded.get(container);
    if (rules !== "" && definitions === undefined) return "Weave has no bridge";
    if (before?.rules === rules && (rules === "" || before.definitions === definitions)) return undefined;
    if (rules !== "" && isOnHost) this.watchHost();
    // Noted first, as the host's firewall may remove the rules before this process hears that they are loaded.
    this.loaded.set(container, { ...wanted, definitions });
    if (rules !== "" || before?.rules) {
      const input = rules === "" ? removalOf(container) : `${definitions}\n${rules}`;
      const { code, stderr } = await this.nft(container, wanted, input);
      if (code !== 0) {
        if (before === undefined) this.loaded.delete(container);
        else this.loaded.set(container, { ...before, definitions: undefined });
        return stderr.trim().slice(0, 300) || `nft exits with ${code}`;
      }
    }
    if (rules === "") this.report.forget(container);
    else this.report.watch(container);
    this.unannounced.add(container);
    return undefined;
  }

  /** Lets the tasks start whose rules are loaded. */
  public announce(): void {
    for (const container of this.unannounced)
      this.machine.files.write(
        `${this.folder}/${container}`,
        this.loaded.get(container)?.rules ? "yes\n" : "",
        0o644,
      );
    this.unannounced.clear();
  }

  /** Forgets all other containers. The rules in a network of their own have gone with it. */
  public async retainOnly(containers: ReadonlySet<string>): Promise<void> {
    for (const [container, one] of this.loaded) {
      if (containers.has(container)) continue;
      this.loaded.delete(container);
      this.unannounced.delete(container);
      this.report.forget(container);
      if (one.isOnHost && one.rules !== "") await this.nft(container, one, removalOf(container));
      this.machine.files.remove(`${this.folder}/${container}`);
    }
  }

  /** Rules for a network of its own never go to that of the agent, which they would close. */
  private nft(container: string, { isOnHost }: ContainerRules, input: string): Promise<Finished> {
    return runIn(this.machine, isOnHost ? undefined : container, LOAD_RULES, `${input}\n`);
  }

  private async refusalsOf(container: string): Promise<string[] | undefined> {
    const one = this.loaded.get(container);
    if (one === undefined) return undefined;
    const list = ["nft", "--numeric-time", "list", "table", "inet", tableOf(container)] as const;
    const { code, stdout } = await runIn(this.machine, one.isOnHost ? undefined : container, list);
    return code === 0 ? refusalLines(one.service, stdout, this.machine.clock.now()) : undefined;
  }

  private watchHost(): void {
    if (this.watchesHost) return;
    this.watchesHost = true;
    watchHostTables(this.machine, (table) => {
      for (const [container, one] of this.loaded) {
        if (!one.isOnHost || (table !== undefined && table !== tableOf(container))) continue;
        one.definitions = undefined;
        this.lost();
      }
    });
  }
}
