import type { IConstruct } from "constructs";

/** Variables that Jest, Vitest, `node --test` and pytest set. */
const OF_RUNNERS = ["JEST_WORKER_ID", "VITEST", "NODE_TEST_CONTEXT", "PYTEST_VERSION", "PYTEST_CURRENT_TEST"];

/** Whether a unit test builds this construct. A command that a test starts inherits its variables, but may deploy, so it does not count. */
export function isUnitTest({ node }: IConstruct, env: NodeJS.ProcessEnv): boolean {
  if (env.CDKTF_OUTDIR !== undefined) return false;
  const isTestingApp = node.tryGetContext("cdktfVersion") === "stubbed";
  return isTestingApp || OF_RUNNERS.some((name) => env[name] !== undefined);
}
