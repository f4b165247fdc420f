import * as path from "node:path";
import { RENTED_SERVERS } from "../../../drills/rented/part";

test.each(RENTED_SERVERS.drills.map(({ title, name }) => [title, name]))(
  "%s",
  async (_title, name) => {
    const { succeeded, outcomes } = await RENTED_SERVERS.play({
      ...{ source: path.join(__dirname, "../../../.."), masters: 1, agents: 1, only: [name] },
      print: (line) => void process.stderr.write(`${line}\n`),
    });

    expect(new Set(outcomes.map(({ failure }) => failure ?? "passed"))).toEqual(new Set(["passed"]));
    expect(succeeded).toBe(true);
  },
  2_700_000,
);
