import type { Rows } from "../../launcher/feed/table";
import { type ContainerRules, RULES_ASSET } from "../../launcher/protection/rule-files";
import { MESOS_MASTER_PORT } from "../../lib/contracts/ports";
import type { Machine } from "../machine";

/** The pause while no master publishes, and how long a stamp may stay the same, in seconds. */
const [IDLE_SEC, SILENT_SEC] = [3, 5];

export interface EarlierRules {
  readonly agents: readonly string[];
  readonly containers: Rows<ContainerRules>;
}

/** Polls the files in which a launcher of an earlier release publishes finished rules. `rule-files.ts` of the launcher describes them. */
export class EarlierLauncher {
  /** When one was last seen to publish, by `Clock.elapsed`. */
  public livedAt = -Infinity;
  private turn = 0;
  private askAt = 0;
  private stamp?: { readonly text: string; readonly at: number; readonly isLive: boolean };
  private last?: EarlierRules & { readonly hash: string };

  constructor(private readonly machine: Machine) {}

  /** The same object until the rules change. Undefined if it is too early to ask, or no launcher publishes. */
  public async poll(): Promise<EarlierRules | undefined> {
    const { clock, masters, address } = this.machine;
    if (clock.elapsed() < this.askAt) return undefined;
    const index = (await this.read("index")) ?? "";
    const [, text, pauseSec] = /^(\d+) ([\d.]+)\n/.exec(index) ?? [];
    const now = clock.elapsed();
    // A master whose launcher has stopped keeps serving old rules, so its stamp must change first.
    if (text !== this.stamp?.text)
      this.stamp = text ? { text, at: now, isLive: this.stamp !== undefined } : undefined;
    if (this.stamp === undefined || now - this.stamp.at > SILENT_SEC) {
      this.stamp = undefined;
      if (++this.turn % masters.length === 0) this.askAt = now + IDLE_SEC;
      return undefined;
    }
    this.askAt = now + Number(pauseSec);
    if (!this.stamp.isLive || !index.includes(`\n${address} `)) return undefined;
    this.livedAt = now;
    if (!index.includes(`\n${address} ${this.last?.hash}\n`))
      this.last = parseRules(await this.read(address));
    return this.last;
  }

  private read(name: string): Promise<string | undefined> {
    const { masters, mesos } = this.machine;
    return mesos.read(
      `${masters[this.turn % masters.length]}:${MESOS_MASTER_PORT}`,
      `/assets/${RULES_ASSET}/${name}`,
    );
  }
}

function parseRules(text = ""): (EarlierRules & { readonly hash: string }) | undefined {
  // A download that broke off lacks the last line.
  if (!text.endsWith("\n.\n")) return undefined;
  const [hash = "", ...agents] = text.slice(0, text.indexOf("\n")).split(" ");
  const containers = [...text.matchAll(/^([\w-]+) (\S+) (host|weave) (.*)$/gm)].map(
    ([, id = "", service = "", network, rules = ""]) =>
      [id, { service, isOnHost: network === "host", rules }] as const,
  );
  return { hash, agents, containers: new Map(containers) };
}
