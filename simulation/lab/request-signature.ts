/**
 * Checks signatures as AWS does. It shares no code with our signers, so that their faults show.
 *
 * @see https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_sigv-create-signed-request.html
 */
import { createHmac } from "node:crypto";
import type { IncomingMessage } from "node:http";
import { sha256 } from "../../lib/contracts/hash";

/** A request without its body. */
export type RequestHead = Pick<IncomingMessage, "method" | "url" | "headers">;

/** The values from which the key of a signature is derived, besides the day. */
interface SigningKey {
  readonly secret: string;
  readonly region: string;
  readonly service: string;
}

/** The id of the access key that a request names, or an empty text. */
export function accessKeyOf({ headers }: RequestHead): string {
  return /Credential=(\w+)\//.exec(headers.authorization ?? "")?.[1] ?? "";
}

/** Whether a request has the right signature, and that covers its session token. curl 7.81 leaves the token out. */
export function isSigned(
  { method, url = "", headers }: RequestHead,
  body: Buffer,
  { secret, region, service }: SigningKey,
): boolean {
  const [, signed = "", signature] =
    /SignedHeaders=([^,]*), ?Signature=(\w+)$/.exec(headers.authorization ?? "") ?? [];
  const names = signed.split(";");
  if (!names.includes("host") || !names.includes("x-amz-security-token")) return false;
  const [path, query = ""] = url.split("?");
  const canonical = [
    method,
    path,
    canonicalQuery(query),
    ...names.map((name) => `${name}:${String(headers[name])}`),
    "",
    signed,
    headers["x-amz-content-sha256"] ?? sha256(body),
  ].join("\n");
  const time = String(headers["x-amz-date"]);
  const scope = [time.slice(0, 8), region, service, "aws4_request"];
  const key = scope.reduce<string | Buffer>(hmac, `AWS4${secret}`);
  const text = ["AWS4-HMAC-SHA256", time, scope.join("/"), sha256(canonical)].join("\n");
  return signature === hmac(key, text).toString("hex");
}

function canonicalQuery(query: string): string {
  const parameters = new URLSearchParams(query);
  parameters.sort();
  return [...parameters].map((pair) => pair.map(encodeURIComponent).join("=")).join("&");
}

function hmac(key: string | Buffer, text: string): Buffer {
  return createHmac("sha256", key).update(text).digest();
}
