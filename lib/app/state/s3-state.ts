import { S3_STATE, type S3State } from "../settings/s3-state";

/**
 * Checks `context.state` of cdktf.json.
 *
 * @throws Error naming the option, the rule and the fix; also the value, unless it may be a secret
 */
export function readS3State(context: unknown): S3State {
  return S3_STATE.read(context, "state");
}
