import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { Server } from "node:net";
import { buffer } from "node:stream/consumers";
import { type Access, type Iam, REGION, type Session } from "../../../simulation/lab/iam";
import { xml } from "../../../simulation/lab/sts";

/** A request that was allowed. */
export interface S3Request {
  readonly method: string;
  readonly bucket: string;
  readonly key: string;
  readonly session: Session;
  /** In milliseconds since 1970. */
  readonly time: number;
}

/** As much of S3 as restic needs, in memory. Every bucket exists, and the lab's IAM decides on each request. */
export class S3Server {
  public readonly allowed: S3Request[] = [];
  /** A line with the error code and the client for each other request. */
  public readonly refused: string[] = [];
  /** The answer to an allowed request waits for this. */
  public delay?: (request: S3Request) => Promise<unknown>;
  private readonly buckets = new Map<string, Map<string, Buffer>>();

  constructor(
    private readonly iam: Iam,
    public readonly listener: Server,
  ) {
    const server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
      this.serve(request, response).catch(() => response.destroy());
    });
    listener.on("connection", (socket) => server.emit("connection", socket));
  }

  private async serve(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
    const { method = "", url = "", headers } = request;
    const { pathname, searchParams } = new URL(url, "http://s3");
    const [, bucket = "", key = ""] = /^\/([^/]*)\/?(.*)$/.exec(pathname) ?? [];
    const body = await buffer(request);
    const asksForRegion = searchParams.has("location");
    const access = accessOf(method, bucket, key);
    const session = asksForRegion
      ? this.iam.authorize({ ...access, action: "s3:GetBucketLocation" }, request, body, "us-east-1")
      : this.iam.authorize(access, request, body);
    if ("code" in session) {
      this.refused.push(`${session.code} for ${method} ${url} by ${headers["user-agent"]}`);
      return response.writeHead(403).end(xml({ Error: { Code: session.code, Message: session.message } }));
    }
    const allowed = { method, bucket, key, session, time: Date.now() };
    this.allowed.push(allowed);
    await this.delay?.(allowed);

    const objects = this.buckets.get(bucket) ?? new Map<string, Buffer>();
    this.buckets.set(bucket, objects);
    if (asksForRegion) return response.end(xml({ LocationConstraint: REGION }));
    if (key === "") return response.end(list(objects, searchParams.get("prefix") ?? ""));
    if (method === "PUT")
      objects.set(key, "x-amz-decoded-content-length" in headers ? joinChunks(body) : body);
    else if (method === "DELETE") objects.delete(key);
    else return send(objects.get(key), headers.range, response);
    return response.writeHead(method === "PUT" ? 200 : 204).end();
  }
}

function accessOf(method: string, bucket: string, key: string): Access {
  if (key === "") return { action: "s3:ListBucket", resource: `arn:aws:s3:::${bucket}` };
  const action = { PUT: "s3:PutObject", DELETE: "s3:DeleteObject" }[method] ?? "s3:GetObject";
  return { action, resource: `arn:aws:s3:::${bucket}/${key}` };
}

function list(objects: ReadonlyMap<string, Buffer>, prefix: string): string {
  const found = [...objects].filter(([key]) => key.startsWith(prefix));
  return xml({ ListBucketResult: { Contents: found.map(([Key, { length }]) => ({ Key, Size: length })) } });
}

function send(object: Buffer | undefined, range: string | undefined, response: ServerResponse): unknown {
  if (object === undefined) return response.writeHead(404).end(xml({ Error: { Code: "NoSuchKey" } }));
  const [, first = 0, last = object.length] = /^bytes=(\d+)-(\d+)?$/.exec(range ?? "") ?? [];
  const part = object.subarray(Number(first), Number(last) + 1);
  const headers = { "Content-Length": part.length, "Last-Modified": new Date().toUTCString() };
  return response.writeHead(range === undefined ? 200 : 206, headers).end(part);
}

/** @see https://docs.aws.amazon.com/AmazonS3/latest/API/sigv4-streaming.html */
function joinChunks(body: Buffer): Buffer {
  const start = body.indexOf("\r\n") + 2;
  const end = start + parseInt(body.toString("ascii", 0, start), 16);
  if (!(end > start)) return Buffer.alloc(0);
  return Buffer.concat([body.subarray(start, end), joinChunks(body.subarray(end + 2))]);
}
