import { measure, type Measurement, type Program } from "./measurement";
import { medianOf } from "./median";

/** Programs and the medians of their runs, by name. */
export type Medians = ReadonlyMap<string, Measurement>;

/**
 * Measures programs alternately, A B C A B C, so that a slow moment of the machine affects all of them alike. An extra round
 * comes first and does not count: it fills the caches of disk and compiler.
 */
export async function compare(programs: readonly Program[], rounds: number): Promise<Medians> {
  const runs = new Map(programs.map(({ name }): [string, Measurement[]] => [name, []]));
  try {
    for (let round = 0; round <= rounds; round++) {
      for (const program of programs) {
        const measurement = await measure(program);
        if (round > 0) runs.get(program.name)?.push(measurement);
        process.stderr.write(".");
      }
    }
  } finally {
    process.stderr.write("\n");
  }
  return new Map([...runs].map(([name, list]) => [name, medianOf(list)]));
}
