import { keyOf, type TrafficRule } from "../../../lib/contracts/traffic-rules";
import { TRAFFIC_RULES } from "../../runtime/feed/route-tables";
import type { Rows } from "../../runtime/feed/table";
import { parseJson } from "../../runtime/model/definition";
import { decrypt, encrypt } from "../../runtime/router/encryption";
import { otherLaunchers } from "../completions/shared-file";
import type { Launcher, Controller } from "../daemon/controller";
import { Poll } from "../daemon/poll";
import type { TopicWriter } from "../feed/broadcast";
import { routerSecret, writeShared } from "../routes/router";
import { addRules, readRules, rulesFile } from "./rules-file";

/** The pause between two queries to the other masters, in seconds. A command reaches all that answer anyway. */
const POLL_SEC = 10;

const SHARED = "traffic-rules";

/**
 * Gives the routers the blocks and the maintenance, and copies them from the other masters. A master may have missed a change, so it
 * publishes nothing until it has asked the others, and again after each election. The routers keep their rules meanwhile.
 */
export class TrafficController implements Controller {
  private readonly poll: Poll;
  /** With the file and the secret from which they were made. */
  private current?: { readonly source: string; readonly rows: Rows<TrafficRule>; readonly shared?: string };
  private lastError = "";

  constructor(
    private readonly launcher: Launcher,
    private readonly writer: TopicWriter,
  ) {
    this.poll = new Poll(launcher);
  }

  public reconcile(): undefined {
    const { host } = this.launcher;
    const secret = routerSecret(host);
    // It is there once the routes are shared.
    if (secret === undefined || !host.files.exists(`${host.paths.routes}/marks`)) return;
    this.poll.repeat(POLL_SEC, () => this.copyFromOthers(secret).catch((error: Error) => this.report(error)));
    try {
      const { rows, shared } = this.read(secret);
      this.writer.set(TRAFFIC_RULES, this.poll.isCurrent ? rows : undefined);
      if (shared !== undefined) writeShared(host, `public/${SHARED}`, shared);
    } catch (error) {
      this.report(error as Error);
    }
  }

  private read(secret: string): NonNullable<TrafficController["current"]> {
    const { host } = this.launcher;
    const source = `${secret} ${host.files.read(rulesFile(host))}`;
    if (source === this.current?.source) return this.current;
    const rules = readRules(host);
    const rows = new Map(rules.filter(({ isEnded }) => !isEnded).map((rule) => [keyOf(rule), rule]));
    // Mesos serves it without a password.
    const shared = rules.length > 0 ? encrypt(secret, JSON.stringify(rules)).toString("base64") : undefined;
    return (this.current = { source, rows, shared });
  }

  private async copyFromOthers(secret: string): Promise<void> {
    const { host } = this.launcher;
    const texts = await Promise.all(
      otherLaunchers(host).map((master) => host.mesos.read(master, `/assets/cdktf-mesos/${SHARED}`)),
    );
    const rules = texts.flatMap(
      (text = "") => parseJson<TrafficRule[]>(decrypt(secret, Buffer.from(text, "base64"))) ?? [],
    );
    // The poll has its response only after this function.
    if ((await addRules(host, rules)) || !this.poll.isCurrent)
      host.clock.after(0, () => this.launcher.wake());
  }

  /** Tasks do not depend on these rules, so the process continues. */
  private report({ message }: Error): void {
    if (message !== this.lastError)
      this.launcher.host.log(`blocks and maintenance cannot be shared: ${message}`);
    this.lastError = message;
  }
}
