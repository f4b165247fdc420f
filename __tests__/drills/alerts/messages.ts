import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";

/** A mail, or a request to a webhook. */
export interface Message {
  /** `mail`, `login` for a login to the mail server, or the path of the request. */
  readonly to: string;
  readonly text: string;
}

/** The messages that `inbox.js` gets. */
export class Inbox {
  /**
   * Starts the servers.
   *
   * @param start runs a command line, with a pipe for its output
   * @param place their address, and their ports for mail and HTTP; 0 for a free one
   */
  public static async open(
    start: (argv: readonly string[]) => ChildProcess,
    place: readonly [address: string, mailPort: number, webPort: number],
  ): Promise<Inbox> {
    const child = start([process.execPath, join(__dirname, "inbox.js"), ...place.map(String)]);
    const lines = createInterface(child.stdout as Readable);
    const [first] = (await Promise.race([once(lines, "line"), once(lines, "close")])) as [string?];
    if (first === undefined) throw new Error(`the inbox must listen at ${place.join(" ")}, got its end`);
    const { mailPort, webPort } = JSON.parse(first) as { mailPort: number; webPort: number };
    const inbox = new Inbox(child, mailPort, `http://${place[0]}:${webPort}`);
    lines.on("line", (line) => inbox.messages.push(JSON.parse(line) as Message));
    return inbox;
  }

  /** All messages so far. */
  public readonly messages: Message[] = [];

  private constructor(
    private readonly child: ChildProcess,
    public readonly mailPort: number,
    /** URL of the web server, which takes any path. It refuses those that begin with `/refused`. */
    public readonly url: string,
  ) {}

  /** The texts of the messages to `mail` or to a path, whatever their query. */
  public textsTo(to: string): string[] {
    return this.messages.filter((message) => message.to.split("?")[0] === to).map(({ text }) => text);
  }

  public close(): void {
    this.child.kill();
  }
}
