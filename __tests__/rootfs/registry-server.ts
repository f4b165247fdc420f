import { createHash } from "node:crypto";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";

/** How a registry asks for a login. */
type Login = "none" | "basic" | "token";

/** The part of a registry that pulls use, on loopback. */
export class RegistryServer {
  /** What answers all requests instead: status and error code. */
  refusal?: { readonly status: number; readonly code: string };
  /** Host of another registry, to which it redirects those who may pull. */
  movedTo?: string;
  /** Each header `Authorization` that it got. */
  readonly authorizations = new Set<string>();
  /** The method of each request for a manifest. */
  readonly methods: string[] = [];
  /** Address and port, once it listens. */
  host = "";
  private readonly contents = new Map<
    string,
    { readonly type: string; readonly body: string; readonly digest: string }
  >();
  private readonly server: Server = createServer((request, response) => this.answer(request, response));

  /** @param password of the user `me` */
  constructor(
    private readonly login: Login = "none",
    public password = "secret",
  ) {}

  async listen(): Promise<void> {
    await new Promise<void>((resolve) => this.server.listen(0, "127.0.0.1", resolve));
    this.host = `127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  async close(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }

  /** Stores a blob, or a manifest with its type and a tag, and returns its digest. */
  store(content: object | string, type = "application/octet-stream", tag?: string): string {
    const body = typeof content === "string" ? content : JSON.stringify(content, null, 2);
    const digest = `sha256:${createHash("sha256").update(body).digest("hex")}`;
    for (const name of [digest, tag]) if (name !== undefined) this.contents.set(name, { type, body, digest });
    return digest;
  }

  private answer({ url = "", headers, method }: IncomingMessage, response: ServerResponse): void {
    const send = (status: number, type: string, body: string, more = {}) =>
      void response.writeHead(status, { "Content-Type": type, ...more }).end(method === "HEAD" ? "" : body);
    const refuse = (status: number, code: string, more = {}) =>
      send(status, "application/json", JSON.stringify({ errors: [{ code, message: code }] }), more);
    const basic = `Basic ${Buffer.from(`me:${this.password}`).toString("base64")}`;

    if (url.includes("/manifests/")) this.methods.push(method ?? "");
    if (headers.authorization !== undefined) this.authorizations.add(headers.authorization);
    if (this.refusal !== undefined) return refuse(this.refusal.status, this.refusal.code);
    if (url.startsWith("/token")) {
      const { searchParams } = new URL(url, "http://registry");
      // as Docker Hub says it
      if (headers.authorization !== basic)
        return send(401, "application/json", '{"details":"wrong password"}');
      return send(200, "application/json", JSON.stringify({ token: `for ${searchParams.get("scope")}` }));
    }
    const wanted = { none: undefined, basic, token: "Bearer for repository:org/app:pull" }[this.login];
    if (wanted !== undefined && headers.authorization !== wanted) {
      const challenge =
        this.login === "basic"
          ? 'Basic realm="registry"'
          : `Bearer realm="http://${this.host}/token",service="test",scope="repository:org/app:pull"`;
      return refuse(401, "authentication required", { "WWW-Authenticate": challenge });
    }
    if (this.movedTo !== undefined)
      return send(307, "text/html", "", { Location: `http://${this.movedTo}${url}` });
    if (url.startsWith("/moved/")) return this.reply(url, send, refuse);
    if (url.includes("/blobs/"))
      return send(307, "text/html", "", { Location: url.replace("/v2/", "/moved/") });
    this.reply(url, send, refuse);
  }

  private reply(
    url: string,
    send: (status: number, type: string, body: string, more: object) => void,
    refuse: (status: number, code: string) => void,
  ): void {
    const found = this.contents.get(url.slice(url.lastIndexOf("/") + 1));
    if (found === undefined) refuse(404, "manifest unknown");
    else send(200, found.type, found.body, { "Docker-Content-Digest": found.digest });
  }
}
