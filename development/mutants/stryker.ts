/** Runs Stryker, which puts one small fault after another into a copy of a file, and runs its tests with each. */
import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import type { RuleFile } from "./rule-files";

export interface Mutant {
  /** Such as `Killed`, `Survived`, `NoCoverage`, or `Ignored` if a comment disables it. */
  readonly status: string;
  readonly statusReason?: string;
  readonly replacement: string;
  readonly location: { readonly start: Position; readonly end: Position };
}

/** Both numbers begin at 1. */
interface Position {
  readonly line: number;
  readonly column: number;
}

/** @see https://stryker-mutator.io/docs/stryker-js/configuration/ */
function optionsOf({ file, test }: RuleFile, folder: string): object {
  return {
    mutate: [`machines/${file}`],
    // The copy has only what these tests import. It is outside the clone, where other stages would find it.
    ignorePatterns: [
      "**",
      "!package.json",
      "!machines/**",
      "!lib/contracts/**",
      "!client/cluster/launcher/**",
      "!__tests__/launcher/**",
    ],
    tempDirName: path.join(folder, "copy"),
    // Stryker would search the whole clone for node_modules, and fail if a lab removes one of its folders meanwhile.
    symlinkNodeModules: false,
    disableTypeChecks: false,
    testRunner: "jest",
    coverageAnalysis: "perTest",
    jest: {
      enableFindRelatedTests: false,
      // Not jest.config.js, which loads cdktf and installs Terraform.
      config: {
        testMatch: [`<rootDir>/__tests__/launcher/${test}`],
        roots: [`<rootDir>/__tests__/launcher/${path.dirname(test)}`],
        moduleFileExtensions: ["ts", "js", "json"],
        transform: {
          "\\.ts$": ["@swc/jest", { jsc: { target: "esnext", parser: { syntax: "typescript" } } }],
        },
        cacheDirectory: path.join(folder, "cache"),
        testTimeout: 60_000,
      },
    },
    concurrency: 1,
    // Wide enough for a busy machine. Stryker finds endless loops much earlier, by counting how often a mutant runs.
    timeoutMS: 60_000,
    reporters: [],
    logLevel: "error",
  };
}

/** @throws Error if the tests fail without a mutant */
export async function testMutants(rules: RuleFile): Promise<Mutant[]> {
  const { Stryker } = await import("@stryker-mutator/core");
  using folder = fs.mkdtempDisposableSync(path.join(os.tmpdir(), "mutants-"));
  fs.symlinkSync(path.resolve("node_modules"), path.join(folder.path, "node_modules"));
  return await new Stryker(optionsOf(rules, folder.path)).runMutationTest();
}
