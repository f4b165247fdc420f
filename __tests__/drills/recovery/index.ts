import type { Drill } from "../harness";
import type { LabCluster } from "../lab-cluster";
import { AWS_CHECKS, CHECKS } from "./checks";
import { KEPT_LOGS_DRILL } from "./kept-logs";
import { NEW_PASSWORDS } from "./new-passwords";
import { OF_ANY, OF_SEVERAL } from "./recoveries";
import { SHARED_DRILLS } from "./shared-drills";
import { TLS, TLS_AGENT_KILLED } from "./tls";

/** The drain leaves an agent without tasks, so it follows the other faults of agents. */
const isLate = ({ name, masters = 1 }: Drill<LabCluster>) => masters > 1 || name === "agent-drained";

/** Every drill, in the order they are played. */
export const DRILLS: readonly Drill<LabCluster>[] = [
  ...AWS_CHECKS,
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
