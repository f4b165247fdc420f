import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";

/** One request S3 has answered. */
export interface S3Request {
  readonly method: string;
  /** Bucket and key. */
  readonly path: string;
  readonly accessKey: string | undefined;
  readonly sessionToken: string | undefined;
}

/** Variables with a login that it accepts. */
export const S3_LOGIN = { AWS_ACCESS_KEY_ID: "AKIAKEY", AWS_SECRET_ACCESS_KEY: "x" };

const SKIPS = {
  skip_credentials_validation: true,
  skip_requesting_account_id: true,
  skip_metadata_api_check: true,
};

/** As much of S3 as Terraform's backend needs, on loopback: objects by bucket and key, and who asked for them. */
export class SimulatedS3 {
  /** Starts one; close it when done. */
  static async start(): Promise<SimulatedS3> {
    const s3 = new SimulatedS3();
    await new Promise<void>((done) => s3.server.listen(0, "127.0.0.1", done));
    return s3;
  }

  readonly objects = new Map<string, string>();
  readonly requests: S3Request[] = [];
  /** Whether the session expires with a request: that one is refused, and every later one while this is set. */
  expires: ((request: S3Request) => boolean) | undefined;
  private isExpired = false;
  private readonly server = createServer((request, response) => void this.answer(request, response));

  get port(): number {
    return (this.server.address() as AddressInfo).port;
  }

  get url(): string {
    return `http://127.0.0.1:${this.port}`;
  }

  /** The shop's `context.state` for its bucket `states`. The login must be in the environment: `S3_LOGIN`. */
  shopState(): object {
    return { backend: "s3", ...this.place(), ...SKIPS };
  }

  /** A backend for a state in its bucket `states`, as Terraform writes it. */
  backend(key: string): object {
    return { s3: { ...this.place(), key, ...SKIPS, access_key: "AKIAKEY", secret_key: "x" } };
  }

  /** Stops listening. */
  close(): Promise<void> {
    this.server.closeAllConnections();
    return new Promise((done) => this.server.close(() => done()));
  }

  private place(): object {
    return { bucket: "states", region: "eu-west-1", endpoints: { s3: this.url }, use_path_style: true };
  }

  private listing(bucket: string, prefix: string): string {
    const paths = [...this.objects.keys()].filter((path) => path.startsWith(bucket + prefix));
    const keys = paths.map((path) => `<Contents><Key>${path.slice(bucket.length)}</Key></Contents>`);
    return `<ListBucketResult><KeyCount>${keys.length}</KeyCount><IsTruncated>false</IsTruncated>${keys.join("")}</ListBucketResult>`;
  }

  private async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = "", url = "", headers } = request;
    const { pathname, searchParams } = new URL(url, this.url);
    const path = decodeURIComponent(pathname);
    const accessKey = /Credential=([^/]+)/.exec(headers.authorization ?? "")?.[1];
    const sessionToken = headers["x-amz-security-token"]?.toString();
    this.requests.push({ method, path, accessKey, sessionToken });
    const body = (await request.toArray()).join("");
    this.isExpired ||= this.expires?.({ method, path, accessKey, sessionToken }) === true;
    const object = this.objects.get(path);
    const xml = (status: number, text: string) =>
      response.writeHead(status, { "content-type": "application/xml" }).end(method === "HEAD" ? "" : text);
    if (this.expires !== undefined && this.isExpired) {
      xml(400, "<Error><Code>ExpiredToken</Code><Message>The provided token has expired.</Message></Error>");
    } else if (searchParams.has("list-type")) {
      xml(200, this.listing(path.replace(/\/?$/, "/"), searchParams.get("prefix") ?? ""));
    } else if (method === "PUT" && headers["if-none-match"] === "*" && object !== undefined) {
      // how Terraform notices that somebody else holds the lock
      xml(412, "<Error><Code>PreconditionFailed</Code><Message>The object exists.</Message></Error>");
    } else if (method === "PUT") {
      this.objects.set(path, body);
      response.writeHead(200, { etag: '"1"' }).end();
    } else if (method === "DELETE") {
      this.objects.delete(path);
      response.writeHead(204).end();
    } else if (object === undefined) {
      xml(404, "<Error><Code>NoSuchKey</Code><Message>The specified key does not exist.</Message></Error>");
    } else {
      const length = Buffer.byteLength(object);
      response.writeHead(200, { etag: '"1"', "content-length": length });
      response.end(method === "HEAD" ? "" : object);
    }
  }
}
