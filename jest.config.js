const { availableParallelism } = require("node:os");

/** These tests compute. The others wait for Terraform and machines most of their time. */
const isComputing = ["test", "test:slow"].includes(process.env.npm_lifecycle_event);

/**
 * Tests mirror lib/ and tools/; every file that is a test ends in `.test.ts`, so helpers are never mistaken for one. Tests that
 * take longer end in `.slow.ts`, `.machine.ts`, `.cycle.ts` and so on: the scripts `test:…` in package.json run them.
 */
module.exports = {
  testEnvironment: "node",
  // Each worker loads and optimizes cdktf again.
  maxWorkers: isComputing ? Math.min(availableParallelism(), 4) : 4,
  // a bound for what hangs, wide enough for a busy machine
  testTimeout: 60_000,
  globalSetup: "<rootDir>/__tests__/support/global-setup.ts",
  setupFilesAfterEnv: isComputing ? ["<rootDir>/__tests__/support/remember-results.ts"] : [],
  runtime: "<rootDir>/__tests__/support/jest-runtime.js",
  testMatch: ["<rootDir>/__tests__/**/*.test.ts"],
  moduleFileExtensions: ["ts", "js", "json", "node"],
  transform: { "^.+\\.ts$": ["@swc/jest", { jsc: { target: "es2022", parser: { syntax: "typescript" } } }] },
  modulePathIgnorePatterns: [
    "<rootDir>/dist/",
    "<rootDir>/cdktf.out/",
    "<rootDir>/.lab/",
    "<rootDir>/.rehearsal/",
  ],
};
