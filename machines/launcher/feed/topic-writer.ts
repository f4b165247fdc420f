import type { Rows, Table } from "../../runtime/feed/table";

/** Where the launcher's parts put the tables of one topic. All changes of one step reach an agent together. */
export interface TopicWriter {
  /** Whether this launcher leads, or an agent follows it. Otherwise a part need not compute its tables. */
  readonly isWanted: boolean;
  /** The frameworks that are about to end, and must get no new connections. It is the same object until it changes. */
  readonly leaving: ReadonlySet<string>;
  /**
   * Replaces a table. Agents get only the rows that differ. This costs nothing if `rows` is the same object as before.
   *
   * @param rows undefined if they are unknown, as while a new leader lacks agents. Agents then keep what they have.
   */
  set<Row>(table: Table<Row>, rows: Rows<Row> | undefined): void;
  /** Names the frameworks to whose tasks the tables send new connections. A planned stop waits until agents no longer use its task. */
  setServed(frameworks: ReadonlySet<string>): void;
}
