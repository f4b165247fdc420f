import { AGENT_DRAINED } from "./agent-drained";
import { CHECKS } from "./checks";
import type { Drill } from "./drill";
import { KEPT_LOGS_DRILL } from "./kept-logs";
import { MISSED_UPDATE } from "./missed-update";
import { NEW_PASSWORDS } from "./new-passwords";
import { RECOVERIES } from "./recoveries";
import { TLS, TLS_AGENT_KILLED } from "./tls";

export type { Drill } from "./drill";

/** Every drill, in the order they are played. */
export const DRILLS: readonly Drill[] = [
  ...CHECKS,
  KEPT_LOGS_DRILL,
  ...RECOVERIES,
  AGENT_DRAINED,
  MISSED_UPDATE,
  NEW_PASSWORDS,
  TLS,
  TLS_AGENT_KILLED,
];
