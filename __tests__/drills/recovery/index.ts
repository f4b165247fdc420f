import { CHECKS } from "./checks";
import type { Drill } from "./drill";
import { KEPT_LOGS_DRILL } from "./kept-logs";
import { NEW_PASSWORDS } from "./new-passwords";
import { OF_ANY, OF_SEVERAL } from "./recoveries";
import { SHARED_DRILLS } from "./shared-drills";
import { TLS, TLS_AGENT_KILLED } from "./tls";

export type { Drill } from "./drill";

/** The drain leaves an agent without tasks, so it follows the other faults of agents. */
const isLate = ({ name, masters }: Drill) => masters > 1 || name === "agent-drained";

/** Every drill, in the order they are played. */
export const DRILLS: readonly Drill[] = [
  ...CHECKS,
  KEPT_LOGS_DRILL,
  ...SHARED_DRILLS.filter((drill) => !isLate(drill)),
  ...OF_ANY,
  ...SHARED_DRILLS.filter(isLate),
  ...OF_SEVERAL,
  NEW_PASSWORDS,
  TLS,
  TLS_AGENT_KILLED,
];
