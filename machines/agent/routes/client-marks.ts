import { bitsOf, networkText } from "../../../lib/contracts/networks";
import { isInForce, marksFrom, type TrafficRule } from "../../../lib/contracts/traffic-rules";
import type { Rows } from "../../runtime/feed/table";
import type { Clock } from "../../runtime/system/ports";
import type { SavedTables } from "./saved-tables";

/** All of IPv4, and all of IPv6. */
const EVERYONE = ["4", "6"];

/**
 * The lines `NETWORK gets MARKS` for `copies.lua`, the smallest networks first. HAProxy finds only the smallest network that contains a
 * client, so each has the marks of those around it too.
 */
export function markLines(rules: readonly TrafficRule[]): string {
  const bitsOfAll = (networks: readonly string[] = []) => networks.flatMap((one) => bitsOf(one) ?? []);
  const all = rules.map((rule) => ({
    mark: marksFrom(rule).join(""),
    within: rule.kind === "block" ? bitsOfAll([rule.target]) : EVERYONE,
    except: bitsOfAll(rule.allowed),
  }));
  const networks = new Set(all.flatMap(({ within, except }) => [...within, ...except]));
  // If no IPv6 network contains a 6to4 address, HAProxy looks for it among the IPv4 networks.
  if (networks.size > 0) networks.add("6");
  const lines = [...networks]
    .sort((one, other) => other.length - one.length)
    .map((bits) => {
      const isIn = (outer: string) => bits.startsWith(outer);
      const marks = all.filter(({ within, except }) => within.some(isIn) && !except.some(isIn));
      return `${networkText(bits)} gets ${[...new Set(marks.map(({ mark }) => mark))].join("") || "/"}\n`;
    });
  return lines.join("");
}

/** The blocks and the maintenance that apply now. They end by this agent's clock, even if no launcher answers any more. */
export class ActiveTrafficRules {
  public current: readonly TrafficRule[] = [];
  public lines = "";
  private rules: readonly TrafficRule[];
  private rows?: Rows<TrafficRule>;
  /** When the lines are out of date, in seconds since 1970. */
  private end = 0;
  private cancel?: () => void;

  constructor(
    private readonly clock: Clock,
    private readonly saved: SavedTables,
    private readonly wake: () => void,
  ) {
    this.rules = saved.readRules();
  }

  /** @param rows undefined while no launcher has sent any */
  public update(rows: Rows<TrafficRule> | undefined): void {
    const now = this.clock.now();
    if (rows !== undefined && rows !== this.rows) {
      [this.rows, this.rules, this.end] = [rows, [...rows.values()], 0];
      this.saved.saveRules(this.rules);
    }
    if (now >= this.end) {
      this.current = this.rules.filter((rule) => isInForce(rule, now));
      this.lines = markLines(this.current);
      this.end = Math.min(...this.current.map(({ until = Infinity }) => until));
    }
    this.cancel?.();
    if (this.end < Infinity) this.cancel = this.clock.after(this.end - now, this.wake);
  }
}
