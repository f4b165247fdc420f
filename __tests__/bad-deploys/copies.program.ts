/** Rounds with `deploy --data-from` that random seeds seldom play, under the rules of the team's search. */
import type { Mishap } from "./team/ground";
import type { Move, PolicyEdit, Round } from "./team/moves";
import type { Environment } from "./team/project";
import { describeFindings } from "./team/search";
import { simulate } from "./team/simulated/simulation";

/** The number of lines that a copy into a running environment prints until its transfer has begun, and until its end. */
const [IN_TRANSFER, LINES] = [9, 42];

function deploy(environment: Environment, policy?: PolicyEdit, ...flags: string[]): Move {
  return {
    person: environment === "production" ? "ann" : "bob",
    environment,
    words: ["deploy", environment, ...flags, "--auto-approve"],
    variables: {},
    ...(policy && { edits: ["policy"], dice: { password: undefined, isInCode: false, policy } }),
  };
}

const copy = (environment: Environment, policy?: PolicyEdit): Move =>
  deploy(environment, policy, "--data-from", "production");

/** Returns the results of the commands that follow the first deploy of production. */
async function play(...rounds: readonly (Move | Round)[]): Promise<string[]> {
  const all = rounds.map((one) => ("first" in one ? one : { first: one, recovers: true }));
  for (let seed = 1; ; seed++) {
    const { findings, results } = await simulate(seed, 0, all);
    expect(describeFindings(seed, findings)).toBe("");
    // The simulated Mesos withholds one offer in twenty, which fails a job. A short story needs a seed without that.
    if (rounds.length > 5 || seed === 5 || !results.includes("copy without an offer"))
      return results.slice(1);
  }
}

it("runs production's job although the branch has removed it, or has a failing one", async () => {
  expect(await play(copy("pr-5", "only staging"), copy("pr-5", "failing"))).toEqual(["copy 0", "copy 0"]);
});

it("refuses a preview that only its own program allows", async () => {
  const results = await play(deploy("production", "only staging"), copy("pr-5"), copy("staging"));

  expect(results).toEqual(["deploy 0", "copy 1", "deploy 0", "copy 0"]);
});

it("retains the old data after a job that fails", async () => {
  const results = await play(deploy("staging"), deploy("production", "failing"), copy("staging"));

  expect(results).toEqual(["deploy 0", "deploy 0", "copy 1", "deploy 0"]);
});

it.each([
  ["job", "copy 0"],
  ["only staging", "deploy 0"],
] as const)(
  "deletes the copy if production deploys the edit '%s' during the transfer",
  async (edit, next) => {
    const second = { ...deploy("production", edit), after: { lines: IN_TRANSFER, seconds: 1 } };

    const results = await play(deploy("pr-5"), { first: copy("pr-5"), second, recovers: true });

    expect(results).toEqual(["deploy 0", "deploy 0", "copy 1", next]);
  },
);

it.each<Mishap>(["kill -9", "Ctrl-C"])(
  "has the old data or the whole copy after %s at each line",
  async (kind) => {
    const moments = Array.from({ length: LINES - IN_TRANSFER }, (_, at) => ({
      lines: IN_TRANSFER + at,
      seconds: 0.05,
    }));

    const results = await play(
      deploy("staging"),
      ...moments.map((one) => ({ ...copy("staging"), mishap: { kind, ...one } })),
    );

    expect(results.filter((one) => /^copy 1/.test(one)).length).toBeGreaterThan(moments.length / 2);
  },
);
