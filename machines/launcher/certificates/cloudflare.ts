/**
 * The records of DNS-01 at Cloudflare, with the variables that lego's own provider takes.
 *
 * @see https://developers.cloudflare.com/api/resources/dns/subresources/records/
 * @see https://go-acme.github.io/lego/dns/cloudflare/
 */
import { parseJson } from "../../runtime/model/definition";
import type { Processes } from "../../runtime/system/ports";

const API = "https://api.cloudflare.com/client/v4";
const TTL_SEC = 120;
const FIX = "check CF_DNS_API_TOKEN in 'router.dnsEnvironment'";

type Variables = Readonly<Record<string, string | undefined>>;

/** A zone or a record. */
interface Entry {
  readonly id: string;
  readonly content?: string;
}

interface ApiResponse {
  readonly success?: boolean;
  readonly errors?: readonly { readonly message: string }[];
  readonly result: readonly Entry[];
}

type ApiCall = (method: string, path: string, body?: object) => Promise<readonly Entry[]>;

/**
 * Carries out a call of lego: `present` or `cleanup`, the name of the record, and its value.
 *
 * @throws Error that begins with "Cloudflare", which becomes the reason in `status`
 */
export async function changeRecord(
  processes: Processes,
  variables: Variables,
  [action, fqdn = "", value]: readonly string[],
): Promise<void> {
  const name = fqdn.replace(/\.$/, "");
  const records = `/zones/${await zoneOf(name, client(processes, variables, "ZONE"))}/dns_records`;
  const request = client(processes, variables, "DNS");
  const found = await request("GET", `${records}?type=TXT&name=${encodeURIComponent(name)}`);
  const ours = found.filter(({ content }) => content?.replace(/"/g, "") === value);
  if (action === "cleanup") for (const { id } of ours) await request("DELETE", `${records}/${id}`);
  else if (ours.length === 0)
    await request("POST", records, { type: "TXT", name, content: `"${value}"`, ttl: TTL_SEC });
}

/** The id of the innermost zone that has this name. */
async function zoneOf(name: string, request: ApiCall): Promise<string> {
  for (let domain = name; domain.includes("."); domain = domain.replace(/^[^.]*\./, "")) {
    const [zone] = domain.startsWith("_")
      ? []
      : await request("GET", `/zones?name=${encodeURIComponent(domain)}`);
    if (zone !== undefined) return zone.id;
  }
  throw new Error(`Cloudflare has no zone for ${name} that the token may read`);
}

/** curl follows the host's proxy. It gets the token on its input, where other processes do not see it. */
function client(processes: Processes, variables: Variables, purpose: "ZONE" | "DNS"): ApiCall {
  const setting = (name: string) => variables[`CLOUDFLARE_${name}`] ?? variables[`CF_${name}`];
  const token = setting(`${purpose}_API_TOKEN`) ?? setting("DNS_API_TOKEN");
  const [email, key] = [setting("EMAIL") ?? setting("API_EMAIL"), setting("API_KEY")];
  if (!token && !(email && key)) throw new Error(`Cloudflare needs a token; ${FIX}`);
  const input = token ? `Authorization: Bearer ${token}\n` : `X-Auth-Email: ${email}\nX-Auth-Key: ${key}\n`;
  return async (method, path, body) => {
    const args = [
      ...["--silent", "--show-error", "--max-time", "30", "--request", method, "--header", "@-"],
      ...(body ? ["--header", "Content-Type: application/json", "--data", JSON.stringify(body)] : []),
      ...["--url", `${setting("BASE_URL") ?? API}${path}`],
    ];
    const { stdout, stderr } = await processes.run("curl", args, { input });
    const response = parseJson<ApiResponse>(stdout);
    if (response?.success) return response.result;
    if (response?.errors === undefined)
      throw new Error(`Cloudflare does not answer: ${stderr.trim() || "got no JSON"}`);
    throw new Error(
      `Cloudflare answers: ${response.errors.map(({ message }) => message).join(", ")}; ${FIX}`,
    );
  };
}
