import { join } from "node:path";
import { REAL_MESOS } from "../../../development/ci/outcome";
import { type ClusterDefinition, type Drill, type Outcome, type RunOptions, unmetNeed } from "./drill";
import { closeOnInterrupt, print, session } from "./session";
import { SharedCluster } from "./shared-cluster";

const REPOSITORY = join(__dirname, "../../..");

/** Jest's own limit would let the next drill start beside one that hangs. */
const NO_LIMIT_MS = 2 ** 31 - 1;

/** Declares a drill, as `test` declares a test. */
export interface DeclareDrill<Subject> {
  (
    name: string,
    title: string,
    play: Drill<Subject>["play"],
    options?: Omit<Drill<Subject>, "name" | "title" | "play">,
  ): void;
  /** Declares the drills of a list. */
  each(drills: readonly Drill<Subject>[]): void;
}

/**
 * Declares a test for a cluster's deploy, for each of its drills, and for its destroy.
 *
 * `npm run drills -- --list` loads the file without Jest, so use Jest's globals only inside drills.
 */
export function describeCluster<Place, Subject>(
  definition: ClusterDefinition<Place, Subject>,
  declare: (drill: DeclareDrill<Subject>) => void,
): void {
  const drills: Drill<Subject>[] = [];
  const drill: DeclareDrill<Subject> = (name, title, play, options) =>
    drills.push({ ...options, name, title, play });
  drill.each = (list) => drills.push(...list);
  declare(drill);
  if (session.catalog) session.catalog.push({ ...definition, drills });
  else if (session.request?.clusters.includes(definition.name) ?? true)
    describe(definition.name, () => declareTests(definition, drills));
}

function declareTests<Place, Subject>(
  definition: ClusterDefinition<Place, Subject>,
  drills: readonly Drill<Subject>[],
): void {
  const { name, deploy, destroy, keptEmpty, prefersRealPrograms } = definition;
  const { request } = session;
  const {
    masters = definition.masters,
    agents = definition.agents,
    only,
    keep,
    hasRealMesos,
  } = request ?? {};
  const clusters = session.clusters as Map<string, unknown> as Map<string, SharedCluster<Place, Subject>>;
  // A stage runs several clusters at once.
  const say = (line: string): void => print(request ? line : `${name}: ${line}`);
  const onOutcome = (outcome: Outcome): void => {
    session.outcomes.push(outcome);
    say(outcomeLine(outcome));
  };
  // A kept cluster must be ready for any drill.
  const options = {
    ...(request ?? (prefersRealPrograms ? realPrograms() : {})),
    masters,
    agents,
    only: keep ? undefined : only,
    source: REPOSITORY,
    print: say,
    onOutcome,
  };
  const cluster = new SharedCluster(definition, drills, options, clusters.get(name));
  const chosen = drills.filter((drill) =>
    request ? (only?.includes(drill.name) ?? true) : !drill.playedElsewhere,
  );
  const declareDrill = (drill: Drill<Subject>): void => {
    const isSkipped = unmetNeed(drill, { masters, agents }, hasRealMesos) !== undefined;
    const declare = isSkipped ? test.skip : drill.lane === undefined ? test : test.concurrent;
    const mark = drill.realMesos ? ` ${REAL_MESOS}` : "";
    declareStep(`${drill.name}: ${drill.title}${mark}`, () => cluster.play(drill), declare);
  };

  beforeAll(() => {
    closeOnInterrupt();
    clusters.set(name, cluster);
  });
  if (keep && chosen.length === 0) declareStep("starts", () => cluster.setUp(keptEmpty));
  chosen.filter(({ beforeDeploy }) => beforeDeploy).forEach(declareDrill);
  if (deploy && !keep) declareStep(`deploy: ${deploy.title}`, () => cluster.setUp());
  chosen.filter(({ beforeDeploy }) => !beforeDeploy).forEach(declareDrill);
  if (destroy && !keep) declareStep(`destroy: ${destroy.title}`, () => cluster.destroy(destroy));
  if (!keep)
    afterAll(
      untilInterrupt(() => cluster.close().finally(() => clusters.delete(name))),
      NO_LIMIT_MS,
    );
}

/** The real programs that `.ci/run` was given, if any. */
function realPrograms(): Pick<RunOptions, "programs" | "system"> {
  const { LAB_PROGRAMS: programs, LAB_SYSTEM: system } = process.env;
  return programs ? { programs, system: (system || undefined) as RunOptions["system"] } : {};
}

function declareStep(title: string, act: () => Promise<void>, declare: jest.It = test): void {
  declare(title, untilInterrupt(act), NO_LIMIT_MS);
}

/** After an interrupt, Jest waits here for the end of the process, instead of reporting failures and starting more clusters. */
function untilInterrupt(act: () => Promise<void>): () => Promise<void> {
  return () => act().finally(() => session.isInterrupted && new Promise(() => undefined));
}

/** A result as a line for people to read. */
export function outcomeLine({ name, title, seconds, failure }: Omit<Outcome, "cluster">): string {
  const took = `${seconds.toFixed(0).padStart(5)} s`;
  return failure === undefined
    ? `${took}  ${name}: ${title}`
    : `${took}  FAILED: ${name}: ${title}: ${failure}`;
}
