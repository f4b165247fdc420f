import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";

/** Holds the Terraform state of one project in memory, for Terraform's backend `http`. */
export interface StateServer {
  /** Address for the backend. */
  readonly url: string;
  /**
   * The state as Terraform sent it last.
   *
   * @throws Error when Terraform has sent none
   */
  state(): string;
  close(): void;
}

/**
 * Starts it on loopback. Terraform sends the state every 20 seconds and at the end of a run. It would rewrite a file after each
 * resource, which takes most of the processor time when there are hundreds.
 *
 * @see https://developer.hashicorp.com/terraform/language/backend/http
 */
export async function startStateServer(): Promise<StateServer> {
  let state: string | undefined;
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      if (request.method === "POST") state = body;
      response.statusCode = request.method === "GET" && state === undefined ? 404 : 200;
      response.end(request.method === "GET" ? state : undefined);
    });
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    state: () => {
      if (state === undefined) throw new Error("Terraform has sent no state");
      return state;
    },
    close: () => server.close(),
  };
}
