import type { Policies } from "../../runtime/feed/network-tables";
import type { Launcher } from "../daemon/controller";
import { membersOf } from "./members";
import {
  isDeclared,
  isDropped,
  type StoredRefusal,
  readRefusals,
  type Refusal,
  refusalsFile,
  refusalsIn,
  refusalText,
} from "./refusals";

/** The pause between two rounds of all agents, and how long a refusal stays listed after the last try. */
const POLL_SEC = 10;
const RETENTION_SEC = 3600;

/** A task that scans ports must not fill the memory or the events, or hide the refusals of others. */
const MOST = { ofService: 10, inAll: 500 };

/** Mesos serves this file of an agent, to which `follow-reboots` adds the refusals. */
const REPORT_PATH = "/files/download?path=/slave/log";

const keyOf = ({ service, to, protocol, port }: Refusal): string => `${service} ${to} ${protocol} ${port}`;

/** Collects the refusals of all agents, and records an event for each new one. Every master does. */
export class RefusalLog {
  private readonly retained: Map<string, Refusal>;
  private pollAt = 0;
  private written = "";

  constructor(
    private readonly launcher: Launcher,
    private readonly policies: Policies,
  ) {
    this.retained = new Map(readRefusals(launcher.host).map((one) => [keyOf(one), one]));
  }

  /** Polls the agents in the background when it is time. */
  public follow(): void {
    const { host } = this.launcher;
    if (host.clock.elapsed() < this.pollAt) return;
    this.pollAt = Infinity;
    void this.poll()
      .catch((error: Error) => host.log(`cannot keep the refused connections: ${error.message}`))
      .then(() => (this.pollAt = host.clock.elapsed() + POLL_SEC));
  }

  /** Forgets those that are old or declared by now, and writes the rest. */
  public save(): void {
    const { host } = this.launcher;
    for (const [key, one] of this.retained)
      if (one.time < host.clock.now() - RETENTION_SEC || isDeclared(one, this.policies))
        this.retained.delete(key);
    if (this.retained.size === 0 && !host.files.exists(refusalsFile(host))) return;
    const listed = [...this.retained.values()].map((one): StoredRefusal => ({
      ...one,
      text: refusalText(one, this.policies),
      isDropped: isDropped(one, this.policies),
    }));
    const text = JSON.stringify(listed);
    if (text !== this.written) host.files.write(refusalsFile(host), text);
    this.written = text;
  }

  private async poll(): Promise<void> {
    const { host, view } = this.launcher;
    const agents = view.agents.filter(({ isReachable }) => isReachable);
    const reports = await Promise.all(agents.map(({ endpoint }) => host.mesos.read(endpoint, REPORT_PATH)));
    for (const one of refusalsIn(reports.join("\n"), membersOf(this.launcher.view)))
      if (!isDeclared(one, this.policies)) this.retain({ ...one, time: host.clock.now() });
    this.save();
  }

  private retain(refusal: Refusal): void {
    const { service, time } = refusal;
    if (!this.retained.has(keyOf(refusal))) {
      const own = [...this.retained.values()].filter((one) => one.service === service);
      if (own.length >= MOST.ofService || this.retained.size >= MOST.inAll) return;
      const reason = refusalText(refusal, this.policies);
      this.launcher.note({ time: Math.floor(time), kind: "refused", service, reason });
    }
    this.retained.set(keyOf(refusal), refusal);
  }
}
