import { levelResource } from "../../../contracts/definition-format";

/**
 * The level of the agents that this release sets up. Raise it when agents learn something that tasks can ask for, and name the new
 * level in `agent-needs.ts`. Agents of earlier releases have level 0.
 */
export const AGENT_LEVEL = 6;

/** The amount of it that a task needs: so little that Mesos' fair sharing ignores it. */
export const LEVEL_NEEDED = 0.001;

/** The resources of all levels so far, in the format of `--resources`. Mesos lets a live agent add resources, but not drop any. */
export const LEVELS_OFFERED = Array.from(
  { length: AGENT_LEVEL },
  (_, index) => `${levelResource(index + 1)}:1`,
).join(";");
