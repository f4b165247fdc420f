/**
 * Reads the `ContainerConfig` that the agent saves for each container: a protocol buffer, after four bytes with its size.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/include/mesos/slave/containerizer.proto and mesos.proto for the numbers of the fields
 */
import type { FileData } from "../../../lib/contracts/container-spec";
import type { Command } from "./launch-info";

const [TASK_INFO, COMMAND, VARIABLES] = [9, 7, 1];
const OF_COMMAND = { environment: 2, value: 3, shell: 6, arguments: 7 };
const OF_VARIABLE = { name: 1, value: 2, secret: 4 };

/** The bytes of a value, by the types on the wire that have a fixed size. */
const FIXED_BYTES: Readonly<Record<number, number | undefined>> = { 1: 8, 5: 4 };

const DAMAGED = "hiding the task's secrets: cannot read Mesos' record of the container";

/** The command of the task, with only the names of its secrets. */
export function taskCommand(record: Buffer): Command {
  const [command] = field(record.subarray(4), TASK_INFO).flatMap((task) => field(task, COMMAND));
  if (command === undefined) throw new Error(DAMAGED);
  const variables = field(command, OF_COMMAND.environment)
    .flatMap((environment) => field(environment, VARIABLES))
    .map((one) => {
      const name = textOf(one, OF_VARIABLE.name);
      const isSecret = field(one, OF_VARIABLE.secret).length > 0;
      return isSecret ? { name, type: "SECRET" } : { name, value: textOf(one, OF_VARIABLE.value) };
    });
  return {
    shell: field(command, OF_COMMAND.shell)[0]?.[0] !== 0,
    value: textOf(command, OF_COMMAND.value),
    arguments: field(command, OF_COMMAND.arguments).map(String),
    environment: { variables },
  };
}

/** The archive of the task's files, and the files beside it; undefined if the record lacks them. */
export function taskFiles(
  record: Buffer,
  { mark, archiveBytes, files }: FileData,
): { archive: Buffer; files: (readonly [name: string, content: Buffer])[] } | undefined {
  let at = record.indexOf(mark);
  if (at < 0) return undefined;
  at += mark.length;
  const take = (bytes: number) => record.subarray(at, (at += bytes));
  return { archive: take(archiveBytes), files: files.map(({ name, bytes }) => [name, take(bytes)] as const) };
}

function textOf(message: Buffer, number: number): string {
  return field(message, number)[0]?.toString() ?? "";
}

/** The values of a field, each as its bytes. */
function field(message: Buffer, number: number): Buffer[] {
  const values: Buffer[] = [];
  let at = 0;
  const takeNumber = (): number => {
    for (let [sum, weight] = [0, 1]; at < message.length; weight *= 128) {
      const byte = message.readUInt8(at++);
      sum += (byte & 127) * weight;
      if (byte < 128) return sum;
    }
    throw new Error(DAMAGED);
  };
  while (at < message.length) {
    const key = takeNumber();
    const [type, start] = [key & 7, at];
    const size = FIXED_BYTES[type] ?? takeNumber();
    const value = type === 0 ? message.subarray(start, at) : message.subarray(at, (at += size));
    if (at > message.length) throw new Error(DAMAGED);
    if (key >> 3 === number) values.push(value);
  }
  return values;
}
