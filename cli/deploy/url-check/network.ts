/** The only code with which the check of URLs sends requests or looks names up. */
import { execFile } from "node:child_process";
import { Resolver } from "node:dns/promises";
import { isIP } from "node:net";
import { promisify } from "node:util";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { sshArgs } from "../../../client/cluster/ssh/ssh-args";
import { givenUrl } from "../../../client/terminal/cluster-url";
import { isSimulation } from "../../../lib/contracts/simulated-shell";

/** Environment variable that turns the check off, with the value `off`. */
export const CHECK_VARIABLE = "CDKTF_MESOS_URL_CHECK";

/** Time limit of each request, in seconds. A lookup gets half of it. */
export const LIMIT_SEC = 5;

/** A longer answer is cut off. */
const MOST_BYTES = 131_072;

/** The result of a request. */
export interface Reply {
  /** HTTP status; undefined without an answer. */
  readonly status?: number;
  /** The start of the response, with its headers. */
  readonly text: string;
  /** Exit code of curl, and its message. */
  readonly code?: number;
  readonly error: string;
}

/** A way to reach a cluster. */
export interface Network {
  /** Whether it has neither HTTPS nor `cidrs`, like a rehearsal. */
  readonly isSimulated?: boolean;
  request(url: string, curlOptions?: readonly string[]): Promise<Reply>;
  /** The IPv4 and IPv6 addresses of a name; none if the lookup fails. */
  lookUp(name: string): Promise<string[]>;
}

/**
 * The network that this process may use; undefined if the check is off.
 *
 * The names and addresses of a simulation belong to strangers. So there, all requests go to the port of this computer that forwards to
 * the simulated router, and without such a port there are none.
 */
export function allowedNetwork(signal?: AbortSignal): Network | undefined {
  const { env } = process;
  if (env[CHECK_VARIABLE] === "off") return undefined;
  if (!isSimulation(env)) return { request: (url, options = []) => curl(url, options, signal), lookUp };
  const front = /^http:\/\/(127\.0\.0\.1:\d+)$/.exec(givenUrl() ?? "")?.[1];
  if (front === undefined) return undefined;
  return {
    isSimulated: true,
    request: (url) => curl(url, ["--noproxy", "*", "--connect-to", `::${front}`], signal),
    lookUp: async () => ["127.0.0.1"],
  };
}

/** Unlike Node, curl uses the user's proxy and the system's certificate authorities. It follows no redirect, and reads no `.curlrc`. */
export function curl(url: string, options: readonly string[], signal?: AbortSignal): Promise<Reply> {
  const args = [
    ...["--disable", "--silent", "--show-error", "--globoff", "--include", "--user-agent", "cdktf-mesos"],
    ...["--proto", "=http,https", "--max-time", String(LIMIT_SEC), ...options, "--url", url],
  ];
  // after its own limit, curl may still wait for a lookup
  const limits = { signal, timeout: (LIMIT_SEC + 1) * 1000, maxBuffer: MOST_BYTES };
  return new Promise((resolve) => {
    execFile("curl", args, limits, (failure, text, stderr) => {
      const code = typeof failure?.code === "number" ? failure.code : undefined;
      const error =
        /^curl: \(\d+\) (.*)/m.exec(stderr)?.[1] ?? `curl has failed: ${failure?.code ?? "timeout"}`;
      resolve({ status: statusIn(text, code), text, code, error });
    });
  });
}

/** A proxy's answer to CONNECT comes first, and must not pass for the page. A page that has begun counts, even if it never ends. */
function statusIn(text: string, code?: number): number | undefined {
  const [headers = "", status] = /^(?:HTTP\/\S+ (\d{3})[^]*?\r\n\r\n)+/.exec(text) ?? [];
  return status === undefined || (code !== undefined && headers === text) ? undefined : Number(status);
}

/** Asks DNS directly, because a lookup by the system cannot be cancelled. */
export async function lookUp(name: string, resolver = new Resolver()): Promise<string[]> {
  if (isIP(name)) return [name];
  const timer = setTimeout(() => resolver.cancel(), LIMIT_SEC * 500);
  const answers = await Promise.allSettled([resolver.resolve4(name), resolver.resolve6(name)]);
  clearTimeout(timer);
  return answers.flatMap((answer) => (answer.status === "fulfilled" ? answer.value : []));
}

/**
 * The IPv4 address of this computer as the first master sees it; undefined through a bastion or a tunnel.
 *
 * @throws Error if the login fails
 */
export async function ownAddress(cluster: DeployedCluster): Promise<string | undefined> {
  const [master] = cluster.masters;
  if (master === undefined || cluster.bastion !== undefined) return undefined;
  const args = ["-n", ...sshArgs(cluster, master), "printenv SSH_CONNECTION"];
  const { stdout } = await promisify(execFile)("ssh", args, { timeout: LIMIT_SEC * 1000 });
  return /^(?!127\.)(\d+(?:\.\d+){3}) \d+ \S+ \d+$/m.exec(stdout)?.[1];
}
