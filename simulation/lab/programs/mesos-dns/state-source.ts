import * as fs from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import { text as textOf } from "node:stream/consumers";
import type { DnsConfig } from "../../../mesos/dns/config";
import type { MesosState } from "../../../mesos/dns/records";
import { basicAuthorization } from "../../../mesos/http/basic-auth";

/**
 * The leading master's state, from the first master that answers.
 *
 * @param masters asked in this order, each for as long as `stateTimeoutSeconds`
 * @throws Error with the last master's failure, when none answers
 * @see https://github.com/AVENTER-UG/mesos-dns/blob/v0.9.3/records/state/client/cli.go
 */
export async function loadState(config: DnsConfig, masters: readonly string[]): Promise<MesosState> {
  const scheme = config.mesosHTTPSOn ? "https" : "http";
  let last = new Error("no masters given to fetch state.json");
  for (const master of masters) {
    const signal = AbortSignal.timeout(config.stateTimeoutSeconds * 1000);
    try {
      return await fetchState(`${scheme}://${master}/state`, {
        headers: headersOf(config),
        signal,
        ...tlsOf(config),
      });
    } catch (error) {
      last = new Error(`${master}: ${(error as Error).message}`);
      console.error(`ERROR: Failed to fetch state - trying next one. Error: ${last.message}`);
    }
  }
  throw last;
}

function headersOf({ mesosAuthentication, mesosCredentials }: DnsConfig): Record<string, string> {
  return mesosAuthentication === "basic" && mesosCredentials !== undefined
    ? { Authorization: basicAuthorization(mesosCredentials) }
    : {};
}

/** TLS options of a request. Without a CA file, it accepts every server certificate, like the real one. */
function tlsOf({ mesosHTTPSOn, caCertFile, certFile, keyFile }: DnsConfig): https.RequestOptions {
  if (!mesosHTTPSOn) return {};
  const read = (file: string | undefined) => (file ? fs.readFileSync(file) : undefined);
  const [ca, cert, key] = [caCertFile, certFile, keyFile].map(read);
  return { ca, cert, key, rejectUnauthorized: ca !== undefined };
}

/**
 * Requests the state, and follows the redirect of a master that does not lead. Like the real one, it then sends no credentials to
 * the other host.
 */
async function fetchState(url: string, options: https.RequestOptions, redirects = 1): Promise<MesosState> {
  const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
    (url.startsWith("https:") ? https : http).get(url, options, resolve).on("error", reject);
  });
  const { statusCode, statusMessage, headers } = response;
  const body = await textOf(response);
  if (statusCode === 307 && headers.location !== undefined && redirects > 0) {
    return fetchState(new URL(headers.location, url).href, { ...options, headers: {} }, redirects - 1);
  }
  if (statusCode !== 200) throw new Error(`${statusCode} ${statusMessage}`);
  return JSON.parse(body) as MesosState;
}
