import { cached } from "../model/cached";
import { parseJson } from "../model/definition";
import type { Clock, Web, WebResponse, WebRequest } from "../system/ports";
import { type AwsRequest, type Credentials, signedHeaders } from "./signature";

const METADATA = "http://169.254.169.254/latest";
const METADATA_LIMIT_SEC = 5;
const CALL_LIMIT_SEC = 20;

/** The life of a token of the metadata service. It is used for half of that. */
const TOKEN_SEC = 60;

/**
 * How long region, domain and credentials are used before they are read again. Credentials are valid for 5 minutes more.
 *
 * @see https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/instance-metadata-security-credentials.html
 */
const ACCESS_SEC = 60;

export interface Access {
  readonly region: string;
  readonly domain: string;
  /** The name of this machine's role. */
  readonly role: string;
  readonly credentials: Credentials;
}

/** The metadata service, and the services of AWS that this machine's role may use. Nothing here throws. */
export class Aws {
  /** Undefined on a machine without a role. */
  public readonly access: () => Promise<Access | undefined>;
  private readonly token;

  constructor(private readonly machine: { readonly clock: Clock; readonly web: Web }) {
    const life = { "x-aws-ec2-metadata-token-ttl-seconds": String(TOKEN_SEC) };
    this.token = cached(machine.clock, TOKEN_SEC / 2, () => this.queryMetadata("PUT", "api/token", life));
    this.access = cached(machine.clock, ACCESS_SEC, () => this.readAccess());
  }

  /** A value of the metadata service, or undefined if it has none. */
  public async metadata(path: string): Promise<string | undefined> {
    const token = await this.token();
    if (token === undefined) return undefined;
    return this.queryMetadata("GET", `meta-data/${path}`, { "x-aws-ec2-metadata-token": token });
  }

  /** Sends a signed request to a service in this machine's region. */
  public async call(
    service: string,
    own: AwsRequest["headers"],
    body: string,
    limitSec = CALL_LIMIT_SEC,
  ): Promise<WebResponse> {
    const access = await this.access();
    if (access === undefined) return { ok: false, text: "the metadata service has no credentials of a role" };
    const { region, domain, credentials } = access;
    const host = `${service}.${region}.${domain}`;
    const request = { service, region, headers: { ...own, host }, body };
    const headers = signedHeaders(request, credentials, this.machine.clock.now());
    return this.machine.web({
      method: "POST",
      url: `https://${host}/`,
      headers,
      body,
      limitSec,
    });
  }

  private async readAccess(): Promise<Access | undefined> {
    const paths = ["placement/region", "services/domain", "iam/security-credentials/"];
    const [region, domain, role] = await Promise.all(paths.map((path) => this.metadata(path)));
    if (!region || !domain || !role) return undefined;
    const text = await this.metadata(`iam/security-credentials/${role}`);
    const credentials = parseJson<Credentials>(text);
    return credentials?.Token ? { region, domain, role, credentials } : undefined;
  }

  private async queryMetadata(method: WebRequest["method"], path: string, headers: WebRequest["headers"]) {
    const url = `${METADATA}/${path}`;
    const { ok, text } = await this.machine.web({ method, url, headers, limitSec: METADATA_LIMIT_SEC });
    return ok ? text.trim() : undefined;
  }
}
