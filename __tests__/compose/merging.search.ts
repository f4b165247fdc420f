/** Docker Compose checks how we merge generated projects. `COMPOSE_PROJECTS` sets their number, and a failure prints its seed and files. */
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { Findings } from "../../lib/compose/reading/findings";
import { fromConda } from "../support/conda";
import { seedsOr } from "../support/seeds";
import { ourReading, type Reading, theirAnswer } from "./docker-compose";
import { writeProject } from "./projects";
import { randomProject } from "./random-projects";

const COUNT = Number(process.env.COMPOSE_PROJECTS ?? 300);
const BATCH = 50;

/** Compose's words for a key without a value, and for a part that is missing. */
const MISSING_VALUE = /must be an? \w|missing property|<nil>|missing IP/;

let program: string;
beforeAll(() => (program = fromConda("docker-compose", "docker-compose=5.5.1", "docker-compose")));

type Outcome = "equal" | "refused" | "in the table" | "different";

/** A reading without the entries that the table covers, in all services, because `extends` passes them on. */
function withoutListed(reading: Reading, { differences }: Findings): Reading {
  const copy = structuredClone(reading);
  for (const { path } of differences.filter(({ id }) => id !== "missing-values")) {
    const keys = path.slice(2).filter((step) => typeof step === "string");
    for (const service of Object.values(copy) as Record<string, unknown>[]) {
      removeFrom(service, keys);
      removeFrom(service, ["uses", ...keys]);
    }
  }
  return copy;
}

function removeFrom(members: Record<string, unknown>, [key = "", ...rest]: readonly string[]): void {
  const member = members[key];
  if (member === undefined) return;
  if (Array.isArray(member)) members[key] = member.filter((line) => !String(line).startsWith(`${rest[0]}=`));
  else if (rest.length > 0) removeFrom(member as Record<string, unknown>, rest);
  if (rest.length === 0 || Object.keys(members[key] ?? {}).length === 0) Reflect.deleteProperty(members, key);
}

function compare(seed: number): { outcome: Outcome; ours: Reading; theirs: unknown } {
  const { files, main, shell } = randomProject(seed);
  const folder = writeProject(files);
  const paths = main.map((file) => join(folder, file));
  const findings = new Findings();
  const [ours, { reading: theirs, error }] = [
    ourReading(paths, shell, findings),
    theirAnswer(program, paths, shell),
  ];
  if (isDeepStrictEqual(ours, theirs))
    return { outcome: ours === "refused" ? "refused" : "equal", ours, theirs };
  if (theirs === "refused") {
    const isListed =
      MISSING_VALUE.test(error) && findings.differences.some(({ id }) => id === "missing-values");
    return { outcome: isListed ? "in the table" : "different", ours, theirs: error };
  }
  const [left, right] = [withoutListed(ours, findings), withoutListed(theirs, findings)];
  return {
    outcome: isDeepStrictEqual(left, right) ? "in the table" : "different",
    ours: left,
    theirs: right,
  };
}

describe.each(seedsOr([1]))("from seed %i", (first) => {
  const outcomes: Outcome[] = [];
  const starts = Array.from({ length: Math.ceil(COUNT / BATCH) }, (_, index) => first + index * BATCH);

  it.each(starts)("the projects from %i on differ only as the manual's table says", (start) => {
    for (let seed = start; seed < Math.min(start + BATCH, first + COUNT); seed++) {
      const { outcome, ours, theirs } = compare(seed);
      outcomes.push(outcome);
      if (outcome !== "different") continue;
      const { files, ...call } = randomProject(seed);
      const texts = Object.entries(files).filter(([name]) => !/[ab]\.env$/.test(name));
      expect({ seed, ...call, texts, reading: ours }).toEqual({ seed, ...call, texts, reading: theirs });
    }
  });

  it("most projects are valid, and are compared in full", () => {
    const count = (outcome: Outcome) => outcomes.filter((one) => one === outcome).length;
    process.stdout.write(`${[...new Set(outcomes)].map((one) => `${count(one)} ${one}`).join(", ")}\n`);

    expect(count("equal")).toBeGreaterThan(0.6 * outcomes.length);
  });
});
