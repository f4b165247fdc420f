import type { NamedProcess } from "../../runtime/feed/network-tables";
import type { Machine } from "../machine";
import { isAddress } from "./hosts";
import { isDnsName } from "./labels";

const REFRESH_SEC = 30;

/** Looks up the host names that frameworks have given, in the background. Ours give none. */
export class FrameworkHosts {
  /** Addresses by host name. It is the same object until one changes. */
  public resolved: ReadonlyMap<string, readonly string[]> = new Map();
  private wanted: readonly string[] = [];
  private isFollowing = false;

  constructor(
    private readonly machine: Machine,
    private readonly wake: () => void,
  ) {}

  public follow(processes: Iterable<NamedProcess>): void {
    const hosts = new Set([...processes].map(({ host }) => host));
    this.wanted = [...hosts].filter((host) => !isAddress(host) && isDnsName(host.toLowerCase()));
    if (!this.isFollowing) void this.resolveRepeatedly();
  }

  private async resolveRepeatedly(): Promise<void> {
    this.isFollowing = true;
    while (this.wanted.length > 0) {
      const found = new Map<string, string[]>();
      for (const host of this.wanted) {
        const { stdout } = await this.machine.processes.run("getent", ["ahosts", "--", host]);
        found.set(host, stdout.match(/^\S+/gm)?.sort() ?? []);
      }
      if ([...found].join() !== [...this.resolved].join()) {
        this.resolved = found;
        this.wake();
      }
      await this.machine.clock.sleep(REFRESH_SEC);
    }
    this.isFollowing = false;
  }
}
