import { followFeed } from "../../../machines/agent/feed/follow";
import type { StartFollower } from "../../../machines/agent/follower";
import type { Machine } from "../../../machines/agent/machine";
import { withProtection } from "../../../machines/agent/protection/follower";
import type { Finished, Host } from "../../../machines/runtime/system/ports";
import { MemoryFiles } from "../../launcher/support/memory-files";

export const MASTERS = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];
export const STATE = "/run/cdktf-mesos-protection";
export const SECRET_FILE = "/etc/cdktf-mesos/secrets/weave";

type Runtime = Pick<Host, "clock" | "network">;

/** An agent in simulated time, whose kernel only keeps the last text that nft has got for each container. */
export class ProtectedAgent {
  public readonly files: MemoryFiles;
  public readonly kernel = new Map<string, string>();
  public readonly logged: string[] = [];
  /** The files that the masters serve, by their endpoint and path. */
  public readonly assets = new Map<string, string>();
  public nftFails = (): boolean => false;
  private changed?: (name: string) => void;

  constructor(
    public readonly address: string,
    private readonly runtime: Runtime,
  ) {
    this.files = new MemoryFiles(runtime.clock);
    this.files.put(SECRET_FILE, "secret");
    this.files.put("/sys/class/net/weave/address", "0a:00:00:00:00:01\n");
    this.files.put("/sys/fs/cgroup/mesos/cgroup.procs", "");
  }

  public machine({ clock, network } = this.runtime): Machine {
    const nothing = async (): Promise<undefined> => undefined;
    return {
      clock,
      network,
      files: this.files,
      address: this.address,
      masters: MASTERS,
      root: "",
      settings: { WEAVE_RANGE: "10.32.0.0/12" },
      log: (line) => void this.logged.push(line),
      mesos: {
        read: async (endpoint, path) => this.assets.get(endpoint + path),
        state: nothing,
      },
      processes: {
        run: (_, args, { input } = {}) =>
          clock.sleep(0.02).then(() => this.run(args.join(" "), input?.toString())),
        start: () => ({ kill: () => undefined }),
        find: () => [],
      },
      watch: (_, changed) => {
        this.changed = (name) => clock.after(0, () => changed(name));
        return () => undefined;
      },
    };
  }

  public start(runtime = this.runtime, others: readonly StartFollower[] = []): void {
    followFeed(this.machine(runtime), "network", withProtection(others), `${STATE}/tables`);
  }

  public add(container: string): void {
    this.files.makeFolder(`/sys/fs/cgroup/mesos/${container}`, 0o755);
    this.files.put(`/var/lib/mesos/agent/isolators/network/cni/${container}/ns`, "");
    this.changed?.(container);
  }

  public remove(container: string): void {
    this.files.remove(`/sys/fs/cgroup/mesos/${container}`);
    this.files.remove(`/var/lib/mesos/agent/isolators/network/cni/${container}`);
    this.changed?.(container);
  }

  /** Whether `await-rules` would let its task start. */
  public mayStart(container: string): boolean {
    return this.files.exists(`${STATE}/loaded/${container}`);
  }

  private run(line: string, input?: string): Finished {
    if (input !== undefined && this.nftFails()) return { code: 1, stdout: "", stderr: "no memory" };
    if (input !== undefined) this.kernel.set(/cni\/(.*)\/ns/.exec(line)?.[1] ?? "agent", input);
    return { code: 0, stdout: "", stderr: "" };
  }
}
