import type { Aws } from "../../runtime/aws/aws";
import { parseJson } from "../../runtime/model/definition";
import type { Batch } from "./log-batches";

interface Answer {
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
  const put = () => ask(aws, "PutLogEvents", { logGroupName, ...batch });
  let answer = await put();
  if (answer.error?.includes("ResourceNotFoundException")) {
    const { error } = await ask(aws, "CreateLogStream", { logGroupName, logStreamName: batch.logStreamName });
    if (error !== undefined) throw new Error(error);
    answer = await put();
  }
  const { error, rejected } = answer;
  if (error === undefined)
    return (
      rejected && `CloudWatch has dropped lines that are too old or too new: ${JSON.stringify(rejected)}`
    );
  if (!/InvalidParameterException|SerializationException/.test(error)) throw new Error(error);
  return `CloudWatch has refused a batch of ${batch.logEvents.length} lines, which is left out: ${error}`;
}

async function ask(
  aws: Aws,
  action: string,
  request: object,
): Promise<{ error?: string; rejected?: object }> {
  const headers = { "content-type": "application/x-amz-json-1.1", "x-amz-target": `Logs_20140328.${action}` };
  const { ok, text } = await aws.call("logs", headers, JSON.stringify(request));
  const answer = parseJson<Answer>(text) ?? {};
  if (ok) return { rejected: answer.rejectedLogEventsInfo };
  const error = [answer.__type, answer.message ?? answer.Message].filter(Boolean).join(": ") || text;
  // After its first line, an error about a wrong signature repeats the request, with the session token.
  return { error: error.split("\n")[0] };
}
