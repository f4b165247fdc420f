/** Terraform's error repeats the end of a failed provisioner's output. Without our command, the user reads that last. */
import { INSTEAD } from "../../../lib/contracts/condition-marks";
import { commandsAfter, type ProvisionerEvent } from "../../../machines/protocol/provisioner-events";

export const AGAIN = "when you have fixed the cause, run the same command again";

/**
 * The last lines of a failed provisioner: the cause of a service again, and the commands to run next. Terraform wraps
 * only those that are not indented.
 *
 * @param message of the provisioner's error, which is printed before them
 */
export function endingOf(events: readonly ProvisionerEvent[], message = ""): string[] {
  const lastLine = message.split("\n").at(-1)?.trim() ?? "";
  if (Object.values(INSTEAD).includes(lastLine)) return [];
  const failure = events.find((one) => one.failure !== undefined)?.failure;
  const details = [
    ...(failure && "service" in failure ? failure.details : []),
    ...events.flatMap(({ aftermath }) => aftermath ?? []),
  ];
  const cause =
    failure && "service" in failure
      ? ["", `${failure.service} has failed: ${failure.reason}`, ...details.map((line) => `  ${line}`)]
      : [];
  const commands = commandsAfter(events).map((command) => `npx cdktf-mesos ${command}`);
  const next = [...commands, AGAIN];
  return [...cause, "", "Next:", ...next.map((line) => `  ${line}`)];
}
