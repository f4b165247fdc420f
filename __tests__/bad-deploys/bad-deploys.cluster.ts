/** Bad deploys with the real commands. __tests__/README.md lists the variables that choose the steps. */
import { Random } from "../launcher/simulation/world/random";
import { seedsOr } from "../support/seeds";
import { describeTerraform } from "../support/terraform";
import { temporaryDirectory } from "../simulation/rehearsal/support";
import { KNOWN_CASES, randomStep, type Step } from "./steps";
import { PACE, Rehearsal } from "./team/rehearsal";
import { describeFindings, describeResults, Search } from "./team/search";
import { Terminal } from "./terminal";
import { User } from "./user";

const SEEDS = seedsOr([]);
const SECONDS = Number(process.env.SEARCH_SECONDS ?? Infinity);
const STEPS = Number(process.env.SEARCH_STEPS ?? (SECONDS < Infinity ? Infinity : 20));
const COMMANDS = Number(process.env.SEARCH_COMMANDS ?? (SECONDS < Infinity ? Infinity : 100));

/** Time limit in seconds for each step of a seed. A deploy that waits in vain takes ten minutes. */
const STEP_SEC = 900;

/** Gives the tests of a block a rehearsal, and returns the function that plays a step in it. */
function inRehearsal(): (step: Step) => Promise<void> {
  let folder: ReturnType<typeof temporaryDirectory>;
  let terminal: Terminal;
  let user: User;
  let hasFailed = false;
  beforeAll(async () => {
    folder = temporaryDirectory();
    terminal = await Terminal.open(folder.directory, process.env.TESTED_COMMIT);
    user = new User(terminal);
  });
  afterAll(async () => {
    await terminal.kept.end();
    folder.remove();
  });
  return async ([title, play]) => {
    const began = Date.now();
    terminal.transcript.length = 0;
    try {
      if (hasFailed) await user.reset();
      hasFailed = false;
      await play(user);
    } catch (cause) {
      hasFailed = true;
      throw new Error([title, ...terminal.transcript, "", String(cause)].join("\n"), { cause });
    } finally {
      const seconds = Math.round((Date.now() - began) / 1000);
      process.stderr.write(`${title}: ${hasFailed ? "FAILED" : "ok"}, ${seconds} s\n`);
    }
  };
}

if (SEEDS.length === 0)
  describeTerraform("bad deploys", () => {
    const play = inRehearsal();
    it.each(KNOWN_CASES)("%s", (title, step) => play([title, step]));
  });

for (const seed of SEEDS)
  describeTerraform(`seed ${seed} of bad deploys`, () => {
    const play = inRehearsal();
    it(
      "loses no write, reports the truth, and gives advice that works",
      async () => {
        const [random, end] = [new Random(seed), Date.now() + 1000 * SECONDS];
        for (let number = 1; number <= STEPS && Date.now() < end; number++) {
          const [title, step] = randomStep(random);
          await play([`seed ${seed}, step ${number}: ${title}`, step]);
        }
      },
      1000 * Math.min(STEPS * STEP_SEC, SECONDS + STEP_SEC),
    );
  });

for (const seed of SEEDS)
  describeTerraform(`seed ${seed} of a team`, () => {
    it(
      "breaks no rule",
      async () => {
        const folder = temporaryDirectory();
        const rehearsal = await Rehearsal.open(folder.directory, process.env.TESTED_COMMIT);
        const onLine = (line: string) => void process.stderr.write(`${line}\n`);
        const search = new Search(rehearsal, seed, PACE, process.env.VERBOSE ? onLine : undefined);
        const end = Date.now() + 1000 * SECONDS;
        try {
          await search.play(() => search.commands < COMMANDS && Date.now() < end);
        } finally {
          await rehearsal.kept.end();
          folder.remove();
        }
        onLine(describeResults([search]));
        expect(describeFindings(seed, search.findings)).toBe("");
      },
      1000 * (Math.min(60 * COMMANDS, SECONDS) + 2 * STEP_SEC),
    );
  });
