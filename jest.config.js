const { availableParallelism } = require("node:os");

const DRILLS = "<rootDir>/__tests__/drills";
const STAND_INS = "<rootDir>/__tests__/simulation/lab/programs";

const SWC = { jsc: { target: "esnext", parser: { syntax: "typescript" } } };

const COMMON = {
  roots: ["<rootDir>/__tests__"],
  testEnvironment: "<rootDir>/__tests__/support/jest-environment.js",
  runtime: "<rootDir>/__tests__/support/jest-runtime.js",
  setupFiles: ["<rootDir>/__tests__/support/old-formats.ts"],
  moduleFileExtensions: ["ts", "js", "json", "node"],
  // These packages are ES modules, which Jest cannot require.
  transform: { "\\.ts$|/node_modules/(commander|fast-check)/.+\\.js$": ["@swc/jest", SWC] },
  transformIgnorePatterns: ["/node_modules/(?!commander/|fast-check/)"],
};
const WITHOUT_CLUSTER = {
  ...COMMON,
  setupFilesAfterEnv: ["<rootDir>/__tests__/support/remember-results.ts"],
};

/**
 * The suffix of a file says what its tests need: `.test.ts` nothing, `.program.ts` processes or a sandbox, `.cluster.ts` a cluster, and
 * `.search.ts` new seeds. `npm test` runs the first kind, and `npx jest PATH` any file. The time limits are in `jest-environment.js`.
 */
module.exports = {
  // Each worker loads and optimizes cdktf again.
  maxWorkers: Math.min(availableParallelism(), 4),
  maxConcurrency: 8,
  globalSetup: "<rootDir>/__tests__/support/global-setup.ts",
  projects: [
    {
      ...WITHOUT_CLUSTER,
      displayName: "test",
      testEnvironment: "<rootDir>/__tests__/support/jest-shared-sandbox.js",
      // for --watch and --coverage
      roots: ["__tests__", "cli", "client", "development", "lib", "machines", "simulation"],
      testMatch: ["<rootDir>/__tests__/**/*.test.ts"],
    },
    { ...WITHOUT_CLUSTER, displayName: "program", testMatch: ["**/*.program.ts", "**/*.search.ts"] },
    {
      ...COMMON,
      displayName: "cluster",
      testMatch: ["**/*.cluster.ts"],
      testPathIgnorePatterns: [`${DRILLS}/`, `${STAND_INS}/`],
    },
    {
      ...COMMON,
      displayName: "stand-ins",
      roots: [STAND_INS],
      testMatch: ["**/*.cluster.ts"],
      globalSetup: `${STAND_INS}/machines/prepare.ts`,
      globalTeardown: `${STAND_INS}/machines/clean-up.ts`,
    },
    {
      ...COMMON,
      displayName: "drills",
      testMatch: [`${DRILLS}/**/*.cluster.ts`],
      testEnvironmentOptions: { globalsCleanup: "off" },
    },
  ],
};
