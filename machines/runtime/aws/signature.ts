import { createHmac } from "node:crypto";
import { sha256 } from "../../../lib/contracts/hash";

/** The credentials of a role, as the metadata service gives them. */
export interface Credentials {
  readonly AccessKeyId: string;
  readonly SecretAccessKey: string;
  readonly Token: string;
}

/** A POST to the path `/` of a service. */
export interface AwsRequest {
  readonly service: string;
  readonly region: string;
  /** With `host`. The names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

const ALGORITHM = "AWS4-HMAC-SHA256";

const hmac = (key: string | Buffer, text: string): Buffer => createHmac("sha256", key).update(text).digest();

/**
 * The headers of a request, with its signature.
 *
 * @param now seconds since 1970
 * @see https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_sigv-create-signed-request.html
 */
export function signedHeaders(
  request: AwsRequest,
  credentials: Credentials,
  now: number,
): Record<string, string> {
  const time = new Date(now * 1000).toISOString().replace(/[-:]|\.\d+/g, "");
  const headers: Record<string, string> = {
    ...request.headers,
    "x-amz-date": time,
    "x-amz-security-token": credentials.Token,
  };
  const names = Object.keys(headers).sort();
  const lines = names.map((name) => `${name}:${headers[name]}`);
  const canonical = ["POST", "/", "", ...lines, "", names.join(";"), sha256(request.body)].join("\n");
  const scope = [time.slice(0, 8), request.region, request.service, "aws4_request"];
  const key = scope.reduce<string | Buffer>(hmac, `AWS4${credentials.SecretAccessKey}`);
  const signature = hmac(key, [ALGORITHM, time, scope.join("/"), sha256(canonical)].join("\n")).toString(
    "hex",
  );
  const credential = [credentials.AccessKeyId, ...scope].join("/");
  const authorization = `${ALGORITHM} Credential=${credential}, SignedHeaders=${names.join(";")}, Signature=${signature}`;
  return { ...headers, authorization };
}
