import { keptConnection, request, type RequestOptions } from "./request";

/** A request that has failed. */
interface Failure {
  /** When it was sent, in milliseconds since 1970. */
  readonly sentAt: number;
  readonly what: string;
}

/** Clients for each of GET and POST, with and without a kept connection. */
const CLIENTS_OF_A_KIND = 2;

/** Clients that send one request after another. */
export class Load {
  public sent = 0;
  public readonly failures: Failure[] = [];
  /** Versions of the application that have answered. */
  public readonly versions = new Set<string>();
  private isOver = false;
  private readonly clients: Promise<void>[];

  constructor(
    private readonly url: string,
    options: RequestOptions,
  ) {
    const kinds = [undefined, "x".repeat(2000)].flatMap((body) =>
      [true, false].map((keeps) => ({ body, keeps })),
    );
    this.clients = kinds.flatMap(({ body, keeps }) =>
      Array.from({ length: CLIENTS_OF_A_KIND }, () =>
        this.client({ ...options, body, agent: keeps ? keptConnection(url, options) : undefined }),
      ),
    );
  }

  public async stop(): Promise<void> {
    this.isOver = true;
    await Promise.all(this.clients);
  }

  private async client(options: RequestOptions): Promise<void> {
    const kind = `${options.body === undefined ? "GET" : "POST"} on a ${options.agent ? "kept" : "new"} connection`;
    while (!this.isOver) {
      const sentAt = Date.now();
      try {
        const { status, body } = await request(this.url, options);
        if (status !== 200) throw new Error(`status ${status}`);
        this.versions.add(String(body.split(" ")[0]));
      } catch (error) {
        this.failures.push({ sentAt, what: `${kind}: ${(error as Error).message}` });
        await new Promise((resolve) => setTimeout(resolve, 200));
      }
      this.sent++;
    }
    options.agent?.destroy();
  }
}
