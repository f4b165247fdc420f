import { type ContainerStart, START_VARIABLE } from "../../lib/contracts/container-spec";
import type { CommandInfo } from "../../lib/contracts/definition-format";

/** Adds the variable in which a container's spec reaches the agent. */
export function withStartVariable(command: CommandInfo, start: ContainerStart): CommandInfo {
  const own = { name: START_VARIABLE, value: JSON.stringify(start) };
  return { ...command, environment: { variables: [...(command.environment?.variables ?? []), own] } };
}
