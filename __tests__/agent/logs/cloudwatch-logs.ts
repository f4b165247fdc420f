/** A line in a stream. */
export interface LogEvent {
  /** Milliseconds since 1970. */
  readonly timestamp: number;
  readonly message: string;
}

/** A request for one stream, and the events of a batch. */
interface LogRequest {
  readonly logGroupName: string;
  readonly logStreamName: string;
  readonly logEvents: readonly LogEvent[];
}

const DAY_MS = 86_400_000;

/**
 * CloudWatch Logs, with its limits.
 *
 * @see https://docs.aws.amazon.com/AmazonCloudWatchLogs/latest/APIReference/API_PutLogEvents.html
 */
export class CloudWatchLogs {
  /** Events of each stream, in the order they came. */
  public readonly streams: Record<string, LogEvent[]> = {};
  /** Names of the streams of all batches that were taken. */
  public readonly batches: string[] = [];
  /** Errors that answer the next requests for batches, instead of taking them. */
  public errors: { readonly __type: string; readonly message?: string }[] = [];

  /** @param group name of the only log group */
  constructor(public group: string) {}

  /** Texts of a stream. */
  public messages(stream: string): string[] {
    return (this.streams[stream] ?? []).map(({ message }) => message);
  }

  /** An error has a `__type`. */
  public answer(action: string, body: string): object {
    const request = JSON.parse(body) as LogRequest;
    const { logGroupName: group, logStreamName: stream, logEvents: events } = request;
    if (group !== this.group) return notFound("The specified log group does not exist.");
    switch (action) {
      case "Logs_20140328.CreateLogStream":
        if (this.streams[stream] !== undefined) return { __type: "ResourceAlreadyExistsException" };
        if (!/^[^:*]{1,512}$/.test(stream)) return invalid("logStreamName");
        this.streams[stream] = [];
        return {};
      case "Logs_20140328.PutLogEvents":
        return this.errors.shift() ?? this.take(stream, events);
      default:
        return { __type: "UnknownOperationException" };
    }
  }

  private take(stream: string, events: readonly LogEvent[]): object {
    const taken = this.streams[stream];
    if (taken === undefined) return notFound("The specified log stream does not exist.");
    const problem = batchProblem(events);
    if (problem !== undefined) return invalid(problem);
    taken.push(...events);
    this.batches.push(stream);
    return { nextSequenceToken: "1" };
  }
}

function notFound(message: string): object {
  return { __type: "ResourceNotFoundException", message };
}

function invalid(message: string): object {
  return { __type: "InvalidParameterException", message };
}

function batchProblem(events: readonly LogEvent[]): string | undefined {
  const sizes = events.map(({ message }) => Buffer.byteLength(message) + 26);
  const times = events.map(({ timestamp }) => timestamp);
  if (events.length < 1 || events.length > 10_000) return `${events.length} events`;
  if (Math.min(...sizes) === 26) return "an empty event";
  if (Math.max(...sizes) > 256 * 1024) return "an event of more than 256 KiB";
  if (sizes.reduce((sum, size) => sum + size) > 1_048_576) return "a batch of more than 1 MiB";
  if (times.some((time, index) => time < (times[index - 1] ?? 0))) return "events are not in order of time";
  if ((times.at(-1) ?? 0) - (times[0] ?? 0) > DAY_MS) return "events span more than a day";
  return undefined;
}
