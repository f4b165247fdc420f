import {
  BOOLEAN,
  DURATION,
  FlagTable,
  FlagValues,
  JSON_TEXT,
  LIST,
  loadFlags as load,
  TEXT,
  usageOf,
} from "../flag-loader";
import { jsonType, parseJson } from "../json-value";
import { MESSAGES } from "../messages";
import { toTaskInfo } from "../task-info";
import { UsageError } from "../usage-error";

const FLAGS = {
  help: BOOLEAN,
  master: TEXT,
  task: { read: (value) => toTaskInfo(parseJson(value)), path: "bare" },
  task_group: JSON_TEXT,
  name: TEXT,
  shell: BOOLEAN,
  command: TEXT,
  env: { read: environment },
  resources: TEXT,
  hadoop: TEXT,
  hdfs: TEXT,
  package: TEXT,
  overwrite: BOOLEAN,
  checkpoint: BOOLEAN,
  appc_image: TEXT,
  docker_image: TEXT,
  framework_capabilities: LIST,
  containerizer: TEXT,
  effective_capabilities: JSON_TEXT,
  bounding_capabilities: JSON_TEXT,
  rlimits: JSON_TEXT,
  role: TEXT,
  kill_after: DURATION,
  networks: LIST,
  principal: TEXT,
  secret: TEXT,
  volumes: JSON_TEXT,
  content_type: TEXT,
  tty: BOOLEAN,
  partition_aware: BOOLEAN,
} satisfies FlagTable;

/** The flags of a command line; missing ones are undefined. */
export type Flags = FlagValues<typeof FLAGS>;

/**
 * Reads mesos-execute's command line.
 *
 * @param readFile reads a file of the machine; its error's message is shown
 * @throws UsageError with the text of the real mesos-execute
 */
export function loadFlags(args: readonly string[], readFile: (path: string) => string): Flags {
  const loaded: Flags = load(FLAGS, { args, readFile });
  if (loaded.help !== true && loaded.master === undefined)
    throw new UsageError(MESSAGES.requiredFlag("master"));
  return loaded;
}

/** Usage text, for `--help` and after the message of every usage error. */
export function usage(): string {
  return usageOf("mesos-execute", FLAGS);
}

function environment(value: string): Record<string, string> {
  const parsed = parseJson(value);
  if (jsonType(parsed) !== "object") throw new Error(MESSAGES.unexpectedType(jsonType(parsed), "env"));
  const variables = parsed as Record<string, string>;
  for (const [key, item] of Object.entries(variables)) {
    if (typeof item !== "string") throw new Error(MESSAGES.notString(key, value));
  }
  return variables;
}
