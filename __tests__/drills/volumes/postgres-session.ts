import type { Socket } from "node:net";

/** How long the server may take to answer. */
const ANSWER_MS = 20_000;

/** Version 3.0 of the protocol, as the first message has it. */
const PROTOCOL = Buffer.from([0, 3, 0, 0]);

/** A message begins with a letter for its type and four bytes for its length. */
const HEADER = 5;

/**
 * A session with a PostgreSQL that asks for no password.
 *
 * @see https://www.postgresql.org/docs/15/protocol-message-formats.html
 */
export class PostgresSession {
  /** Logs in as `postgres`. */
  public static async open(socket: Socket): Promise<PostgresSession> {
    const session = new PostgresSession(socket);
    await session.ask("", Buffer.concat([PROTOCOL, Buffer.from("user\0postgres\0\0")]));
    return session;
  }

  private readonly chunks: AsyncIterator<Buffer, undefined>;
  private unread = Buffer.alloc(0);

  private constructor(private readonly socket: Socket) {
    this.chunks = socket[Symbol.asyncIterator]() as AsyncIterator<Buffer, undefined>;
    // the next read reports it
    socket.on("error", () => undefined);
    socket.setTimeout(ANSWER_MS, () => socket.destroy(new Error("the database does not answer")));
  }

  /**
   * Runs a statement, and waits until it is committed.
   *
   * @param sql returns no rows, or rows with one column
   * @throws Error when it fails, which ends the session
   */
  public query(sql: string): Promise<string[]> {
    return this.ask("Q", Buffer.from(`${sql}\0`));
  }

  /** Ends the session. */
  public close(): void {
    this.socket.destroy();
  }

  private async ask(type: string, content: Buffer): Promise<string[]> {
    const length = Buffer.alloc(4);
    length.writeInt32BE(content.length + 4);
    this.socket.write(Buffer.concat([Buffer.from(type), length, content]));
    const rows: string[] = [];
    for (;;) {
      const header = await this.read(HEADER);
      const body = await this.read(header.readInt32BE(1) - 4);
      switch (header.toString("latin1", 0, 1)) {
        case "Z":
          return rows;
        case "D":
          // after the number of columns and the length of the first
          rows.push(body.toString("utf8", 6));
          break;
        case "E":
          this.close();
          throw new Error(`the database reports: ${/\0M([^\0]*)/.exec(body.toString())?.[1]}`);
      }
    }
  }

  private async read(length: number): Promise<Buffer> {
    while (this.unread.length < length) {
      const { value } = await this.chunks.next();
      if (value === undefined) throw new Error("the database has closed the connection");
      this.unread = Buffer.concat([this.unread, value]);
    }
    const bytes = this.unread.subarray(0, length);
    this.unread = this.unread.subarray(length);
    return bytes;
  }
}
