import type { Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { within } from "../../../simulation/lab/within";
import { PostgresSession } from "./postgres-session";

const PAUSE_MS = 100;

/** How long the database may take to accept rows again, in seconds. */
const START_SEC = 150;

/** Inserts numbered rows into PostgreSQL all the time, and remembers those that it has acknowledged. */
export class RowClient {
  /** Numbers of the acknowledged rows, in ascending order. */
  private acknowledged: number[] = [];
  private sent = 0;
  private failure = "none was sent";
  private isStopped = true;
  private inserting = Promise.resolve();

  /** @param connect connects to the database, wherever it is now */
  constructor(private readonly connect: () => Promise<Socket>) {}

  /** Number of the last row that was acknowledged, or 0. */
  public get last(): number {
    return this.acknowledged.at(-1) ?? 0;
  }

  /** Starts to insert rows. */
  public start(): void {
    if (!this.isStopped) return;
    this.isStopped = false;
    this.inserting = this.insertUntilStopped();
  }

  /** Inserts no more rows. */
  public async stop(): Promise<void> {
    this.isStopped = true;
    await this.inserting;
  }

  /** No longer expects the rows after this one, because a backup was restored. */
  public forgetAfter(last: number): void {
    this.acknowledged = this.acknowledged.filter((number) => number <= last);
  }

  /** Numbers of the rows in the database. */
  public rows(): Promise<number[]> {
    return within(START_SEC, "the rows", () =>
      this.inSession(async (session) => (await session.query("SELECT number FROM numbers")).map(Number)),
    );
  }

  /**
   * Waits until another row is acknowledged, and looks for all that were.
   *
   * @returns how many there are
   * @throws Error when one is missing
   */
  public async check(): Promise<number> {
    const { last } = this;
    await within(START_SEC, "a new row", () => {
      if (this.last === last) throw new Error(this.failure);
    });
    const expected = [...this.acknowledged];
    const found = new Set(await this.rows());
    const lost = expected.filter((number) => !found.has(number));
    if (lost.length === 0) return expected.length;
    throw new Error(
      `all ${expected.length} acknowledged rows must be there, but ${lost.length} are missing, from ${lost[0]} to ${lost.at(-1)}`,
    );
  }

  private async insertUntilStopped(): Promise<void> {
    while (!this.isStopped) {
      await this.inSession((session) => this.insert(session)).catch((error: Error) => {
        this.failure = error.message;
      });
      await sleep(5 * PAUSE_MS);
    }
  }

  private async insert(session: PostgresSession): Promise<void> {
    await session.query("CREATE TABLE IF NOT EXISTS numbers (number integer PRIMARY KEY)");
    while (!this.isStopped) {
      // A row without an answer may be there or not, so its number is not used again.
      const number = ++this.sent;
      await session.query(`INSERT INTO numbers VALUES (${number})`);
      this.acknowledged.push(number);
      await sleep(PAUSE_MS);
    }
  }

  private async inSession<T>(use: (session: PostgresSession) => Promise<T>): Promise<T> {
    const session = await PostgresSession.open(await this.connect());
    return use(session).finally(() => session.close());
  }
}
