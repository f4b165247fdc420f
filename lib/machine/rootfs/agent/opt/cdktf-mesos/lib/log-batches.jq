# Makes requests for PutLogEvents from entries of the journal, as `journalctl --output=verbose --output-fields=MESSAGE --utc` prints
# them, with each line as a string. Prints the cursor of the last entry, and then a line for each request.
#
# Arguments: $group, the log group; $cut, whether the last entry may be incomplete.

# Limits of a request: https://docs.aws.amazon.com/AmazonCloudWatchLogs/latest/APIReference/API_PutLogEvents.html
def batch_bytes: 1048576;
def batch_events: 10000;
def batch_ms: 86400000;
def event_overhead: 26;
# An event may have 1 MB, but had 256 KB before 2025. A character has 4 bytes at most.
def event_characters: 65000;

# An entry has a line with time and cursor, and a line with the text:
#   Wed 2026-12-23 10:00:00.123456 UTC [s=…;i=…;b=…;m=…;t=…;x=…]
#       MESSAGE=carts-1 stdout | Started
def entries:
  foreach inputs as $line ({};
    if $line | startswith("    MESSAGE=") then .text = $line[12:]
    elif $line | startswith(" ") then .text = null
    else {head: $line} end;
    select(.text));

def cursor: .head | .[index("[") + 1:-1];

def timestamp: .head | (.[4:23] | strptime("%Y-%m-%d %H:%M:%S") | mktime) * 1000 + (.[24:27] | tonumber);

def pieces: if length > event_characters then .[:event_characters], (.[event_characters:] | pieces) else . end;

# Lines of a task begin with its replica and its output. Others are of the journal itself. An event must not be empty.
def events:
  (.text | index(" | ")) as $border
  | select($border)
  | (.text[:$border] / " ") as [$copy, $output]
  | select($output == "stdout" or $output == "stderr")
  | timestamp as $timestamp
  | .text[$border + 3:]
  | pieces
  | {$copy, event: {$timestamp, message: (if . == "" then " " else . end)}};

# Divides events, which are in order of time, into batches.
def batches:
  [foreach .[] as $event ({batch: 0, bytes: 0, events: 0, begin: 0};
    ($event.message | utf8bytelength + event_overhead) as $bytes
    | if .bytes + $bytes > batch_bytes or .events == batch_events or $event.timestamp - .begin >= batch_ms
      then {batch: (.batch + 1), $bytes, events: 1, begin: $event.timestamp}
      else .bytes += $bytes | .events += 1 end;
    {batch, $event})]
  | group_by(.batch)[]
  | map(.event);

# The stream of the replica carts-1 is carts/1, so that no other service has a stream that begins with carts/.
def stream: sub("-(?<number>[0-9]+)$"; "/\(.number)");

[entries]
| if $cut and length > 1 then .[:-1] else . end
| (.[-1] // empty | cursor),
  (map(events)
    | group_by(.copy)[]
    | (.[0].copy | stream) as $stream
    | map(.event)
    | sort_by(.timestamp)
    | batches
    | {logGroupName: $group, logStreamName: $stream, logEvents: .}
    | tojson)
