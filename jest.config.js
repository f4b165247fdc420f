/**
 * Tests mirror lib/ and tools/; every file that is a test ends in `.test.ts`, so helpers are never mistaken for one. Tests that
 * take minutes end in `.machine.ts`, `.cycle.ts` and so on: the scripts `test:…` in package.json run them.
 */
module.exports = {
  testEnvironment: "node",
  // The tests with Terraform and machines wait more than they compute. In `npm test`, another worker costs more than it saves.
  maxWorkers: process.env.npm_lifecycle_event === "test" ? 3 : 4,
  // a bound for what hangs, wide enough for a busy machine
  testTimeout: 60_000,
  globalSetup: "<rootDir>/__tests__/support/global-setup.ts",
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
