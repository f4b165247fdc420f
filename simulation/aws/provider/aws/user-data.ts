import { CloudError } from "../problem";
import type { Fields } from "../value";
import { text } from "./checks";

/**
 * Maximum size of user data in EC2, in bytes before base64.
 *
 * @see https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/instancedata-add-user-data.html
 */
const LIMIT_BYTES = 16384;

/** Refuses user data that is larger than EC2 allows. */
export function refuseUserData(object: Fields): void {
  const bytes = Math.max(
    Buffer.byteLength(text(object.user_data) ?? ""),
    Buffer.from(text(object.user_data_base64) ?? "", "base64").length,
  );
  if (bytes <= LIMIT_BYTES) return;
  throw new CloudError(
    "InvalidParameterValue",
    `User data is limited to ${LIMIT_BYTES} bytes, got ${bytes} after base64 decoding`,
  );
}
