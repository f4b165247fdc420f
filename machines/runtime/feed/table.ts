/** The feed is a set of tables, each with rows of JSON by a key. */

/** The name of a table, with the type of its rows. */
export type Table<Row> = string & { readonly row?: Row };

export type Rows<Row> = ReadonlyMap<string, Row>;

/** One version of all tables. */
export class Tables {
  constructor(private readonly all: ReadonlyMap<string, Rows<unknown>> = new Map()) {}

  /** The same object for as long as the table does not change, and so is each row. Undefined if no launcher has sent it yet. */
  public get<Row>(table: Table<Row>): Rows<Row> | undefined {
    return this.all.get(table) as Rows<Row> | undefined;
  }

  public with<Row>(table: Table<Row>, rows: Rows<Row>): Tables {
    return new Tables(new Map(this.all).set(table, rows));
  }
}
