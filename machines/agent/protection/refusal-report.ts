import type { Machine } from "../machine";
import { stateFolder } from "./container-rules";
import { RECORDS } from "./rules";

/** The pause between two readings, the time in which all containers are read, and how long an ended one stays, in seconds. */
const [READ_SEC, ROUND_SEC, RETAIN_SEC] = [2, 40, 60];
/** How many new containers each reading adds to those that are due. */
const NEW_READS = 3;
const MOST_LINES = 300;
/** For how many seconds the kernel keeps an element of these sets. */
const RECORD_SEC = 120;
/** nft prints numbers on a machine without `/etc/protocols`. */
const PROTOCOLS: Readonly<Record<string, string>> = { 6: "tcp", 17: "udp" };

/** The lines `refused:SERVICE SET ADDRESS PROTOCOL PORT TIME` for the output of `nft --numeric-time list table`. */
export function refusalLines(service: string, listing: string, now: number): string[] {
  return RECORDS.flatMap((set) => {
    const elements = listing.split(`set ${set} {`)[1]?.split("}", 1)[0] ?? "";
    return [...elements.matchAll(/([\d.]+) \. (tcp|udp|6|17) \. (\d+)[a-z\d ]* expires (\d+)/g)].map(
      ([, address, protocol = "", port, left]) =>
        `refused:${service} ${set} ${address} ${PROTOCOLS[protocol] ?? protocol} ${port} ${Math.floor(now) - RECORD_SEC + Number(left)}`,
    );
  });
}

/**
 * Writes the file `refused`, which `follow-reboots` passes on to the launchers. Reading a container costs a process, so they rotate. New
 * ones are read more often: a task that lacks a link often ends within seconds, and its sets go with its network.
 */
export class RefusalReport {
  /** The containers that have rules. Times are by `Clock.elapsed`. */
  private readonly watched = new Map<string, { readonly since: number; readAt: number }>();
  private readonly found = new Map<string, { readonly lines: readonly string[]; readonly at: number }>();
  private isRunning = false;
  private written?: string;

  /** @param read gives the lines of a container, or undefined if its network is gone */
  constructor(
    private readonly machine: Machine,
    private readonly read: (container: string) => Promise<string[] | undefined>,
  ) {}

  public watch(container: string): void {
    const since = this.machine.clock.elapsed();
    if (!this.watched.has(container)) this.watched.set(container, { since, readAt: since });
    if (!this.isRunning) void this.run();
  }

  public forget(container: string): void {
    this.watched.delete(container);
  }

  private async run(): Promise<void> {
    const { clock } = this.machine;
    this.isRunning = true;
    while (this.watched.size + this.found.size > 0) {
      await clock.sleep(READ_SEC);
      const now = clock.elapsed();
      const oldestFirst = [...this.watched].sort(([, a], [, b]) => a.readAt - b.readAt);
      const due = oldestFirst.filter(([, { readAt }]) => now - readAt >= ROUND_SEC);
      const fresh = oldestFirst.filter(([, { since }]) => now - since < ROUND_SEC).slice(0, NEW_READS);
      for (const [container, times] of [...fresh, ...due]) {
        times.readAt = now;
        const lines = await this.read(container);
        if (lines !== undefined) this.found.set(container, { lines, at: now });
      }
      this.write(now);
    }
    this.isRunning = false;
  }

  private write(now: number): void {
    for (const [container, { lines, at }] of this.found)
      if (lines.length === 0 || (!this.watched.has(container) && now - at > RETAIN_SEC))
        this.found.delete(container);
    const lines = [...this.found.values()].flatMap((one) => one.lines).slice(0, MOST_LINES);
    const text = lines.map((line) => `${line}\n`).join("");
    if (text !== this.written) this.machine.files.write(`${stateFolder(this.machine)}/refused`, text, 0o644);
    this.written = text;
  }
}
