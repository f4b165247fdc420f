/** Sends an agent's requests with curl, which knows the machine's proxies and certificates. */
import { type RegistryResponse, hostOf, type Request } from "../../../lib/contracts/registry-client";

/** Runs a program to its end. */
export type Run = (
  command: readonly [program: string, ...args: string[]],
  input?: string,
) => { readonly status: number | null; readonly stdout: string; readonly stderr: string };

const OPTIONS =
  "--silent --show-error --globoff --proto =http,https --include --location --connect-timeout 10 --max-time 60";

/** Separates the body from the URL that gave it. */
const MARK = "\nanswered by ";

const PAUSES_SEC = [1, 3];

/** Repeats a request if the registry is busy or does not answer. */
export class Curl {
  /**
   * @param onlyIpv4 set after a rate limit, which a server may share with its neighbours over IPv6
   * @see https://github.com/docker/hub-feedback/issues/2464
   */
  constructor(
    private readonly run: Run,
    public onlyIpv4: boolean,
  ) {}

  public send(request: Request): RegistryResponse {
    let response = this.sendOnce(request);
    for (const pause of PAUSES_SEC) {
      if (response.status === 429) this.onlyIpv4 = true;
      // This machine may have no IPv4.
      else if (response.problem !== undefined) this.onlyIpv4 = false;
      else if (response.status < 500) break;
      this.run(["sleep", `${pause}`]);
      response = this.sendOnce(request);
    }
    return response;
  }

  private sendOnce({ url, headers, isHead }: Request): RegistryResponse {
    const options = OPTIONS.split(" ").concat(isHead ? "--head" : [], this.onlyIpv4 ? "--ipv4" : []);
    // Logins go through the standard input, because other users can read arguments.
    const { status, stdout, stderr } = this.run(
      ["curl", ...options, "--header", "@-", "--write-out", `${MARK}%{url_effective}`, url],
      headers.join("\n"),
    );
    if (status !== 0) {
      const cause = stderr.match(/curl: \(.*/g)?.pop() ?? stderr;
      return { status: 0, challenge: "", body: "", problem: `${hostOf(url)} does not answer: ${cause}` };
    }
    const end = stdout.lastIndexOf(MARK);
    const [response, last] = [lastResponse(stdout.slice(0, end)), stdout.slice(end + MARK.length)];
    const isOtherRegistry = response.challenge !== "" && hostOf(last) !== hostOf(url);
    return isOtherRegistry ? { ...response, url: last } : response;
  }
}

/** @param text a response with its headers, and with those of redirects and proxies before it */
function lastResponse(text: string): RegistryResponse {
  const [heads = "", head = ""] = /^(HTTP\/.*?\r\n\r\n)+/s.exec(text) ?? [];
  return {
    status: Number(/^\S+ (\d+)/.exec(head)?.[1] ?? 0),
    type: /^content-type: *([^;\s]*)/im.exec(head)?.[1],
    digest: /^docker-content-digest: *(sha256:[0-9a-f]{64})\s/im.exec(head)?.[1],
    challenge: (head.match(/^www-authenticate:.*/gim) ?? []).join("\n"),
    body: text.slice(heads.length),
  };
}
