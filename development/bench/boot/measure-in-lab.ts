import { mkdirSync } from "node:fs";
import { inLab, type LabPlace } from "../../../simulation/lab/run-lab";

/**
 * Does something in a lab, and returns the result. The lab prints to standard error.
 *
 * @param source folder for the lab, with the app if there is one; created if it is missing
 * @throws Error if the lab was interrupted, or left something behind
 */
export async function measureInLab<T>(source: string, measure: (place: LabPlace) => Promise<T>): Promise<T> {
  mkdirSync(source, { recursive: true });
  let result: T | undefined;
  const print = (line: string) => void process.stderr.write(`${line}\n`);
  const isClean = await inLab({ source, print }, async (place) => {
    result = await measure(place);
    return true;
  });
  if (!isClean) throw new Error("the lab was interrupted, or left something behind");
  return result as T;
}
