import type { Launcher } from "../daemon/part";
import type { Paths } from "../model/paths";
import { indexText, type RuleFile } from "./rule-files";

/** Agents take a master for alive when its stamp has changed. */
const STAMP_SEC = 1;
/** After the last task has lost its protection, agents get this long to remove their rules. */
const PARTING_SEC = 3600;

/** The folder that Mesos serves. */
export const rulesFolder = ({ run }: Paths): string => `${run}/protection`;

/** Gives the file of each agent, by its address. */
export type RuleFiles = () => Iterable<[string, RuleFile]>;

/** Writes the files for agents of earlier releases, which follow no feed. Only the leader does, once a task is protected. */
export class FilePublisher {
  private readonly folder: string;
  private cancelStamp?: () => void;
  private usedAt = -Infinity;
  private files = new Map<string, Pick<RuleFile, "hash">>();
  private written?: RuleFiles;

  constructor(private readonly launcher: Launcher) {
    const { host } = launcher;
    this.folder = rulesFolder(host.paths);
    if (host.files.exists(this.folder)) this.usedAt = host.clock.elapsed();
  }

  /** @param wanted the same function until the files change; undefined while they are unknown */
  public step(isUsed: boolean, wanted: RuleFiles | undefined): void {
    const { host, leads } = this.launcher;
    this.cancelStamp?.();
    if (isUsed) this.usedAt = host.clock.elapsed();
    if (host.clock.elapsed() - this.usedAt > PARTING_SEC) {
      if (this.usedAt !== -Infinity) host.files.remove(this.folder);
      this.usedAt = -Infinity;
      this.files.clear();
      this.written = undefined;
      return;
    }
    host.files.makeFolder(this.folder, 0o755);
    if (!leads || wanted === undefined) return host.files.remove(`${this.folder}/index`);
    if (wanted !== this.written) this.write(wanted);
    this.stamp();
  }

  private write(wanted: RuleFiles): void {
    const { files } = this.launcher.host;
    const next: typeof this.files = new Map();
    for (const [agent, file] of wanted()) {
      if (file.hash !== this.files.get(agent)?.hash) files.write(`${this.folder}/${agent}`, file.text, 0o644);
      next.set(agent, { hash: file.hash });
    }
    for (const name of files.list(this.folder))
      if (name !== "index" && !next.has(name)) files.remove(`${this.folder}/${name}`);
    this.files = next;
    this.written = wanted;
  }

  /** Writes the index until the next step. A step of all parts for each stamp would cost too much with many tasks. */
  private stamp(): void {
    const { clock, files } = this.launcher.host;
    files.write(`${this.folder}/index`, indexText(clock.now(), this.files), 0o644);
    this.cancelStamp = clock.after(STAMP_SEC, () => {
      try {
        if (this.launcher.leads) this.stamp();
      } catch {
        // The step reports it, as on a full disk.
        this.launcher.wake();
      }
    });
  }
}
