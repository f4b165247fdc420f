import type { CloudObject } from "../aws/provider";

/** A request to CloudWatch Logs for one stream. */
interface LogRequest {
  readonly logGroupName: string;
  readonly logStreamName: string;
  readonly logEvents?: readonly { readonly timestamp: number; readonly message: string }[];
}

/** An answer of AWS; an error has a type. */
export interface LogResponse {
  readonly __type?: string;
  readonly message?: string;
}

/** Actions by the name that a request has in its header. */
const ACTIONS: Readonly<Record<string, string>> = {
  "Logs_20140328.CreateLogStream": "logs:CreateLogStream",
  "Logs_20140328.PutLogEvents": "logs:PutLogEvents",
};

/** The part of CloudWatch Logs that machines use: they create streams and write to them. */
export class LogGroups {
  /** Texts by group and stream. */
  private readonly streams = new Map<string, string[]>();

  /** The name that IAM has for an action; undefined if the action is not one of CloudWatch Logs. */
  public actionOf(target: string): string | undefined {
    return ACTIONS[target];
  }

  /** ARN of the stream that a request is about. */
  public resourceOf(body: string, groups: readonly CloudObject[]): string {
    const { logGroupName, logStreamName } = JSON.parse(body) as LogRequest;
    const group = groups.find(({ name }) => name === logGroupName);
    return `${String(group?.arn ?? logGroupName)}:log-stream:${logStreamName}`;
  }

  /** Answers an allowed request. */
  public respond(action: string, body: string): LogResponse {
    const { logGroupName, logStreamName, logEvents = [] } = JSON.parse(body) as LogRequest;
    const name = `${logGroupName} ${logStreamName}`;
    const stream = this.streams.get(name);
    if (action === "logs:CreateLogStream") {
      if (stream !== undefined) return { __type: "ResourceAlreadyExistsException" };
      this.streams.set(name, []);
    } else {
      if (stream === undefined) return { __type: "ResourceNotFoundException" };
      stream.push(...logEvents.map(({ message }) => message));
    }
    return {};
  }

  /** Texts in a stream, in the order they came. */
  public texts(group: string, stream: string): readonly string[] {
    return this.streams.get(`${group} ${stream}`) ?? [];
  }
}
