/** Requests to masters and agents, with the passwords and the certificate of this machine. */
import * as http from "node:http";
import { parseCurlSettings, usesTls } from "./curl-settings";
import type { Store } from "./ports";

const CONNECT_MS = 2000;

/** The operator may read everything. Only the launcher may change something. */
export type Principal = "operator" | "launcher";

export interface HttpRequest {
  readonly endpoint: string;
  readonly path: string;
  readonly as: Principal;
  /** With a body it is a POST: of a form if that is a text, and otherwise of JSON. */
  readonly body?: string | object;
  readonly headers?: Readonly<Record<string, string>>;
  /** The body of an earlier answer. If it comes again, `callMesos` returns this buffer, and needs no memory for another. */
  readonly likely?: Buffer;
}

/**
 * Sends a request, and leaves its response and its errors to the caller. The files with the secrets are read each time, as a deploy can
 * change them. Without them, Mesos asks for no password.
 */
export function sendToMesos({ files, paths }: Store, request: HttpRequest): http.ClientRequest {
  const { endpoint, path, body } = request;
  const settings = parseCurlSettings(files.read(`${paths.secrets}/curl`));
  const secret = request.as === "launcher" ? files.read(`${paths.secrets}/launcher-secret`) : undefined;
  const [ca, cert, key] = ["cacert", "cert", "key"].map((name) => files.read(settings.get(name) ?? ""));
  const isSecure = usesTls(settings);
  const type = typeof body === "string" ? "application/x-www-form-urlencoded" : "application/json";
  const options = {
    method: body === undefined ? "GET" : "POST",
    auth: secret === undefined ? settings.get("user") : `launcher:${secret.trim()}`,
    headers: { ...(body && { "Content-Type": type, Accept: "application/json" }), ...request.headers },
    agent: false,
    ...(isSecure && { ca, cert, key: key ?? cert, rejectUnauthorized: !settings.has("insecure") }),
  };
  // TLS costs each command time and memory, so it is loaded only when needed.
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  const client = isSecure ? (require("node:https") as typeof http) : http;
  const sent = client.request(`${isSecure ? "https" : "http"}://${endpoint}${path}`, options);
  // A machine that is switched off does not refuse the connection.
  const timer = setTimeout(() => sent.destroy(new Error(`${endpoint} does not answer`)), CONNECT_MS);
  sent.on("socket", (socket) => socket.on("connect", () => clearTimeout(timer)));
  sent.on("close", () => clearTimeout(timer));
  sent.end(typeof body === "object" ? JSON.stringify(body) : body);
  return sent;
}

export interface HttpResponse {
  readonly status: number;
  readonly body: Buffer;
  /** The endpoint that a redirect names. */
  readonly redirect?: string;
}

const RESPONSE_MS = 5000;

/** Sends a request, and reads its whole response. Undefined if that does not come in time. */
export function callMesos(host: Store, request: HttpRequest): Promise<HttpResponse | undefined> {
  return new Promise((done) => {
    const sent = sendToMesos(host, request);
    const finish = (result?: HttpResponse): void => {
      clearTimeout(timer);
      sent.destroy();
      done(result);
    };
    const timer = setTimeout(finish, RESPONSE_MS);
    sent.on("error", () => finish());
    sent.on("response", (response) => {
      const { likely = Buffer.alloc(0) } = request;
      // The body is the first `same` bytes of `likely`, and then these chunks.
      const chunks: Buffer[] = [];
      let same = 0;
      const redirect = /\/\/([^/]+)/.exec(response.headers.location ?? "")?.[1];
      response.on("data", (chunk: Buffer) => {
        if (chunks.length === 0 && chunk.equals(likely.subarray(same, same + chunk.length)))
          same += chunk.length;
        else chunks.push(chunk);
      });
      response.on("aborted", () => finish()).on("error", () => finish());
      response.on("end", () => {
        const isLikely = chunks.length === 0 && same === likely.length;
        const body = isLikely ? likely : Buffer.concat([likely.subarray(0, same), ...chunks]);
        finish({ status: response.statusCode ?? 0, body, redirect });
      });
    });
  });
}
