import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

/** The content of a file, a status, or `null` for no answer. */
type Reply = string | Buffer | number | null;

/** A web server on loopback. It answers 404 for other paths than those of its files. */
export class FileServer {
  url = "";
  /** Method and path of each request. */
  requests: string[] = [];
  private files: Readonly<Record<string, Reply>> = {};
  private readonly server = createServer(({ method, url = "" }, response) => {
    this.requests.push(`${method} ${url}`);
    const reply = url in this.files ? this.files[url] : 404;
    if (typeof reply === "number") response.writeHead(reply).end();
    else if (reply !== null) response.end(reply);
  });

  async listen(): Promise<void> {
    await new Promise<void>((resolve) => this.server.listen(0, "127.0.0.1", resolve));
    this.url = `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  /** Sets the files, and forgets the requests. */
  reset(files: Readonly<Record<string, Reply>>): void {
    [this.files, this.requests] = [files, []];
  }

  async close(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }
}
