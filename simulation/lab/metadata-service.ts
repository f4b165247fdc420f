import { randomBytes } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";

/** Address of the metadata service. */
export const METADATA_ADDRESS = "169.254.169.254";

const TOKEN_PATH = "/latest/api/token";
const ROOT = "/latest/meta-data/";
const TOKEN_HEADER = "x-aws-ec2-metadata-token";
const MAX_TTL_SECONDS = 21_600;

/** Metadata of an instance, by path below `meta-data/`. */
export type InstanceMetadata = Readonly<Record<string, string>>;

/** An answer before it is sent. */
interface MetadataResponse {
  readonly status: number;
  readonly body: string;
}

/** A token, valid for a limited time and only for the address that requested it. */
interface Token {
  readonly address: string;
  readonly expires: number;
}

/**
 * The metadata service of EC2, version 2: it answers nothing without a token.
 *
 * @see https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/configuring-instance-metadata-service.html
 */
export class MetadataService {
  private readonly instances = new Map<string, InstanceMetadata>();
  private readonly tokens = new Map<string, Token>();

  /** Registers the instance at an address. */
  public register(address: string, metadata: InstanceMetadata): void {
    this.instances.set(address, metadata);
  }

  /**
   * Answers a request with the metadata of the instance that sent it.
   *
   * @param more metadata that it has at the moment
   */
  public serve(request: IncomingMessage, response: ServerResponse, more: InstanceMetadata = {}): void {
    const { status, body } = this.respond(request, request.socket.remoteAddress ?? "", more);
    response.writeHead(status, { "content-type": "text/plain" }).end(body);
  }

  private respond(request: IncomingMessage, address: string, more: InstanceMetadata): MetadataResponse {
    const path = request.url ?? "";
    const instance = this.instances.get(address);
    if (instance === undefined) return { status: 404, body: "" };
    if (request.method === "PUT" && path === TOKEN_PATH) return this.newToken(request, address);
    if (request.method !== "GET") return { status: 405, body: "" };
    if (!this.isValid(request.headers[TOKEN_HEADER], address)) return { status: 401, body: "" };
    return path.startsWith(ROOT)
      ? valueAt({ ...instance, ...more }, path.slice(ROOT.length))
      : { status: 404, body: "" };
  }

  private newToken(request: IncomingMessage, address: string): MetadataResponse {
    const seconds = Number(request.headers[`${TOKEN_HEADER}-ttl-seconds`]);
    if (!Number.isInteger(seconds) || seconds < 1 || seconds > MAX_TTL_SECONDS)
      return { status: 400, body: "" };
    const token = randomBytes(42).toString("base64");
    this.tokens.set(token, { address, expires: Date.now() + seconds * 1000 });
    return { status: 200, body: token };
  }

  private isValid(given: string | string[] | undefined, address: string): boolean {
    const token = this.tokens.get(String(given));
    return token !== undefined && token.address === address && token.expires > Date.now();
  }
}

/** A value, or the names below a folder. The name of a folder ends with a slash. */
function valueAt(metadata: InstanceMetadata, path: string): MetadataResponse {
  const value = metadata[path];
  if (value !== undefined) return { status: 200, body: value };
  const folder = path === "" || path.endsWith("/") ? path : `${path}/`;
  const names = Object.keys(metadata)
    .filter((key) => key.startsWith(folder))
    .map((key) => key.slice(folder.length).replace(/\/.*/, "/"));
  if (names.length === 0) return { status: 404, body: "" };
  return { status: 200, body: [...new Set(names)].sort().join("\n") };
}
