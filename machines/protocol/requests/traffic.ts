/** Blocks and maintenance. A change goes to all masters, which also copy the rules from each other. */
import type { TrafficRule } from "../../../lib/contracts/traffic-rules";
import type { None } from "./messages";

/** All are safe to repeat. */
export interface TrafficRequests {
  /** All rules on record, also those that have ended, the master's time in seconds since 1970, and the router's setting `proxiedPorts`. */
  "traffic-rules": {
    params: None;
    result: { now: number; rules: TrafficRule[]; proxiedPorts?: readonly number[] };
  };
  /** Adds rules, unless the master has later ones with the same keys. */
  "add-traffic-rules": { params: { rules: readonly TrafficRule[] }; result: undefined };
  /** Waits a few seconds for the routers to confirm the leader's tables, and names the agents that have not. */
  "late-routers": { params: None; result: string[] };
}
