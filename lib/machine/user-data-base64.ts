import type { Construct } from "constructs";
import { ValidationError } from "../errors";
import { hasPlaceholder } from "../private/placeholders";
import { type CloudConfig, cloudConfig, type Gzip, quickGzip } from "./cloud-config";

/** Maximum size of user-data on EC2, in bytes before base64. */
export const USER_DATA_LIMIT_BYTES = 16384;

/**
 * Returns the user-data for EC2: the cloud-config, gzipped and in base64.
 *
 * @throws ValidationError if it contains a token (its size would be unknown) or is too large
 */
export function userDataBase64(scope: Construct, config: CloudConfig, gzip: Gzip = quickGzip): string {
  const text = cloudConfig(config);
  if (hasPlaceholder(text)) {
    throw new ValidationError(
      scope,
      "user-data must not contain a token, got one; use a literal value, or let the machine fetch it",
    );
  }
  const bytes = gzip(text);
  if (bytes.length > USER_DATA_LIMIT_BYTES) {
    throw new ValidationError(
      scope,
      `user-data is ${bytes.length} bytes after gzip, but EC2 takes at most ${USER_DATA_LIMIT_BYTES}; ` +
        "give fewer or shorter routes in 'artifacts'",
    );
  }
  return bytes.toString("base64");
}

/**
 * The three texts, one of which ends any user-data with the same content, however it was compressed. Terraform cannot unpack user-data,
 * but gzip ends with 8 bytes for the checksum and the length of the content. Their base64 depends on the number of bytes before them.
 *
 * @see https://www.rfc-editor.org/rfc/rfc1952#section-2.3
 */
export function contentEndings(userData: string): string[] {
  const trailer = Buffer.from(userData, "base64").subarray(-8);
  return [0, 1, 2].map((before) =>
    Buffer.concat([Buffer.alloc(before), trailer])
      .toString("base64")
      .slice(Math.ceil((before * 8) / 6)),
  );
}
