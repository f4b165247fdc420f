import type { Rows, Table, Tables } from "../../launcher/feed/table";
import { decrypt } from "../../launcher/routes/router";
import { CERTIFICATES, REPLICAS, ROUTES, rowsOfLines } from "../../launcher/routes/tables";
import { MESOS_MASTER_PORT } from "../../lib/contracts/ports";
import type { Router } from "./router";

/** In the order of their ids in the index. */
const FILES = [
  ["copies", REPLICAS],
  ["routes", ROUTES],
  ["certificates", CERTIFICATES],
] as const;

/** The pause between two requests until a master has an index. */
const IDLE_SEC = 3;
/** A master whose index has not changed for this much longer than its period has stopped following the leader. */
const STALE_SEC = 5;
/** For how long a request for shorter pauses holds. */
const HURRY_SEC = 2;

interface Index {
  /** When the master last asked the leader, in whole seconds since 1970. */
  readonly time: number;
  readonly periodSec: number;
  readonly ids: readonly string[];
  /** The file `copies` in base64, for a while after it has changed. */
  readonly news?: string;
  readonly shortSec?: number;
}

/** Gets the tables from the files that launchers without a feed share at `/assets`. The router's `lib/router.sh` describes them. */
export class SharedFiles {
  /** Up to when the tables are current, in whole seconds since 1970. Those launchers wait until the router shows a time of their index. */
  public time = 0;
  /** Selects the master that is asked. */
  private turn: number;
  /** The time in that master's last index, and since when it has been the same. */
  private seen?: { readonly time: number; readonly at: number };
  private periodSec = IDLE_SEC;
  private askedAt = -Infinity;
  private hurry = { pauseSec: 0, until: -Infinity };
  private fetched = new Map<Table<string>, { readonly id?: string; readonly rows?: Rows<string> }>();

  constructor(private readonly router: Router) {
    // Agents spread over the masters.
    this.turn = [...Buffer.from(router.address)].reduce((sum, byte) => sum + byte, 0);
  }

  /** Notes tables that have come from the feed, so that the index of a launcher that has ended cannot undo them. */
  public note(tables: Tables): void {
    if (FILES.every(([, table]) => tables.get(table) === this.fetched.get(table)?.rows)) return;
    this.fetched = new Map(FILES.map(([, table]) => [table, { rows: tables.get(table) }]));
    this.time = Math.floor(this.router.clock.now());
    this.seen = undefined;
  }

  /** Call it every second. It asks as often as the index says. While no master answers, the tables stay as they are. */
  public async follow(tables: Tables): Promise<Tables> {
    const { clock } = this.router;
    const begin = clock.elapsed();
    if (Math.round(begin - this.askedAt) < this.periodSec) return tables;
    this.askedAt = begin;
    this.note(tables);
    for (;;) {
      await this.askMasters();
      let result = tables;
      for (const [table, { rows }] of this.fetched)
        if (rows !== undefined && rows !== tables.get(table)) result = result.with(table, rows);
      if (result !== tables || clock.elapsed() >= Math.min(this.hurry.until, begin + HURRY_SEC))
        return result;
      await clock.sleep(this.hurry.pauseSec);
    }
  }

  private async askMasters(): Promise<void> {
    for (let left = this.router.masters.length; left > 0 && !(await this.askMaster()); left--) {
      this.turn++;
      this.seen = undefined;
    }
  }

  /** Takes over the news of a master. Returns whether it is worth asking again. */
  private async askMaster(): Promise<boolean> {
    const index = parseIndex((await this.get("index"))?.toString());
    if (index === undefined) return false;
    const { time, shortSec } = index;
    const now = this.router.clock.elapsed();
    // The clock of one master may be behind that of another.
    const isNewer = time > Math.min(this.time, this.seen?.time ?? time);
    const seen = (this.seen = this.seen?.time === time ? this.seen : { time, at: now });
    if (isNewer && shortSec !== undefined) this.hurry = { pauseSec: shortSec, until: now + HURRY_SEC };
    // After a short pause, news may have the same second as the last.
    const mayHaveNews = isNewer || (time === this.time && now < this.hurry.until);
    if (mayHaveNews && !(await this.take(index))) return false;
    return now - seen.at < STALE_SEC + this.periodSec;
  }

  /** Fetches the files that have another id now: all of them, or none. */
  private async take({ time, periodSec, ids, news }: Index): Promise<boolean> {
    const fetched = new Map(this.fetched);
    for (const [position, [name, table]] of FILES.entries()) {
      const id = ids[position];
      if (id === fetched.get(table)?.id) continue;
      const text = id === "-" ? "" : await this.read(name, table === REPLICAS ? news : undefined);
      if (text === undefined) return false;
      fetched.set(table, { id, rows: rowsOfLines(text) });
    }
    [this.fetched, this.time, this.periodSec] = [fetched, time, periodSec];
    return true;
  }

  /** @param given the file in base64, if it came with the index */
  private async read(name: string, given?: string): Promise<string | undefined> {
    const file = given ? Buffer.from(given, "base64") : await this.get(name);
    return file && decrypt(this.router.secret, file);
  }

  private get(name: string): Promise<Buffer | undefined> {
    const { mesos, masters } = this.router;
    return mesos.readBytes(
      `${masters[this.turn % masters.length]}:${MESOS_MASTER_PORT}`,
      `/assets/cdktf-mesos/${name}`,
    );
  }
}

function parseIndex(text = ""): Index | undefined {
  const [first = "", news, short = ""] = text.split("\n");
  const [, time, period, ...ids] = /^(\d+) (\d+) (\S+) (\S+) (\S+)/.exec(first) ?? [];
  if (time === undefined) return undefined;
  return {
    time: Number(time),
    periodSec: Number(period),
    ids,
    news,
    shortSec: /^0\.\d+$/.test(short) ? Number(short) : undefined,
  };
}
