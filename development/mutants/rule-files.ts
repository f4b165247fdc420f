/** A file of rules whose mutants the tests must kill. */
export interface RuleFile {
  /** Below `machines`. */
  readonly file: string;
  /** Below `__tests__/launcher`. It runs once for each mutant, so it must be quick. */
  readonly test: string;
  /** Whether it decides who writes to a volume, or which connections are open. If so, no mutant may survive. */
  readonly isCritical?: true;
}

export const RULE_FILES: readonly RuleFile[] = [
  // volumes
  { file: "launcher/model/volume-use.ts", test: "services/volume-rules.test.ts", isCritical: true },
  { file: "launcher/model/sharers.ts", test: "services/former-sharers.test.ts", isCritical: true },
  { file: "launcher/services/volumes.ts", test: "services/volume-rules.test.ts", isCritical: true },
  { file: "launcher/daemon/volume-claims.ts", test: "services/volume-rules.test.ts", isCritical: true },
  { file: "launcher/services/attempt.ts", test: "services/attempts.test.ts", isCritical: true },
  { file: "launcher/jobs/start-run.ts", test: "services/attempts.test.ts", isCritical: true },
  // updates and restarts
  {
    file: "launcher/services/restart-and-update-rules.ts",
    test: "services/restart-and-update-rules.test.ts",
    isCritical: true,
  },
  { file: "launcher/daemon/strays.ts", test: "daemon/strays.test.ts" },
  { file: "launcher/model/removals.ts", test: "daemon/strays.test.ts" },
  { file: "launcher/removals/rules.ts", test: "removals/rules.test.ts" },
  { file: "launcher/services/rolling-update.ts", test: "services/restart-and-update-rules.test.ts" },
  { file: "launcher/services/backoff.ts", test: "services/restart-order.test.ts" },
  { file: "launcher/services/restart-policy.ts", test: "services/restart-policy.test.ts" },
  { file: "launcher/services/precedence.ts", test: "services/restart-order.test.ts" },
  { file: "launcher/services/capacity-rules.ts", test: "services/capacity-rules.test.ts" },
  { file: "launcher/services/followers.ts", test: "services/restart-order.test.ts" },
  { file: "launcher/completions/rules.ts", test: "completions/rules.test.ts" },
  { file: "launcher/scaling/rule.ts", test: "scaling/rule.test.ts" },
  // jobs
  { file: "launcher/jobs/plan.ts", test: "jobs/plan.test.ts" },
  { file: "launcher/jobs/runs.ts", test: "jobs/plan.test.ts" },
  { file: "launcher/jobs/census.ts", test: "jobs/run-once.test.ts" },
  { file: "launcher/jobs/listed-runs.ts", test: "jobs/run-once.test.ts" },
  { file: "launcher/jobs/follower.ts", test: "jobs/run-once.test.ts" },
  { file: "launcher/jobs/starter.ts", test: "jobs/run-once.test.ts" },
  // addresses, certificates and reboots
  { file: "launcher/addresses/assignments.ts", test: "addresses/assignments.test.ts" },
  { file: "launcher/addresses/targets.ts", test: "addresses/publisher.test.ts" },
  { file: "launcher/certificates/rules.ts", test: "certificates/controller.test.ts" },
  { file: "runtime/router/certificates.ts", test: "certificates/store.test.ts" },
  { file: "launcher/reboots/hours.ts", test: "reboots/hours.test.ts" },
  { file: "launcher/reboots/lock-rules.ts", test: "reboots/order.test.ts" },
  { file: "launcher/reboots/blockers.ts", test: "reboots/order.test.ts" },
  // permissions
  { file: "launcher/protection/members.ts", test: "protection/permissions.test.ts", isCritical: true },
  { file: "launcher/protection/policies.ts", test: "protection/permissions.test.ts", isCritical: true },
  { file: "agent/protection/permissions.ts", test: "protection/permissions.test.ts", isCritical: true },
  { file: "agent/protection/rules.ts", test: "protection/rules.test.ts", isCritical: true },
];
