/** Runs in namespaces of its own, and prints `RequestFigures`. */
import { builtFolder } from "../../../machines/bundle";
import { printFigures } from "../own-network";
import type { RequestFigures } from "./requests";
import { measureSearches } from "./searches";
import { measureThroughput } from "./throughput";

async function measure(folder: string): Promise<RequestFigures> {
  const bundles = builtFolder();
  return {
    searches: measureSearches(`${folder}/searched`, `${bundles}/sessions/request-log.js`),
    throughput: await measureThroughput(folder, `${bundles}/programs/agent.js`),
  };
}

printFigures(measure(process.argv[2] as string));
