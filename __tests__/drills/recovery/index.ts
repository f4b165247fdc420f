import type { Drill } from "../harness";
import type { LabCluster } from "../lab-cluster";
import { AWS_CHECKS, CHECKS } from "./checks";
import { KEPT_LOGS_DRILL } from "./kept-logs";
import { NEW_PASSWORDS } from "./new-passwords";
import { OF_ANY, OF_SEVERAL } from "./recoveries";
import { SHARED_DRILLS } from "./shared-drills";
import { ENCRYPTED, TLS, TLS_AGENT_KILLED, TLS_OFF } from "./tls";

/** The drain leaves an agent without tasks, so it follows the other faults of agents. */
const isLate = ({ name, masters = 1 }: Drill<LabCluster>) => masters > 1 || name === "agent-drained";

/** The drills that need the defaults of AWS. */
export const ONLY_ON_AWS: readonly Drill<LabCluster>[] = [...AWS_CHECKS, ENCRYPTED, TLS_OFF];

/** Every drill, in the order they are played. */
export const DRILLS: readonly Drill<LabCluster>[] = [
  ...AWS_CHECKS,
  ENCRYPTED,
  ...CHECKS,
  KEPT_LOGS_DRILL,
  ...SHARED_DRILLS.filter((drill) => !isLate(drill)),
  ...OF_ANY,
  ...SHARED_DRILLS.filter(isLate),
  ...OF_SEVERAL,
  NEW_PASSWORDS,
  TLS_OFF,
  TLS,
  TLS_AGENT_KILLED,
];
