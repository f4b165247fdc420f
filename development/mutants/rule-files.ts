/** A file of the launcher whose mutants the tests must kill. */
export interface RuleFile {
  /** Below `launcher`. */
  readonly file: string;
  /** Below `__tests__/launcher`. It runs once for each mutant, so it must be quick. */
  readonly test: string;
  /** Whether it decides who writes to a volume, or which connections are open. If so, no mutant may survive. */
  readonly isCritical?: true;
}

export const RULE_FILES: readonly RuleFile[] = [
  // volumes
  { file: "model/volume-use.ts", test: "services/volume-rules.test.ts", isCritical: true },
  { file: "model/sharers.ts", test: "services/former-sharers.test.ts", isCritical: true },
  { file: "services/volumes.ts", test: "services/volume-rules.test.ts", isCritical: true },
  { file: "daemon/volume-claims.ts", test: "services/volume-rules.test.ts", isCritical: true },
  { file: "services/attempt.ts", test: "services/attempts.test.ts", isCritical: true },
  { file: "jobs/start-run.ts", test: "services/attempts.test.ts", isCritical: true },
  // updates and restarts
  {
    file: "services/restart-and-update-rules.ts",
    test: "services/restart-and-update-rules.test.ts",
    isCritical: true,
  },
  { file: "daemon/strays.ts", test: "daemon/strays.test.ts" },
  { file: "model/removals.ts", test: "daemon/strays.test.ts" },
  { file: "removals/rules.ts", test: "removals/rules.test.ts" },
  { file: "services/turn.ts", test: "services/restart-and-update-rules.test.ts" },
  { file: "services/backoff.ts", test: "services/restart-order.test.ts" },
  { file: "services/restart-policy.ts", test: "services/restart-policy.test.ts" },
  { file: "services/precedence.ts", test: "services/restart-order.test.ts" },
  { file: "services/room-rules.ts", test: "services/room-rules.test.ts" },
  { file: "services/followers.ts", test: "services/restart-order.test.ts" },
  { file: "completions/rules.ts", test: "completions/rules.test.ts" },
  { file: "scaling/rule.ts", test: "scaling/rule.test.ts" },
  // jobs
  { file: "jobs/plan.ts", test: "jobs/plan.test.ts" },
  { file: "jobs/runs.ts", test: "jobs/plan.test.ts" },
  { file: "jobs/census.ts", test: "jobs/run-once.test.ts" },
  { file: "jobs/listed-runs.ts", test: "jobs/run-once.test.ts" },
  { file: "jobs/follower.ts", test: "jobs/run-once.test.ts" },
  { file: "jobs/starter.ts", test: "jobs/run-once.test.ts" },
  // addresses, certificates and reboots
  { file: "addresses/assignments.ts", test: "addresses/assignments.test.ts" },
  { file: "addresses/targets.ts", test: "addresses/publisher.test.ts" },
  { file: "certificates/rules.ts", test: "certificates/keeper.test.ts" },
  { file: "certificates/store.ts", test: "certificates/store.test.ts" },
  { file: "reboots/hours.ts", test: "reboots/hours.test.ts" },
  { file: "reboots/turn-rules.ts", test: "reboots/order.test.ts" },
  { file: "reboots/obstacles.ts", test: "reboots/order.test.ts" },
  // permissions
  { file: "protection/members.ts", test: "protection/permissions.test.ts", isCritical: true },
  { file: "protection/policies.ts", test: "protection/permissions.test.ts", isCritical: true },
  { file: "protection/permissions.ts", test: "protection/permissions.test.ts", isCritical: true },
  { file: "protection/rules.ts", test: "protection/rules.test.ts", isCritical: true },
];
