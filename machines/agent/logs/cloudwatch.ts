import type { Aws } from "../../runtime/aws/aws";
import { parseJson } from "../../runtime/model/definition";
import type { Batch } from "./log-batches";

interface CloudWatchResponse {
  readonly __type?: string;
  readonly message?: string;
  readonly Message?: string;
  readonly rejectedLogEventsInfo?: object;
}

/**
 * Puts a batch into its stream, and creates that first if there is none.
 *
 * @returns a warning if lines are lost for good
 * @throws Error if it may succeed later
 */
export async function putBatch(aws: Aws, logGroupName: string, batch: Batch): Promise<string | undefined> {
  const put = () => callCloudWatch(aws, "PutLogEvents", { logGroupName, ...batch });
  let response = await put();
  if (response.error?.includes("ResourceNotFoundException")) {
    const { error } = await callCloudWatch(aws, "CreateLogStream", {
      logGroupName,
      logStreamName: batch.logStreamName,
    });
    if (error !== undefined) throw new Error(error);
    response = await put();
  }
  const { error, rejected } = response;
  if (error === undefined)
    return (
      rejected && `CloudWatch has dropped lines that are too old or too new: ${JSON.stringify(rejected)}`
    );
  if (!/InvalidParameterException|SerializationException/.test(error)) throw new Error(error);
  return `CloudWatch has refused a batch of ${batch.logEvents.length} lines, which is left out: ${error}`;
}

async function callCloudWatch(
  aws: Aws,
  action: string,
  request: object,
): Promise<{ error?: string; rejected?: object }> {
  const headers = { "content-type": "application/x-amz-json-1.1", "x-amz-target": `Logs_20140328.${action}` };
  const { ok, text } = await aws.call("logs", headers, JSON.stringify(request));
  const response = parseJson<CloudWatchResponse>(text) ?? {};
  if (ok) return { rejected: response.rejectedLogEventsInfo };
  const error = [response.__type, response.message ?? response.Message].filter(Boolean).join(": ") || text;
  // After its first line, an error about a wrong signature repeats the request, with the session token.
  return { error: error.split("\n")[0] };
}
