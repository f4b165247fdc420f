import * as path from "node:path";
import type { Run } from "../../../drills/part";
import { REFUSALS } from "../../../drills/refusals/refusals";
import { REFUSED_MACHINES } from "../../../drills/refusals/part";

/** Those that are short, or those an expression names, as in `REFUSAL=clock`; `npm run drills` plays all. */
const PLAYED = REFUSALS.filter(({ name, short }) =>
  process.env.REFUSAL === undefined ? short : new RegExp(process.env.REFUSAL).test(name),
);

describe("a machine that cannot become a node", () => {
  let run: Run;

  beforeAll(async () => {
    run = await REFUSED_MACHINES.play({
      ...{ source: path.join(__dirname, "../../../.."), masters: 1, agents: 1 },
      only: PLAYED.map(({ name }) => name),
      print: (line) => void process.stderr.write(`${line}\n`),
    });
  }, 4_800_000);

  it.each(PLAYED)("reports the cause: $title", ({ title }) => {
    expect(run.outcomes.find((outcome) => outcome.title === title)).toMatchObject({ failure: undefined });
  });

  it("leaves nothing behind", () => {
    expect(run.succeeded).toBe(true);
  });
});
