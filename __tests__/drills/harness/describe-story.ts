import { describeCluster, outcomeLine } from "./describe-cluster";
import type { ClusterDefinition, Drill, RunOptions } from "./drill";

/** Steps that build on each other, by their titles. */
export type Steps = Readonly<Record<string, () => Promise<unknown>>>;

/** A drill that needs a cluster of its own, such as one of an earlier release. It decides on the number of machines itself. */
export type Story<Place> = Pick<Drill<never>, "name" | "title" | "realMesos"> &
  Pick<ClusterDefinition<Place, Steps>, "machines" | "start">;

/** Declares a story as one test, which ends at its first failed step. */
export function describeStory<Place>({ name, title, realMesos, machines, start }: Story<Place>): void {
  const prepare = async (place: Place, options: RunOptions) => ({
    steps: await start(place, options),
    print: options.print,
  });
  describeCluster({ name, masters: 1, agents: 1, machines, start: prepare }, (drill) =>
    drill(name, title, ({ steps, print }) => playSteps(steps, print), {
      realMesos,
      lasting: true,
      limitMinutes: 45,
    }),
  );
}

async function playSteps(steps: Steps, print: (line: string) => void): Promise<void> {
  for (const [index, [title, act]] of Object.entries(steps).entries()) {
    const began = Date.now();
    await act().catch((error: Error) => {
      throw new Error(`${title}: ${error.message}`, { cause: error });
    });
    print(outcomeLine({ name: `step ${index + 1}`, title, seconds: (Date.now() - began) / 1000 }));
  }
}
