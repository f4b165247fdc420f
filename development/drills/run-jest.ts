import { join } from "node:path";
import { type Request, session } from "../../__tests__/drills/harness/session";
import type { ListedCluster } from "./catalog";

/**
 * Runs the tests of clusters in this process, one after another.
 *
 * @param results file for Jest's results as JSON
 * @returns whether none has failed, and one at least has passed
 */
export async function runJest(
  clusters: readonly ListedCluster[],
  request: Omit<Request, "clusters">,
  results?: string,
): Promise<boolean> {
  const { runCLI } = await import("jest");
  session.request = { ...request, clusters: clusters.map(({ name }) => name) };
  const files = [...new Set(clusters.map(({ file }) => file))];
  const options = {
    $0: "jest",
    _: files,
    runTestsByPath: true,
    runInBand: true,
    verbose: true,
    json: results !== undefined,
    outputFile: results,
  };
  const run = await runCLI(options, [join(__dirname, "../..")]);
  return run.results.success && run.results.numPassedTests > 0;
}
