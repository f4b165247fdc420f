import { execFile } from "node:child_process";
import { createInterface } from "node:readline/promises";

/** Time limit of a program, in milliseconds. */
const TIME_LIMIT_MS = 10_000;

/** The programs and the user that `new` can ask. Tests replace them. */
export interface Surroundings {
  readonly env: NodeJS.ProcessEnv;
  readonly print: (line: string) => void;
  /** The output of a program, also if it fails. It is empty if the program is missing. */
  readonly run: (program: string, args: readonly string[]) => Promise<{ stdout: string; stderr: string }>;
  /** Undefined without a terminal. */
  readonly ask?: (question: string) => Promise<string>;
}

/** Those of this process. Their functions reject once the signal is aborted. */
export function realSurroundings(print: Surroundings["print"], signal: AbortSignal): Surroundings {
  const run: Surroundings["run"] = (program, args) =>
    new Promise((resolve, reject) => {
      execFile(program, args, { signal, timeout: TIME_LIMIT_MS }, (_error, stdout, stderr) =>
        signal.aborted ? reject(new Error("interrupted")) : resolve({ stdout, stderr }),
      );
    });
  const ask = (question: string): Promise<string> => {
    // not as a terminal, so that Ctrl-C stays a signal
    const lines = createInterface({ input: process.stdin, output: process.stdout, terminal: false });
    return new Promise<string>((resolve, reject) => {
      lines.once("close", () => reject(new Error("the question got no answer")));
      lines.question(question, { signal }).then(resolve, () => reject(new Error("interrupted")));
    }).finally(() => lines.close());
  };
  return { env: process.env, print, run, ask: process.stdin.isTTY && process.stdout.isTTY ? ask : undefined };
}

/** Asks until `read` accepts the answer. An empty answer, or no terminal, gives the proposal. */
export async function answerTo<Proposal extends string | undefined>(
  question: string,
  proposal: Proposal,
  read: (text: string) => string,
  { ask, print }: Surroundings,
): Promise<string | Proposal> {
  for (;;) {
    const answer = (await ask?.(`${question} [${proposal ?? "decide later"}]: `))?.trim();
    if (!answer) return proposal;
    try {
      return read(answer);
    } catch (error) {
      print((error as Error).message);
    }
  }
}
