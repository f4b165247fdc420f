import type * as net from "node:net";
import { type Reply, request, type RequestOptions } from "../routes/request";

/** Time for an answer, in milliseconds. WordPress installs itself within one request. */
const ANSWER_MS = 120_000;

const BOUNDARY = "part-of-the-form";

type Fields = Readonly<Record<string, string>>;

/** A file that a form sends. */
export interface Upload {
  readonly field: string;
  readonly name: string;
  readonly content: string;
}

/** A client of one site, which keeps its cookies. It follows no redirect, and throws an error for a status from 400. */
export class Browser {
  private readonly cookies = new Map<string, string>();

  /**
   * @param url start of all URLs, without a slash at its end
   * @param connect opens a connection to a port of a router
   * @param ca the authority of the site's certificate, in PEM
   */
  constructor(
    public readonly url: string,
    private readonly connect: (port: number) => Promise<net.Socket>,
    private readonly ca?: string,
  ) {}

  public async send(
    path: string,
    options: Pick<RequestOptions, "method" | "headers" | "body"> = {},
  ): Promise<Reply> {
    const reply = await request(this.url + path, {
      ...options,
      headers: { cookie: [...this.cookies.values()].join("; "), ...options.headers },
      connect: () => this.connect(this.url.startsWith("https:") ? 443 : 80),
      ca: this.ca,
      timeoutMs: ANSWER_MS,
    });
    if (reply.status >= 400)
      throw new Error(
        `${path} must be answered, got ${reply.status} ${JSON.stringify(reply.body.slice(0, 500))}`,
      );
    for (const cookie of reply.headers["set-cookie"] ?? [])
      this.cookies.set(cookie.replace(/=.*/, ""), cookie.replace(/;.*/, ""));
    return reply;
  }

  public async get(path: string): Promise<string> {
    return (await this.send(path)).body;
  }

  /** @throws Error unless the page has a field of a form with this name and a value */
  public async field(path: string, name: string): Promise<string> {
    const { status, body } = await this.send(path);
    const value = new RegExp(`name="${name}" value="([^"]+)"`).exec(body)?.[1];
    if (value !== undefined) return value;
    throw new Error(
      `${path} must have the field ${name}, got ${status} ${JSON.stringify(body.slice(0, 500))}`,
    );
  }

  /** Sends a form. */
  public submit(path: string, fields: Fields, file?: Upload): Promise<Reply> {
    const part = (names: string, value: string) =>
      `--${BOUNDARY}\r\nContent-Disposition: form-data; ${names}\r\n\r\n${value}\r\n`;
    const parts = Object.entries(fields).map(([name, value]) => part(`name="${name}"`, value));
    if (file) parts.push(part(`name="${file.field}"; filename="${file.name}"`, file.content));
    const headers = { "content-type": `multipart/form-data; boundary=${BOUNDARY}` };
    return this.send(path, { headers, body: `${parts.join("")}--${BOUNDARY}--\r\n` });
  }

  /** Requests each path that a pattern finds in a page, and joins the answers. */
  public async follow(path: string, links: RegExp): Promise<string> {
    const answers = [];
    for (const link of new Set((await this.get(path)).match(links))) answers.push(await this.get(link));
    return answers.join("\n");
  }
}
