import { Session } from "node:inspector";
import { pathToFileURL } from "node:url";

/**
 * Counts the calls of functions while an action runs: a measure of its work that, unlike time, is the same on every machine.
 * Functions of JavaScript itself are not counted.
 *
 * @param folder counts only functions in files below it
 * @see https://chromedevtools.github.io/devtools-protocol/v8/Profiler/#method-startPreciseCoverage
 */
export function countCalls(folder: string, act: () => void): number {
  const session = new Session();
  session.connect();
  try {
    session.post("Profiler.enable");
    session.post("Profiler.startPreciseCoverage", { callCount: true });
    act();
    let calls = 0;
    session.post("Profiler.takePreciseCoverage", (error, { result }) => {
      if (error !== null) throw error;
      const functions = result
        .filter(({ url }) => url.includes(folder) || url.includes(pathToFileURL(folder).href))
        .flatMap((file) => file.functions);
      for (const { ranges } of functions) calls += ranges[0]?.count ?? 0;
    });
    return calls;
  } finally {
    session.disconnect();
  }
}
