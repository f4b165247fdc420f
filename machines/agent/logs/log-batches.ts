/**
 * Divides entries of the journal into requests for CloudWatch Logs.
 *
 * @see https://docs.aws.amazon.com/AmazonCloudWatchLogs/latest/APIReference/API_PutLogEvents.html for the limits
 */
import type { Entry } from "./journal-entries";

const BATCH_BYTES = 1_048_576;
const BATCH_EVENTS = 10_000;
const BATCH_MS = 86_400_000;
const EVENT_OVERHEAD_BYTES = 26;
/** An event may have 1 MB, but had 256 KB before 2025. A character has 4 bytes at most. */
const PIECES = /[^]{1,65000}/gu;
/** The control characters of ASCII, except tab, carriage return and the escape of colours. */
const CONTROLS = /[\x01-\x08\x0b\x0c\x0e-\x1a\x1c-\x1f]/g;

interface LogEvent {
  /** Milliseconds since 1970. */
  readonly timestamp: number;
  readonly message: string;
}

export interface Batch {
  readonly logStreamName: string;
  readonly logEvents: readonly LogEvent[];
}

export function logBatches(entries: readonly Entry[]): Batch[] {
  const streams = new Map<string, LogEvent[]>();
  for (const { timestamp, text } of entries) {
    const [, replica, line = ""] = /^(\S+) std(?:out|err) \|(?: ([^]*))?$/.exec(text) ?? [];
    // The journal has lines of its own too.
    if (replica === undefined) continue;
    // The stream of carts-1 is carts/1, so that no other service has a stream that begins with carts/.
    const stream = replica.replace(/-(\d+)$/, "/$1");
    const events = streams.get(stream) ?? [];
    streams.set(stream, events);
    // An event must not be empty.
    for (const message of line.replace(CONTROLS, " ").match(PIECES) ?? [" "])
      events.push({ timestamp, message });
  }
  return [...streams].flatMap(([logStreamName, events]) =>
    divided(events.sort((a, b) => a.timestamp - b.timestamp)).map((logEvents) => ({
      logStreamName,
      logEvents,
    })),
  );
}

function divided(events: readonly LogEvent[]): LogEvent[][] {
  const batches: LogEvent[][] = [];
  let last = { events: [] as LogEvent[], bytes: 0, begin: -Infinity };
  for (const event of events) {
    const bytes = Buffer.byteLength(event.message) + EVENT_OVERHEAD_BYTES;
    const isFull = last.bytes + bytes > BATCH_BYTES || last.events.length === BATCH_EVENTS;
    if (isFull || event.timestamp - last.begin >= BATCH_MS) {
      last = { events: [], bytes: 0, begin: event.timestamp };
      batches.push(last.events);
    }
    last.events.push(event);
    last.bytes += bytes;
  }
  return batches;
}
