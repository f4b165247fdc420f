import { existsSync, readFileSync } from "node:fs";
import * as http from "node:http";
import type { SecureContext } from "node:tls";
import type { Web } from "./ports";

/** A machine that is switched off does not refuse the connection. */
const CONNECT_SEC = 5;

/** @param authorities the file with the certificates to trust. Node's built-in list lacks those that the machine's owner has added */
export function nodeWeb(authorities: string): Web {
  let secureContext: SecureContext | undefined;

  function open(url: string, options: http.RequestOptions): http.ClientRequest {
    if (!url.startsWith("https:")) return http.request(url, options);
    // TLS costs memory, so it is loaded only when needed.
    /* eslint-disable @typescript-eslint/no-require-imports */
    secureContext ??= (require("node:tls") as typeof import("node:tls")).createSecureContext({
      // A master of an existing cluster may have another Linux.
      ca: existsSync(authorities) ? readFileSync(authorities) : undefined,
    });
    const secure = { ...options, secureContext };
    return (require("node:https") as typeof http).request(url, secure);
    /* eslint-enable @typescript-eslint/no-require-imports */
  }

  const send: Web = ({ method, url, headers, body, limitSec }) =>
    new Promise((done, fail) => {
      const sent = open(url, { method, headers, agent: false }).on("error", fail);
      const limit = (seconds: number) => {
        const timer = setTimeout(
          () => sent.destroy(new Error(`no answer within ${seconds}s`)),
          seconds * 1000,
        );
        sent.on("close", () => clearTimeout(timer));
        return timer;
      };
      limit(limitSec);
      const connecting = limit(CONNECT_SEC);
      sent.on("socket", (socket) => socket.on("connect", () => clearTimeout(connecting)));
      sent.on("response", (response) => {
        const status = response.statusCode ?? 0;
        const ok = status >= 200 && status < 300;
        let text = "";
        response.setEncoding("utf8").on("data", (part: string) => (text += part));
        response.on("aborted", () => fail(new Error("the answer is cut off"))).on("error", fail);
        response.on("end", () => done({ ok, text: ok ? text : text || `status ${status}` }));
      });
      sent.end(body);
    });

  return (request) =>
    send(request).catch(({ message, code }: NodeJS.ErrnoException) => ({
      ok: false,
      text: `${request.url}: ${message || code}`,
    }));
}
