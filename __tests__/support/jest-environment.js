// @ts-check
// Gives each file the limits of its kind, because Jest's own settings apply to a whole run.
const { networkInterfaces } = require("node:os");
const { relative } = require("node:path");
const { TestEnvironment } = require("jest-environment-node");

const REAL_PROVIDER = /^__tests__\/real-provider\/.*\.cluster\.ts$/;

/**
 * The first row that matches applies. `minutes` ends a test that hangs, and is wide enough for a busy machine. `atOnce` limits
 * `it.concurrent`, and is 5 by default.
 */
const LIMITS = [
  { files: /\.test\.ts$/, minutes: 1 },
  { files: /\.(program|search)\.ts$/, minutes: 5 },
  // Drills set their own time limits.
  { files: /^__tests__\/drills\//, minutes: 15, atOnce: 8 },
  { files: /^__tests__\/(starts|simulation\/lab\/programs)\//, minutes: 5 },
  { files: /^__tests__\/simulation\/lab\//, minutes: 15 },
  { files: /^__tests__\/faults\//, minutes: 20, atOnce: 3 },
  { files: REAL_PROVIDER, minutes: 25 },
];
const REHEARSAL_MINUTES = 40;

/** For `remember-results.ts`. It outlives each file's sandbox, so it must hold only texts and buffers. */
const workerMemory = new Map();

function isOffline() {
  return "REAL_PROVIDER" in process.env && Object.keys(networkInterfaces()).every((name) => name === "lo");
}

module.exports = class LimitingEnvironment extends TestEnvironment {
  /** @param {ConstructorParameters<typeof TestEnvironment>} args */
  constructor(...args) {
    const [{ globalConfig, projectConfig }, { testPath }] = args;
    const file = relative(projectConfig.rootDir, testPath);
    if (REAL_PROVIDER.test(file) && !isOffline())
      throw new Error(
        `the real AWS provider must have no network; run: development/real-provider/bin/offline npx jest ${file}`,
      );
    super(...args);
    Object.assign(this.global, { workerMemory });
    const { minutes = REHEARSAL_MINUTES, atOnce = 5 } = LIMITS.find(({ files }) => files.test(file)) ?? {};
    this.limits = {
      testTimeout: globalConfig.testTimeout ?? minutes * 60_000,
      maxConcurrency: Math.min(globalConfig.maxConcurrency, atOnce),
    };
  }

  /**
   * @param {{ name: string }} event
   * @param {object} state of Jest's runner, whose version is pinned
   */
  handleTestEvent({ name }, state) {
    if (name === "setup") Object.assign(state, this.limits);
  }
};
