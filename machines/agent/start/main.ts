/**
 * The bundle for our `mesos-containerizer` begins here: `node start.js REAL_PROGRAM ARGUMENT…`, with the arguments that Mesos has given.
 *
 * It has none of the task's variables, and reads them from its input. It prepares the container, and writes lines to descriptor 3: the
 * launch info, and the arguments of the command that the script then becomes.
 *
 * `node start.js fill-volumes REQUEST` is the task that fills volumes.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { attempt } from "../../../lib/contracts/attempt";
import { FILL_COMMAND, type FillRequest } from "../../../lib/contracts/fill-request";
import { CONFIGURATION_ERROR_FILE } from "../../../lib/contracts/image-settings";
import { taskCommand } from "./container-record";
import { ConfigurationError } from "./image";
import { type LaunchInfo, variablesOf } from "./launch-info";
import { withoutSecrets } from "./secrets";
import { fillVolumes } from "./system/fill-volumes";
import { type Launch, prepareTask } from "./system/prepare-task";
import { say } from "./system/programs";

const INFO_FLAG = "--launch_info=";
const RESPONSE_DESCRIPTOR = 3;

/** The agent passes the launch info of an executor in a variable. */
function prepareExecutor(own: ReadonlyMap<string, string>): LaunchInfo {
  const folder = own.get("MESOS_CONTAINERIZER_RUNTIME_DIRECTORY");
  const [command, file] = [taskCommand(readFileSync(`${folder}/config`)), `${folder}/task-command`];
  const info = parse(own.get("MESOS_CONTAINERIZER_LAUNCH_INFO") ?? "");
  if (!variablesOf(command).some(({ type }) => type === "SECRET")) return info;
  writeFileSync(file, JSON.stringify(command), { mode: 0o600 });
  return withoutSecrets(info, command, file);
}

function parse(json: string): LaunchInfo {
  return JSON.parse(json) as LaunchInfo;
}

function prepare(args: readonly string[]): Launch {
  const entries = readFileSync(0, "utf8").matchAll(/([^=\0]+)=([^\0]*)\0/g);
  const own = new Map([...entries].map(([, name = "", value = ""]) => [name, value]));
  const given = args.find((arg) => arg.startsWith(INFO_FLAG));
  const command = args.filter((arg) => arg !== given);
  if (given === undefined) return { info: prepareExecutor(own), command };
  return prepareTask({ info: parse(given.slice(INFO_FLAG.length)), command }, own);
}

try {
  // Each missing file is an error, whose stack would only cost time.
  Error.stackTraceLimit = 0;
  process.umask(0o022);
  const args = process.argv.slice(2);
  if (args[0] === FILL_COMMAND[1]) process.exit(fillVolumes(JSON.parse(args[1] ?? "") as FillRequest));
  const { info, command } = prepare(args);
  if (command.some((arg) => !/^.+$/.test(arg))) throw new Error("an argument is empty, or has a line end");
  writeFileSync(RESPONSE_DESCRIPTOR, [JSON.stringify(info), ...command].join("\n"));
  process.exit(0);
} catch (error) {
  if (error instanceof ConfigurationError)
    attempt(() => writeFileSync(CONFIGURATION_ERROR_FILE, error.message));
  // Its message would quote the text, which may have secrets.
  say(
    error instanceof SyntaxError ? "starting the task: its settings are no JSON" : (error as Error).message,
  );
  process.exit(1);
}
